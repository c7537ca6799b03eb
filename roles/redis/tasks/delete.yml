---
# On all hosts together. `names`: the instances.
- name: Stop the instances
  tandem.platform.units:
    units: "{{ names | tandem.platform.for_each({'name': 'tandem-redis@{}.service', 'state': 'stopped', 'enabled': false}) }}"

- name: Delete their data
  ansible.builtin.command:
    argv: ["{{ __redis_admin }}", delete, "{{ item }}"]
  loop: "{{ names }}"
  register: __redis_deleted
  changed_when: __redis_deleted.stdout | length > 0
