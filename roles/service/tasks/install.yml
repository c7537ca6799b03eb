---
- name: Create the services' users
  tandem.platform.accounts:
    users: "{{ service_list | map(attribute='user') | list }}"
    services: "{{ service_list | selectattr('volumes') | list }}"

# policy_rc_d: no service of a package starts when it is installed.
- name: Install the Debian packages of the services
  tandem.platform.packages:
    names: >-
      {{ (service_list | map(attribute='packages', default=[]) | flatten + __service_release_packages + __service_own_packages) | unique }}
    policy_rc_d: 101

- name: Install the releases
  tandem.platform.install_releases:
    releases: "{{ service_releases }}"
    services: "{{ __service_released }}"
    socket_hooks: "{{ service_list | selectattr('image.container_port', 'defined') | map(attribute='name') | list }}"

- name: Install supervisord where a service needs it
  ansible.builtin.include_tasks: supervisord.yml
  when: service_list | selectattr('manager', 'equalto', 'supervisord') | list | length > 0
