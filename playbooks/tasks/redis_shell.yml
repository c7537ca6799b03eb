---
# For redis.yml.
- name: Run the command
  ansible.builtin.command:
    argv: "{{ ['/usr/lib/tandem/redis_agent/admin', 'shell', plan.name] + (command | split if command is string else command) }}"
    expand_argument_vars: false
  register: redis_run
  changed_when: true
  when: command is defined

- name: Show the output
  ansible.builtin.debug:
    msg: "{{ redis_run.stdout }}"
  when: redis_run.stdout is defined

- name: Prepare the connection of the terminal
  tandem.platform.service_terminal:
    name: "{{ plan.name }}"
    redis: true
    command: []
    file: "{{ terminal | mandatory('Set -e command=COMMAND, or use `tandem redis`.') }}"
  when: command is not defined
