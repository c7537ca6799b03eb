---
# Lists the API clients of platform_gateway, their quotas and the files of their keys on the controller. Prints no key and
# connects to no host.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: List the API clients
  hosts: platform
  gather_facts: false
  tasks:
    - name: List clients and key files
      ansible.builtin.debug:
        msg: "{{ platform | tandem.platform.report('api_clients', output_format | default('text')) }}"
      run_once: true
