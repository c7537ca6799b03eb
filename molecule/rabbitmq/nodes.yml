---
- name: Prepare the nodes
  hosts: rabbitmq
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Prepare
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: prepare

- name: Join new nodes to the cluster, one at a time
  hosts: rabbitmq
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Join
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: join

- name: Restart outdated nodes, one at a time
  hosts: rabbitmq
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tags: [restart]
  tasks:
    - name: Restart
      ansible.builtin.include_role:
        name: tandem.platform.rabbitmq
        tasks_from: restart
      vars:
        rabbitmq_rebalance: "{{ inventory_hostname == ansible_play_hosts_all | last }}"
