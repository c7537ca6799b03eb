---
# Rotates the key with which a service signs tokens. Users stay logged in: all edges and services get the next key before
# it is used, and accept the previous one until the next rotation, or until -e retire=true:
#   ansible-playbook tandem.platform.rotate_signing_key -e signing_key=users/jwt_key -e confirm=users/jwt_key
# It also deploys other changes of the catalog, like site.yml. After an interruption, run it again: it continues, or asks you to
# run site.yml.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Require a confirmation
  hosts: platform
  gather_facts: false
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that:
          - signing_key | default('') | length > 0
          - confirm | default('') == signing_key
        fail_msg: >-
          This rotates a key that signs tokens. Name the key twice: -e signing_key=users/jwt_key -e confirm=users/jwt_key.
        quiet: true
      run_once: true

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: rotating a signing key
    review_builds: true

- name: Read the state of the hosts
  import_playbook: plays/state.yml

- name: Create the next key, or remove the previous one
  hosts: edge:app:!unreachable
  gather_facts: false
  tasks:
    - name: Check that no host is excluded
      ansible.builtin.assert:
        that: groups.edge | union(groups.app) | difference(ansible_play_hosts) | length == 0
        fail_msg: >-
          {{ groups.edge | union(groups.app) | difference(ansible_play_hosts) | join(', ') }} can't receive the new key, and
          would refuse its tokens. Next: start these hosts, or remove them from the inventory. Nothing was changed.
        quiet: true
      run_once: true

    - name: Create the next key, or remove the previous one
      tandem.platform.signing_key:
        key: "{{ signing_key }}"
        services: "{{ platform.services }}"
        step: "{{ 'retire' if retire | default(false) | bool else 'prepare' }}"
        minimum_age: "{{ minimum_age | default(omit) }}"
      run_once: true

- name: Save new secrets on the hosts
  import_playbook: plays/secrets.yml
  vars:
    secrets_compared: true

- name: Record the deployment
  import_playbook: plays/record.yml

- name: Build the releases
  import_playbook: plays/build.yml

- name: Deploy the next key to the edges
  import_playbook: plays/haproxy.yml

- name: Deploy the next key to the services
  import_playbook: plays/services.yml

- name: Activate the next key
  hosts: edge:app:!unreachable
  gather_facts: false
  tasks:
    - name: Check that all hosts have the next key
      ansible.builtin.assert:
        that: groups.edge | union(groups.app) | difference(ansible_play_hosts) | length == 0
        fail_msg: >-
          {{ groups.edge | union(groups.app) | difference(ansible_play_hosts) | join(', ') }} did not receive the next key,
          so the present key stays in use. Next: fix this and run this playbook again; it continues here.
        quiet: true
      run_once: true

    - name: Activate the next key
      tandem.platform.signing_key:
        key: "{{ signing_key }}"
        services: "{{ platform.services }}"
        step: switch
      run_once: true
      when: not retire | default(false) | bool

- name: Save the new key on the hosts
  import_playbook: plays/secrets.yml

- name: Sign tokens with the new key
  import_playbook: plays/services.yml
  when: not retire | default(false) | bool

- name: Remove the oldest key from the edges
  import_playbook: plays/haproxy.yml
  when: not retire | default(false) | bool
