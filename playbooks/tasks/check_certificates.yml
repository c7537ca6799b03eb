---
# Postgres and HAProxy refuse client certificates that do not contain their component. A run without the role certificates
# must not deploy this to a platform with older certificates: every connection between its hosts would fail.
- name: Check that certificates contain their component
  ansible.builtin.assert:
    that: due | selectattr('reason', 'equalto', 'component changed') | length == 0
    quiet: true
    fail_msg: >-
      {{ inventory_hostname }}: the certificates {{ due | map(attribute='name') | join(', ') }} were issued before certificates
      contained their component. Next: run tandem deploy without tags.
  vars:
    due: >-
      {{ query('tandem.platform.certificates_due', *platform.views[inventory_hostname].certificates,
               directory=platform.secrets_dir, host=inventory_hostname) }}
  # With --check, the role certificates issues none.
  when: not ansible_check_mode
