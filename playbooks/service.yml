---
# Runs an action on a service of the catalog, on all its hosts or, with --limit, on some:
#   ansible-playbook tandem.platform.service -e service=users -e verb=ps
# For ps, releases and logs: several names separated by commas, or none for all services; and -e output_format=json (docs/reference/status.md).
# Verbs: ps, releases, logs (-e lines=50 -e follow=SECONDS -e since=1h -e grep=TEXT), start, stop, restart, reload, down.
# They use the deployed release and deploy nothing.
# Parts and timers have their own names. For a timer, start and stop apply to its schedule.
# `-e action=` works, too, but Ansible warns about a reserved name.
- name: Validate the inventory and derive what every host needs
  import_playbook: validate.yml

- name: Connect to the hosts
  import_playbook: plays/enter.yml
  vars:
    tandem_access: "{{ {'ps': 'read', 'releases': 'read', 'logs': 'read', 'down': 'change'}.get(verb | default(action | default('')), 'operate') }}"
    lock_what: "removing {{ service | default('a service') }}"
    review_services: "{{ service | default('') }}"

- name: Validate the arguments, and show what was asked for
  import_playbook: reads/service.yml

- name: Find the service's hosts
  hosts: platform:!unreachable
  gather_facts: false
  tasks:
    - name: Find the service's hosts
      ansible.builtin.group_by:
        key: "{{ 'service_acting' if here | select('in', wanted) else 'service_idle' }}"
      vars:
        here: "{{ platform.views[inventory_hostname].services | map(attribute='name') }}"
        wanted: "{{ service.split(',') if service | default('') else here }}"
      changed_when: false

- name: Run the action on all hosts
  hosts: service_acting
  gather_facts: false
  become: true
  vars:
    service_verb: "{{ verb | default(action) }}"
  tasks:
    - name: Start or reload
      tandem.platform.instances:
        state: "{{ service_verb }}ed"
        names: ["{{ service }}"]
      when: service_verb in ['start', 'reload']

    # On all hosts in parallel: otherwise the next host would take over the timer's job from each stopped one.
    - name: Stop a timer
      tandem.platform.instances:
        state: stopped
        names: ["{{ service }}"]
      when: service_verb in ['stop', 'down'] and platform.services[service].schedule is not none

# The instances are unavailable meanwhile, so one host at a time.
- name: Run the action, one host at a time
  hosts: service_acting
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  vars:
    service_verb: "{{ verb | default(action) }}"
    check: "{{ platform.timeouts.haproxy }}"
    notice_seconds: "{{ (check.fall * check.check_interval_ms + check.check_timeout_ms) / 1000 + 1 }}"
    back_seconds: "{{ check.rise * check.check_interval_ms / 1000 + 1 }}"
    alone: >-
      {{ (platform.views | tandem.platform.service_duties(inventory_hostname, groups['service_acting'])).alone }}
  tasks:
    - name: Silence the host's alerts
      ansible.builtin.include_tasks: tasks/silence.yml
      vars:
        silence_seconds: 600
      when: service_verb == 'restart'

    - name: Restart or stop
      tandem.platform.instances:
        state: "{{ {'restart': 'restarted', 'stop': 'stopped'}[service_verb] }}"
        names: ["{{ service }}"]
        alone: "{{ alone }}"
        notice_seconds: "{{ notice_seconds }}"
        back_seconds: "{{ back_seconds }}"
      when: service_verb in ['restart', 'stop']

    # Stopped or removed instances raise alerts again after the silence, until the catalog no longer contains them.
    - name: Expire the silence
      ansible.builtin.include_tasks: tasks/unsilence.yml
      when: service_verb == 'restart'

    - name: Stop and remove the service, and keep its data
      tandem.platform.service_cleanup:
        remove: ["{{ service }}"]
        notice_seconds: "{{ notice_seconds }}"
      register: service_removed
      when: service_verb == 'down'

    - name: List the remaining data
      ansible.builtin.debug:
        msg: "{{ (['Kept data:'] + service_removed.kept) | join('\n') }}"
      when: service_verb == 'down'
