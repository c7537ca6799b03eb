---
# Deploys the load balancers of the app hosts and the routers of the edges.
- name: Deploy HAProxy
  hosts: edge:app:!unreachable:!settled_haproxy
  gather_facts: false
  become: true
  tasks:
    - name: Deploy HAProxy
      ansible.builtin.import_role:
        name: tandem.platform.haproxy
        rolespec_validate: false
      vars:
        haproxy_router: "{{ platform.views[inventory_hostname].haproxy.router }}"
        haproxy_balancer: "{{ platform.views[inventory_hostname].haproxy.balancer }}"
        haproxy_listeners: "{{ platform.views[inventory_hostname].haproxy.listeners }}"
        haproxy_postgres: "{{ platform.views[inventory_hostname].haproxy.postgres }}"
        haproxy_redis: "{{ platform.views[inventory_hostname].haproxy.redis }}"
        haproxy_metrics: "{{ platform.views[inventory_hostname].haproxy.metrics }}"
        haproxy_timeouts: "{{ platform.timeouts.haproxy }}"
        haproxy_parameters: "{{ platform.views[inventory_hostname].haproxy.parameters }}"
        haproxy_acme_account_secret: "{{ (platform.acme or {}).account_secret | default('') }}"
