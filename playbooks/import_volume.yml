---
# Unpacks a tar archive into an empty volume on each of its hosts, also before the first deployment:
#   ansible-playbook tandem.platform.import_volume -e volume=orders:/uploads -e file=uploads.tar
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Exclude hosts that do not answer
  import_playbook: plays/reach.yml

- name: Compare the hosts with the secret store
  import_playbook: plays/compare.yml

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
      when: inventory_hostname in found.hosts
      block:
        - name: Look for files in the volume
          ansible.builtin.find:
            paths: "{{ [found.folder] }}"
            file_type: any
            hidden: true
            excludes: [lost+found]
            limit: 1
          register: present

        - name: Check that the volume is empty
          ansible.builtin.assert:
            that: present.matched == 0
            fail_msg: "{{ found.folder }} has files. Nothing was changed. Next: move them away, or leave this host out with --limit"
            quiet: true

        - name: Create the Unix user of the service
          ansible.builtin.user:
            name: "{{ found.user }}"
            system: true
            create_home: false
            shell: /usr/sbin/nologin

        - name: Create the folder
          ansible.builtin.file:
            path: "{{ found.folder }}"
            state: directory
            owner: "{{ found.user }}"
            group: "{{ found.user }}"
            mode: o=

        - name: Unpack the archive
          ansible.builtin.unarchive:
            src: "{{ file }}"
            dest: "{{ found.folder }}"
            owner: "{{ found.user }}"
            group: "{{ found.user }}"
            mode: o=
          when: not ansible_check_mode
