---
# Stops RabbitMQ, Redis or Valkey where nothing in the catalog uses it any more, and deletes its data:
#   ansible-playbook tandem.platform.remove_component -e component=rabbitmq
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: removing a component

- name: Show what uses the data
  import_playbook: plays/users.yml
  vars:
    data_kind: component
    data_name: "{{ component | default('') }}"

- name: Remove the component
  hosts: platform
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    unused: "{{ platform.unused | list }}"
    absent: "{{ groups.platform | difference(ansible_play_hosts) | union(reach.excluded) }}"
  tasks:
    - name: Check that nothing needs the component
      ansible.builtin.assert:
        that: component | default('') in unused and absent | length == 0
        fail_msg: >-
          Name a component (for the playbook: -e component=NAME), one that the catalog does not use:
          {{ unused | join(', ') | default('there is none', true) }}. All hosts must
          answer, without --limit; these don't: {{ absent | join(', ') | default('none', true) }}. Nothing was changed.
        quiet: true
      run_once: true

    - name: Check that no deployed service uses the component
      ansible.builtin.assert:
        that: ansible_play_hosts | map('extract', hostvars, ['data_users', 'users']) is not any
        fail_msg: >-
          {{ component }} is in use on the hosts, although not in this catalog. Nothing was changed.
          Next: git pull. If you have just removed it from the catalog: tandem deploy
        quiet: true
      run_once: true

    - name: Remove the component
      ansible.builtin.include_role:
        name: "tandem.platform.{{ component }}"
        tasks_from: remove
      vars:
        component_confirmed: "{{ confirm | default('') == component }}"
      when: inventory_hostname in platform.unused[component].hosts

    # By this, later runs know that it was deployed.
    - name: Remove its password from the secret store
      ansible.builtin.file:
        path: "{{ platform.secrets_dir }}/{{ platform.unused[component].created }}"
        state: absent
      delegate_to: localhost
      become: false
      run_once: true

    # Otherwise the next play would create the password again.
    - name: Derive what every host needs, without the component
      tandem.platform.derive:
      run_once: true
      register: platform

- name: Save the secret store
  import_playbook: plays/secrets.yml
