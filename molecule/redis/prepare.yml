---
# A plain Postgres stands in for the platform's.
- name: Prepare
  hosts: redis
  gather_facts: false
  tasks:
    - name: Remove Valkey, so that the role installs it
      ansible.builtin.command: dpkg --purge valkey-server
      changed_when: true

    - name: Create a Postgres server
      ansible.builtin.command:
        cmd: pg_createcluster --locale=C.UTF-8 17 main
        creates: /etc/postgresql/17/main

    - name: Let this host log in
      tandem.platform.files:
        files:
          - path: /etc/postgresql/17/main/pg_hba.conf
            content: "local all postgres peer\nhost postgres postgres {{ ansible_host }}/32 trust\n"
          - path: /etc/postgresql/17/main/conf.d/listen.conf
            content: "listen_addresses = '*'\n"

    - name: Start Postgres
      tandem.platform.units:
        units:
          - {name: postgresql@17-main.service, state: started}
