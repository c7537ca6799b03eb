---
# Turns maintenance mode on or off, on all edges or, with --limit, on some:
#   ansible-playbook tandem.platform.maintenance -e state=on
#   ansible-playbook tandem.platform.maintenance -e state=on -e service=NAME[,NAME]
# In maintenance mode, edges forward no requests: they serve cached responses and static files, and respond with 503 to all others.
# With `service`, this applies only to the routes of these services. `state=off` without it ends all maintenance.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: operate

- name: Switch maintenance mode
  hosts: edge:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    maintenance_names: "{{ service | string | split(',') | map('trim') if service | default('') else [] }}"
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that: state | default('') in ['on', 'off']
        fail_msg: Set -e state=on or -e state=off.
        quiet: true
      run_once: true

    - name: Check the names of the services
      ansible.builtin.assert:
        that: refused | length == 0
        fail_msg: >-
          {% for name in refused %}"{{ name }}" {{ platform.maintenance.refused.get(name, 'is not in the catalog') }}. {% endfor -%}
          Nothing was changed. Services that can be in maintenance: {{ platform.maintenance.files | sort | join(', ') or 'none' }}.
        quiet: true
      vars:
        refused: "{{ maintenance_names | reject('in', platform.maintenance.files) }}"
      run_once: true

    - name: Switch maintenance mode
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: maintenance
      vars:
        nginx_maintenance: "{{ state == 'on' }}"
      when: maintenance_names | length == 0

    - name: Switch maintenance of services
      ansible.builtin.include_role:
        name: tandem.platform.nginx
        tasks_from: service_maintenance
      vars:
        nginx_maintenance: "{{ state == 'on' }}"
        nginx_maintenance_services: "{{ maintenance_names | map('extract', platform.maintenance.files) }}"
      when: maintenance_names | length > 0 or state == 'off'
