---
# Restores the secret store when no host with a copy runs (docs/how-to/restore.md#secret-store). Connects to no host. From a disk, or from the S3 store:
#   ansible-playbook tandem.platform.restore_secrets -e key_file=PATH -e path=/mnt
#   ansible-playbook tandem.platform.restore_secrets -e key_file=PATH -e s3_key_file=PATH -e 'at="2026-12-31 23:59:59"'
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Restore the secret store
  hosts: platform
  gather_facts: false
  tasks:
    - name: Restore the secret store
      tandem.platform.secret_restore:
        key_file: "{{ key_file | mandatory }}"
        path: "{{ path | default(omit) }}"
        s3: "{{ platform.views.values() | map(attribute='backup_copy') | select | first | default(omit) }}"
        s3_key_file: "{{ s3_key_file | default(omit) }}"
        at: "{{ at | default('') }}"
      run_once: true
      register: secrets_restored

    - name: Show what was restored
      ansible.builtin.debug:
        msg: "{{ secrets_restored.lines }}"
      run_once: true
