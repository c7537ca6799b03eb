---
# Runs a command of a service's release once, on the first of its hosts, with the user, environment, credentials and
# sandbox of the running service:
#   ansible-playbook tandem.platform.run -e service=users -e "command='users --help'"
# The command is a console script of the release. Write it as a list if an argument contains a space. `tandem run --terminal` sets
# `terminal`, a file for the command that connects the terminal.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: operate

- name: Select the host
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that:
          - service | default('') in platform.services
          - command | default([]) | length > 0
        fail_msg: >-
          Name a service and a command (for the playbook: -e service=NAME -e "command='SCRIPT ARGUMENTS'"). Services: {{
          platform.services | sort | join(', ') }}.
        quiet: true
      run_once: true

    - name: Check that the service has a process
      ansible.builtin.import_tasks: tasks/has_process.yml

    - name: Find the service's hosts
      ansible.builtin.group_by:
        key: >-
          {{ 'command_hosts' if service in platform.views[inventory_hostname].services | map(attribute='name') else 'command_others' }}
      changed_when: false

- name: Run the command
  hosts: command_hosts[0]
  gather_facts: false
  become: true
  tasks:
    - name: Run the command
      tandem.platform.service_command:
        name: "{{ service }}"
        command: "{{ command | split if command is string else command }}"
        seconds: "{{ seconds | default(300) }}"
      register: command_run
      when: terminal is not defined

    - name: Show the output
      ansible.builtin.debug:
        msg: "{{ command_run.stdout }}"
      when: command_run.stdout | default('') | length > 0

    - name: Prepare the connection of the terminal
      tandem.platform.service_terminal:
        name: "{{ service }}"
        command: "{{ command }}"
        file: "{{ terminal }}"
      when: terminal is defined
