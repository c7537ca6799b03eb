---
# One agent per Loki on every host, in parallel, because no other component depends on them.
- name: Deploy Promtail
  hosts: platform:!unreachable:!settled_logs
  gather_facts: false
  become: true
  vars:
    promtail_targets: "{{ platform.logs.lokis }}"
    promtail_site: "{{ platform.hosts[inventory_hostname].site }}"
    promtail_host: "{{ inventory_hostname }}"
    promtail_address: "{{ platform.hosts[inventory_hostname].address }}"
    promtail_journals: "{{ platform.logs.files[inventory_hostname].journals }}"
    promtail_files: "{{ platform.logs.files[inventory_hostname].paths }}"
  tasks:
    - name: Deploy Promtail
      ansible.builtin.include_role:
        name: tandem.platform.promtail
        rolespec_validate: false
      when:
        - platform.logs.lokis | length > 0
        - grafana_offer.unavailable.promtail is not defined
