---
# Drains a host and powers it off, before it is removed from the inventory (docs/how-to/replace-hosts.md):
#   ansible-playbook tandem.platform.remove_host -e host=HOST -e confirm=HOST
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: removing a host

- name: Check that the platform does not need the host
  hosts: platform:!unreachable
  gather_facts: false
  vars:
    leaving: "{{ host | default('') }}"
    alone: "{{ (platform.views | tandem.platform.service_duties(leaving, ansible_play_hosts_all)).alone }}"
  tasks:
    - name: Check that the platform does not need the host
      ansible.builtin.assert:
        that:
          - leaving in ansible_play_hosts_all and confirm | default('') == leaving
          - leaving not in groups['data'] + groups['witness']
          - alone | length == 0
          - groups['edge'] | intersect(ansible_play_hosts_all) | difference([leaving]) | length > 0
        fail_msg: >-
          Name a host that answers (for the playbook: -e host=HOST -e confirm=HOST).
          Hosts of the groups data and witness can only be replaced. Another edge must
          answer, and the services must also run on another host that answers; these don't:
          {{ alone | join(', ') | default('none', true) }}. Nothing was changed.
        quiet: true
      run_once: true

    - name: Remove the host from the record
      tandem.platform.review:
        step: remove_host
        host: "{{ leaving }}"
      run_once: true
      register: reviewed

- name: Show what uses the data
  import_playbook: plays/users.yml
  vars:
    data_kind: volume
    data_host: "{{ host | default('none') }}"

- name: Record the deployment
  import_playbook: plays/record.yml

- name: Drain the host and power it off
  hosts: "{{ host | default('none') }}"
  gather_facts: false
  become: true
  vars:
    service_alone: []
    service_timeouts: "{{ platform.timeouts.haproxy }}"
  tasks:
    - name: Name the files that only this host has
      ansible.builtin.debug:
        msg: "No other host has the files in these volumes. Copy them before you erase its disks."
      when: data_users.users | length > 0

    - name: Silence the host's alerts
      ansible.builtin.include_tasks: tasks/silence.yml
      vars:
        silence_seconds: 3600

    - name: Drain the host
      ansible.builtin.include_tasks: tasks/drain.yml

    # In five seconds, so that this task can end.
    - name: Power off
      ansible.builtin.command:
        argv: [systemd-run, --on-active=5, /usr/bin/systemctl, poweroff]
      changed_when: true

    - name: Show the next step
      ansible.builtin.debug:
        msg: "Next: remove {{ inventory_hostname }} from the inventory and from your DNS, and run tandem deploy."
      when: not ansible_check_mode
