---
# The package would start a server that all users of the host can access.
- name: Keep Debian's unit from starting
  tandem.platform.units:
    units:
      - {name: valkey-server.service, masked: true}

- name: Install Valkey and the driver for Postgres
  tandem.platform.packages:
    names: [valkey-server, valkey-tools, python3-psycopg2]

- name: Create the user
  tandem.platform.accounts:
    users: ["{{ __redis_user }}"]

- name: Deploy the agent
  tandem.platform.files:
    directories:
      - path: "{{ __redis_library }}"
    files: "{{ (__redis_modules | tandem.platform.for_each(module)) + [admin] }}"
  vars:
    module:
      path: "{{ __redis_library }}/{}"
      source: "redis_agent/{}"
      notify: [Restart the agent of Redis]
    admin: {path: "{{ __redis_admin }}", source: admin, mode: "0755"}
