---
# Finds the hosts that do not answer and adds them to the group `unreachable`, which later plays exclude. A
# run with a dead host or site deploys to the others; the next run updates the excluded ones.
- name: Exclude hosts that do not answer
  hosts: platform
  gather_facts: false
  tasks:
    - name: End without a connection
      ansible.builtin.meta: end_play
      when: tandem_access | default('') == 'local'

    - name: Find the hosts that do not answer
      tandem.platform.reach:
        required: "{{ hosts_required | default(true) }}"
      run_once: true
      register: reach

    - name: Set ServerAliveInterval for SSH
      ansible.builtin.set_fact:
        ansible_ssh_extra_args: "{{ reach.ssh_extra_args[inventory_hostname] }}"
      when: inventory_hostname in reach.ssh_extra_args

    - name: End if all hosts answer
      ansible.builtin.meta: end_play
      when: not reach.excluded

    - name: Exclude hosts that do not answer
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: [unreachable]
      loop: "{{ reach.excluded }}"

    - name: List excluded hosts
      ansible.builtin.debug:
        msg: >-
          Excluded from this run: {{ reach.reasons.items() | map('join', ' (') | join('), ') }}). Nothing was changed
          there; run this playbook again when they are back.
      run_once: true
