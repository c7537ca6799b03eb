---
# Deploys the platform, then does the next step of changing secrets, without an outage (docs/how-to/secrets.md):
#   ansible-playbook tandem.platform.rotate -e rotate=databases -e begin=true
#   ansible-playbook tandem.platform.rotate -e rotate=databases      # again, until it changes nothing
# After an interruption, run the second command. `tandem secrets rotate databases` does all of this.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Check the names of the secrets
  hosts: platform
  gather_facts: false
  tasks:
    # An old value would become invalid for hosts that still use it.
    - name: Check that the whole platform is deployed
      ansible.builtin.assert:
        that: ansible_limit is undefined
        fail_msg: Secrets are changed on all hosts. Nothing was changed. Next, run it without --limit.
        quiet: true
      run_once: true

    - name: Check the names of the secrets
      tandem.platform.secret_rotation:
        secrets: "{{ platform.secrets }}"
        name: "{{ rotate | mandatory }}"
      check_mode: true
      run_once: true

- name: Deploy the platform
  import_playbook: site.yml
  vars:
    lock_what: rotating secrets

- name: Do the next step
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/failed_hosts.yml

    - name: Do the next step
      tandem.platform.secret_rotation:
        secrets: "{{ platform.secrets }}"
        name: "{{ rotate }}"
        begin: "{{ begin | default(false) }}"
        revoke: "{{ revoke | default(false) }}"
        absent: "{{ groups.unreachable | default([]) }}"
        file: "{{ file | default(omit) }}"
      run_once: true
      register: secrets_rotated

    - name: Show what remains to be done
      ansible.builtin.debug:
        msg: "{{ secrets_rotated.lines }}"
      when: secrets_rotated.lines | length > 0
      run_once: true

- name: Save the secrets on the hosts
  import_playbook: plays/secrets.yml
