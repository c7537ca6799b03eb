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
        grafana_source: "{{ wanted.source | combine({'key': key}) }}"
      vars:
        wanted: "{{ platform.grafana_repository }}"
        key: "{{ lookup('tandem.platform.repository_key', wanted.key_url, fingerprint=wanted.fingerprint, required=false) }}"
      run_once: true
      when: platform.grafana_repository is not none

    # What it can't give is left out, and plays/grafana_missing.yml fails the run when the rest is deployed.
    - name: Try Grafana's repository
      tandem.platform.try_repository:
        source: "{{ grafana_source }}"
        names: >-
          {{ (['grafana=' ~ grafana_version | default(versions.grafana)] if has_grafana else [])
             + (['loki=' ~ loki_version | default(versions.loki)] if inventory_hostname in lokis else [])
             + (['promtail=' ~ promtail_version | default(versions.promtail)] if lokis else []) }}
      vars:
        versions: "{{ platform.grafana_repository.versions }}"
        has_grafana: "{{ inventory_hostname in platform.metrics.scrapers and not grafana_package_file | default('') }}"
        lokis: "{{ platform.logs.lokis | map(attribute='host') | list }}"
      register: grafana_offer
      when: platform.grafana_repository is not none

    - name: Configure the system
      ansible.builtin.import_role:
        name: tandem.platform.base
        rolespec_validate: false
      vars:
        base_etc_hosts: "{{ platform.views[inventory_hostname].etc_hosts }}"
        base_domain: "{{ platform_domain }}"
        base_apt_repositories: "{{ platform.apt_repositories + ([grafana_source] if grafana_offer.usable | default(false) else []) }}"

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
