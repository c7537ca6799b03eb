---
# A plain Postgres stands in for the platform's.
- name: Prepare
  hosts: redis
  gather_facts: false
  tasks:
    - name: Install Postgres
      tandem.platform.packages:
        names: [postgresql-17]

    - name: Let this host log in
      tandem.platform.files:
        files:
          - path: /etc/postgresql/17/main/pg_hba.conf
            content: "local all postgres peer\nhost postgres postgres {{ ansible_host }}/32 trust\n"
          - path: /etc/postgresql/17/main/conf.d/listen.conf
            content: "listen_addresses = '*'\n"

    - name: Restart Postgres
      tandem.platform.units:
        units:
          - {name: postgresql@17-main.service, state: restarted}
