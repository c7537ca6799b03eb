---
- name: Issue missing and expiring certificates
  tandem.platform.certificates:
    items: "{{ certificates_items }}"
    directory: "{{ certificates_directory }}"
    ca_name: "{{ certificates_ca_name }}"
    ca_valid_days: "{{ certificates_ca_valid_days }}"
    valid_days: "{{ certificates_valid_days }}"
    renew_days: "{{ certificates_renew_days }}"
  register: certificates_signed

# The packages that create these groups are installed later; they use existing groups.
- name: Create the groups that read keys
  tandem.platform.accounts:
    groups: "{{ certificates_items | map(attribute='group') | list }}"

- name: Deploy the certificates and remove unused ones
  tandem.platform.files:
    directories: "{{ __certificates_entries.directories }}"
    files: "{{ __certificates_entries.files }}"
    absent:
      - path: "{{ __certificates_reload_marker }}"
        notify: [Reload services that use the certificates]
  vars:
    # Check mode has issued nothing.
    __certificates_pending: "{{ certificates_signed if ansible_check_mode else {'issued': {}, 'authority': ''} }}"
    __certificates_entries: >-
      {{ certificates_items | tandem.platform.certificate_entries(
           certificates_directory, inventory_hostname, __certificates_pending.issued | list, __certificates_pending.authority != '') }}
  register: __certificates_placed

# Not in the handler: an earlier handler can fail.
- name: Record that a reload is pending
  tandem.platform.files:
    files:
      - path: "{{ __certificates_reload_marker }}"
        content: ""
        notify: [Reload services that use the certificates]
  when: __certificates_placed.changed_paths | length > 0 and not ansible_check_mode
