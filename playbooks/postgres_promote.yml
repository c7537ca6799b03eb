---
# For a lost site of the primary while the stall guard has disabled the standby: prints what a promotion would
# lose. With -e confirm=STANDBY it promotes. Power off the old primary's host before: docs/how-to/postgres.md.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: operate

- name: Promote the standby that lacks writes
  hosts: witness
  gather_facts: false
  become: true
  vars:
    postgres_role: monitor
    postgres_monitor: "{{ platform.postgres.monitor }}"
    postgres_nodes: "{{ platform.postgres.nodes }}"
    postgres_promote_confirm: "{{ confirm | default('') }}"
  tasks:
    - name: Promote the standby that lacks writes
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: promote
      when: inventory_hostname == platform.postgres.monitor.host
