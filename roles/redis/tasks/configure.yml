---
- name: Find the instances that have data
  tandem.platform.find_paths:
    patterns: ["{{ __redis_data }}/*"]
  register: __redis_found

- name: Stop the instances that are not listed
  tandem.platform.units:
    units: "{{ __redis_kept | tandem.platform.for_each({'name': 'tandem-redis@{}.service', 'state': 'stopped', 'enabled': false}) }}"
  when: __redis_kept | length > 0

- name: Deploy the configuration
  tandem.platform.files:
    directories: >-
      {{ [{'path': __redis_directory, 'purge': true}, __redis_private | combine({'path': __redis_data})]
         + [{'path': __redis_units.before_backup | dirname}, {'path': __redis_textfile | dirname, 'when': redis_metrics}]
         + redis_instances | tandem.platform.for_each(__redis_folder)
         + redis_instances | tandem.platform.for_each(__redis_data_folder)
         + redis_instances | tandem.platform.for_each(__redis_backup_folder) }}
    files: >-
      {{ redis_instances | tandem.platform.for_each(__redis_configuration, ['instance'])
         + redis_instances | tandem.platform.for_each(__redis_users, ['instance']) + common }}
    links:
      - {path: "{{ __redis_textfile }}", target: /run/tandem-redis-agent/redis.prom, when: "{{ redis_metrics }}"}
  vars:
    common:
      - {path: "{{ __redis_directory }}/agent.json", content: "{{ __redis_settings | to_nice_json }}\n"}
      - {path: "{{ __redis_units.instance }}", template: instance.service.j2}
      - {path: "{{ __redis_units.agent }}", template: agent.service.j2, notify: [Restart the agent of Redis]}
      - {path: "{{ __redis_units.dump }}", template: dump.service.j2}
      - {path: "{{ __redis_units.before_backup }}", source: before_backup.conf}
