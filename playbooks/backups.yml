---
# Lists the backups of the database, of volumes and of the secret store: tandem backups
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read

- name: List the backups
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Get the backups
      tandem.platform.platform_status:
        repository: "{{ platform.backups.repositories.index(inventory_hostname) + 1 }}"
        fingerprint: "{{ lookup('tandem.platform.secret_archive') }}"
        backup_copy: "{{ platform.views[inventory_hostname].backup_copy is not none }}"
      register: repository
      when: inventory_hostname in platform.backups.repositories

    - name: List the backups
      ansible.builtin.debug:
        msg: "{{ found | tandem.platform.report('backups', output_format | default('text')) }}"
      vars:
        found:
          hosts: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'repository'))) }}"
          unreachable: "{{ reach.excluded + ansible_play_hosts_all | difference(ansible_play_hosts) }}"
      run_once: true
