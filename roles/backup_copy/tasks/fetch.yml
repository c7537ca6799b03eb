---
- name: Deploy the configuration
  ansible.builtin.import_tasks: configure.yml

# If it fails, run it again: it continues.
- name: Get the backups from the S3 store
  ansible.builtin.command:
    argv: "{{ ['python3', '-I', __backup_copy_program, 'fetch', '--at=' ~ backup_copy_at] + (['--replace'] if backup_copy_replace else []) }}"
  register: __backup_copy_fetched
  changed_when: "'This host has the backups' in __backup_copy_fetched.stdout"

- name: Show what this host has
  ansible.builtin.debug:
    msg: "{{ __backup_copy_fetched.stdout | default('') }}"
