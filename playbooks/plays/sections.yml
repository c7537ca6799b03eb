---
# Before each section of site.yml (`section`), unless an earlier import has decided about it. The hosts join the group settled_NAME
# for each section that would change nothing on any of them; its plays exclude that group. -e full_run=true skips no section.
- name: Find what would change nothing
  hosts: "platform:!unreachable:!settled_{{ section | default('hosts') }}:!outdated_{{ section | default('hosts') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    found: "{{ ansible_play_hosts | map('extract', hostvars, 'sections') }}"
    settled: "{{ found | map(attribute='settled') | sort | first }}"
    outdated: "{{ found | map(attribute='outdated') | combine | list }}"
    messages: "{{ settled | map('extract', sections.messages) | flatten }}"
  tasks:
    - name: Compare the inputs and the host with the records
      tandem.platform.sections:
        first: "{{ section }}"
        skip: "{{ not full_run | default(false) | bool }}"
      register: sections

    - name: Skip the sections that would change nothing
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: "{{ settled | map('regex_replace', '^', 'settled_') + outdated | map('regex_replace', '^', 'outdated_') }}"
      loop: "{{ ansible_play_hosts }}"
      changed_when: false

    - name: End without messages
      ansible.builtin.meta: end_play
      when: not messages

    - name: Show the messages of the skipped sections
      ansible.builtin.debug:
        msg: "{{ messages }}"
      vars:
        progress_notices: true
      run_once: true
