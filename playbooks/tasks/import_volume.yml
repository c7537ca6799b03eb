---
# For import_volume.yml, in a play with any_errors_fatal. `file`: the archive. `found`: `folder` and `user` of the volume.
- name: Read the archive
  ansible.builtin.set_fact:
    volume_archive: "{{ lookup('tandem.platform.volume_archive', file) }}"
  run_once: true

- name: Check that the volume is empty, and has room
  tandem.platform.volume_import:
    step: check
  args: &volume
    folder: "{{ found.folder }}"
    user: "{{ found.user }}"
    archive: "{{ volume_archive }}"

- name: Create the Unix user of the service
  tandem.platform.accounts:
    users: ["{{ found.user }}"]

- name: Import the files
  block:
    - name: Create a folder beside the volume
      tandem.platform.volume_import:
        step: prepare
      args: *volume
      register: volume_prepared

    # Without `mode`, which would change the targets of links for a moment.
    - name: Unpack the archive
      ansible.builtin.unarchive:
        src: "{{ file }}"
        dest: "{{ volume_prepared.staging }}"
        owner: "{{ found.user }}"
        group: "{{ found.user }}"
      when: volume_prepared.found == 'empty' and volume_archive.unpacked > 0 and not ansible_check_mode

    - name: Move the files into the volume
      tandem.platform.volume_import:
        step: finish
      args: *volume
  always:
    - name: Remove what was not moved
      tandem.platform.volume_import:
        step: clean
      args: *volume
