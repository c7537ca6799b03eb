---
- name: Generate a key whose id begins with a dash
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Generate the key
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tests.support.dashed_key, "{{ file }}"]
        chdir: "{{ playbook_dir }}/../.."
        creates: "{{ file }}"
      environment:
        PYTHONPATH: "{{ playbook_dir }}/../../collections"
      vars:
        file: "{{ playbook_dir }}/../inventory/.secrets/services/users/jwt_dashed"
      check_mode: false

- name: Converge
  hosts: haproxy
  gather_facts: false
  become: true
  vars:
    # What the derivation hands to the role on a real platform. This host plays all parts: edge, app host, caller.
    molecule_balancers:
      - {name: m-haproxy, address: 10.61.0.103, port: 7443, local: true}
      - {name: m-elsewhere, address: 10.62.0.250, port: 7443, local: false}
    molecule_token_secrets: [services/users/jwt_key, services/users/jwt_dashed]
    haproxy_router:
      address: 127.0.0.1
      port: 8080
      ingress_address: 127.0.0.9
      services:
        - {name: users, routes: [/users/, /me], ingress: nginx, health: /health/ready, servers: "{{ molecule_balancers }}"}
        - {name: tokens, routes: [/users/tokens/], ingress: nginx, health: /health/ready, servers: "{{ molecule_balancers }}"}
        - {name: orders, routes: [/orders, /cart], ingress: nginx, health: /health/ready, servers: "{{ molecule_balancers }}"}
        - {name: reports, routes: [/users/reports], ingress: haproxy, health: /health/ready, servers: "{{ molecule_balancers }}"}
        - name: weather
          routes: [/, /users/]
          hostnames: [weather.tandem.test, www.weather.tandem.test]
          ingress: nginx
          health: /health/ready
          servers: "{{ molecule_balancers }}"
      gateway:
        tokens:
          issuer: tandem-users
          audience: tandem-shop
          secrets: "{{ molecule_token_secrets }}"
        limits:
          address: {requests: 100, per: 4}
          subject: {requests: 50, per: 4}
        clients:
          - {name: partner-a, secret: gateway/clients/partner-a, requests: 20, per: 10}
          - {name: partner-b, secret: gateway/clients/partner-b, requests: 5000, per: 4}
    haproxy_balancer:
      address: 10.61.0.103
      port: 7443
      edges: [m-haproxy]
      services:
        - {name: users, port: 5000, instances: 2, health: /health/ready, callers: [m-haproxy]}
        - {name: tokens, port: 5010, instances: 1, health: /health/ready, callers: [m-haproxy, m-other]}
        - {name: orders, port: 5020, instances: 1, health: /health/ready, callers: [m-haproxy]}
        - {name: reports, port: 5030, instances: 1, threads: 1, health: /health/ready, callers: [m-haproxy]}
        - {name: weather, port: 5040, instances: 2, always: 1, health: /health/ready, callers: [m-haproxy]}
    haproxy_metrics:
      address: 10.61.0.103
      port: 8405
      scrapers: [metrics.m-haproxy]
      instances:
        - {name: users-1, path: /service/users/1, instance_port: 5000, socket: null}
        - {name: users-2, path: /service/users/2, instance_port: 5001, socket: null}
        - {name: mailer-1, path: /service/mailer/1, instance_port: null, socket: mailer/1.sock}
        - {name: mailer-2, path: /service/mailer/2, instance_port: null, socket: mailer/2.sock}
    haproxy_listeners:
      - {service: users, address: 127.0.0.2, port: 5000, servers: "{{ molecule_balancers }}"}
    haproxy_parameters: {global: [maxconn 4000], defaults: [timeout tunnel 1h]}

    # Beside HAProxy's own certificate, those of another component, of two other callers and of the public name.
    certificates_items:
      - name: haproxy
        component: haproxy
        common_name: m-haproxy
        subject_alt_names: [DNS:m-haproxy.tandem.test, IP:10.61.0.103]
        usages: [server, client]
        group: haproxy
      - name: metrics
        component: metrics
        common_name: m-haproxy
        subject_alt_names: [DNS:m-haproxy.tandem.test, DNS:metrics.m-haproxy]
        usages: [server, client]
        group: root
      - name: m-other
        component: haproxy
        common_name: m-other
        subject_alt_names: [DNS:m-other.tandem.test]
        usages: [server, client]
        group: root
      - name: m-stranger
        component: haproxy
        common_name: m-stranger
        subject_alt_names: [DNS:m-stranger.tandem.test]
        usages: [server, client]
        group: root
      - name: edge
        common_name: shop.tandem.test
        subject_alt_names: [DNS:shop.tandem.test]
        usages: [server]
        group: root
  pre_tasks:
    - name: Install the packages for the tests
      tandem.platform.packages:
        names: [socat]

    - name: Install the test instances
      tandem.platform.files:
        directories:
          - path: /opt/molecule
        files:
          - source: "{{ playbook_dir }}/files/instance.py"
            path: /opt/molecule/instance.py
          - content: |
              [Service]
              ExecStart=/usr/bin/python3 /opt/molecule/instance.py %i
              DynamicUser=true
              [Install]
              WantedBy=multi-user.target
            path: /etc/systemd/system/instance@.service
          # As the units of workers are.
          - content: |
              [Service]
              ExecStartPre=/usr/bin/rm -f /run/tandem-metrics/mailer/%i.sock
              ExecStart=/usr/bin/python3 /opt/molecule/instance.py /run/tandem-metrics/mailer/%i.sock
              User=nobody
              UMask=0111
              RuntimeDirectory=tandem-metrics/mailer
              RuntimeDirectoryMode=0711
              RuntimeDirectoryPreserve=yes
              [Install]
              WantedBy=multi-user.target
            path: /etc/systemd/system/mailer@.service

    - name: Start the instances
      tandem.platform.units:
        units:
          - {name: instance@5000.service, state: started, enabled: true}
          - {name: instance@5001.service, state: started, enabled: true}
          - {name: instance@5010.service, state: started, enabled: true}
          - {name: instance@5020.service, state: started, enabled: true}
          - {name: instance@5030.service, state: started, enabled: true}
          - {name: instance@5040.service, state: started, enabled: true}
          - {name: mailer@1.service, state: started, enabled: true}
  roles:
    - role: tandem.platform.certificates
    - role: tandem.platform.haproxy
