---
- name: Restart the service if its files have changed
  ansible.builtin.meta: flush_handlers

- name: Start Grafana
  tandem.platform.units:
    units:
      - name: "{{ __grafana_unit }}.service"
        state: started
        enabled: true

# It tells systemd that it is ready, and may even respond, before it reads its provisioning files and ends if they are wrong.
# The request has no secret, and the certificate need not name the address.
- name: Wait until it responds and has run for ten seconds
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - >-
        test "$(ps -o etimes= -p "$(systemctl show -P MainPID "$1")")" -ge 10 &&
        curl --silent --show-error --fail --insecure --noproxy '*' --max-time 5 "$2" ||
        { echo "Grafana does not start. Next: journalctl -u $1" >&2; exit 1; }
      - sh
      - "{{ __grafana_unit }}"
      - "https://{{ grafana_address }}:{{ grafana_port }}/api/health"
  register: __grafana_ready
  changed_when: false
  until: __grafana_ready.rc == 0
  retries: 30
  delay: 2
  when: not ansible_check_mode

# Grafana uses its setting only for a new database.
- name: Set the administrator's password while it is changed
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - >-
        runuser -u grafana -- /usr/share/grafana/bin/grafana cli --homepath=/usr/share/grafana
        --config={{ __grafana_directory }}/grafana.ini admin reset-admin-password --password-from-stdin
        <{{ __grafana_directory }}/admin_password
    chdir: /
  changed_when: true
  when: lookup('tandem.platform.secret', 'grafana/admin/' ~ inventory_hostname, valid='previous') | length > 0
