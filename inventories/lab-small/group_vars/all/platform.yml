---
# The hosts of inventories/lab with one small service, and so without RabbitMQ: `make lab LAB=small`.
platform_name: lab
platform_domain: tandem.test
platform_public_names: [shop.tandem.test]
platform_sites:
  msk: {networks: [10.61.0.0/24, "fd61::/64"]}
  spb: {networks: [10.62.0.0/24, "fd62::/64"]}
  wit: {networks: [10.63.0.0/24, "fd63::/64"], witness: true}
platform_timeouts: fast
platform_firewall: {operators: [0.0.0.0/0, "::/0"]}
platform_project_dir: "{{ inventory_dir }}/../.."
platform_secrets_dir: "{{ inventory_dir }}/.secrets"
platform_build_reads: []
# `world` receives the mails and webhooks, without encryption.
platform_alerts:
  email: {to: [operators@tandem.test], sender: alerts@tandem.test, smarthost: "10.64.0.10:25", require_tls: false}
  webhook: {url: "http://10.64.0.10:8091/alerts"}
  dead_man: {url: "http://10.64.0.10:8091/dead-man"}
