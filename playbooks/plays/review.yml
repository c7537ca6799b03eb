---
# Stops before the first change if a new server does not fit, and asks before anything is removed or reverted (docs/explanation/mistakes.md).
# With -e assume_yes=true, it does not ask. Only the first import of a run counts. Previews have their own step, in tasks/preview.yml.
# `review_step` and `review_builds` are as for the module. `review_services`: the run concerns only these, separated by commas.
- name: Review the changes
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    review_deploys: "{{ review_step is defined }}"
  tasks:
    - name: End without changes, or if they are reviewed
      ansible.builtin.meta: end_play
      when: tandem_access != 'change' or reviewed is defined

    - name: Examine new servers
      tandem.platform.examine:
      register: examined
      when: review_deploys and ansible_play_hosts | map('extract', hostvars, ['secret_copy', 'new']) is any

    - name: Ask before anything is removed or reverted
      tandem.platform.review:
        step: "{{ review_step | default('change') }}"
        services: "{{ review_services | default('') | split(',') | select }}"
        builds: "{{ review_builds | default(review_deploys) }}"
        assume_yes: "{{ assume_yes | default(false) }}"
      run_once: true
      register: reviewed

    - name: Keep a copy of the configuration of a new server
      ansible.builtin.include_role:
        name: tandem.platform.base
        tasks_from: keep
        rolespec_validate: false
      when: review_deploys and secret_copy.new
