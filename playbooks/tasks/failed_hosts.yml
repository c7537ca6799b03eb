---
# For a play on all hosts. Unlike any_errors_fatal in the earlier plays, this lets the other hosts run their handlers first.
- name: Check that no host has failed
  ansible.builtin.assert:
    that: failed_hosts | length == 0
    fail_msg: >-
      The deployment has failed on {{ failed_hosts | join(', ') }}, so it stops on all hosts.
      Next: correct the error above, and run the same command again.
    quiet: true
  vars:
    failed_hosts: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) | sort }}"
  run_once: true
