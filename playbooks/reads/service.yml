---
# The part of service.yml that validates the arguments and shows instances, releases or logs. `tandem ps`, `releases` and `logs`
# run it alone, and only the tasks with the verb's tag (src/tandem_cli/runner/reading.py).
- name: Check whose hosts they are
  import_playbook: ../plays/owner.yml

- name: Validate the arguments, and show what was asked for
  hosts: platform:!unreachable
  gather_facts: false
  become: true
  vars:
    service_verb: "{{ verb | default(action | default('')) }}"
    service_format: "{{ 'json' if output_format | default('') == 'json' else 'text' }}"
    service_names: "{{ service.split(',') if service | default('') else platform.services | list }}"
    service_names_here: >-
      {{ platform.views[inventory_hostname].services | map(attribute='name') | select('in', service_names) }}
  tasks:
    - name: Validate the action and the service
      ansible.builtin.assert:
        that:
          - service_verb in service_verbs
          - service | default('') in platform.services or service_verb in ['ps', 'releases', 'logs']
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
      when: service_verb not in ['ps', 'releases'] and service | default('') | length > 0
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
        msg: "{{ found | tandem.platform.report('releases' if service_verb == 'releases' else 'instances', service_format) }}"
      vars:
        found:
          hosts: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'service_seen'))) }}"
          static_sites: "{{ platform.services | dict2items | selectattr('value.static') | map(attribute='key') | select('in', service_names) }}"
          unreachable: "{{ reach.excluded + ansible_play_hosts_all | difference(ansible_play_hosts) }}"
      run_once: true
      when: service_verb in ['ps', 'releases']
      tags: [ps, releases]

    # On all hosts in parallel, so that following one log does not block the others.
    - name: Read or follow the logs
      tandem.platform.service_logs:
        name: "{{ service_names_here | join(',') }}"
        lines: "{{ lines | default(1000 if since | default('') else 50) }}"
        follow: "{{ follow | default(0) }}"
        since: "{{ since | default('') }}"
        grep: "{{ grep | default('') }}"
        output_format: "{{ service_format if follow | default(0) | int else 'none' }}"
      register: service_log
      when: service_verb == 'logs' and service_names_here | length > 0
      tags: logs

    - name: Show the logs
      tandem.platform.merged_logs:
        variable: service_log
        output_format: "{{ service_format }}"
      run_once: true
      when: service_verb == 'logs' and not follow | default(0) | int
      tags: logs
