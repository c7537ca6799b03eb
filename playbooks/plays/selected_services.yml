---
# With `deploy_selected`, for playbooks that deploy only `-e service=NAME[,NAME]`. Sets `deploy_services` (they and their parts) and, on
# their hosts, `deploy_found` (what is deployed; with `deploy_needs_releases`, also the releases of these services).
- name: Check that no other component needs a change
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    names: "{{ service | default('') | split(',') }}"
    views: "{{ platform.views[inventory_hostname].services | selectattr('name', 'in', deploy_services) }}"
    interfaces: "{{ dict(views | map(attribute='name') | zip(views | map(attribute='interface'))) }}"
    sites: >-
      {{ (platform.views[inventory_hostname].nginx or {}).sites | default({}) | dict2items | selectattr('key', 'in', deploy_services) }}
    differ: "{{ interfaces | dict2items | difference(deploy_found.interfaces | dict2items) | map(attribute='key') }}"
  tasks:
    - name: End for other playbooks
      ansible.builtin.meta: end_play
      when: not deploy_selected | default(false)

    - name: Check the names of the services
      ansible.builtin.assert:
        that: names | difference(platform.services) | length == 0
        fail_msg: "Set -e service=NAME[,NAME]. Services: {{ platform.services | sort | join(', ') }}."
        quiet: true
      run_once: true

    - name: Select the services and their parts
      ansible.builtin.set_fact:
        deploy_services: "{{ platform.services | tandem.platform.service_family(names) }}"
      run_once: true

    - name: Read what is deployed
      tandem.platform.service_status:
        names: "{{ views | map(attribute='name') | list if deploy_needs_releases | default(false) else omit }}"
        releases: "{{ deploy_needs_releases | default(false) }}"
      register: deploy_found
      when: views | length > 0

    - name: Check that other components need no change
      ansible.builtin.assert:
        that: differ | length == 0
        fail_msg: >-
          {{ differ | join(', ') }}: new on this host, or other components need a change too (port, routes, events, database,
          schedule, number of instances, calls). Next: deploy the whole platform with site.yml. Nothing was changed.
        quiet: true
      when: views | length > 0

    - name: End on hosts without these static sites
      ansible.builtin.meta: end_host
      when: not sites

    - name: Read which static sites the edge has
      ansible.builtin.slurp:
        path: /etc/nginx/nginx.conf
      register: deploy_nginx

    - name: Check that the edge has these static sites
      ansible.builtin.assert:
        that: missing | length == 0
        fail_msg: >-
          {{ missing | map(attribute='key') | join(', ') }}: new on this edge, or with other routes or host names.
          Next: deploy the whole platform with site.yml. Nothing was changed.
        quiet: true
      vars:
        line: "{{ deploy_nginx.content | b64decode | regex_search('# sites: (.*)', '\\1') }}"
        missing: "{{ sites | difference((line or ['{}']) | first | from_json | dict2items) }}"
