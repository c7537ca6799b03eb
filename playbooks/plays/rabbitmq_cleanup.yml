---
# Removes objects that are no longer in the catalog. It runs last, because services with an older catalog still use them until
# they are restarted.
- name: Remove unused RabbitMQ objects
  hosts: data:!unreachable:!settled_services
  gather_facts: false
  become: true
  vars:
    rabbitmq_nodes: "{{ platform.rabbitmq.nodes }}"
    rabbitmq_vhost: "{{ platform.rabbitmq.vhost }}"
    rabbitmq_own_vhosts: "{{ platform.rabbitmq.own_vhosts }}"
    rabbitmq_exchanges: "{{ platform.rabbitmq.exchanges }}"
    rabbitmq_queues: "{{ platform.rabbitmq.queues }}"
    rabbitmq_bindings: "{{ platform.rabbitmq.bindings }}"
    rabbitmq_users: "{{ platform.rabbitmq.users }}"
    rabbitmq_timeouts: "{{ platform.rabbitmq.timeouts }}"
    rabbitmq_absent: >-
      {{ platform.rabbitmq.nodes | selectattr('host', 'in', (reach | default({})).excluded | default([]))
         | map(attribute='name') | list }}
    broker_hosts: "{{ platform.rabbitmq.nodes | map(attribute='host') | list }}"
  tasks:
    - name: Remove unused objects
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: cleanup
        rolespec_validate: false
      when: inventory_hostname == (ansible_play_hosts_all | select('in', broker_hosts) | first | default(''))
