---
# Replaces the backups on one host by their copy in the S3 store, for example if they were deleted or overwritten (docs/how-to/restore.md):
#   ansible-playbook tandem.platform.restore_backups -e confirm=HOST -e 'at="2026-12-31 23:59:59"'
# Without `at`, it is the newest copy. The present backups stay on the host, in /var/lib/pgbackrest/.replaced. If it fails, run it again.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: restoring backups

- name: Restore the backups
  hosts: data:witness:!unreachable
  gather_facts: false
  become: true
  vars:
    store: "{{ platform.views[inventory_hostname].backup_copy }}"
  tasks:
    - name: Check the confirmation
      ansible.builtin.assert:
        that:
          - platform.backups.repositories | intersect(ansible_play_hosts_all) | intersect([confirm | default('')]) | length == 1
          - "'platform_backups' in platform.provided_secrets"
        fail_msg: >-
          Set HOST (for the playbook: -e confirm=HOST) to a host with backups that responds:
          {{ platform.backups.repositories | join(' or ') }}. The inventory must have
          platform_backups.s3. Nothing was changed.
        quiet: true
      run_once: true

    - name: Restore the backups
      ansible.builtin.include_role:
        name: tandem.platform.backup_copy
        tasks_from: fetch
      vars:
        backup_copy_store: "{{ store }}"
        backup_copy_at: "{{ at | default('') }}"
        backup_copy_replace: true
      when: inventory_hostname == confirm
