---
# Isolated services have their rules also if the host accepts all connections.
__firewall_has_rules: >-
  {{ firewall_enabled or firewall_isolation.services | default([]) | map(attribute='isolated', default=false) | select | list | length > 0 }}
