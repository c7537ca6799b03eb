---
# Deploys the releases that build.yml has built: migrates the databases once, drains and restarts
# outdated instances. If `deploy_services` is set (playbooks/deploy.yml), only
# these catalog entries are deployed.
- name: Find the hosts that run services
  hosts: platform:!unreachable:!settled_services
  gather_facts: false
  tasks:
    # A failed host may be the one that migrates a database, or creates the users of RabbitMQ.
    - name: Check that no host has failed
      ansible.builtin.import_tasks: ../tasks/failed_hosts.yml

    - name: Find the hosts that run services
      ansible.builtin.group_by:
        key: "{{ 'service_hosts' if names | intersect(deploy_services | default(platform.catalog_services)) else 'service_free' }}"
      vars:
        names: "{{ platform.views[inventory_hostname].services | map(attribute='name') }}"
      changed_when: false

- name: Build on the hosts
  hosts: service_hosts:!settled_services
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: End if no release needs a host
      ansible.builtin.meta: end_play
      when: not service_built.on_hosts

    - name: Build on the hosts
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: build
        rolespec_validate: false
      vars:
        service_releases: "{{ service_built.releases }}"
        service_builds: >-
          {{ platform.views | tandem.platform.service_builds(inventory_hostname, ansible_play_hosts, hostvars, service_built.releases) }}

# Every edge can show pages of a new release, so all edges need its files before the first instance starts.
- name: Deploy static files to the edges
  hosts: edge:!unreachable:!settled_services
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Deploy the static files
      ansible.builtin.import_role:
        name: tandem.platform.nginx
        tasks_from: static
        rolespec_validate: false
      vars:
        # A service without a release in this run keeps its files.
        nginx_static_releases: "{{ dict(platform.apps | map(attribute='service') | product([{}])) | combine(service_built.releases) }}"

# If a migration fails, or a new instance does not start, the run stops here.
- name: Deploy the services
  hosts: service_hosts:!settled_services
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    service_duties: "{{ platform.views | tandem.platform.service_duties(inventory_hostname, ansible_play_hosts_all) }}"
    views: "{{ platform.views[inventory_hostname].services }}"
  tasks:
    - name: Install and start the services
      ansible.builtin.import_role:
        name: tandem.platform.service
        rolespec_validate: false
      vars:
        service_list: "{{ views | selectattr('name', 'in', deploy_services | default(platform.catalog_services)) }}"
        service_others: "{{ views | rejectattr('name', 'in', deploy_services | default(platform.catalog_services)) }}"
        service_replaces: >-
          {{ deploy_services is not defined and
             (host_state | default({})).last_deployments | default({}) | difference(views | map(attribute='name')) | length > 0 }}
        service_deployed_revisions: "{{ (deploy_found | default({})).revisions | default({}) }}"
        service_releases: "{{ service_built.releases }}"
        service_deployment: "{{ service_built.deployment }}"
        # The databases have the migrations of a later release.
        service_migrate: "{{ service_duties.migrate | difference(service_built.rolled_back | list) }}"
        service_alone: "{{ service_duties.alone }}"
        service_timeouts: "{{ platform.timeouts.haproxy }}"

    - name: End on hosts without outdated instances
      ansible.builtin.meta: end_host
      when: not service_found.restarts

    - name: Find hosts with outdated instances
      ansible.builtin.group_by:
        key: service_restarts
      changed_when: false

# For services with `canary` that are deployed by name (playbooks/deploy.yml).
- name: Compare new releases with the earlier ones
  hosts: service_hosts:!settled_services
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    views: "{{ platform.views[inventory_hostname].services }}"
    canaries: "{{ views | selectattr('name', 'in', deploy_services) | selectattr('canary') }}"
    service_alone: "{{ (platform.views | tandem.platform.service_duties(inventory_hostname, ansible_play_hosts_all)).alone }}"
    service_timeouts: "{{ platform.timeouts.haproxy }}"
  tasks:
    - name: End on hosts without a comparison
      ansible.builtin.meta: end_host
      when: >-
        deploy_services is not defined or 'service_restarts' not in groups or not canary | default(true) | bool
        or ansible_check_mode or not canaries

    - name: Compare new releases with the earlier ones
      ansible.builtin.include_tasks: ../tasks/canary.yml

# All hosts at the same time, as far as each one keeps an instance that serves requests.
- name: Restart outdated instances
  hosts: service_restarts:!settled_services
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: &restart
    service_alone: "{{ (platform.views | tandem.platform.service_duties(inventory_hostname, groups['service_hosts'])).alone }}"
    service_timeouts: "{{ platform.timeouts.haproxy }}"
  tasks:
    - name: Restart the instances
      ansible.builtin.import_tasks: ../tasks/restart_instances.yml
      vars:
        service_restart_step: together

# After the first failure, the instances of all other hosts continue unchanged.
- name: Restart the other instances, one host at a time
  hosts: service_restarts:!settled_services
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars: *restart
  tasks:
    - name: End on hosts without outdated instances
      ansible.builtin.meta: end_host
      when: not service_restarted.restarts

    - name: Restart the instances
      ansible.builtin.import_tasks: ../tasks/restart_instances.yml
      vars:
        service_restart_step: rest

# Callers of releases without tokens send none. They are replaced now, unless a host is excluded.
- name: Require tokens for internal calls
  hosts: service_hosts:!settled_services
  gather_facts: false
  become: true
  tasks:
    - name: End if earlier releases may still run
      ansible.builtin.meta: end_play
      when: >-
        deploy_services is defined or
        platform.views | dict2items | selectattr('value.services') | map(attribute='key')
        | difference(groups['service_hosts']) | length > 0

    - name: Require tokens
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: require_tokens
        rolespec_validate: false

- name: Remove unused services and releases
  hosts: platform:!unreachable:!settled_services
  gather_facts: false
  become: true
  tasks:
    - name: End if only some services are deployed
      ansible.builtin.meta: end_play
      when: deploy_services is defined

    - name: Read the releases
      tandem.platform.release_history:
      register: release_history

    - name: Remove unused services and releases
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: cleanup
        rolespec_validate: false
      vars:
        service_other_hosts: >-
          {{ ansible_play_hosts | reject('eq', inventory_hostname) | map('extract', hostvars, ['release_history', 'releases']) | list }}
        service_list: "{{ platform.views[inventory_hostname].services }}"
        service_timeouts: "{{ platform.timeouts.haproxy }}"
