---
# The scenario's hosts get fresh disks and boot. They are those of the inventory group with the scenario's name.
- name: Create the scenario's hosts
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    project: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    scenario: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_NAME') }}"
    state: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    connection_keys:
      - ansible_host
      - ansible_user
      - ansible_become
      - ansible_ssh_private_key_file
      - ansible_ssh_common_args
  tasks:
    - name: Find the scenario's hosts
      ansible.builtin.assert:
        that: scenario in groups
        fail_msg: "molecule/inventory/hosts.yml has no group named after the scenario"
        quiet: true

    - name: Boot them with new disks
      ansible.builtin.command:
        argv: "{{ [project ~ '/lab/lab', 'reset', '-i', project ~ '/molecule/inventory'] + item.options + item.hosts }}"
      loop:
        - options: []
          hosts: "{{ groups[scenario] | difference(groups.with_packages) }}"
        - options: [--packages]
          hosts: "{{ groups[scenario] | intersect(groups.with_packages) }}"
      when: item.hosts | length > 0
      changed_when: true

    # Testinfra does not evaluate expressions in variables, so it gets its values ready.
    - name: Write the inventory for the tests
      ansible.builtin.copy:
        content: "{{ {scenario: {'hosts': scenario_hosts}} | to_nice_yaml(indent=2) }}"
        dest: "{{ state }}/testinfra.yml"
        mode: "0644"
      vars:
        names: "{{ groups[scenario] }}"
        values: "{{ names | map('extract', hostvars) | map('dict2items') | map('selectattr', 'key', 'in', connection_keys) }}"
        scenario_hosts: "{{ dict(names | zip(values | map('items2dict'))) }}"
