---
- name: Read whether the configuration of NGINX has maintenance of services
  tandem.platform.find_paths:
    patterns: ["{{ __nginx_configuration }}"]
    contains: "{{ __nginx_maintenance_directory | regex_escape }}"
  register: __nginx_maintainable
  when: nginx_maintenance

- name: Check that maintenance of services would take effect
  ansible.builtin.assert:
    that: __nginx_maintainable.paths | length > 0
    fail_msg: >-
      NGINX on {{ inventory_hostname }} is not configured for maintenance of single services yet. Next: run `tandem deploy`, then try again.
    quiet: true
  when: nginx_maintenance

# NGINX checks for the files at every request, so no reload is needed.
- name: Turn maintenance of services on
  tandem.platform.files:
    directories:
      - path: "{{ __nginx_maintenance_directory }}"
    files: >-
      {{ __nginx_maintenance_paths
         | tandem.platform.for_each({'path': '{}', 'content': __nginx_maintenance_text}) }}
  when: nginx_maintenance

- name: Turn maintenance of services off
  tandem.platform.files:
    absent: "{{ __nginx_maintenance_paths or [__nginx_maintenance_directory] }}"
  when: not nginx_maintenance

- name: Read whether the whole edge is in maintenance mode
  tandem.platform.find_paths:
    patterns: ["{{ __nginx_maintenance_file }}"]
  register: __nginx_whole_edge
  when: not nginx_maintenance and nginx_maintenance_services | length > 0

- name: Report that the whole edge stays in maintenance mode
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} stays in maintenance mode for all services. Unless a restore runs, end it with `tandem maintenance off`."
  when: __nginx_whole_edge.paths | default([]) | length > 0
