---
platform_name: production
platform_domain: example.org
platform_public_names: [shop.example.org, www.shop.example.org]
platform_sites:
  msk: {networks: [192.0.2.0/24, "2001:db8:1::/64"]}
  spb: {networks: [198.51.100.0/24, "2001:db8:2::/64"]}
  wit: {networks: [203.0.113.0/24, "2001:db8:3::/64"], witness: true}

# One name sets every timeout. A mapping changes single values; then the profile's guarantee is not valid, and values
# with which both datacenters could accept writes are rejected:
#   platform_timeouts: {profile: fast, haproxy: {fall: 3}}
platform_timeouts: fast

# Who may use SSH, Grafana and the log pages: the networks of the operators and of the controller.
platform_firewall: {operators: [203.0.113.128/25, "2001:db8:9::/64"]}

platform_project_dir: "{{ inventory_dir }}/../../.."
# Secret store, with generated secrets and the platform CA: back it up, and keep it out of version control. It is hidden,
# because Ansible reads every other file below an inventory folder as an inventory.
platform_secrets_dir: "{{ inventory_dir }}/.secrets"
# Environment variables and files on the controller that builds may read, such as [MAPS_KEY, ~/.config/hugo].
platform_build_reads: []

platform_postgres:
  parameters:
    max_connections: 300  # all pools of the catalog must fit in
    shared_buffers: 8GB
    effective_cache_size: 24GB
    wal_keep_size: 2GB
    max_slot_wal_keep_size: 64GB  # how much a long outage of the other node may keep

# Without one of these, the platform CA signs the edges' certificate. The second one requests it from Let's Encrypt.
# platform_edge_certificate: {certificate: /etc/ssl/shop/fullchain.pem, key: /etc/ssl/shop/privkey.pem}
# platform_acme: {}

# What the edges check before they forward a request. Each edge counts separately; docs/explanation/edge.md explains how to choose limits.
platform_gateway:
  known_names: true  # services with `ingress: haproxy` receive no requests for unknown host names
  tokens: {keys_of: users/jwt_key, issuer: tandem-users, audience: tandem-shop}
  limits:
    address: {requests: 600, per: 10}  # against bots; many people may share one address
    subject: {requests: 200, per: 10}
  # clients:  # playbooks/api_clients.yml shows the files of their keys
  #   partner-a: {requests: 100, per: 60}

# platform_grafana: true  # installs Grafana from its repository

# VictoriaLogs comes from upstream's release (docs/how-to/logs.md), or from a repository
# of your own with the package of `make packages`. docs/how-to/packages.md explains how to serve it, and where to get the key.
# platform_apt_repositories:
#   - name: tandem
#     uris: ["https://packages.example.org/tandem/"]
#     suites: [./]
#     signed_by: "{{ inventory_dir }}/files/tandem-packages.asc"
#     packages: [victoria-logs]
