---
# Writes what `tandem console` needs into the file `file`: the platform, and how to reach each host. Changes nothing.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read

- name: Describe the platform for the console
  import_playbook: reads/console.yml
