---
# systemd keeps the services' log streams open over this restart.
- name: Restart the journal
  tandem.platform.units:
    units:
      - name: systemd-journald.service
        state: restarted

- name: Set kernel parameters
  tandem.platform.units:
    units:
      - name: systemd-sysctl.service
        state: restarted

- name: Restart the time service
  tandem.platform.units:
    units:
      - name: systemd-timesyncd.service
        state: restarted

# In check mode the module would fetch the lists all the same.
- name: Refresh the package lists
  ansible.builtin.apt:
    update_cache: true
    lock_timeout: 900
  when: not ansible_check_mode

- name: Count the security updates
  ansible.builtin.command: /usr/lib/tandem/count_security_updates.sh
  changed_when: true
