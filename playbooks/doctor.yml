---
# Examines the servers, and names all problems with their fixes (docs/how-to/servers.md). Changes nothing:
#   ansible-playbook tandem.platform.doctor
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Exclude hosts that do not answer
  import_playbook: plays/reach.yml
  vars:
    previews_later: true

- name: Examine the servers
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Read which platform the hosts belong to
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
