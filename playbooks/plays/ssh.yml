---
# For `tandem ssh`. It validates nothing, so that it works with an invalid catalog.
- name: Find the commands that connect to the hosts
  hosts: "{{ pattern | default('platform') }}:&platform"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check which platform the host belongs to
      tandem.platform.secret_copy:
        step: identify
      become: true

    - name: Find the command that connects to the host
      tandem.platform.remote_command:
        command: "{{ command or ['env', '--chdir=/root', 'bash', '--login'] }}"
        terminal: "{{ terminal }}"
        file: "{{ file }}"
