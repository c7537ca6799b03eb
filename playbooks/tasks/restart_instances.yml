---
- name: Silence the host's alerts
  ansible.builtin.import_tasks: silence.yml
  vars:
    silence_seconds: 600

- name: Restart the instances
  ansible.builtin.import_role:
    name: tandem.platform.service
    tasks_from: restart
    rolespec_validate: false

- name: Expire the silence
  ansible.builtin.import_tasks: unsilence.yml
