---
__grafana_unit: grafana-server
__grafana_directory: /etc/tandem/grafana
__grafana_packages: /var/cache/tandem/grafana
__grafana_credentials: "/run/credentials/{{ __grafana_unit }}.service"
__grafana_tls:
  ca: /etc/tandem/tls/ca.pem
  certificate: /etc/tandem/tls/grafana/certificate.pem
  key: /etc/tandem/tls/grafana/key.pem
__grafana_wanted: "grafana{{ '' if grafana_package_file else '=' ~ grafana_version }}"
__grafana_dashboards: "{{ query('ansible.builtin.fileglob', role_path ~ '/files/dashboards/*.json') | sort }}"
# The name on the host and the file of each dashboard.
__grafana_files: >-
  {{ ((__grafana_dashboards | map('basename')) + (grafana_dashboards | map('basename') | map('regex_replace', '^', 'own-')))
     | zip(__grafana_dashboards + grafana_dashboards) | map('list') }}

# The data source of this site.
__grafana_default: >-
  prometheus-{{ grafana_prometheus | selectattr('site', 'equalto', grafana_site) | map(attribute='host') | first }}
