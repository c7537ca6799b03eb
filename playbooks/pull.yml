---
# Locks the present digests of the images that the catalog names by a tag (docs/how-to/images.md). Connects to no host: the next deployment
# releases them. Option: -e service=NAME,NAME.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Update the lock of the images
  hosts: platform
  gather_facts: false
  tasks:
    - name: Lock the present digests
      tandem.platform.image_lock:
        apps: "{{ platform.apps }}"
        services: "{{ service | default('') | split(',') | map('trim') | select | list }}"
      register: pulled
      run_once: true

    - name: Print
      ansible.builtin.debug:
        msg: "{{ pulled.lines | join('\n') }}"
      run_once: true
