---
- name: Install restic
  tandem.platform.packages:
    names: "{{ __restic_packages }}"

- name: Create the user
  tandem.platform.accounts:
    users: "{{ ['restic'] if restic_clients else [] }}"

- name: Stop unused units
  tandem.platform.units:
    units: "{{ __restic_units | rejectattr('enabled') }}"

- name: Deploy the configuration
  tandem.platform.files:
    directories: "{{ __restic_directories }}"
    files: "{{ __restic_files }}"
    absent: "{{ __restic_absent }}"
  register: __restic_placed

- name: Change the keys of the repositories
  ansible.builtin.command:
    argv: [runuser, -u, restic, --, python3, -I, "{{ __restic_rekey_program }}"]
    chdir: /
  register: __restic_keys
  changed_when: __restic_keys.stdout | length > 0
  when: __restic_rekeyed | length > 0

- name: Restart the server if its configuration changed
  ansible.builtin.meta: flush_handlers

# The first backup begins with its timer.
- name: Start and enable the server and the timers
  tandem.platform.units:
    units: "{{ __restic_units | selectattr('enabled') }}"
    # systemd does not notice that the service of a timer exists again.
    daemon_reload: "{{ 'always' if __restic_placed is changed else 'auto' }}"
