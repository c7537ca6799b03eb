---
# On one host. `names`: one instance. `upload`: a file of the controller; empty for the one in the folder of the backups.
- name: Load the file
  vars:
    uploaded: "{{ __redis_data }}/{{ names[0] }}/import.rdb"
  block:
    - name: Send the file to the host
      ansible.builtin.copy:
        src: "{{ upload }}"
        dest: "{{ uploaded }}"
        owner: "{{ __redis_user }}"
        mode: "0600"
      diff: false
      when: upload | length > 0

    - name: Start the instance
      tandem.platform.units:
        units:
          - {name: "tandem-redis@{{ names[0] }}.service", state: started, retries: true}

    - name: Replace the data
      ansible.builtin.command:
        argv: ["{{ __redis_admin }}", load, "{{ names[0] }}", "{{ uploaded if upload else uploaded | dirname ~ '/backup/dump.rdb' }}"]
      register: __redis_loaded
      changed_when: true

  always:
    - name: Remove the file from the host
      tandem.platform.files:
        absent: ["{{ uploaded }}"]

- name: Wait until it takes writes
  tandem.platform.redis_status:
    names: "{{ names }}"
    goal: primary

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __redis_loaded.stdout }}"
