---
- name: Deploy the uploaders
  tandem.platform.files:
    directories:
      - path: "{{ __journal_upload_library }}"
    files: "{{ __journal_upload_files }}"
