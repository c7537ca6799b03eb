---
- name: Install a database and a load balancer
  hosts: service
  gather_facts: false
  become: true
  tasks:
    - name: Install the packages
      ansible.builtin.apt:
        name: [haproxy, postgresql, python3-psycopg2]
        install_recommends: false
        update_cache: true
        cache_valid_time: 86400

    - name: Create the role that pg_auto_failover creates
      community.postgresql.postgresql_user:
        name: pgautofailover_monitor
      become: true
      become_user: postgres
      when: not ansible_check_mode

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
      register: molecule_haproxy

    - name: Start the load balancer
      tandem.platform.units:
        units:
          - {name: haproxy.service, state: "{{ 'restarted' if molecule_haproxy.changed else 'started' }}", enabled: true}

- name: Deploy the services
  hosts: service
  gather_facts: false
  become: true
  pre_tasks:
    - name: Build the releases
      tandem.platform.build_releases:
        apps:
          - {service: hello, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: solo, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: single, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: worker, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: watched, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: errand, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: busy, source_kind: folder, source: "{{ molecule_app }}"}
      run_once: true
      register: molecule_built
  roles:
    - role: tandem.platform.service
      service_releases: "{{ molecule_built.releases }}"
  post_tasks:
    - name: Find hosts with outdated instances
      ansible.builtin.group_by:
        key: "{{ 'service_restarts' if service_found.restarts else 'service_current' }}"
      changed_when: false

- name: Restart outdated instances, host by host
  hosts: service_restarts
  serial: 1
  gather_facts: false
  become: true
  tasks:
    - name: Restart
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: restart

- name: Remove unused services and releases
  hosts: service
  gather_facts: false
  become: true
  tasks:
    - name: Require tokens
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: require_tokens

    - name: Clean up
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: cleanup
