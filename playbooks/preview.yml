---
# Deploys a branch as a preview, with a database and a host name of its own (docs/how-to/staging.md):
#   ansible-playbook tandem.platform.preview -e branch=feature/cart
# Options: -e service=NAME, if several services have routes; -e app=FOLDER with the code; -e days=7 until it expires;
# -e trust_branch=true builds it like a service of the catalog.
# With -e remove=true, it removes the preview. If another deployment is running, it waits.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml
  tags: [always]

- name: Check the arguments
  hosts: platform
  tags: [always]
  gather_facts: false
  tasks:
    - name: Check that a branch is named
      ansible.builtin.assert:
        that: branch | default('') | length > 0
        fail_msg: "Set -e branch=NAME. Nothing was changed."
        quiet: true
      run_once: true

- name: Deploy or remove a preview
  import_playbook: site.yml
  vars:
    preview_wanted: true
    lock_patience: 1800
    lock_what: "deploying a preview"

- name: Show the result
  hosts: platform:!unreachable
  tags: [always]
  gather_facts: false
  tasks:
    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ platform.previews | tandem.platform.preview_result(previews_changed.names) }}"
      run_once: true
