---
- name: Start a database and a load balancer
  hosts: service
  gather_facts: false
  become: true
  tasks:
    - name: Remove supervisord, so that the role installs it
      ansible.builtin.command: dpkg --purge supervisor
      changed_when: true

    - name: Create a Postgres server
      ansible.builtin.command:
        cmd: pg_createcluster --locale=C.UTF-8 --start 17 main
        creates: /etc/postgresql/17/main

    - name: Create the role that pg_auto_failover creates
      community.postgresql.postgresql_user:
        name: pgautofailover_monitor
      become: true
      become_user: postgres

    - name: Create the database, its roles and the tables for leases
      tandem.platform.postgres_databases:
        databases:
          - {name: hello, owner: hello_owner, runtime: hello, connection_limit: 10, init: []}
        passwords:
          hello: "{{ lookup('tandem.platform.secret', 'postgres/hello') }}"
          hello_owner: "{{ lookup('tandem.platform.secret', 'postgres/hello_owner') }}"

    - name: Install the configuration of the load balancer
      tandem.platform.files:
        files:
          - source: "{{ playbook_dir }}/files/haproxy.cfg"
            path: /etc/haproxy/haproxy.cfg

    - name: Start the load balancer
      tandem.platform.units:
        units:
          - {name: haproxy.service, state: started, enabled: true}
