---
# A plain Postgres stands in for the platform's.
- name: Prepare
  hosts: exporters
  gather_facts: false
  tasks:
    - name: Remove the exporters, so that the role installs them
      ansible.builtin.command:
        argv:
          - dpkg
          - --purge
          - prometheus-blackbox-exporter
          - prometheus-nginx-exporter
          - prometheus-node-exporter
          - prometheus-postgres-exporter
          - prometheus-redis-exporter
      changed_when: true

    - name: Create a Postgres server
      ansible.builtin.command:
        cmd: pg_createcluster --locale=C.UTF-8 17 main
        creates: /etc/postgresql/17/main

    - name: Configure the exporter's login like the role postgres
      tandem.platform.files:
        files:
          - path: /etc/postgresql/17/main/pg_hba.conf
            content: |
              local all      postgres        peer
              local postgres tandem_exporter peer map=exporter
          - path: /etc/postgresql/17/main/pg_ident.conf
            content: "exporter prometheus tandem_exporter\n"

    - name: Start Postgres
      tandem.platform.units:
        units:
          - {name: postgresql@17-main.service, state: started}

    - name: Create the exporter's role
      ansible.builtin.command:
        argv: [runuser, --user=postgres, --, psql, --command, create role tandem_exporter login in role pg_monitor]
      changed_when: true
