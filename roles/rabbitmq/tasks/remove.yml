---
- name: Count the messages
  ansible.builtin.shell: |
    set -o pipefail
    rabbitmqctl --quiet list_vhosts --no-table-headers | while read -r vhost; do
      rabbitmqctl --quiet list_queues --no-table-headers -p "$vhost" messages
    done | awk '{ sum += $1 } END { print sum + 0 }'
  args:
    executable: /bin/bash
  register: __rabbitmq_messages
  changed_when: false
  check_mode: false
  run_once: true

- name: Show the number of messages
  ansible.builtin.debug:
    msg: "The queues of RabbitMQ have {{ __rabbitmq_messages.stdout }} messages."
  run_once: true

- name: Check the confirmation
  ansible.builtin.assert:
    that: component_confirmed
    fail_msg: This deletes RabbitMQ's data. Add -e confirm=rabbitmq. Nothing was changed.
    quiet: true
  run_once: true

- name: Stop RabbitMQ
  tandem.platform.units:
    units:
      - {name: tandem-rabbitmq.service, state: stopped, enabled: false}

- name: Delete its data and its unit
  tandem.platform.files:
    absent: [/var/lib/rabbitmq/mnesia, /etc/systemd/system/tandem-rabbitmq.service]
