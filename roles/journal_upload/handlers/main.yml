---
- name: Restart the journal uploaders
  tandem.platform.units:
    units: "{{ __journal_upload_units | map('combine', {'state': 'restarted'}) | list }}"
