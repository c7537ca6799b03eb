---
# Shows the state of the platform (docs/reference/status.md):
#   ansible-playbook tandem.platform.status
# Changes nothing, works with dead hosts, and fails if there are problems. For a JSON document: -e output_format=json.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read

- name: Show the state of the platform
  import_playbook: reads/status.yml
