---
# Lists the previews, and when they expire.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read

- name: List the previews
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: List the previews
      ansible.builtin.debug:
        msg: "{{ platform.previews | tandem.platform.report('previews', output_format | default('text')) }}"
      run_once: true
