---
__victorialogs_unit: tandem-victoria-logs
__victorialogs_proxy_unit: tandem-victoria-logs-proxy
__victorialogs_directory: /etc/tandem/victoria-logs
__victorialogs_internal_port: 9429
__victorialogs_user: operator
__victorialogs_tls:
  ca: /etc/tandem/tls/ca.pem
  bundle: /etc/tandem/tls/victoria-logs/bundle.pem
# By source. Both run as the same user and with the same data, so one can replace the other.
__victorialogs_programs:
  package: /usr/bin/victoria-logs
  archive: /usr/local/bin/victoria-logs
# By version, the revision of `make packages` that has a patch.
__victorialogs_corrected:
  1.52.2: victoria-logs=1.52.2-1
__victorialogs_uncorrected: >-
  {{ victorialogs_program.package }} crashes again and again after a log entry with two SYSLOG_IDENTIFIER. Next: run `make packages`, serve its
  repository again, and deploy (docs/contributing/releases.md).
__victorialogs_release: "{{ victorialogs_releases_url }}/v{{ victorialogs_archive_version }}/victoria-logs-linux"
__victorialogs_archives:
  amd64: "{{ __victorialogs_release }}-amd64-v{{ victorialogs_archive_version }}.tar.gz"
  arm64: "{{ __victorialogs_release }}-arm64-v{{ victorialogs_archive_version }}.tar.gz"
__victorialogs_missing: >-
  VictoriaLogs {{ 'stays as it is' if victorialogs_program.source else 'is not installed' }}: no package repository has victoria-logs
  {{ victorialogs_version }}, and {{ victorialogs_program.reason }}. Next: deploy again when this machine reaches that address, set
  platform_logs.releases_url to a mirror, or add a package repository (docs/how-to/logs.md#installation). All other components are deployed.
__victorialogs_recorded: >-
  The SHA-256 of the installed release is now in {{ victorialogs_checksums }}. Next: add this file to version control.
