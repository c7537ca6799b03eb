---
# Those of removed stores, and those of version 0.2, which has one for each journal. Saved positions stay.
- name: Find the journal uploaders
  tandem.platform.find_paths:
    patterns:
      - /etc/systemd/system/multi-user.target.wants/journal-upload-*.service
      - /etc/systemd/system/journal-upload-*@.service
  register: __journal_upload_found

- name: Stop other journal uploaders
  tandem.platform.units:
    units: >-
      {{ __journal_upload_found.paths | select('search', '[.]wants/') | map('basename')
         | difference(__journal_upload_units | map(attribute='name'))
         | tandem.platform.for_each({'name': '{}', 'state': 'stopped', 'enabled': false}) }}

- name: Remove the files of version 0.2
  tandem.platform.files:
    # The folder has only links to /var/lib/private, where systemd must create another link.
    absent: "{{ ['/var/lib/journal-upload', '/etc/tmpfiles.d/tandem-journal-upload.conf', '/opt/tandem/lib/upload_journal.sh'] + templates }}"
  vars:
    templates: "{{ __journal_upload_found.paths | select('search', '@[.]service$') | list }}"
  when: templates | length > 0
