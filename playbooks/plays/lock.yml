---
# Only one deployment at a time. The lock is on the first host that responds. `lock_what` tells others what this run does.
- name: Lock the platform for other deployments
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  tasks:
    - name: End without a lock
      ansible.builtin.meta: end_play
      when: tandem_access in ['local', 'read', 'operate']

    - name: Lock the platform for other deployments
      tandem.platform.deploy_lock:
        patience: "{{ lock_patience | default(0) }}"
        what: "{{ lock_what | default('deploying ' ~ (service | default('the platform', true))) }}"
      run_once: true

    - name: End if this is the host that all runs lock
      ansible.builtin.meta: end_play
      when: reach.first in ansible_play_hosts

    # A host that the limit leaves out may be one to which nobody can log in.
    - name: Lock the host that runs without a limit lock
      tandem.platform.deploy_lock:
        patience: "{{ lock_patience | default(0) }}"
        what: "{{ lock_what | default('deploying ' ~ ansible_limit) }}"
      delegate_to: "{{ reach.first }}"
      ignore_unreachable: true
      run_once: true
