---
- name: Deploy the configuration
  ansible.builtin.include_tasks: configure.yml

# The store may be away: the deployment goes on.
- name: Check that the folder in the bucket is this platform's, and that its key can't destroy the copy
  ansible.builtin.command:
    argv: [python3, -I, "{{ __backup_copy_program }}", versions]
  register: __backup_copy_versions
  changed_when: false

- name: Show what is wrong with the bucket
  ansible.builtin.debug:
    msg: "{{ __backup_copy_versions.stdout }}"
  when: __backup_copy_versions.stdout | default('') | length > 0

- name: Start and enable the timer
  tandem.platform.units:
    units: "{{ __backup_copy_units }}"
