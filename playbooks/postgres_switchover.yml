---
# Makes the standby the primary, if that is safe now. Options: -e to=NODE (does nothing if NODE already is the primary).
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: operate

- name: Switch over
  hosts: witness
  gather_facts: false
  become: true
  vars:
    postgres_role: monitor
    postgres_monitor: "{{ platform.postgres.monitor }}"
    postgres_nodes: "{{ platform.postgres.nodes }}"
    postgres_switchover_to: "{{ to | default('') }}"
  tasks:
    - name: Switch over
      ansible.builtin.include_role:
        name: tandem.platform.postgres
        tasks_from: switchover
      when: inventory_hostname == platform.postgres.monitor.host
