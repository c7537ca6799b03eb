---
- name: Find ended previews
  tandem.platform.preview:
    step: clean
    records: "{{ previews_changed.records | default(previews_records) }}"
  run_once: true
  register: previews_ended

- name: Remove what is left of them
  when: previews_ended.names | length > 0
  vars:
    left: "{{ previews_seen.entries | select('match', '(' ~ previews_ended.names | join('|') ~ ')(-|$)') | list }}"
  block:
    # Without names, the module would remove what is not in the catalog.
    - name: Remove their services
      tandem.platform.service_cleanup:
        remove: "{{ left }}"
      when: left | length > 0

    - name: Remove their databases
      tandem.platform.preview_databases:
        names: "{{ previews_ended.names }}"
      register: previews_databases
      when: inventory_hostname in platform.postgres.nodes | map(attribute='host')

    - name: Check that the primary has removed them
      ansible.builtin.assert:
        that: ansible_play_hosts | map('extract', hostvars, 'previews_databases') | selectattr('writable', 'defined') | selectattr('writable') | length > 0
        fail_msg: "No database node accepts writes. The next deployment removes the databases of {{ previews_ended.names | join(', ') }}."
        quiet: true
      run_once: true

    - name: Remove the data of their Redis
      ansible.builtin.include_role:
        name: tandem.platform.redis
        tasks_from: delete
      vars:
        names: "{{ previews_ended.names }}"
      when: inventory_hostname in platform.redis.hosts

    - name: Remove their folders, logs and users
      tandem.platform.previews:
        remove: "{{ previews_ended.names }}"

# While a host is excluded, something is left there: the next run continues.
- name: Record the previews
  tandem.platform.previews:
    records: "{{ previews_ended.records }}"
  when: >-
    previews_seen.records != previews_ended.records
    and (previews_ended.names | length == 0 or groups.platform | difference(ansible_play_hosts) | length == 0)
