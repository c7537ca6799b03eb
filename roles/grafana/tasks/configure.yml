---
- name: Deploy settings, data sources and dashboard providers
  tandem.platform.files:
    directories:
      - path: "{{ __grafana_directory }}"
      - path: "{{ __grafana_directory }}/dashboards"
      - path: "{{ __grafana_directory }}/provisioning/dashboards"
      - path: "{{ __grafana_directory }}/provisioning/datasources"
      # Grafana complains when these are missing.
      - path: "{{ __grafana_directory }}/provisioning/alerting"
      - path: "{{ __grafana_directory }}/provisioning/plugins"
      - path: "/etc/systemd/system/{{ __grafana_unit }}.service.d"
    files:
      - template: grafana.ini.j2
        path: "{{ __grafana_directory }}/grafana.ini"
        notify: [Restart Grafana]
      - template: datasources.yml.j2
        path: "{{ __grafana_directory }}/provisioning/datasources/tandem.yml"
        notify: [Restart Grafana]
      - template: dashboards.yml.j2
        path: "{{ __grafana_directory }}/provisioning/dashboards/tandem.yml"
        notify: [Restart Grafana]
      - path: "{{ __grafana_directory }}/admin_password"
        content: "{{ lookup('tandem.platform.secret', 'grafana/admin/' ~ inventory_hostname) }}"
        mode: "0600"
        secret: true
      - path: "{{ __grafana_directory }}/secret_key"
        content: "{{ lookup('tandem.platform.secret', 'grafana/secret_key/' ~ inventory_hostname) }}"
        mode: "0600"
        secret: true
        notify: [Restart Grafana]
      - template: unit.conf.j2
        path: "/etc/systemd/system/{{ __grafana_unit }}.service.d/tandem.conf"
        notify: [Restart Grafana]

# Grafana reads them every half minute, and removes those whose files are missing.
- name: Deploy the dashboards
  tandem.platform.files:
    files: >-
      {{ query('tandem.platform.grafana_dashboards', *__grafana_files, loki=grafana_lokis | length > 0)
         | tandem.platform.for_each({'path': __grafana_directory ~ '/dashboards/{0}', 'content': '{1}'}) }}
    directories:
      - path: "{{ __grafana_directory }}/dashboards"
        purge: "*.json"
