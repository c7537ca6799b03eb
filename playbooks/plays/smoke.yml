---
- name: Send requests through every edge
  hosts: platform:!unreachable
  gather_facts: false
  vars:
    smoke_edges: "{{ groups['edge'] | difference(groups['unreachable'] | default([])) }}"
  tasks:
    - name: Send requests through every edge
      ansible.builtin.import_tasks: ../tasks/smoke.yml
      run_once: true

    - name: Show what the platform survives, and the addresses
      ansible.builtin.debug:
        msg: "{{ ([platform.guarantee] + platform | tandem.platform.service_addresses(deployed)) | join('\n') }}"
      vars:
        progress_ending: true
        # A preview shows its own address.
        deployed: "{{ [] if ansible_check_mode or preview_wanted | default(false) else deploy_services | default(platform.catalog_services) }}"
      run_once: true
