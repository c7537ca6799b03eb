---
# One host at a time: while one Loki restarts, the other accepts logs and queries.
- name: Deploy Loki, one datacenter at a time
  hosts: obs:!unreachable:!settled_logs
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    loki_address: "{{ platform.hosts[inventory_hostname].address }}"
    loki_hosts: "{{ platform.logs.lokis | map(attribute='host') | list }}"
  tasks:
    - name: Deploy Loki
      ansible.builtin.include_role:
        name: tandem.platform.loki
        rolespec_validate: false
      when:
        - platform.observability and inventory_hostname in loki_hosts
        - grafana_offer.unavailable.loki is not defined
