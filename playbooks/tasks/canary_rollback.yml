---
# `rejected`: an entry of `canary_results`. Its instance returns first; all others still run the earlier release.
- name: Return the instance to its earlier revision
  ansible.builtin.include_role:
    name: tandem.platform.service
    tasks_from: canary_return
    rolespec_validate: false
  vars:
    service_rejected: "{{ rejected }}"
  when: rejected.host == inventory_hostname

# If only settings have changed, there is no release to return to.
- name: Configure the earlier release
  when: rejected.release != service_built.releases[rejected.name].id
  vars:
    family: "{{ platform.services | tandem.platform.service_family([rejected.name]) }}"
  block:
    - name: Read the releases
      tandem.platform.service_status:
        releases: true
      register: canary_deployed

    - name: Select the earlier release
      tandem.platform.rollback:
        services: "{{ platform.services }}"
        service: "{{ rejected.name }}"
        release: "{{ rejected.release }}"
        hosts: "{{ dict(found | map(attribute='inventory_hostname') | zip(found | map(attribute='canary_deployed.releases'))) }}"
      vars:
        found: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('canary_deployed.releases', 'defined') | list }}"
      run_once: true
      register: canary_rollback

    - name: Configure the earlier release
      ansible.builtin.import_role:
        name: tandem.platform.service
        tasks_from: rollback
        rolespec_validate: false
      vars:
        service_list: "{{ views | selectattr('name', 'in', family) }}"
        service_others: "{{ views | rejectattr('name', 'in', family) }}"
        service_deployed_revisions: "{{ canary_deployed.revisions }}"
        service_releases: "{{ canary_rollback.releases }}"
        service_deployment: "{{ canary_rollback.deployment }}"
        service_migrate: []

    - name: Serve the static files of the earlier release
      ansible.builtin.import_tasks: earlier_files.yml
      vars:
        earlier_releases: "{{ canary_rollback.releases }}"
      when: inventory_hostname in groups['edge']
