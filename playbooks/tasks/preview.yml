---
# Adds, renews or removes the preview of `branch`. The other components get the present catalog, so it must be deployed.

# Others may have created secrets while this run waited for the lock.
- name: Read which secrets the hosts have
  tandem.platform.secret_copy:
  register: secret_copy

- name: Compare the hosts with the secret store
  tandem.platform.secret_store:
    step: compare
    seen: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['secret_copy', 'seen']))) }}"
  run_once: true

- name: Check that the inventory is deployed
  tandem.platform.review:
    step: preview
  run_once: true
  register: reviewed

# Also for platforms without a record, and after a deployment that has failed.
- name: Check that the catalog is deployed
  ansible.builtin.assert:
    that: wanted | symmetric_difference(found) | length == 0
    fail_msg: >-
      The catalog has changes that are not deployed: {{ wanted | symmetric_difference(found) | map(attribute='key') | unique | join(', ') }}.
      Next: tandem deploy. For a preview, use the inventory of the deployed branch. Nothing was changed.
    quiet: true
  vars:
    views: "{{ platform.views[inventory_hostname].services | selectattr('name', 'in', platform.catalog_services) }}"
    wanted: "{{ dict(views | map(attribute='name') | zip(views | map(attribute='interface'))) | dict2items }}"
    found: "{{ previews_seen.interfaces | dict2items }}"

- name: Change the preview
  tandem.platform.preview:
    step: "{{ 'remove' if remove | default(false) | bool else 'add' }}"
    records: "{{ previews_records }}"
    branch: "{{ branch }}"
    service: "{{ service | default('') }}"
    app: "{{ app | default(omit, true) }}"
    days: "{{ days | default(7) }}"
    trusted: "{{ trust_branch | default(false) }}"
    reads: "{{ platform_build_reads | default(none) }}"
  run_once: true
  register: previews_changed

- name: Derive what every host needs, with the previews
  ansible.builtin.include_tasks: previews_derive.yml

- name: Record the previews
  tandem.platform.previews:
    records: "{{ previews_changed.records }}"

- name: Select the services of the preview
  ansible.builtin.set_fact:
    deploy_services: "{{ platform.previews.active | selectattr('name', 'in', previews_changed.apps) | map(attribute='entries') | flatten }}"
