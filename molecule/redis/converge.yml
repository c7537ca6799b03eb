---
- name: Converge
  hosts: redis
  gather_facts: true
  vars:
    certificates_items:
      - name: redis
        common_name: "{{ inventory_hostname }}"
        subject_alt_names: ["DNS:{{ inventory_hostname }}", "IP:{{ ansible_host }}"]
        usages: [server, client]
        group: tandem-redis
      - name: redis-agent
        common_name: "{{ inventory_hostname }}"
        subject_alt_names: ["DNS:{{ inventory_hostname }}"]
        usages: [client]
        group: tandem-redis
    redis_hosts: "{{ {inventory_hostname: ansible_host} }}"
    redis_postgres: {port: 5432, dbname: postgres, user: postgres}
    redis_instances:
      - {name: shop, port: 26001, memory_bytes: 33554432, evict: false, fsync: always, secret: redis/shop/service, replica_secret: redis/shop/replica}
      - {name: wiki, port: 26002, memory_bytes: 33554432, evict: true, fsync: everysec, secret: redis/wiki/service, replica_secret: redis/wiki/replica}
  roles:
    - role: tandem.platform.certificates
    - role: tandem.platform.redis
