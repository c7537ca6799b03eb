---
# Deploys the services of the catalog: builds the releases, migrates the databases once, drains and restarts
# outdated instances one at a time. If `deploy_services` is set (playbooks/deploy.yml), only
# these catalog entries are deployed.
- name: Build the releases
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: Build the releases on the controller
      tandem.platform.build_releases:
        apps: "{{ platform.apps | selectattr('service', 'in', deploy_services | default(platform.catalog_services)) }}"
        machines: "{{ platform.views | tandem.platform.service_machines(hostvars, ansible_play_hosts) }}"
        secrets_directory: "{{ platform_secrets_dir }}"
        reads: "{{ platform_build_reads | default(none) }}"
        untrusted: >-
          {{ [] if trust_branch | default(false) | bool else
             platform.apps | map(attribute='service') | difference(platform.catalog_services) }}
        # A service that is deployed by its name gets its present code after a rollback, too.
        last_deployments: >-
          {{ [] if deploy_services is defined else
             ansible_play_hosts | map('extract', hostvars) | selectattr('host_state', 'defined')
             | map(attribute='host_state.last_deployments') | list }}
      run_once: true
      register: service_built

    - name: List the services that keep an earlier release
      ansible.builtin.debug:
        msg: "{{ service_built.rolled_back.values() | list }}"
      run_once: true
      when: service_built.rolled_back | length > 0

    - name: Find the hosts that run services
      ansible.builtin.group_by:
        key: "{{ 'service_hosts' if names | intersect(deploy_services | default(platform.catalog_services)) else 'service_free' }}"
      vars:
        names: "{{ platform.views[inventory_hostname].services | map(attribute='name') }}"
      changed_when: false

- name: Build on the hosts
  hosts: service_hosts
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Build on the hosts
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: build
        rolespec_validate: false
      vars:
        service_releases: "{{ service_built.releases }}"
        service_builds: >-
          {{ platform.views | tandem.platform.service_builds(inventory_hostname, ansible_play_hosts, hostvars, service_built.releases) }}
      when: service_built.on_hosts | length > 0

# Every edge can show pages of a new release, so all edges need its files before the first instance starts.
- name: Deploy static files to the edges
  hosts: edge:!unreachable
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
  hosts: service_hosts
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

    - name: Find hosts with outdated instances
      ansible.builtin.group_by:
        key: "{{ 'service_restarts' if service_found.restarts else 'service_current' }}"
      changed_when: false

# For services with `canary` that are deployed by name (playbooks/deploy.yml).
- name: Compare new releases with the earlier ones
  hosts: service_hosts
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    views: "{{ platform.views[inventory_hostname].services }}"
    canaries: "{{ views | selectattr('name', 'in', deploy_services) | selectattr('canary') }}"
    service_alone: "{{ (platform.views | tandem.platform.service_duties(inventory_hostname, ansible_play_hosts_all)).alone }}"
    service_timeouts: "{{ platform.timeouts.haproxy }}"
  tasks:
    - name: Compare new releases with the earlier ones
      ansible.builtin.include_tasks: ../tasks/canary.yml
      when:
        - deploy_services is defined
        - groups['service_restarts'] | default([]) | length > 0
        - canary | default(true) | bool
        - not ansible_check_mode
        - canaries | length > 0

# One host at a time. After the first failure, the instances of all other hosts continue unchanged.
- name: Restart outdated instances
  hosts: service_restarts
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Silence the host's alerts
      ansible.builtin.import_tasks: ../tasks/silence.yml
      vars:
        silence_seconds: 600

    - name: Restart the instances, one at a time
      ansible.builtin.import_role:
        name: tandem.platform.service
        tasks_from: restart
        rolespec_validate: false
      vars:
        service_alone: >-
          {{ (platform.views | tandem.platform.service_duties(inventory_hostname, groups['service_hosts'])).alone }}
        service_timeouts: "{{ platform.timeouts.haproxy }}"

    - name: Expire the silence
      ansible.builtin.import_tasks: ../tasks/unsilence.yml

# Callers of releases without tokens send none. They are replaced now, unless a host is excluded.
- name: Require tokens for internal calls
  hosts: service_hosts
  gather_facts: false
  become: true
  tasks:
    - name: Require tokens
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: require_tokens
        rolespec_validate: false
      when: >-
        deploy_services is not defined and
        platform.views | dict2items | selectattr('value.services') | map(attribute='key')
        | difference(groups['service_hosts']) | length == 0

- name: Remove unused services and releases
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: Remove unused services and releases
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: cleanup
        rolespec_validate: false
      vars:
        service_list: "{{ platform.views[inventory_hostname].services }}"
        service_timeouts: "{{ platform.timeouts.haproxy }}"
      when: deploy_services is not defined
