---
# On the data nodes; only the primary is changed.
- name: Create the databases and roles of the services
  tandem.platform.postgres_databases:
    databases: "{{ postgres_databases }}"
    passwords: "{{ dict(__postgres_database_roles | zip(query('tandem.platform.secret', *__postgres_secret_paths))) }}"
    temporary_passwords: >-
      {{ dict(__postgres_database_roles | zip(query('tandem.platform.secret', *__postgres_secret_paths, valid='temporary'))) }}
    scripts: "{{ dict(__postgres_init_scripts | zip(query('tandem.platform.init_script', *__postgres_init_scripts))) }}"
    absent: "{{ postgres_nodes | rejectattr('host', 'in', ansible_play_hosts) | map(attribute='name') }}"
  vars:
    __postgres_secret_paths: "{{ __postgres_database_roles | map('regex_replace', '^', 'postgres/') | list }}"
  register: __postgres_databases

- name: List databases that are no longer in the catalog
  ansible.builtin.debug:
    msg: "{{ __postgres_databases.left }}"
  when: __postgres_databases.left | default([]) | length > 0

- name: List extensions that are no longer in the catalog
  ansible.builtin.debug:
    msg: "{{ ['They are kept, but new hosts do not get their packages. To drop them:'] + __postgres_databases.left_extensions }}"
  when: __postgres_databases.left_extensions | default([]) | length > 0
