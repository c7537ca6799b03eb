---
# On one host. `names`: one instance.
- name: Make this copy the primary
  ansible.builtin.command:
    argv: ["{{ __redis_admin }}", promote, "{{ names[0] }}"]
  changed_when: true

- name: Wait until it takes writes
  tandem.platform.redis_status:
    names: "{{ names }}"
    goal: primary
