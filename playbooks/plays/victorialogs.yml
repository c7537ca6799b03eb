---
# One store after the other: the second one stays available while the first one restarts.
- name: Deploy VictoriaLogs, one datacenter at a time
  hosts: obs:!unreachable:!settled_logs
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Deploy VictoriaLogs
      ansible.builtin.include_role:
        name: tandem.platform.victorialogs
        rolespec_validate: false
      vars:
        victorialogs_address: "{{ platform.hosts[inventory_hostname].address }}"
        victorialogs_port: "{{ platform.ports.victorialogs.web }}"
        victorialogs_writers: "{{ platform.logs.writers }}"
        victorialogs_scrapers: "{{ platform.allowed_clients.exporters.node }}"
        victorialogs_repository: "{{ 'victoria-logs' in platform.apt_repositories | map(attribute='packages') | flatten }}"
        victorialogs_releases_url: "{{ platform.logs.releases_url }}"
        victorialogs_checksums: "{{ platform.project_dir }}/checksums.txt"
      when: inventory_hostname in platform.logs.victorialogs | map(attribute='host')

    - name: Find hosts without a log store
      ansible.builtin.group_by:
        key: without_log_store
      changed_when: false
      when: victorialogs_program is defined and victorialogs_program.source == ''

# The first upload to a store that is installed later begins with the oldest entry of the journal.
- name: Deploy the journal uploaders
  hosts: platform:!unreachable:!settled_logs
  gather_facts: false
  become: true
  vars:
    stores: "{{ platform.logs.victorialogs | rejectattr('host', 'in', groups.without_log_store | default([])) }}"
  tasks:
    - name: Deploy the journal uploaders
      ansible.builtin.include_role:
        name: tandem.platform.journal_upload
        rolespec_validate: false
      vars:
        journal_upload_targets: "{{ stores }}"
        journal_upload_namespaces: "{{ platform.logs.files[inventory_hostname].journals }}"
      when: stores | length > 0
