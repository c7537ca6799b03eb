---
# One site at a time: while the cache of a site restarts, its services read from the database. The run stops after an error.
- name: Deploy Valkey, one site at a time
  hosts: data:!unreachable:!settled_brokers
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    valkey_address: "{{ platform.hosts[inventory_hostname].address }}"
    valkey_users: "{{ platform.valkey.users }}"
    valkey_exporter_secret: "{{ platform.valkey.exporter }}"
    valkey_parameters: "{{ platform.valkey.parameters }}"
    cache_hosts: "{{ platform.valkey.instances | map(attribute='host') | list }}"
  tasks:
    - name: Deploy Valkey
      ansible.builtin.include_role:
        name: tandem.platform.valkey
        rolespec_validate: false
      when: inventory_hostname in cache_hosts
