---
# One host that has everything of which there is an exporter.
- name: Converge
  hosts: exporters
  gather_facts: true
  become: true
  vars:
    molecule_names: ["DNS:{{ inventory_hostname }}.{{ platform_domain }}", "DNS:{{ inventory_hostname }}", "IP:{{ ansible_host }}"]
    base_etc_hosts: [{address: "{{ ansible_host }}", names: ["{{ inventory_hostname }}.{{ platform_domain }}", "{{ inventory_hostname }}"]}]
    certificates_items:
      - {name: metrics, common_name: "{{ inventory_hostname }}", subject_alt_names: "{{ molecule_names }}", usages: [server, client], group: prometheus}
      - {name: valkey, common_name: "{{ inventory_hostname }}", subject_alt_names: "{{ molecule_names }}", usages: [server, client], group: valkey}
      - {name: edge, common_name: shop.tandem.test, subject_alt_names: [DNS:shop.tandem.test], usages: [server], group: root}
      - {name: m-obs, common_name: m-obs, subject_alt_names: [DNS:m-obs, DNS:metrics.m-obs], usages: [server, client], group: root}
      - {name: promtail, common_name: m-obs, subject_alt_names: [DNS:m-obs, DNS:promtail.m-obs], usages: [server, client], group: root}
      - {name: m-other, common_name: m-other, subject_alt_names: [DNS:m-other, DNS:metrics.m-other], usages: [server, client], group: root}
    certificates_reload_units:
      valkey: [tandem-valkey.service]
    valkey_address: "{{ ansible_host }}"
    valkey_max_memory: 16mb
    valkey_users: [{name: products, secret: services/products/valkey_password}]
    valkey_exporter_secret: valkey/tandem_exporter
    nginx_site:
      address: "{{ ansible_host }}"
      address6: null
      public_names: [shop.tandem.test]
      http_port: 80
      https_port: 443
      upstream: "127.0.0.1:8080"
      locations: [{match: /, cached: null}]
    nginx_status_group: prometheus
    exporters_run: [node, postgres, nginx, valkey, blackbox]
    exporters_address: "{{ ansible_host }}"
    exporters_scrapers: [metrics.m-obs, metrics.m-obs2]
    exporters_valkey: {host: "{{ inventory_hostname }}", port: 6379, user: tandem_exporter, secret: valkey/tandem_exporter}
    exporters_valkey_caller_secret: metrics/valkey_exporter
  roles:
    - role: tandem.platform.base
    - role: tandem.platform.certificates
      tags: [certificates]
    - role: tandem.platform.valkey
    - role: tandem.platform.nginx
    - role: tandem.platform.exporters
      tags: [exporters]
