---
# Installs RabbitMQ and starts existing members on all hosts in parallel. Then new nodes join, and outdated nodes restart, one at a
# time. At the end, one host creates exchanges, queues and users. Objects that are no longer in the catalog are removed after the
# services are deployed, by rabbitmq_cleanup.yml.
- name: Install RabbitMQ
  hosts: data:witness:!unreachable:!settled_brokers
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: &inputs
    rabbitmq_nodes: "{{ platform.rabbitmq.nodes }}"
    rabbitmq_vhost: "{{ platform.rabbitmq.vhost }}"
    rabbitmq_own_vhosts: "{{ platform.rabbitmq.own_vhosts }}"
    rabbitmq_exchanges: "{{ platform.rabbitmq.exchanges }}"
    rabbitmq_queues: "{{ platform.rabbitmq.queues }}"
    rabbitmq_bindings: "{{ platform.rabbitmq.bindings }}"
    rabbitmq_users: "{{ platform.rabbitmq.users }}"
    rabbitmq_timeouts: "{{ platform.rabbitmq.timeouts }}"
    rabbitmq_parameters: "{{ platform.rabbitmq.parameters }}"
    rabbitmq_management: "{{ 'data' in group_names }}"
    rabbitmq_absent: >-
      {{ platform.rabbitmq.nodes | selectattr('host', 'in', (reach | default({})).excluded | default([]))
         | map(attribute='name') | list }}
    broker_hosts: "{{ platform.rabbitmq.nodes | map(attribute='host') | list }}"
  tasks:
    - name: Install RabbitMQ
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: prepare
        rolespec_validate: false
      when: inventory_hostname in broker_hosts

    # Like this, the next two plays need no tasks on hosts with nothing to do.
    - name: Find new and outdated nodes
      ansible.builtin.group_by:
        key: >-
          {{ 'rabbitmq_new' if not (rabbitmq_started | default({'member': true})).member
             else 'rabbitmq_outdated' if (rabbitmq_found | default({'changed': false})).changed else 'rabbitmq_current' }}
      changed_when: false

- name: Join new nodes to the cluster, one at a time
  hosts: rabbitmq_new:!settled_brokers
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars: *inputs
  tasks:
    - name: Join the cluster
      ansible.builtin.import_role:
        name: tandem.platform.rabbitmq
        tasks_from: join
        rolespec_validate: false

- name: Restart outdated nodes, one at a time
  hosts: rabbitmq_outdated:!settled_brokers
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    <<: *inputs
    rabbitmq_rebalance: "{{ inventory_hostname == ansible_play_hosts_all | last }}"
  tasks:
    - name: Silence the host's alerts
      ansible.builtin.import_tasks: ../tasks/silence.yml
      vars:
        silence_seconds: 600

    - name: Restart
      ansible.builtin.import_role:
        name: tandem.platform.rabbitmq
        tasks_from: restart
        rolespec_validate: false

    - name: Expire the silence
      ansible.builtin.import_tasks: ../tasks/unsilence.yml

- name: Create exchanges, queues and users
  hosts: data:!unreachable:!settled_brokers
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: *inputs
  tasks:
    - name: Create exchanges, queues and users
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: objects
        rolespec_validate: false
      when: inventory_hostname == (ansible_play_hosts_all | select('in', broker_hosts) | first | default(''))
