---
# The part of service.yml that validates the arguments and shows instances, releases or logs. `tandem ps`, `releases` and `logs`
# run it alone, and only the tasks with the verb's tag (src/tandem_cli/runner/reading.py).
- name: Validate the arguments, and show what was asked for
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  vars:
    service_verb: "{{ verb | default(action | default('')) }}"
    service_names: "{{ service.split(',') if service | default('') else platform.services | list }}"
    service_names_here: >-
      {{ platform.views[inventory_hostname].services | map(attribute='name') | select('in', service_names) }}
  tasks:
    - name: Validate the action and the service
      ansible.builtin.assert:
        that:
          - service_verb in service_verbs
          - service | default('') in platform.services or service_verb in ['ps', 'releases']
          - service_names | difference(platform.services) | length == 0
        fail_msg: >-
          Set -e service=NAME -e verb=VERB. Services: {{ platform.services | sort | join(', ') }}.
          Verbs: {{ service_verbs | join(', ') }}.
        quiet: true
      vars:
        service_verbs: [ps, releases, logs, start, stop, restart, reload, down]
      run_once: true
      tags: [ps, releases, logs]

    - name: Check that the service has a process
      ansible.builtin.import_tasks: ../tasks/has_process.yml
      when: service_verb not in ['ps', 'releases']
      tags: logs

    - name: Get the state of the instances
      tandem.platform.service_status:
        names: "{{ service_names_here if service | default('') else omit }}"
        releases: "{{ service_verb == 'releases' }}"
      register: service_seen
      when: service_verb in ['ps', 'releases'] and service_names_here | length > 0
      tags: [ps, releases]

    - name: Show the instances or releases
      ansible.builtin.debug:
        msg: "{{ (static + table) | join('\n') }}"
      vars:
        sites: "{{ platform.services | dict2items | selectattr('value.static') | map(attribute='key') | select('in', service_names) }}"
        static: >-
          {{ ['Static sites, which have no instances: ' ~ sites | join(', ') ~ '. The edges serve the files of their last deployment.']
             if sites else [] }}
        answers: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('service_seen.instances', 'defined') }}"
        names: "{{ answers | map(attribute='inventory_hostname') }}"
        instances: "{{ dict(names | zip(answers | map(attribute='service_seen.instances'))) }}"
        releases: "{{ dict(names | zip(answers | map(attribute='service_seen.releases'))) }}"
        table: >-
          {{ [] if not answers else releases | tandem.platform.release_table if service_verb == 'releases'
             else instances | tandem.platform.service_table }}
      run_once: true
      when: service_verb in ['ps', 'releases']
      tags: [ps, releases]

    # On all hosts in parallel, so that following one log does not block the others.
    - name: Show the logs
      tandem.platform.service_logs:
        name: "{{ service }}"
        lines: "{{ lines | default(50) }}"
        follow: "{{ follow | default(0) }}"
      when: service_verb == 'logs' and service_names_here | length > 0
      tags: logs
