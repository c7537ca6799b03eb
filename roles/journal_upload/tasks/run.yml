---
# Before the services are started, so that a new service does not start twice. Not at the end of the play: if a later
# task failed, the next run would not restart anything.
- name: Restart the changed services
  ansible.builtin.meta: flush_handlers

- name: Start the journal uploaders
  tandem.platform.units:
    units: "{{ __journal_upload_units }}"
