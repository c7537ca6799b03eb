---
# Builds the releases for services.yml. It changes no host.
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

    - name: End if no service was rolled back
      ansible.builtin.meta: end_play
      when: not service_built.rolled_back

    - name: List the services that keep an earlier release
      ansible.builtin.debug:
        msg: "{{ service_built.rolled_back.values() | list }}"
      run_once: true
