---
__redis_user: tandem-redis
__redis_directory: /etc/tandem/redis
__redis_data: /var/lib/tandem-redis
__redis_library: /usr/lib/tandem/redis_agent
__redis_admin: "{{ __redis_library }}/admin"
__redis_program: /usr/bin/python3 -B -u -m redis_agent
__redis_tls: /etc/tandem/tls
__redis_textfile: /var/lib/prometheus/node-exporter/tandem_redis.prom
__redis_units:
  instance: /etc/systemd/system/tandem-redis@.service
  agent: /etc/systemd/system/tandem-redis-agent.service
  dump: /etc/systemd/system/tandem-redis-dump.service
  before_backup: /etc/systemd/system/tandem-volumes@.service.d/redis.conf

__redis_names: "{{ redis_instances | map(attribute='name') | list }}"
# Of instances that have data on this host, and are not listed.
__redis_kept: "{{ __redis_found.paths | map('basename') | difference(__redis_names) | sort }}"
__redis_modules: "{{ query('ansible.builtin.fileglob', role_path ~ '/files/redis_agent/*.py') | map('basename') | sort }}"
__redis_settings:
  host: "{{ inventory_hostname }}"
  addresses: "{{ redis_hosts }}"
  ports: "{{ redis_instances | items2dict('name', 'port') }}"
  postgres: "{{ redis_postgres }}"

__redis_private: &private {owner: "{{ __redis_user }}", group: "{{ __redis_user }}", mode: "0700"}
__redis_folder:
  path: "{{ __redis_directory }}/{[name]}"
__redis_data_folder:
  <<: *private
  path: "{{ __redis_data }}/{[name]}"
__redis_backup_folder:
  <<: *private
  path: "{{ __redis_data }}/{[name]}/backup"
__redis_secret: &secret {group: "{{ __redis_user }}", mode: "0640", secret: true}
__redis_configuration:
  <<: *secret
  path: "{{ __redis_directory }}/{[name]}/valkey.conf"
  template: valkey.conf.j2
  validate: "{{ __redis_admin }} check configuration %s"
__redis_users:
  <<: *secret
  path: "{{ __redis_directory }}/{[name]}/users.acl"
  template: users.acl.j2
  validate: "{{ __redis_admin }} check users %s"
