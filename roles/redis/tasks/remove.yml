---
- name: Find the instances that have data
  tandem.platform.find_paths:
    patterns: ["{{ __redis_data }}/*"]
  register: __redis_found

- name: Show them
  ansible.builtin.debug:
    msg: "Redis has the data of: {{ __redis_found.paths | map('basename') | sort | join(', ') | default('none', true) }}."

- name: Check the confirmation
  ansible.builtin.assert:
    that: component_confirmed
    fail_msg: This deletes the data of all instances of Redis. Add -e confirm=redis. Nothing was changed.
    quiet: true
  run_once: true

- name: Delete their data
  ansible.builtin.include_tasks: delete.yml
  vars:
    names: "{{ __redis_found.paths | map('basename') }}"

- name: Stop the agent
  tandem.platform.units:
    units:
      - {name: tandem-redis-agent.service, state: stopped, enabled: false}

- name: Delete its files
  tandem.platform.files:
    absent: "{{ __redis_units.values() | list + [__redis_directory, __redis_data, __redis_library, __redis_textfile] }}"
