---
# On a former host of the failover monitor, after all nodes were registered at the new one.
- name: Stop the former failover monitor
  ansible.builtin.import_tasks: stop_monitor.yml

# Started again, it would know an outdated state of the nodes.
- name: Delete the data of the former failover monitor
  ansible.builtin.file:
    path: /var/lib/postgresql/17/monitor
    state: absent
