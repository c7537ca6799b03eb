---
# Before the configuration, which is checked together with the files that it refers to.
- name: Deploy the gateway's files and the scripts
  tandem.platform.files:
    directories:
      - path: /etc/haproxy
      - path: "{{ __haproxy_gateway_directory }}"
        mode: "0700"
        when: "{{ haproxy_router is not none }}"
      - path: "{{ __haproxy_acme_list | dirname }}"
        when: "{{ __haproxy_requests_certificates }}"
      - path: /opt/tandem/lib
    files: "{{ __haproxy_gateway_files + __haproxy_script_files + __haproxy_acme_files + [__haproxy_redis_file] }}"

- name: Deploy the configuration
  tandem.platform.files:
    directories:
      - path: /etc/haproxy
      - path: /etc/systemd/system/haproxy.service.d
    files:
      - template: haproxy.cfg.j2
        path: /etc/haproxy/haproxy.cfg
        group: haproxy
        mode: "0640"
        validate: haproxy -c -f %s
        notify: [Reload HAProxy]
      - template: unit.conf.j2
        path: /etc/systemd/system/haproxy.service.d/tandem.conf
      - template: serving.service.j2
        path: /etc/systemd/system/tandem-serving.service

# If a key is removed, its file must go, too: a later configuration must not accept its tokens again.
- name: Remove unused gateway files
  tandem.platform.files:
    directories:
      - path: "{{ __haproxy_gateway_directory }}"
        mode: "0700"
        purge: true
        when: "{{ haproxy_router is not none }}"
    files: "{{ __haproxy_gateway_files }}"
    absent:
      - path: "{{ __haproxy_gateway_directory }}"
        when: "{{ haproxy_router is none }}"
      - path: "{{ __haproxy_redis_map }}"
        when: "{{ haproxy_redis is none }}"
