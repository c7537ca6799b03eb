---
# One host at a time: while one Alertmanager restarts, the other sends the notifications.
- name: Deploy Alertmanager, one host at a time
  hosts: obs:!unreachable:!settled_metrics
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    managers: "{{ platform.alerts.managers }}"
  tasks:
    - name: Deploy Alertmanager
      ansible.builtin.include_role:
        name: tandem.platform.alertmanager
        rolespec_validate: false
      vars:
        alertmanager_address: "{{ platform.hosts[inventory_hostname].address }}"
        alertmanager_url: "{{ (managers | selectattr('host', 'equalto', inventory_hostname) | first).url }}/"
        alertmanager_peers: "{{ managers | rejectattr('host', 'equalto', inventory_hostname) | map(attribute='address') | list }}"
        alertmanager_callers: "{{ platform.allowed_clients.alertmanager.web }}"
        alertmanager_cluster_callers: "{{ platform.allowed_clients.alertmanager.cluster }}"
        alertmanager_email: "{{ platform.alerts.email }}"
        alertmanager_webhook: "{{ platform.alerts.webhook }}"
        alertmanager_dead_man: "{{ platform.alerts.dead_man }}"
      when: inventory_hostname in managers | map(attribute='host')
