---
# After a rollback to `earlier_releases`, an edge serves their versions of the static files that have no hash in their names.
- name: Serve the static files of the earlier release
  ansible.builtin.import_role:
    name: tandem.platform.nginx
    tasks_from: static
    rolespec_validate: false
  vars:
    nginx_static_releases: "{{ dict(platform.apps | map(attribute='service') | product([{}])) | combine(earlier_releases) }}"
  when: earlier_releases.values() | selectattr('has_files') | list | length > 0
