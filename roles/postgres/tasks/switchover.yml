---
# On the monitor's host.
- name: Switch over to the standby
  tandem.platform.postgres_switchover:
    port: "{{ postgres_monitor.port }}"
    tls: "{{ __postgres_tls }}"
    nodes: "{{ postgres_nodes | map(attribute='name') | list }}"
    to: "{{ postgres_switchover_to }}"
    timeout: "{{ postgres_settle_timeout }}"
  register: __postgres_switchover

- name: Report the result
  ansible.builtin.debug:
    msg: >-
      {{ __postgres_switchover.after ~ ' is the primary; the cluster was at rest again after '
         ~ __postgres_switchover.seconds ~ ' s.' }}
