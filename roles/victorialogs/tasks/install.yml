---
# policy_rc_d: the package would start haproxy.service, which is not used here.
- name: Install HAProxy without starting it
  tandem.platform.packages:
    names: [haproxy]
    policy_rc_d: 101

- name: Install the package of VictoriaLogs
  tandem.platform.packages:
    names: ["{{ victorialogs_program.package }}"]
  when: victorialogs_program.source == 'package' and victorialogs_program.reason == ''
  notify: Restart VictoriaLogs

# The package creates the same user.
- name: Create the user
  tandem.platform.accounts:
    users: [victoria-logs]
  when: victorialogs_program.source == 'archive'
