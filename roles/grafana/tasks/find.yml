---
# All of this only reads, so check mode finds out the same.
- name: Check whether Grafana is installed, or a package source has it
  tandem.platform.packages:
    names: ["{{ __grafana_wanted }}"]
    look_up: true
  check_mode: true
  register: __grafana_missing
  changed_when: false

- name: Decide
  ansible.builtin.set_fact:
    __grafana_available: >-
      {{ grafana_required or grafana_package_file != ''
         or __grafana_missing.missing | length == 0 or __grafana_missing.offered | length > 0 }}

- name: Report that no package is available
  ansible.builtin.debug:
    msg: >-
      Grafana is not installed on {{ inventory_hostname }}: no package repository has grafana {{ grafana_version }}. To install it,
      set platform_grafana to true. `tandem console` shows the dashboards without it.
  when: not __grafana_available
