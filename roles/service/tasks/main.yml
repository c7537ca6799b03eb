---
# Only the steps after the migrations change running processes.
- name: Install
  ansible.builtin.import_tasks: install.yml
- name: Configure
  ansible.builtin.import_tasks: configure.yml
- name: Migrate
  ansible.builtin.import_tasks: migrate.yml
- name: Remove the services that are replaced
  ansible.builtin.include_tasks: replace.yml
  when: service_replaces
- name: Run
  ansible.builtin.import_tasks: run.yml
- name: Configure autoscaling
  ansible.builtin.include_tasks: autoscale.yml
  when: __service_autoscaled
