---
platform_name: shop
platform_domain: example.org  # CHANGE: hosts are named HOST.example.org
platform_public_names: [shop.example.org]  # CHANGE
platform_sites:
  dc1: {networks: [192.168.56.11/32]}  # CHANGE to the address of node1
  dc2: {networks: [192.168.56.12/32]}  # CHANGE to the address of node2
  witness: {networks: [192.168.56.13/32], witness: true}  # CHANGE to the address of node3
platform_firewall:
  operators: [10.0.0.0/8, 192.168.0.0/16]  # CHANGE: who may use SSH and Grafana, with this machine
platform_grafana:
  loki: true
  url: https://apt.grafana.com  # CHANGE to a mirror if it refuses your hosts
  fingerprint: B53AE77BADB630A683046005963FA27710458545  # CHANGE only for a mirror that signs with a key of its own

platform_project_dir: "{{ inventory_dir }}/../../.."
platform_secrets_dir: "{{ inventory_dir }}/.secrets"
platform_build_reads: []
platform_error_pages: {maintenance: inventories/shop/maintenance.html}
platform_dashboards:
  - inventories/shop/dashboards/tandem-business.json
  - inventories/shop/dashboards/tandem-weather.json
platform_postgres:
  parameters: {max_connections: 340}
platform_gateway:
  tokens: {keys_of: [users/jwt_key, weather-api/jwt_key], issuer: tandem-users, audience: tandem-shop}
