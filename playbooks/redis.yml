---
# Works with the Redis of a service (docs/how-to/redis.md). Without `-e confirm=SERVICE`, the last four only say what they would do:
#   ansible-playbook tandem.platform.redis -e service=shop -e "command='INFO keyspace'"
#   ansible-playbook tandem.platform.redis -e service=shop -e verb=import -e file=dump.rdb
#   ansible-playbook tandem.platform.redis -e service=shop -e verb=restore -e 'to="2026-12-31 23:59:59"'
#   ansible-playbook tandem.platform.redis -e service=shop -e verb=promote -e host=HOST
#   ansible-playbook tandem.platform.redis -e service=shop -e verb=delete
# A restore is confirmed in a second run, and takes the backup that the first one has shown.
# `host` is the one with the primary, unless it is set. `tandem redis` sets `terminal`, as for run.yml.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: "{{ 'operate' if not confirm | default('') else 'lock' if verb | default('') == 'promote' else 'change' }}"
    lock_what: "changing the Redis of {{ service | default('a service') }}"
    review_services: "{{ service | default('') }}"

- name: Show what uses the data
  import_playbook: plays/users.yml
  when: verb | default('') in ['import', 'restore', 'delete']
  vars:
    data_kind: redis
    data_name: "{{ service | default('') }}"

- name: Work with Redis
  hosts: data:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    request:
      service: "{{ service | default('') }}"
      verb: "{{ verb | default('shell') }}"
      host: "{{ host | default('') }}"
      confirm: "{{ confirm | default('') }}"
    seen: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'redis_seen'))) }}"
    plan: "{{ request | tandem.platform.redis_plan(platform.redis, seen) }}"
  tasks:
    - name: Get the state of the instances
      tandem.platform.redis_status:
      register: redis_seen

    - name: Validate the arguments
      ansible.builtin.assert:
        that: not plan.problem
        fail_msg: "{{ plan.problem }}. Nothing was changed."
        quiet: true
      run_once: true

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ plan.text }}"
      when: plan.text | length > 0 and confirm | default('') | length == 0
      run_once: true

    - name: Connect to the instance
      ansible.builtin.include_tasks: tasks/redis_shell.yml
      when: inventory_hostname in plan.hosts and request.verb == 'shell'

    - name: Change the instance
      ansible.builtin.include_tasks: tasks/redis_change.yml
      when: inventory_hostname in plan.hosts and request.verb != 'shell'
