---
- name: Deploy the services
  hosts: service
  gather_facts: false
  become: true
  pre_tasks:
    - name: Build the releases
      tandem.platform.build_releases:
        apps:
          - {service: hello, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: solo, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: single, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: worker, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: watched, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: errand, source_kind: folder, source: "{{ molecule_app }}"}
          - {service: busy, source_kind: folder, source: "{{ molecule_app }}"}
      run_once: true
      register: molecule_built
  roles:
    - role: tandem.platform.service
      service_releases: "{{ molecule_built.releases }}"
  post_tasks:
    - name: Find hosts with outdated instances
      ansible.builtin.group_by:
        key: "{{ 'service_restarts' if service_found.restarts else 'service_current' }}"
      changed_when: false

- name: Restart outdated instances, host by host
  hosts: service_restarts
  serial: 1
  gather_facts: false
  become: true
  tasks:
    - name: Restart
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: restart

- name: Remove unused services and releases
  hosts: service
  gather_facts: false
  become: true
  tasks:
    - name: Require tokens
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: require_tokens

    - name: Clean up
      ansible.builtin.include_role:
        name: tandem.platform.service
        tasks_from: cleanup
