---
# Purges cached responses on all edges: those of a path and all paths below it, or all of a service.
#   ansible-playbook tandem.platform.cache_purge -e path=/products/
#   ansible-playbook tandem.platform.cache_purge -e service=frontend
# With both, the path must belong to the service.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: operate

- name: Purge cached responses
  hosts: edge:!unreachable
  gather_facts: false
  become: true
  vars:
    cached: "{{ platform.services | dict2items | selectattr('value.cache') | items2dict }}"
    paths: "{{ cached[service].cache if service is defined and service in cached else cached.values() | map(attribute='cache') | flatten }}"
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that:
          - service is defined or path is defined
          - service is not defined or service in cached
          - path is not defined or path is match('/')
          - service is not defined or path is not defined or path is match(paths | map('regex_escape') | join('|'))
        fail_msg: >-
          Name a path, or a service with cached paths (for the playbook: -e path=/PATH/, -e service=NAME). A path must belong to the service. Cached paths:
          {% for name in cached %}{{ name }} {{ cached[name].cache | join(', ') }}{{ '; ' if not loop.last }}{% else %}none{% endfor %}.
        quiet: true
      run_once: true

    - name: Purge cached responses
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: purge
      vars:
        nginx_purge_paths: "{{ [path] if path is defined else paths }}"

    # After the edges, from which the CDN requests the pages again.
    - name: Purge the CDN
      ansible.builtin.command:
        argv: "{{ platform.cdn_purge + ([path] if path is defined else paths) }}"
        chdir: "{{ platform.project_dir }}"
      changed_when: true
      run_once: true
      delegate_to: localhost
      vars:
        # The inventory's settings for hosts do not hold for the controller.
        ansible_become: false
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      when: platform.cdn_purge | length > 0

    - name: Report the number of purged responses
      ansible.builtin.debug:
        msg: "{{ nginx_purged.purged }} cached responses {{ 'would be ' if ansible_check_mode else '' }}removed"
