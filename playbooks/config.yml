---
# Prints the merged catalog and everything derived from it. Connects to no host. Options: -e view=NAME (`tandem config --help` lists the
# views), -e host=NAME.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Print the derived configuration
  hosts: platform
  gather_facts: false
  tasks:
    - name: Print
      ansible.builtin.debug:
        msg: "{{ platform | tandem.platform.config_view(view | default('all'), host | default('')) }}"
      run_once: true
