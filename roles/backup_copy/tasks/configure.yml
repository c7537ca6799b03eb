---
- name: Install restic
  tandem.platform.packages:
    names: "{{ __backup_copy_packages }}"

- name: Deploy the configuration
  tandem.platform.files:
    directories: "{{ __backup_copy_directories }}"
    files: "{{ __backup_copy_files }}"
    absent: "{{ __backup_copy_absent }}"
