---
# Deploys an earlier release of a service, which its hosts still have, without a build:
#   ansible-playbook tandem.platform.rollback -e service=users
# -e release=ID selects a release; default is the one that ran before. The environment, the secrets and all other settings are those
# of the present catalog. Databases keep their migrations. Alerts are not silenced: they show whether the rollback helps.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    review_services: "{{ service | default('') }}"
    deploy_selected: true
    deploy_needs_releases: true

- name: Save new secrets on the hosts
  import_playbook: plays/secrets.yml
  vars:
    secrets_compared: true

- name: Select the release
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: Check that the service has a process
      ansible.builtin.import_tasks: tasks/has_process.yml

    - name: Select the release
      tandem.platform.rollback:
        services: "{{ platform.services }}"
        service: "{{ service }}"
        release: "{{ release | default('') }}"
        hosts: "{{ dict(found | map(attribute='inventory_hostname') | zip(found | map(attribute='deploy_found.releases'))) }}"
      vars:
        found: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('deploy_found.releases', 'defined') | list }}"
      run_once: true
      register: service_rollback

    - name: Find the hosts of the service
      ansible.builtin.group_by:
        key: "{{ 'service_hosts' if names | intersect(deploy_services) else 'service_free' }}"
      vars:
        names: "{{ platform.views[inventory_hostname].services | map(attribute='name') }}"
      changed_when: false

# All hosts at the same time, unless a service has only one instance on each of them.
- name: Deploy the earlier release
  hosts: service_hosts
  gather_facts: false
  become: true
  serial: "{{ hostvars[groups.service_hosts | first].service_rollback.serial if groups.service_hosts is defined else 1 }}"
  any_errors_fatal: true
  vars:
    views: "{{ platform.views[inventory_hostname].services }}"
  tasks:
    - name: Deploy the earlier release
      ansible.builtin.import_role:
        name: tandem.platform.service
        tasks_from: rollback
      vars:
        service_list: "{{ views | selectattr('name', 'in', deploy_services) }}"
        service_others: "{{ views | rejectattr('name', 'in', deploy_services) }}"
        service_deployed_revisions: "{{ deploy_found.revisions }}"
        service_releases: "{{ service_rollback.releases }}"
        service_deployment: "{{ service_rollback.deployment }}"
        service_migrate: []
        service_alone: "{{ (platform.views | tandem.platform.service_duties(inventory_hostname, groups['service_hosts'])).alone }}"
        service_timeouts: "{{ platform.timeouts.haproxy }}"

- name: Serve the static files of the earlier release
  hosts: edge:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Serve the static files of the earlier release
      ansible.builtin.import_tasks: tasks/earlier_files.yml
      vars:
        earlier_releases: "{{ service_rollback.releases }}"

- name: Check the platform from the users' side
  import_playbook: plays/smoke.yml

- name: Show the result
  hosts: service_hosts[0]
  gather_facts: false
  tasks:
    - name: Show the result
      ansible.builtin.debug:
        msg: >-
          {{ owner }} runs release {{ service_rollback.releases[owner].id }}{{
          ' of commit ' ~ service_rollback.deployment.commits[owner] if service_rollback.deployment.commits[owner] else '' }}.
          Databases keep the migrations of later releases.
          "tandem deploy" keeps this release until the code changes; "tandem deploy {{ owner }}" deploys the present code at once.
      vars:
        owner: "{{ service_rollback.service }}"
