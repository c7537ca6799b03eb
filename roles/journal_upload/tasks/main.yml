---
- name: Validate
  ansible.builtin.import_tasks: validate.yml
- name: Remove other uploaders
  ansible.builtin.import_tasks: cleanup.yml
- name: Configure
  ansible.builtin.import_tasks: configure.yml
- name: Run
  ansible.builtin.import_tasks: run.yml
