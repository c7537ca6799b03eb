---
# Saves new secrets on the hosts, encrypted: before any host uses them, and again at the end, with certificates that were issued.
# `secrets_compared`: also saves them where the copy is outdated.
- name: Save the secret store
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Save the secret store
      ansible.builtin.import_role:
        name: tandem.platform.pgbackrest
        tasks_from: secrets
        rolespec_validate: false
      vars:
        pgbackrest_secrets: "{{ platform.secrets }}"
        pgbackrest_secret_copies: >-
          {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['secret_copy', 'seen'])))
             if secrets_compared | default(false) else {} }}
