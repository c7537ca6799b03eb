---
# For a new server, before its first change. Files that an interrupted run has copied stay as they are.
- name: Create the folder for the copy of /etc
  tandem.platform.files:
    directories:
      - path: /var/backups/tandem
        mode: "0700"

- name: Copy /etc
  ansible.builtin.command:
    argv: [cp, --archive, --update=none, /etc, /var/backups/tandem]
  changed_when: true
