---
# For `tandem db shell` and `tandem db dump`: writes the command that runs psql or pg_dump on the primary into `file`.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: operate

- name: Connect to the database
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    of_services: "{{ platform.services.values() | selectattr('database') | map(attribute='database.name') | unique }}"
    asked: "{{ database | default(of_services[0] if of_services | length == 1 else '') }}"
    chosen: "{{ platform.services[asked].database.name | default(asked) }}"
    owners: "{{ platform.postgres.databases | items2dict('name', 'owner') | combine({'postgres': 'postgres'}) }}"
    as_postgres: [runuser, --user=postgres, --, env, --chdir=/]
    primaries: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('in_recovery.stdout', 'defined')
         | selectattr('in_recovery.stdout', 'eq', 'f') | map(attribute='inventory_hostname') }}
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that: chosen in owners and verb | default('') in ['shell', 'dump']
        fail_msg: "Name one of the databases: {{ owners | sort | join(', ') }}."
        quiet: true
      run_once: true

    # The nodes themselves are asked, so that this works without the failover monitor.
    - name: Find the primary
      ansible.builtin.command:
        argv: "{{ as_postgres + ['psql', '-XAtc', 'select pg_is_in_recovery()'] }}"
      register: in_recovery
      changed_when: false
      check_mode: false
      failed_when: in_recovery.rc not in [0, 2]  # 2: Postgres does not run
      when: inventory_hostname in platform.postgres.nodes | map(attribute='host')

    - name: Check that there is one primary
      ansible.builtin.assert:
        that: primaries | length == 1
        fail_msg: "Primaries that answer: {{ primaries | join(', ') or 'none' }}. Next: tandem status"
        quiet: true
      run_once: true

    - name: Find the command that connects to the primary
      tandem.platform.remote_command:
        command: "{{ as_postgres + programs[verb] + ['--dbname=' ~ chosen] }}"
        terminal: "{{ terminal | default(false) }}"
        password_on_stdin: "{{ verb == 'dump' }}"
        file: "{{ file }}"
      vars:
        programs:
          # New tables belong to the owner, as those of migrations. Its triggers never run in a session of the superuser.
          shell: >-
            {{ ['psql', '--username=' ~ owners[chosen], '--set=ON_ERROR_STOP=1']
               + (['--command=' ~ sql] if sql is defined else []) }}
          dump: [pg_dump, --format=custom, --no-privileges]
      when: inventory_hostname in primaries
