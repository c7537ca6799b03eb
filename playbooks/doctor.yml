---
# Examines the servers, and names all problems with their fixes (docs/how-to/servers.md). Changes nothing:
#   ansible-playbook tandem.platform.doctor
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read
    without_previews: true  # a server that can't be asked for them must not end the run

- name: Examine the servers
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Read whether the server is new
      tandem.platform.secret_copy:
      register: secret_copy

    - name: Examine the servers
      tandem.platform.examine:
        everything: true
      register: examined

    - name: Check the servers, and show the result
      run_once: true
      block:
        - name: Check the servers
          tandem.platform.review:
            step: doctor
          register: reviewed

        - name: Show the result
          ansible.builtin.debug:
            msg: "{{ reviewed.msg }}"
          when: output_format | default('text') != 'json'
      always:
        - name: Show the document
          ansible.builtin.debug:
            msg: "{{ reviewed.document }}"
          when: output_format | default('text') == 'json' and reviewed.document is defined

    - name: Check that all hosts answer
      ansible.builtin.assert:
        that: reach.excluded | length == 0
        fail_msg: "Not examined: {{ reach.excluded | join(', ') }}."
        quiet: true
      run_once: true
