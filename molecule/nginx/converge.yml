---
- name: Converge
  hosts: nginx
  gather_facts: false
  become: true
  vars:
    nginx_site:
      address: 10.61.0.104
      address6: "fd61::104"
      public_names: [shop.tandem.test, www.shop.tandem.test]
      http_port: 80
      https_port: 443
      upstream: "127.0.0.1:8080"
      certificate: edge
      locations:
        - {match: /, cached: null}
        - {match: /products/, cached: products}
        - {match: /products/mine/, cached: null}
      directives: {http: [variables_hash_max_size 2048;], server: [client_max_body_size 1000k;]}
      virtual_hosts:
        - name: weather.tandem.test
          locations: [{match: /, cached: null}, {match: /cities/, cached: weather}]
    nginx_journal: true
    # There is no such server: the first certificate stays. The tests of ACME have one that responds.
    nginx_acme:
      directory_url: https://127.0.0.1:14000/dir
      email: null
      names: [shop.tandem.test, www.shop.tandem.test, weather.tandem.test]
      account_secret: acme/account
      challenge: http-01
    certificates_items:
      - name: edge
        common_name: shop.tandem.test
        subject_alt_names: [DNS:shop.tandem.test, DNS:www.shop.tandem.test, DNS:weather.tandem.test]
        usages: [server]
        group: root
        replaced_on_host: true
  pre_tasks:
    - name: Install the substitute for the router
      tandem.platform.files:
        directories:
          - path: /opt/molecule
        files:
          - source: "{{ playbook_dir }}/files/router.py"
            path: /opt/molecule/router.py
          - content: |
              [Service]
              ExecStart=/usr/bin/python3 /opt/molecule/router.py
              DynamicUser=true
              [Install]
              WantedBy=multi-user.target
            path: /etc/systemd/system/router.service

    - name: Start the substitute
      tandem.platform.units:
        units:
          - {name: router.service, state: started, enabled: true}

    - name: Build a release with static files
      tandem.platform.build_releases:
        apps:
          - {service: shop, source_kind: folder, source: "{{ playbook_dir }}/files/shop"}
      register: built
  roles:
    - role: tandem.platform.certificates
    - role: tandem.platform.nginx
  tasks:
    - name: Install its static files
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: static
      vars:
        nginx_static_releases: "{{ built.releases }}"

    - name: Purge a path that is not cached
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: purge
      vars:
        nginx_purge_paths: [/nowhere/]

    - name: Turn maintenance mode off
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: maintenance
      vars:
        nginx_maintenance: false
