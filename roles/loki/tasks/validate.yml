---
- name: Validate the variables
  ansible.builtin.assert:
    that:
      - loki_address is match('^[0-9.]+$')
      - loki_retention_days >= 1
      - loki_version is match('^[0-9]+\.[0-9]+\.([0-9]+|[*])$')
      - loki_line_rate_mb >= 1
      - loki_stream_rate_mb >= 1
    quiet: true
    fail_msg: >-
      the role needs an IPv4 address ({{ loki_address }}), a version like 3.6.15 ({{ loki_version }}), and whole numbers from 1 on
      for loki_retention_days ({{ loki_retention_days }}), loki_line_rate_mb ({{ loki_line_rate_mb }}) and loki_stream_rate_mb
      ({{ loki_stream_rate_mb }})
