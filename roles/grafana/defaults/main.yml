---
grafana_port: 3000
grafana_version: 12.4.*
grafana_package_file: ""
grafana_required: false
grafana_prometheus: []
grafana_lokis: []
# Files on the controller, in addition to the dashboards of the role.
grafana_dashboards: []
grafana_memory_goal: 200MiB
grafana_memory_max: 512M
grafana_processors: 1
