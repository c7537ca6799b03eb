---
# Deletes the data of the standby and copies the database again from the primary, for a standby with damaged data:
#   ansible-playbook tandem.platform.rebuild_standby -e confirm=NODE
# It refuses unless the other node is a healthy primary. If it fails or is interrupted, run it again.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: rebuilding the standby database

- name: Check the confirmation
  hosts: platform
  gather_facts: false
  vars:
    nodes: "{{ platform.postgres.nodes | map(attribute='name') | list }}"
    missing: "{{ reach.excluded | intersect(nodes + [platform.postgres.monitor.host]) }}"
  tasks:
    - name: Check the confirmation
      ansible.builtin.assert:
        that: confirm | default('') in nodes and missing | length == 0
        fail_msg: >-
          Name the standby whose data is deleted and copied again (for the playbook: -e confirm=NODE).
          Nodes: {{ nodes | join(', ') }}. All of them and the failover
          monitor must answer; these hosts don't: {{ missing | join(', ') | default('none', true) }}. Nothing was changed.
        quiet: true
      run_once: true

- name: Copy the database again
  import_playbook: plays/postgres.yml
  vars:
    postgres_recreate: "{{ confirm }}"
    postgres_complete: true
