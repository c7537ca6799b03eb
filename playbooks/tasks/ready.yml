---
# Ends the draining of this host, and waits until everything on it works: before another host is rebooted, and after its own
# reboot. The play sets the variables of the roles, see updates.yml.
- name: Let the health checks of the edge succeed
  ansible.builtin.include_role:
    name: tandem.platform.nginx
    tasks_from: drain
    rolespec_validate: false
  vars:
    nginx_drained: false
  when: "'edge' in group_names"

- name: Wait until the services are healthy
  ansible.builtin.include_role:
    name: tandem.platform.service
    tasks_from: drain
    rolespec_validate: false
  vars:
    service_drained: false
  when: platform.views[inventory_hostname].services | length > 0

- name: Wait until RabbitMQ is healthy
  ansible.builtin.include_role:
    name: tandem.platform.rabbitmq
    tasks_from: restart
    rolespec_validate: false
  vars:
    rabbitmq_restart_step: ready
  when: inventory_hostname in broker_hosts

- name: Wait until Postgres is healthy
  ansible.builtin.include_role:
    name: tandem.platform.postgres
    tasks_from: settle
    rolespec_validate: false
    apply:
      delegate_to: "{{ postgres_name }}"
  vars:
    postgres_name: "{{ inventory_hostname if inventory_hostname in database_hosts else database_hosts[0] }}"
    postgres_complete: true
  when: inventory_hostname in database_hosts + [platform.postgres.monitor.host]

- name: Wait until Redis is healthy
  tandem.platform.redis_status:
    goal: synced
  when: inventory_hostname in platform.redis.hosts

- name: Send requests through the edge
  ansible.builtin.include_tasks: smoke.yml
  vars:
    smoke_edges: ["{{ inventory_hostname }}"]
  when: "'edge' in group_names"
