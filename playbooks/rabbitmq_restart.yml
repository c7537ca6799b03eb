---
# Restarts the RabbitMQ nodes, one at a time, each only when no queue depends on it. If a node is down, it restarts
# nothing. Nodes that have not recovered from a full disk are repaired first.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: operate

- name: Restart the nodes, one at a time
  hosts: data:witness:!unreachable
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    rabbitmq_nodes: "{{ platform.rabbitmq.nodes }}"
    rabbitmq_timeouts: "{{ platform.rabbitmq.timeouts }}"
    rabbitmq_absent: >-
      {{ platform.rabbitmq.nodes | selectattr('host', 'in', (reach | default({})).excluded | default([]))
         | map(attribute='name') | list }}
    rabbitmq_restart: true
    rabbitmq_rebalance: "{{ inventory_hostname == (ansible_play_hosts_all | select('in', broker_hosts) | last) }}"
    broker_hosts: "{{ platform.rabbitmq.nodes | map(attribute='host') | list }}"
  tasks:
    - name: Silence the host's alerts
      ansible.builtin.include_tasks: tasks/silence.yml
      vars:
        silence_seconds: 600
      when: inventory_hostname in broker_hosts

    - name: Restart
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: restart
      when: inventory_hostname in broker_hosts

    - name: Expire the silence
      ansible.builtin.include_tasks: tasks/unsilence.yml
      when: inventory_hostname in broker_hosts
