---
# Now: if a later task fails, the next run would see nothing left to restart.
- name: Restart the agent if it has changed
  ansible.builtin.meta: flush_handlers

- name: Start the instances and the agent
  tandem.platform.units:
    units: >-
      {{ __redis_names | tandem.platform.for_each({'name': 'tandem-redis@{}.service', 'state': 'started', 'enabled': true})
         + [{'name': 'tandem-redis-agent.service', 'state': 'started', 'enabled': true}] }}

- name: List the data of instances that are no longer in the catalog
  ansible.builtin.debug:
    msg: "The Redis of {{ __redis_kept | join(', ') }} is stopped, and keeps its data. To delete that: tandem redis SERVICE --delete"
  when: __redis_kept | length > 0 and inventory_hostname == ansible_play_hosts | first
