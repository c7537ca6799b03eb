---
# Now, and not at the end of the play: if a later task fails, the next run would see nothing left to restart. And first, so
# that an instance that was just installed does not start twice.
- name: Restart changed services
  ansible.builtin.meta: flush_handlers

- name: Start Promtail
  tandem.platform.units:
    units: "{{ __promtail_running }}"

# Only this instance has the certificate. It responds with 500 while it has nothing to read.
- name: Wait until each instance responds
  ansible.builtin.uri:
    url: "https://{{ promtail_address }}:{{ item }}/ready"
    ca_path: "{{ __promtail_tls.ca }}"
    client_cert: "{{ __promtail_tls.certificate }}"
    client_key: "{{ __promtail_tls.key }}"
    status_code: [200, 500]
    use_proxy: false
  loop: "{{ __promtail_ports }}"
  when: not ansible_check_mode
  register: __promtail_ready
  until: __promtail_ready is succeeded
  retries: 30
  delay: 1
