---
# Shows who holds the lock of deployments, and writes the id of that run into `file`. With -e confirm=ID, it removes the lock of this run:
#   tandem unlock
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: read

- name: Remove the lock of a deployment
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  vars:
    lock: /run/tandem-deployment
    holders: >-
      {{ ansible_play_hosts | map('extract', hostvars, 'lock_read') | selectattr('stdout') | map(attribute='stdout') | map('from_json') }}
  tasks:
    - name: Read the lock
      ansible.builtin.command:
        argv: [cat, "{{ lock }}"]
      register: lock_read
      changed_when: false
      check_mode: false
      failed_when: lock_read.rc not in [0, 1]  # 1: there is none

    - name: Show who holds the lock
      ansible.builtin.debug:
        msg: >-
          {{ holders[0].by ~ ' has been ' ~ holders[0].what ~ ' since ' ~ '%Y-%m-%d %H:%M:%S UTC.' | strftime(holders[0].since, utc=true)
             if holders else 'No deployment holds the lock.' }}
      run_once: true
      when: confirm is not defined

    - name: Write the id of the run
      ansible.builtin.copy:
        content: "{{ holders[0].run }}"
        dest: "{{ file }}"
        mode: "0600"
      check_mode: false
      run_once: true
      delegate_to: localhost
      vars:
        # The inventory's settings for hosts do not hold for the controller.
        ansible_become: false
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      when: file is defined and holders | length > 0

    # Not the lock of a run that has begun since.
    - name: Remove the lock
      ansible.builtin.file:
        path: "{{ lock }}"
        state: absent
      when: lock_read.rc == 0 and (lock_read.stdout | from_json).run == confirm | default('')

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ 'Removed the lock.' if confirm in holders | map(attribute='run') else 'That run no longer holds the lock.' }}"
      run_once: true
      when: confirm is defined and not ansible_check_mode
