---
# From here on, users reach the services.
- name: Deploy NGINX
  hosts: edge:!unreachable:!settled_edge
  gather_facts: false
  become: true
  tasks:
    - name: Deploy NGINX
      ansible.builtin.import_role:
        name: tandem.platform.nginx
        rolespec_validate: false
      vars:
        nginx_site: "{{ platform.views[inventory_hostname].nginx }}"
        nginx_status_group: "{{ 'prometheus' if platform.metrics.scrapers else '' }}"
        nginx_journal: "{{ platform.logs.victorialogs | length > 0 }}"
        nginx_acme: "{{ platform.acme }}"
        nginx_acme_reload: "{{ platform.certificate_units.edge }}"
