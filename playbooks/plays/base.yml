---
# The system, the packages of all components, and the certificates.
- name: Prepare every host
  hosts: platform:!unreachable:!settled_hosts
  gather_facts: true
  gather_subset: ["!all", virtual]
  become: true
  tasks:
    - name: Download the key of Grafana's repository, and check its fingerprint
      ansible.builtin.set_fact:
        grafana_source: "{{ wanted.source | combine({'key': lookup('tandem.platform.repository_key', wanted.key_url, fingerprint=wanted.fingerprint)}) }}"
      vars:
        wanted: "{{ platform.grafana_repository }}"
      run_once: true
      when: platform.grafana_repository is not none

    - name: Configure the system
      ansible.builtin.import_role:
        name: tandem.platform.base
        rolespec_validate: false
      vars:
        base_etc_hosts: "{{ platform.views[inventory_hostname].etc_hosts }}"
        base_domain: "{{ platform_domain }}"
        base_apt_repositories: "{{ platform.apt_repositories + ([] if platform.grafana_repository is none else [grafana_source]) }}"

    # In one transaction, which takes much less time than one for each role. None of their services starts.
    - name: Install the packages of the components
      tandem.platform.packages:
        names: "{{ platform.views[inventory_hostname].packages }}"
        policy_rc_d: 101
      register: installed_packages

    - name: Read the state again after the installation
      tandem.platform.host_state:
      when: installed_packages is changed and not ansible_check_mode

    - name: Deploy the certificates
      ansible.builtin.import_role:
        name: tandem.platform.certificates
        rolespec_validate: false
      vars:
        certificates_items: "{{ platform.views[inventory_hostname].certificates }}"
        certificates_reload_units: "{{ platform.certificate_units }}"
