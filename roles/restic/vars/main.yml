---
__restic_port: 8433
__restic_directory: /etc/tandem/restic
__restic_program: /usr/lib/tandem/volume_backups.py
__restic_rekey_program: /usr/lib/tandem/change_keys.py
__restic_client: /usr/lib/tandem/volumes.py
__restic_textfile: /var/lib/prometheus/node-exporter/tandem_volumes.prom
__restic_tls:
  ca: /etc/tandem/tls/ca.pem
  certificate: /etc/tandem/tls/restic/certificate.pem
  key: /etc/tandem/tls/restic/key.pem

__restic_packages: "{{ (['restic'] if restic_folders or restic_clients else []) + (['restic-rest-server'] if restic_clients else []) }}"

# A host with volumes has one timer for each host that keeps their backups.
__restic_units: >-
  {{ ['tandem-volumes-server.service', 'tandem-volumes-check.timer']
     | tandem.platform.for_each({'name': '{}', 'state': 'started' if restic_clients else 'stopped', 'enabled': restic_clients | length > 0})
     + restic_repositories
     | tandem.platform.for_each({'name': 'tandem-volumes@{}.timer', 'state': 'started' if restic_folders else 'stopped',
                                 'enabled': restic_folders | length > 0}) }}

__restic_directories:
  - path: "{{ __restic_directory }}"
    when: "{{ (restic_folders + restic_clients) | length > 0 }}"
  - path: "{{ __restic_directory }}/keys"
    group: restic
    mode: "0750"
    purge: true
    when: "{{ restic_clients | length > 0 }}"
  - path: "{{ __restic_directory }}/former_keys"
    group: restic
    mode: "0750"
    purge: true
    when: "{{ __restic_rekeyed | length > 0 }}"
  - path: "{{ __restic_program | dirname }}"
    when: "{{ (restic_folders + restic_clients) | length > 0 }}"
__restic_client_files:
  - path: "{{ __restic_client }}"
    source: volumes.py
  - path: /etc/systemd/system/tandem-volumes@.service
    template: backup.service.j2
  - path: /etc/systemd/system/tandem-volumes@.timer
    template: backup.timer.j2
__restic_server_files:
  - path: "{{ __restic_program }}"
    source: volume_backups.py
    notify: [Restart the restic server]
  - path: /etc/systemd/system/tandem-volumes-server.service
    template: server.service.j2
    notify: [Restart the restic server]
  - path: /etc/systemd/system/tandem-volumes-check.service
    template: check.service.j2
  - path: /etc/systemd/system/tandem-volumes-check.timer
    template: check.timer.j2
__restic_repository_files: >-
  {{ restic_repositories
     | tandem.platform.for_each({'path': __restic_directory ~ '/{}.env', 'template': 'repository.env.j2', 'mode': '0600', 'secret': true},
                                ['repository']) }}
__restic_key_files: >-
  {{ restic_clients
     | tandem.platform.for_each({'path': __restic_directory ~ '/keys/{}', 'template': 'key.j2', 'group': 'restic', 'mode': '0640',
                                 'secret': true, 'notify': ['Restart the restic server']}, ['client']) }}
# While a key is changed, and afterwards for repositories from the S3 store, which can have a former one.
__restic_rekeyed: >-
  {{ restic_clients | zip(query('tandem.platform.secret', *(restic_clients | map('regex_replace', '^', 'restic/')), valid='former'))
     | selectattr(1) | map('first') | list if restic_clients else [] }}
__restic_former_files: >-
  {{ __restic_rekeyed
     | tandem.platform.for_each({'path': __restic_directory ~ '/former_keys/{}', 'template': 'former_keys.j2', 'group': 'restic',
                                 'mode': '0640', 'secret': true}, ['client'])
     + ([{'path': __restic_rekey_program, 'source': 'change_keys.py'}] if __restic_rekeyed else []) }}
__restic_files: >-
  {{ (__restic_client_files + __restic_repository_files if restic_folders else [])
     + (__restic_server_files + __restic_key_files + __restic_former_files if restic_clients else []) }}
__restic_key_paths: ["{{ __restic_directory }}/keys", "{{ __restic_directory }}/former_keys", "{{ __restic_rekey_program }}"]
# Existing backups stay.
__restic_absent: >-
  {{ ([] if restic_folders else (__restic_client_files + __restic_repository_files) | map(attribute='path'))
     + ([] if restic_clients else (__restic_server_files | map(attribute='path')) + __restic_key_paths + [__restic_textfile]) }}
