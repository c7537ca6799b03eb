---
# Stops RabbitMQ, Redis or Valkey where nothing in the catalog uses it any more, and deletes its data:
#   ansible-playbook tandem.platform.remove_component -e component=rabbitmq
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Exclude hosts that do not answer
  import_playbook: plays/reach.yml

- name: Lock the platform for other deployments
  import_playbook: plays/lock.yml
  vars:
    lock_what: removing a component

- name: Remove the component
  hosts: platform
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    unused: "{{ platform.unused | list }}"
  tasks:
    - name: Check that nothing needs the component
      ansible.builtin.assert:
        that: component | default('') in unused and reach.excluded | length == 0
        fail_msg: >-
          Name a component (for the playbook: -e component=NAME), one that the catalog does not use:
          {{ unused | join(', ') | default('there is none', true) }}. All hosts must
          answer; these don't: {{ reach.excluded | join(', ') | default('none', true) }}. Nothing was changed.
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
