---
__journal_upload_library: /opt/tandem/lib
__journal_upload_journals: /etc/tandem/journals
__journal_upload_tls:
  ca: /etc/tandem/tls/ca.pem
  certificate: /etc/tandem/tls/journal-upload/certificate.pem
  key: /etc/tandem/tls/journal-upload/key.pem
# An uploader tries again while its store is not available.
__journal_upload_units: >-
  {{ journal_upload_targets
     | tandem.platform.for_each({'name': 'journal-upload-{[site]}.service', 'state': 'started', 'enabled': true, 'retries': true}) }}
__journal_upload_common_files:
  - path: "{{ __journal_upload_library }}/journal_upload.py"
    source: journal_upload.py
    notify: [Restart the journal uploaders]
  - path: "{{ __journal_upload_library }}/journal_reader.py"
    source: journal_reader.py
    notify: [Restart the journal uploaders]
  # Running uploaders read it again.
  - path: "{{ __journal_upload_journals }}"
    content: "{{ (['system'] + journal_upload_namespaces | sort) | join('\n') }}\n"
__journal_upload_files: >-
  {{ __journal_upload_common_files + journal_upload_targets
     | tandem.platform.for_each({'path': '/etc/systemd/system/journal-upload-{[site]}.service', 'template': 'journal-upload.service.j2',
                                 'notify': ['Restart the journal uploaders']}, ['target']) }}
