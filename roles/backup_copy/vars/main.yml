---
__backup_copy_program: /usr/lib/tandem/backup_copy.py
__backup_copy_client: /usr/lib/tandem/s3_client.py
__backup_copy_folder: /etc/tandem/backup-copy
__backup_copy_textfile: /var/lib/prometheus/node-exporter/tandem_backup_copy.prom
__backup_copy_key: pgbackrest/cipher_pass
__backup_copy_used: "{{ backup_copy_store is not none and backup_copy_store | length > 0 }}"

__backup_copy_packages: "{{ ['ca-certificates', 'restic'] if __backup_copy_used else [] }}"
__backup_copy_units:
  - name: tandem-backup-copy.timer
    state: "{{ 'started' if __backup_copy_used else 'stopped' }}"
    enabled: "{{ __backup_copy_used }}"

__backup_copy_directories:
  - path: "{{ __backup_copy_program | dirname }}"
    when: "{{ __backup_copy_used }}"
  - path: "{{ __backup_copy_folder }}"
    mode: "0700"
    when: "{{ __backup_copy_used }}"
__backup_copy_files:
  - path: "{{ __backup_copy_client }}"
    source: "{{ role_path }}/../../plugins/module_utils/s3_client.py"
    when: "{{ __backup_copy_used }}"
  - path: "{{ __backup_copy_program }}"
    source: backup_copy.py
    when: "{{ __backup_copy_used }}"
  - path: "{{ __backup_copy_folder }}/store.json"
    template: store.json.j2
    mode: "0600"
    secret: true
    when: "{{ __backup_copy_used }}"
  - path: "{{ __backup_copy_folder }}/ca.pem"
    source: "{{ (backup_copy_store or {}).ca | default('', true) }}"
    when: "{{ __backup_copy_used and (backup_copy_store or {}).ca | default('') | length > 0 }}"
  - path: /etc/systemd/system/tandem-backup-copy.service
    template: copy.service.j2
    when: "{{ __backup_copy_used }}"
  - path: /etc/systemd/system/tandem-backup-copy.timer
    template: copy.timer.j2
    when: "{{ __backup_copy_used }}"
# The copies in the bucket stay.
__backup_copy_absent: >-
  {{ [] if __backup_copy_used else
     [__backup_copy_program, __backup_copy_client, __backup_copy_folder, '/etc/systemd/system/tandem-backup-copy.service',
      '/etc/systemd/system/tandem-backup-copy.timer', __backup_copy_textfile] }}
