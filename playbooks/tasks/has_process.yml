---
# For playbooks that act on the processes or the installed releases of `service`: one name, or several with commas.
- name: Check that the service is no static site
  ansible.builtin.assert:
    that: sites | length == 0
    fail_msg: >-
      {{ sites | first | default('') }} is a static site: the edges serve its files, without a process. Next: for other files, change or check out
      its folder, and run "tandem deploy {{ sites | first | default('') }}"; to remove it, delete its entry from the catalog, and run "tandem deploy".
      Nothing was changed.
    quiet: true
  vars:
    sites: "{{ platform.services | dict2items | selectattr('value.static') | map(attribute='key') | select('in', service.split(',')) }}"
  run_once: true
