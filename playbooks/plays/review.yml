---
# Stops before the first change if a new server does not fit, and asks before anything is removed or reverted (docs/explanation/mistakes.md).
# With -e assume_yes=true, it does not ask. Only the first import of a run counts. Previews have their own step, in tasks/preview.yml.
- name: Review the deployment
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: End if it is reviewed elsewhere
      ansible.builtin.meta: end_play
      when: reviewed is defined or preview_wanted | default(false)

    - name: Review the deployment
      ansible.builtin.import_tasks: ../tasks/review.yml
