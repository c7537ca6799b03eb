---
# One host that is observer and observed: what it scrapes and probes is itself.
- name: Converge
  hosts: prometheus
  gather_facts: true
  become: true
  vars:
    molecule_names: ["DNS:{{ inventory_hostname }}.{{ platform_domain }}", "DNS:{{ inventory_hostname }}", "IP:{{ ansible_host }}"]
    base_etc_hosts: [{address: "{{ ansible_host }}", names: ["{{ inventory_hostname }}.{{ platform_domain }}", "{{ inventory_hostname }}"]}]
    certificates_items:
      - name: metrics
        common_name: "{{ inventory_hostname }}"
        subject_alt_names: "{{ molecule_names + ['DNS:metrics.' ~ inventory_hostname] }}"
        usages: [server, client]
        group: prometheus
      - {name: valkey, common_name: "{{ inventory_hostname }}", subject_alt_names: "{{ molecule_names }}", usages: [server, client], group: valkey}
      - {name: edge, common_name: shop.tandem.test, subject_alt_names: [DNS:shop.tandem.test], usages: [server], group: root}
      - {name: m-other, common_name: m-other, subject_alt_names: [DNS:m-other], usages: [server, client], group: root}
    valkey_address: "{{ ansible_host }}"
    valkey_max_memory: 16mb
    valkey_exporter_secret: valkey/tandem_exporter
    nginx_site:
      address: "{{ ansible_host }}"
      address6: null
      public_names: [shop.tandem.test]
      http_port: 80
      https_port: 443
      upstream: "127.0.0.1:8080"
      locations: [{match: /, cached: null}]
    exporters_run: [node, valkey, blackbox]
    exporters_address: "{{ ansible_host }}"
    exporters_scrapers: ["metrics.{{ inventory_hostname }}"]
    exporters_valkey: {host: "{{ inventory_hostname }}", port: 6379, user: tandem_exporter, secret: valkey/tandem_exporter}
    exporters_valkey_caller_secret: metrics/valkey_exporter
    prometheus_address: "{{ ansible_host }}"
    prometheus_site: msk
    prometheus_scrapers: ["metrics.{{ inventory_hostname }}"]
    prometheus_targets:
      # As the platform asks for them: the states of units separately.
      - &node
        job: node
        scrape: node
        host: m-prometheus
        site: msk
        address: m-prometheus:9100
        params: {"exclude[]": [systemd]}
        labels: {instance: "m-prometheus:9100"}
      - <<: *node
        job: node-units
        scrape: node-units
        params: {"collect[]": [systemd]}
        labels: {instance: "m-prometheus:9100", on_demand: "true"}
      - {job: valkey, scrape: valkey, host: m-prometheus, site: msk, address: "m-prometheus:9121", labels: {instance: "m-prometheus:9121"}}
      - {job: prometheus, scrape: prometheus, host: m-prometheus, site: msk, address: "m-prometheus:9090", labels: {instance: "m-prometheus:9090"}}
      # As RabbitMQ's queues are asked for: another scrape of the same job.
      - job: node
        scrape: node-load
        host: m-prometheus
        site: msk
        address: m-prometheus:9100
        params: {"collect[]": [loadavg, time]}
        labels: {instance: "m-prometheus:9100/load", part_of: molecule}
      # Nobody listens there.
      - {job: service, scrape: service, host: m-gone, site: spb, address: "m-prometheus:8405", path: /service/users/1, labels: {instance: m-gone/users@1}}
    prometheus_probes:
      - job: blackbox
        module: page
        probe: edge
        host: m-edge
        site: msk
        url: "https://{{ ansible_host }}/.well-known/tandem/edge"
        name: shop.tandem.test
        labels: {instance: m-edge/.well-known/tandem/edge}
      - job: blackbox
        module: page
        probe: edge
        host: m-edge2
        site: msk
        url: "https://{{ ansible_host }}/nowhere/"
        name: shop.tandem.test
        labels: {instance: m-edge2/nowhere/}
    prometheus_alertmanagers: ["m-prometheus:9093"]
    prometheus_credentials: {valkey: {username: prometheus, secret: metrics/valkey_exporter}}
    prometheus_rule_files: ["{{ playbook_dir }}/files/mine.yml"]
    prometheus_rules:
      promises: {groups: [{name: promises, rules: [{record: molecule_promise, labels: {of: molecule}, expr: vector(0.999)}]}]}
    prometheus_runbooks_url: https://wiki.tandem.test/runbooks
  roles:
    - role: tandem.platform.base
    - role: tandem.platform.certificates
      tags: [certificates]
    - role: tandem.platform.valkey
    - role: tandem.platform.nginx
    - role: tandem.platform.exporters
    - role: tandem.platform.prometheus
      tags: [prometheus]
