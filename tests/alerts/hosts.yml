# Sites, hosts, units. `promtool test rules` runs it (tests/unit/alerts).
rule_files:
  - ../../roles/prometheus/files/rules/common.yml
  - ../../roles/prometheus/files/rules/hosts.yml
evaluation_interval: 15s

tests:
  - name: a site is lost
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 1x3 0x20
      - series: 'up{job="service", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 1x3 0x20
      - series: 'up{job="node", site="msk", host="msk-data1", instance="msk-data1:1"}'
        values: 1x3 0x20
      - series: 'up{job="node", site="spb", host="spb-app1", instance="spb-app1:1"}'
        values: 1x30
      - series: 'up{job="blackbox", site="msk", host="msk-edge1", probe="edge", instance="msk-edge1:1"}'
        values: 1x30
      - series: 'up{job="dns", site="msk", host="msk-edge1", probe="dns", instance="msk-edge1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: SiteDown
        eval_time: 1m15s
        exp_alerts: []
      - alertname: SiteDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: msk}
            exp_annotations:
              description: "Nothing in msk responds. The site is lost, or disconnected from the site that sends this alert."
              runbook_url: docs/runbooks/SiteDown.md
              summary: Site msk is unreachable
      - alertname: HostDown
        eval_time: 1m15s
        exp_alerts: []
      - alertname: HostDown
        eval_time: 2m15s
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-app1}
            exp_annotations:
              description: Nothing on msk-app1 (msk) responds.
              runbook_url: docs/runbooks/HostDown.md
              summary: Host msk-app1 is unreachable
          - exp_labels: {severity: page, site: msk, host: msk-data1}
            exp_annotations:
              description: Nothing on msk-data1 (msk) responds.
              runbook_url: docs/runbooks/HostDown.md
              summary: Host msk-data1 is unreachable
      - alertname: TargetDown
        eval_time: 6m
        exp_alerts: []
  - name: "an observer that sees its own site only"
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 1x3 0x4 1x30
      - series: 'up{job="node", site="spb", host="spb-app1", instance="spb-app1:1"}'
        values: 1x40
      - series: 'up{job="node", site="wit", host="wit1", instance="wit1:1"}'
        values: 1x3 0x4 1x30
    alert_rule_test:
      - alertname: SiteIsolated
        eval_time: 1m
        exp_alerts: []
      - alertname: SiteIsolated
        eval_time: 1m30s
        exp_alerts: &isolated
          - exp_labels: {severity: page}
            exp_annotations:
              description: Its site is disconnected, or all others are lost. Its other alerts are inhibited.
              runbook_url: docs/runbooks/SiteIsolated.md
              summary: A Prometheus reaches only its own site
      - alertname: SiteIsolated
        eval_time: 3m30s
        exp_alerts: *isolated
      - alertname: SiteIsolated
        eval_time: 6m
        exp_alerts: []
  - name: "two of three sites answer"
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 0x20
      - series: 'up{job="node", site="spb", host="spb-app1", instance="spb-app1:1"}'
        values: 1x20
      - series: 'up{job="node", site="wit", host="wit1", instance="wit1:1"}'
        values: 1x20
    alert_rule_test:
      - alertname: SiteIsolated
        eval_time: 3m
        exp_alerts: []
  - name: "a host is lost, its neighbour is not"
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 1x3 0x20
      - series: 'up{job="service", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 1x3 0x20
      - series: 'up{job="node", site="msk", host="msk-data1", instance="msk-data1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: SiteDown
        eval_time: 5m
        exp_alerts: []
      - alertname: HostDown
        eval_time: 1m
        exp_alerts: []
      - alertname: HostDown
        eval_time: 2m15s
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-app1}
            exp_annotations:
              description: Nothing on msk-app1 (msk) responds.
              runbook_url: docs/runbooks/HostDown.md
              summary: Host msk-app1 is unreachable
  - name: "a job that is scraped less often does not delay it"
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk1"}'
        values: 1 0x10
      - series: 'up{job="node-units", site="msk", host="msk1"}'
        values: 1x4 0x6
    alert_rule_test:
      - alertname: SiteDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: page, site: msk}
            exp_annotations:
              description: "Nothing in msk responds. The site is lost, or disconnected from the site that sends this alert."
              runbook_url: docs/runbooks/SiteDown.md
              summary: Site msk is unreachable
  - name: "one target of a host is away, and one that runs on demand"
    interval: 15s
    input_series:
      - series: 'up{job="node", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 1x30
      - series: 'up{job="promtail", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 0x30
      - series: 'up{job="service", site="msk", host="msk-app1", instance="msk-app1:1", service="products", on_demand="true"}'
        values: 0x30
    alert_rule_test:
      - alertname: HostDown
        eval_time: 5m
        exp_alerts: []
      - alertname: TargetDown
        eval_time: 2m
        exp_alerts: []
      - alertname: TargetDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, job: promtail, instance: "msk-app1:1"}
            exp_annotations:
              description: "The host responds, but this target does not. Its alerts can't fire."
              runbook_url: docs/runbooks/TargetDown.md
              summary: "promtail msk-app1:1 provides no metrics"
  - name: "one instance of a service provides no metrics, of another service none ever does"
    interval: 15s
    input_series:
      - series: 'up{job="service", site="msk", host="msk-app1", instance="msk-app1/orders@1", service="orders"}'
        values: 0x30
      - series: 'up{job="service", site="spb", host="spb-app1", instance="spb-app1/orders@1", service="orders"}'
        values: 1x30
      - series: 'up{job="service", site="msk", host="msk-app1", instance="msk-app1/legacy@1", service="legacy"}'
        values: 0x30
      - series: 'up{job="service", site="spb", host="spb-app1", instance="spb-app1/legacy@1", service="legacy"}'
        values: 0x30
      - series: 'up{job="node", site="msk", host="msk-app1", instance="msk-app1:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: TargetDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, job: service, service: orders, instance: "msk-app1/orders@1"}
            exp_annotations:
              description: "The host responds, but this target does not. Its alerts can't fire."
              runbook_url: docs/runbooks/TargetDown.md
              summary: "service msk-app1/orders@1 provides no metrics"
  - name: "a disk at 95 %, one at 90 %, one at 50 %, and a full tmpfs"
    interval: 15s
    input_series:
      - series: 'node_filesystem_avail_bytes{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 50x3 5x40
      - series: 'node_filesystem_size_bytes{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 100x43
      - series: 'node_filesystem_avail_bytes{site="msk", host="msk-app2", mountpoint="/", fstype="ext4"}'
        values: 10x43
      - series: 'node_filesystem_size_bytes{site="msk", host="msk-app2", mountpoint="/", fstype="ext4"}'
        values: 100x43
      - series: 'node_filesystem_avail_bytes{site="spb", host="spb-app1", mountpoint="/", fstype="ext4"}'
        values: 50x43
      - series: 'node_filesystem_size_bytes{site="spb", host="spb-app1", mountpoint="/", fstype="ext4"}'
        values: 100x43
      - series: 'node_filesystem_avail_bytes{site="spb", host="spb-app1", mountpoint="/run", fstype="tmpfs"}'
        values: 0x43
      - series: 'node_filesystem_size_bytes{site="spb", host="spb-app1", mountpoint="/run", fstype="tmpfs"}'
        values: 100x43
    alert_rule_test:
      - alertname: FilesystemAlmostFull
        eval_time: 1m
        exp_alerts: []
      - alertname: FilesystemAlmostFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-app1, mountpoint: /, fstype: ext4}
            exp_annotations:
              description: "Only 5% of it is free."
              runbook_url: docs/runbooks/FilesystemAlmostFull.md
              summary: / on msk-app1 is full
      - alertname: FilesystemFillsUp
        eval_time: 4m
        exp_alerts: []
      - alertname: FilesystemFillsUp
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, mountpoint: /, fstype: ext4}
            exp_annotations:
              description: "Only 5% of it is free."
              runbook_url: docs/runbooks/FilesystemFillsUp.md
              summary: / on msk-app1 is filling up
          - exp_labels: {severity: ticket, site: msk, host: msk-app2, mountpoint: /, fstype: ext4}
            exp_annotations:
              description: "Only 10% of it is free."
              runbook_url: docs/runbooks/FilesystemFillsUp.md
              summary: / on msk-app2 is filling up
  - name: "a disk that loses 2 % an hour, and one that stays"
    interval: 1m
    input_series:
      - series: 'node_filesystem_avail_bytes{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 35-0.03x60
      - series: 'node_filesystem_size_bytes{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 100x60
      - series: 'node_filesystem_avail_bytes{site="spb", host="spb-app1", mountpoint="/", fstype="ext4"}'
        values: 20x60
      - series: 'node_filesystem_size_bytes{site="spb", host="spb-app1", mountpoint="/", fstype="ext4"}'
        values: 100x60
    alert_rule_test:
      - alertname: FilesystemFullWithinADay
        eval_time: 20m
        exp_alerts: []
      - alertname: FilesystemFullWithinADay
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, mountpoint: /, fstype: ext4}
            exp_annotations:
              description: At the rate of the last six hours, it will be full within a day.
              runbook_url: docs/runbooks/FilesystemFullWithinADay.md
              summary: / on msk-app1 will be full within a day
  - name: "hardly any inodes, and a file system that has none"
    interval: 15s
    input_series:
      - series: 'node_filesystem_files_free{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 5x30
      - series: 'node_filesystem_files{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 100x30
      - series: 'node_filesystem_files_free{site="spb", host="spb-app1", mountpoint="/boot", fstype="vfat"}'
        values: 0x30
      - series: 'node_filesystem_files{site="spb", host="spb-app1", mountpoint="/boot", fstype="vfat"}'
        values: 0x30
    alert_rule_test:
      - alertname: InodesAlmostGone
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, mountpoint: /, fstype: ext4}
            exp_annotations:
              description: "Only 5% of the inodes are free. Without them, no file can be created, even if there is free space."
              runbook_url: docs/runbooks/InodesAlmostGone.md
              summary: / on msk-app1 has few free inodes
  - name: "a host with 5 % of its memory available, one with 50 %"
    interval: 15s
    input_series:
      - series: 'node_memory_MemAvailable_bytes{site="msk", host="msk-app1"}'
        values: 5x30
      - series: 'node_memory_MemTotal_bytes{site="msk", host="msk-app1"}'
        values: 100x30
      - series: 'node_memory_MemAvailable_bytes{site="spb", host="spb-app1"}'
        values: 50x30
      - series: 'node_memory_MemTotal_bytes{site="spb", host="spb-app1"}'
        values: 100x30
    alert_rule_test:
      - alertname: MemoryShort
        eval_time: 4m
        exp_alerts: []
      - alertname: MemoryShort
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1}
            exp_annotations:
              description: "Only 5% of its memory is available. The kernel will soon kill a process."
              runbook_url: docs/runbooks/MemoryShort.md
              summary: msk-app1 is short of memory
  - name: "a table of connections that is 90 % full, one that is half full"
    interval: 15s
    input_series:
      - series: 'node_nf_conntrack_entries{site="msk", host="msk-app1"}'
        values: 90x30
      - series: 'node_nf_conntrack_entries_limit{site="msk", host="msk-app1"}'
        values: 100x30
      - series: 'node_nf_conntrack_entries{site="spb", host="spb-app1"}'
        values: 50x30
      - series: 'node_nf_conntrack_entries_limit{site="spb", host="spb-app1"}'
        values: 100x30
    alert_rule_test:
      - alertname: ConnectionTableAlmostFull
        eval_time: 30s
        exp_alerts: []
      - alertname: ConnectionTableAlmostFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: page, site: msk, host: msk-app1}
            exp_annotations:
              description: "The kernel's table of connections is 90% full. When it is full, the host drops all new connections."
              runbook_url: docs/runbooks/ConnectionTableAlmostFull.md
              summary: msk-app1 will soon drop new connections
  - name: "a clock that is 10 s ahead, one that is right"
    interval: 15s
    input_series:
      - series: 'node_time_seconds{site="msk", host="msk-app1"}'
        values: 10+15x30
      - series: 'node_time_seconds{site="spb", host="spb-app1"}'
        values: 0.2+15x30
    alert_rule_test:
      - alertname: ClockSkew
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1}
            exp_annotations:
              description: "It differs by 10s from that of Prometheus. Tokens and timers depend on correct clocks."
              runbook_url: docs/runbooks/ClockSkew.md
              summary: The clock of msk-app1 is wrong
  - name: "a failed unit, one that runs"
    interval: 15s
    input_series:
      - series: 'node_systemd_unit_state{site="msk", host="msk-app1", name="digest.service", state="failed"}'
        values: 1x30
      - series: 'node_systemd_unit_state{site="msk", host="msk-app1", name="haproxy.service", state="failed"}'
        values: 0x30
      - series: 'node_systemd_unit_state{site="msk", host="msk-app1", name="haproxy.service", state="active"}'
        values: 1x30
    alert_rule_test:
      - alertname: UnitFailed
        eval_time: 1m
        exp_alerts: []
      - alertname: UnitFailed
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, name: digest.service, state: failed}
            exp_annotations:
              description: "systemd has stopped restarting the unit; or, if it belongs to a timer, its last run failed or was missed."
              runbook_url: docs/runbooks/UnitFailed.md
              summary: digest.service on msk-app1 has failed
  - name: "a unit that crashes each minute, one that did once"
    interval: 15s
    input_series:
      - series: 'node_systemd_service_restart_total{site="msk", host="msk-app1", name="users@1.service"}'
        values: 0x3 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3 9x3
      - series: 'node_systemd_service_restart_total{site="msk", host="msk-app1", name="haproxy.service"}'
        values: 0x9 1x30
    alert_rule_test:
      - alertname: UnitRestartsOften
        eval_time: 3m
        exp_alerts: []
      - alertname: UnitRestartsOften
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, name: "users@1.service"}
            exp_annotations:
              description: systemd has restarted it 9 times within ten minutes.
              runbook_url: docs/runbooks/UnitRestartsOften.md
              summary: "users@1.service on msk-app1 crashes repeatedly"
  - name: "a program that supervisord gave up, one that runs"
    interval: 15s
    input_series:
      - series: 'tandem_supervisord_program_state{site="msk", host="msk-app1", service="audit", program="audit@1", state="FATAL"}'
        values: 1x10
      - series: 'tandem_supervisord_program_state{site="msk", host="msk-app1", service="audit", program="audit@2", state="RUNNING"}'
        values: 1x10
    alert_rule_test:
      - alertname: SupervisedProgramFatal
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: ticket, site: msk, host: msk-app1, service: audit, program: "audit@1", state: FATAL}
            exp_annotations:
              description: It exited repeatedly right after its start.
              runbook_url: docs/runbooks/SupervisedProgramFatal.md
              summary: "supervisord has stopped restarting audit@1 on msk-app1"
  - name: "a clock that is a second ahead, inodes enough, a program that is started again"
    interval: 15s
    input_series:
      - series: 'node_time_seconds{site="msk", host="msk-app1"}'
        values: 1+15x60
      - series: 'node_filesystem_files_free{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 20x60
      - series: 'node_filesystem_files{site="msk", host="msk-app1", mountpoint="/", fstype="ext4"}'
        values: 100x60
      - series: 'tandem_supervisord_program_state{site="msk", host="msk-app1", service="audit", program="audit@1", state="FATAL"}'
        values: 1 1 stale
      - series: 'tandem_supervisord_program_state{site="msk", host="msk-app1", service="audit", program="audit@1", state="RUNNING"}'
        values: _ _ 1x60
    alert_rule_test:
      - alertname: ClockSkew
        eval_time: 10m
        exp_alerts: []
      - alertname: InodesAlmostGone
        eval_time: 10m
        exp_alerts: []
      - alertname: SupervisedProgramFatal
        eval_time: 2m
        exp_alerts: []
