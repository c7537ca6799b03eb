---
# Restores a folder of a service from the newest backup that has files (docs/how-to/restore.md). First it only shows what that means:
#   ansible-playbook tandem.platform.restore_volume -e volume=orders:/uploads -e 'to="2026-12-31 23:59:59"' -e host=HOST
# With `-e confirm=orders:/uploads` in addition, it restores what was shown. `to` is optional, and `host` if only one host has the volume.
# If it fails, run it again.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: "{{ 'change' if confirm is defined else 'read' }}"
    lock_what: "restoring {{ volume | default('a volume') }}"
    review_services: "{{ (volume | default('')).partition(':')[0] }}"

- name: Select the host
  hosts: platform:!unreachable
  gather_facts: false
  vars:
    found: "{{ platform.volumes[volume | default('')] | default({'hosts': {}}) }}"
    selected: "{{ [host] if host | default('') else found.hosts | list }}"
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that:
          - volume | default('') in platform.volumes
          - confirm | default(volume) == volume
        fail_msg: >-
          Name a volume (for the playbook: -e volume=SERVICE:PATH, and to restore it, -e confirm= with the same value).
          Volumes with backups: {{
          platform.volumes | sort | join(', ') | default('none', true) }}.
        quiet: true
      run_once: true

    # Each host has its own files, and those of the others are well.
    - name: Check that one host is selected
      ansible.builtin.assert:
        that:
          - selected | length == 1
          - selected | intersect(found.hosts | list) | intersect(ansible_play_hosts_all) | length == 1
        fail_msg: >-
          Each of these hosts has its own folder {{ found.folder }}: {{ found.hosts | join(', ') }}. Set -e host=HOST (tandem restore --host HOST) to
          one of them that responds.
        quiet: true
      run_once: true

    - name: Select the host
      ansible.builtin.group_by:
        key: "{{ 'volume_restored' if inventory_hostname in selected else 'volume_others' }}"
      changed_when: false

- name: Show what uses the data
  import_playbook: plays/users.yml
  vars:
    data_kind: volume
    data_name: "{{ platform.volumes[volume].folder }}"
    data_host: volume_restored

- name: Plan the restore
  hosts: volume_restored
  gather_facts: false
  become: true
  tasks:
    - name: Plan the restore
      ansible.builtin.include_role:
        name: tandem.platform.restic
        tasks_from: plan
      vars:
        restic_folder: "{{ platform.volumes[volume].folder }}"
        restic_to: "{{ to | default('') }}"
      when: confirm is not defined

- name: Restore the folder
  hosts: volume_restored
  gather_facts: false
  become: true
  vars:
    services: "{{ platform.volumes[volume].hosts[inventory_hostname] }}"
    check: "{{ platform.timeouts.haproxy }}"
    notice_seconds: "{{ (check.fall * check.check_interval_ms + check.check_timeout_ms) / 1000 + 1 }}"
  tasks:
    - name: Restore the folder
      when: confirm is defined
      block:
        - name: Silence the host's alerts
          ansible.builtin.include_tasks: tasks/silence.yml
          vars:
            silence_seconds: 3600

        # Other hosts serve their requests meanwhile.
        - name: Stop the services that use the folder
          tandem.platform.instances:
            state: stopped
            names: "{{ services }}"
            alone: "{{ (platform.views | tandem.platform.service_duties(inventory_hostname, platform.hosts | list)).alone }}"
            notice_seconds: "{{ notice_seconds }}"

        - name: Restore the folder
          ansible.builtin.include_role:
            name: tandem.platform.restic
            tasks_from: restore
          vars:
            restic_folder: "{{ platform.volumes[volume].folder }}"
            restic_to: "{{ to | default('') }}"

        - name: Start the services
          tandem.platform.instances:
            state: started
            names: "{{ services }}"

        - name: Expire the silence
          ansible.builtin.include_tasks: tasks/unsilence.yml
