---
# Lists, shows, requeues or drops messages that a service could not process (docs/how-to/events.md):
#   ansible-playbook tandem.platform.dead_letters -e service=orders -e verb=list
# Verbs: list, show (-e id=ID), requeue (-e id=ID, or id=all), drop (-e id=ID -e confirm=ID -e "reason='TEXT'").
# A service includes all of its consumers; you can also name one part. For list and show: -e output_format=json (docs/reference/status.md).
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: "{{ 'change' if verb | default('') == 'drop' else 'operate' }}"
    lock_what: dropping a dead letter
    review_services: "{{ service | default('') }}"

- name: Select the consumers
  hosts: platform:!unreachable
  gather_facts: false
  vars:
    asked: "{{ platform | tandem.platform.dead_letter_hosts(service | default(''), ansible_play_hosts_all) }}"
    asked_verb: "{{ verb | default('') }}"
    asked_id: "{{ id | default('') | string }}"
  tasks:
    - name: Validate the arguments
      ansible.builtin.assert:
        that:
          - asked_verb in ['list', 'show', 'requeue', 'drop']
          - asked | length > 0
          - asked_verb == 'list' or asked_id | length > 0
          - asked_verb != 'drop' or (reason | default('') | length > 0 and confirm | default('') | string == asked_id)
        fail_msg: >-
          Set -e service=NAME -e verb=VERB. Verbs: list; show and requeue with -e id=ID (requeue also id=all); drop with
          -e id=ID -e confirm=ID -e "reason='TEXT'". Consumers: {{
          platform.services | dict2items | selectattr('value.consumes') | map(attribute='key') | sort | join(', ') }}.
        quiet: true
      run_once: true

    - name: Select one host for each consumer
      ansible.builtin.group_by:
        key: "{{ 'dead_letters_asked' if inventory_hostname in asked else 'dead_letters_others' }}"
      changed_when: false

# One host at a time: while the command reads a queue, it holds the queue's messages.
- name: Find the consumers that have the dead letter
  hosts: dead_letters_asked
  gather_facts: false
  become: true
  serial: 1
  vars:
    asked: "{{ platform | tandem.platform.dead_letter_hosts(service, groups['dead_letters_asked']) }}"
    is_one_of_several: "{{ verb != 'list' and id | string != 'all' and asked.values() | flatten | length > 1 }}"
  tasks:
    - name: List the dead letters
      tandem.platform.service_command:
        name: "{{ item }}"
        command: "{{ [platform.services[item].command[0], 'dead-letters', 'list'] }}"
        reads_only: true
      loop: "{{ asked[inventory_hostname] if is_one_of_several else [] }}"
      register: dead_letters_lists

    - name: Select the consumers that list the ID
      ansible.builtin.set_fact:
        dead_letters_found: >-
          {{ dead_letters_lists.results | selectattr('stdout', 'contains', id | default('') | string)
          | map(attribute='item') | list }}

# A consumer fails at an ID that it does not have. If none lists the ID, that error is the answer.
- name: Run the action on the consumers
  hosts: dead_letters_asked
  gather_facts: false
  become: true
  serial: 1
  vars:
    asked: "{{ platform | tandem.platform.dead_letter_hosts(service, groups['dead_letters_asked']) }}"
    is_found: "{{ groups['dead_letters_asked'] | map('extract', hostvars, 'dead_letters_found') is any }}"
    arguments:
      list: []
      show: ["{{ id | default('') | string }}"]
      requeue: ["{{ id | default('') | string }}"]
      drop: ["{{ id | default('') | string }}", --reason, "{{ reason | default('') }}"]
  tasks:
    - name: Run the command
      tandem.platform.service_command:
        name: "{{ item }}"
        command: "{{ [platform.services[item].command[0], 'dead-letters', verb] + arguments[verb] }}"
        reads_only: "{{ verb in ['list', 'show'] }}"
      loop: "{{ dead_letters_found if is_found else asked[inventory_hostname] }}"
      register: dead_letters_answers

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ lines if lines else 'There are no dead letters.' if verb == 'list' else 'Done.' }}"
      vars:
        lines: "{{ dead_letters_answers.results | map(attribute='stdout_lines') | flatten }}"
      when:
        - dead_letters_answers.results | length > 0
        - output_format | default('text') != 'json' or verb not in ['list', 'show']

- name: Show the dead letters of all consumers as one document
  hosts: dead_letters_asked
  gather_facts: false
  tasks:
    - name: Show the document
      ansible.builtin.debug:
        msg: "{{ dict(ansible_play_hosts | zip(results)) | tandem.platform.report('dead_letters', 'json') }}"
      vars:
        results: "{{ ansible_play_hosts | map('extract', hostvars, ['dead_letters_answers', 'results']) }}"
      run_once: true
      when: output_format | default('text') == 'json' and verb in ['list', 'show']
