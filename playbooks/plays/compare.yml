---
# Stops before the first change if the hosts belong to another platform, or if a newer version of Tandem has deployed them. Also fetches the
# secrets that other controllers have created.
- name: Compare the hosts with the secret store
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: End without secrets
      ansible.builtin.meta: end_play
      when: tandem_access in ['local', 'read']

    - name: Read which platform the hosts belong to
      tandem.platform.secret_copy:
        # An entered key has to open the copy.
        known: "{{ '' if recovery_key_file | default('') else omit }}"
      register: secret_copy

    - name: Compare the hosts with the secret store
      tandem.platform.secret_store:
        step: compare
        seen: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['secret_copy', 'seen']))) }}"
        key_file: "{{ recovery_key_file | default('', true) or omit }}"
      run_once: true
      register: secret_store

    - name: End if no secret was fetched
      ansible.builtin.meta: end_play
      when: not secret_store.fetched

    # They tell which components were deployed before.
    - name: Derive again with the fetched secrets
      ansible.builtin.include_tasks: ../tasks/derive.yml
