---
# On a former host of the failover monitor.
- name: Stop the former failover monitor
  tandem.platform.units:
    units:
      - {name: tandem-stall-guard.service, state: stopped, enabled: false}
      - {name: tandem-postgres-monitor.service, state: stopped, enabled: false}
