---
__promtail_directory: /etc/tandem/promtail
__promtail_tls:
  ca: /etc/tandem/tls/ca.pem
  certificate: /etc/tandem/tls/promtail/certificate.pem
  key: /etc/tandem/tls/promtail/key.pem
# Paths inside the unit, where the folder of each journal has the same name on every host.
__promtail_journals: /var/log/journal
# Folders that the unit can read, in addition to the journals.
__promtail_file_directories: "{{ promtail_files | map(attribute='path') | map('dirname') | unique | sort }}"
# Services with their own journal or log file.
__promtail_apart: "{{ (promtail_journals + (promtail_files | map(attribute='service') | list)) | unique | sort }}"
__promtail_running: >-
  {{ promtail_targets | tandem.platform.for_each({'name': 'promtail@{[site]}.service', 'state': 'started', 'enabled': true}) }}
# Each target has a process with a port of its own.
__promtail_ports: "{{ range(promtail_port | int, promtail_port | int + promtail_targets | length) | list }}"
__promtail_configurations: >-
  {{ promtail_targets | zip(__promtail_ports)
     | tandem.platform.for_each({'path': __promtail_directory ~ '/{0[site]}.yml', 'template': 'promtail.yml.j2',
                                 'validate': '/usr/bin/promtail -config.file=%s -check-syntax', 'notify': ['Restart Promtail']},
                                ['target', 'port']) }}
