---
# Stops before the first change if a new server does not fit, and asks before anything is removed or reverted (docs/mistakes.md).
# With -e assume_yes=true, it does not ask. Only the first import of a run counts. Previews have their own step, in tasks/preview.yml.
- name: Review the deployment
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Review the deployment
      ansible.builtin.include_tasks: ../tasks/review.yml
      when: reviewed is not defined and not preview_wanted | default(false)
