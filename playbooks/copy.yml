---
# Replaces the data of a copy of a service by that of the original, while both run (docs/how-to/staging.md):
#   ansible-playbook tandem.platform.copy -e service=shop -e copy=shop-staging -e hook=hooks/after-copy.sql
# The hook, an SQL file or a program, replaces personal values before the copy's service can read them. Without `hook`, they stay.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Check the arguments
  hosts: platform
  gather_facts: false
  vars:
    databases: "{{ platform.services | dict2items | rejectattr('value.part_of') | selectattr('value.database') | map(attribute='key') | list }}"
  tasks:
    - name: Check the arguments
      ansible.builtin.assert:
        that:
          - service | default('') in databases
          - copy | default('') in databases
          - platform.services[copy].copy_of == service
        fail_msg: >-
          Set -e service=NAME and -e copy=COPY; both need a database, and the copy's entry `copy_of: NAME`. Nothing was changed. Services with
          databases: {{ databases | sort | join(', ') | default('none', true) }}.
        quiet: true
      run_once: true

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: "copying data of {{ service }}"

- name: Show what uses the data
  import_playbook: plays/users.yml
  vars:
    data_kind: database
    data_name: "{{ platform.services[copy].database.name }}"

- name: Save new secrets on the hosts
  import_playbook: plays/secrets.yml
  vars:
    secrets_compared: true

- name: Read the state of the hosts
  import_playbook: plays/state.yml

- name: Deploy Postgres
  import_playbook: plays/postgres.yml

- name: Copy the data
  hosts: data:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    databases: "{{ dict(platform.postgres.databases | map(attribute='name') | zip(platform.postgres.databases)) }}"
    original: "{{ databases[platform.services[service].database.name] }}"
    target: "{{ databases[platform.services[copy].database.name] }}"
    copy_roles: ["{{ target.owner }}", "{{ target.runtime }}"]
    copy_secrets: "{{ copy_roles | map('regex_replace', '^', 'postgres/') | list }}"
    copy_source: {service: "{{ service }}", database: "{{ original.name }}", owner: "{{ original.owner }}", runtime: "{{ original.runtime }}"}
    copy_target: {service: "{{ copy }}", database: "{{ target.name }}", owner: "{{ target.owner }}", runtime: "{{ target.runtime }}"}
    folder: /var/lib/tandem-copy  # programs can't run in /run
  tasks:
    - name: Copy the data
      when: inventory_hostname in platform.postgres.nodes | map(attribute='host')
      block:
        - name: Check the space
          tandem.platform.postgres_copy:
            step: prepare
            source: "{{ copy_source }}"
            target: "{{ copy_target }}"

        - name: Create a database that no service can reach
          tandem.platform.postgres_databases:
            databases: ["{{ target | combine({'name': 'tandem_copy', 'init': []}) }}"]
            passwords: "{{ dict(copy_roles | zip(query('tandem.platform.secret', *copy_secrets))) }}"
            temporary_passwords: "{{ dict(copy_roles | zip(query('tandem.platform.secret', *copy_secrets, valid='temporary'))) }}"
          when: not ansible_check_mode

        - name: Create a folder for the hook
          ansible.builtin.file:
            path: "{{ folder }}"
            state: directory
            owner: postgres
            group: postgres
            mode: "0700"
          when: hook | default('') | length > 0

        - name: Copy the hook
          ansible.builtin.copy:
            src: "{{ hook }}"
            dest: "{{ folder }}/{{ hook | basename }}"
            owner: postgres
            group: postgres
            mode: "0700"
          when: hook | default('') | length > 0 and not ansible_check_mode

        - name: Copy the data, and replace personal values
          tandem.platform.postgres_copy:
            step: copy
            source: "{{ copy_source }}"
            target: "{{ copy_target }}"
            hook: "{{ folder ~ '/' ~ hook | basename if hook | default('') else '' }}"
          register: copied

      always:
        - name: Remove the hook
          ansible.builtin.file:
            path: "{{ folder }}"
            state: absent
          when: hook | default('') | length > 0

    - name: Check that the primary has copied them
      ansible.builtin.assert:
        that: ansible_play_hosts | map('extract', hostvars, 'copied') | selectattr('writable', 'defined') | selectattr('writable') | length == 1
        fail_msg: "Nothing was copied: no database node accepts writes. See docs/runbooks/PostgresNoPrimary.md."
        quiet: true
      run_once: true
