---
# On both hosts together, because no instance restarts.
- name: Deploy Redis
  hosts: data:!unreachable:!settled_brokers
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    redis_hosts: "{{ platform.redis.hosts }}"
    redis_postgres: "{{ platform.redis.postgres }}"
    redis_instances: "{{ platform.redis.instances }}"
    redis_metrics: "{{ platform.metrics.scrapers | length > 0 }}"
  tasks:
    - name: End without Redis
      ansible.builtin.meta: end_play
      when: not platform.redis.hosts

    - name: Deploy Redis
      ansible.builtin.include_role:
        name: tandem.platform.redis
        rolespec_validate: false

    # Only a warning otherwise: the deployment may be what repairs it.
    - name: Wait until Redis works
      tandem.platform.redis_status:
        goal: "{{ 'synced' if redis_hosts | length == ansible_play_hosts | length else 'served' }}"
        timeout: 30
        required: false
