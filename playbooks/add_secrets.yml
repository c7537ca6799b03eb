---
# For `tandem new`: stores the secrets of services that the store lacks. Connects to no host; the next deployment saves them there.
# `folder` has each value in a file SERVICE/SECRET.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Add secrets to the store
  hosts: platform
  gather_facts: false
  tasks:
    - name: Add secrets to the store
      run_once: true
      block:
        - name: List the secrets
          tandem.platform.service_secret:
            services: "{{ platform.services }}"
          register: listed

        - name: Store those that are missing
          tandem.platform.service_secret:
            services: "{{ platform.services }}"
            step: set
            service: "{{ item.service }}"
            name: "{{ item.name }}"
            file: "{{ folder }}/{{ item.service }}/{{ item.name }}"
          loop: "{{ listed.document.secrets | selectattr('state', 'in', ['missing', 'pending']) }}"
          when: (folder ~ '/' ~ item.service ~ '/' ~ item.name) is file
          register: stored

        - name: Show which were stored
          ansible.builtin.debug:
            msg: "Stored the secret {{ item.name }} of {{ item.service }}. The hosts get it with the next deployment."
          loop: "{{ stored.results | select('changed') | map(attribute='item') }}"
