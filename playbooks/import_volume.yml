---
# Unpacks a tar archive into an empty volume on each of its hosts, also before the first deployment:
#   ansible-playbook tandem.platform.import_volume -e volume=orders:/uploads -e file=uploads.tar
# No volume changes before all hosts have unpacked the archive. If it fails, run it again.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: change
    lock_what: "importing {{ volume | default('a volume') }}"
    review_services: "{{ (volume | default('')).partition(':')[0] }}"

- name: Import the files of a volume
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    known: "{{ platform.writable_volumes }}"
    found: "{{ known[volume] }}"
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that: volume | default('') in known and file is defined
        fail_msg: "Name an archive and a writable volume: {{ known | sort | join(', ') or 'there is none' }}. Nothing was changed."
        quiet: true
      run_once: true

    - name: Check that all hosts of the volume answer
      ansible.builtin.assert:
        that: found.hosts | intersect(reach.excluded) | length == 0
        fail_msg: "These hosts have the volume, and do not answer: {{ found.hosts | intersect(reach.excluded) | join(', ') }}. Nothing was changed."
        quiet: true
      run_once: true

    - name: Import the files
      ansible.builtin.include_tasks: tasks/import_volume.yml
      when: inventory_hostname in found.hosts
