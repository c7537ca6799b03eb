---
# policy_rc_d: the package would start NGINX on every address of the host.
- name: Install NGINX
  tandem.platform.packages:
    names: >-
      {{ ['nginx', 'libnginx-mod-http-brotli-filter', 'libnginx-mod-http-brotli-static', 'logrotate']
         + (['dehydrated'] if nginx_acme else []) + (['acl'] if nginx_site.uploads | default([]) else []) }}
    policy_rc_d: 101

- name: Let NGINX read the uploads
  tandem.platform.upload_folders:
    folders: "{{ nginx_site.uploads }}"
  when: nginx_site.uploads | default([]) | length > 0
