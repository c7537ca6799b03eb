---
# For redis.yml.
- name: Find or fetch the backup
  ansible.builtin.include_role:
    name: tandem.platform.restic
    tasks_from: "{{ 'restore' if confirm | default('') | length > 0 else 'plan' }}"
    rolespec_validate: false
  vars:
    restic_folder: "{{ plan.backup_folder }}"
    restic_to: "{{ to | default('') }}"
  when: request.verb == 'restore'

- name: Change the instance
  ansible.builtin.include_role:
    name: tandem.platform.redis
    tasks_from: "{{ 'load' if request.verb in ('import', 'restore') else request.verb }}"
  vars:
    names: ["{{ plan.name }}"]
    upload: "{{ file | mandatory if request.verb == 'import' else '' }}"
  when: confirm | default('') | length > 0
