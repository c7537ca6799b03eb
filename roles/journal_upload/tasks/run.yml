---
# Before the services are started, so that a new service does not start twice. Not at the end of the play: if a later
# task failed, the next run would not restart anything.
- name: Restart the changed services
  ansible.builtin.meta: flush_handlers

- name: Start the journal uploaders
  tandem.platform.units:
    units: "{{ __journal_upload_units }}"

- name: Find the enabled journal uploaders
  tandem.platform.find_paths:
    patterns: [/etc/systemd/system/multi-user.target.wants/journal-upload-*@*.service]
  register: __journal_upload_enabled

- name: Stop the uploaders of removed services and stores
  tandem.platform.units:
    units: >-
      {{ __journal_upload_enabled.paths | map('basename')
         | difference(__journal_upload_units | map(attribute='name'))
         | tandem.platform.for_each({'name': '{}', 'state': 'stopped', 'enabled': false}) }}
