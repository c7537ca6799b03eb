---
# For the class `read` of plays/enter.yml; plays/compare.yml does it for the others. Only the first import of a run counts.
- name: Check whose hosts they are
  hosts: platform:!unreachable
  tags: [always]
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: End if it is checked elsewhere
      ansible.builtin.meta: end_play
      when: tandem_access | default('read') != 'read' or secret_copy is defined

    - name: Check which platform the host belongs to
      tandem.platform.secret_copy:
        step: identify
      register: secret_copy
