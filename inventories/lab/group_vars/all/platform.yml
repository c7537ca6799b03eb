---
platform_name: lab
platform_domain: tandem.test
platform_public_names:
  - shop.tandem.test
platform_sites:
  msk:
    networks: [10.61.0.0/24, "fd61::/64"]
  spb:
    networks: [10.62.0.0/24, "fd62::/64"]
  wit:
    networks: [10.63.0.0/24, "fd63::/64"]
    witness: true
platform_timeouts: fast
platform_firewall: {operators: [0.0.0.0/0, "::/0"]}
platform_project_dir: "{{ inventory_dir }}/../.."
platform_secrets_dir: "{{ inventory_dir }}/.secrets"
platform_build_reads: []
platform_error_pages: {maintenance: inventories/shop/maintenance.html}
platform_dashboards:
  - inventories/shop/dashboards/tandem-business.json
  - inventories/shop/dashboards/tandem-weather.json
platform_postgres:
  parameters: {max_connections: 340, shared_buffers: 128MB}
# High limits, because the lab's load comes from one address; docs/explanation/edge.md explains how to choose them.
platform_gateway:
  tokens: {keys_of: [users/jwt_key, weather-api/jwt_key], issuer: tandem-users, audience: tandem-shop}
  limits:
    address: {requests: 20000, per: 10}
    subject: {requests: 1000, per: 10}
  clients:
    partner-a: {requests: 20, per: 10}
    partner-b: {requests: 5000, per: 10}
# `world` receives the mails and webhooks, without encryption.
platform_alerts:
  email: {to: [operators@tandem.test], sender: alerts@tandem.test, smarthost: "10.64.0.10:25", require_tls: false}
  webhook: {url: "http://10.64.0.10:8091/alerts"}
  dead_man: {url: "http://10.64.0.10:8091/dead-man"}
