---
# What derivation hands to the role on a real platform.
molecule_app: "{{ playbook_dir }}/../../tests/e2e/apps/hello"
molecule_greeting: one
molecule_broken: ""
service_start_seconds: 60
molecule_dsn: host=127.0.0.1 port=5432 dbname=hello application_name=hello connect_timeout=2
molecule_manager: supervisord
molecule_service:
  manager: systemd
  bind: 127.0.0.1
  port: null
  instances: 1
  autoscale: null
  wsgi: null
  command: null
  threads: null
  restart: always
  limits: {memory: 128M, cpu: 50%, tasks: 64}
  logging: {max_size: 1M, max_file: 2}
  env_files: []
  jit: false
  default_environment: {}
  secrets: []
  volumes: []
  packages: []
  health: null
  depends_on: []
  database: null
  release_of: null
  schedule: null
molecule_hello:
  name: hello
  user: svc-hello
  unit: hello
  port: 5100
  instances: 2
  wsgi: hello.wsgi:app
  threads: 4
  health: /health/ready
  environment:
    SERVICE_NAME: hello
    HOST_NAME: m-service
    DATABASE_DSN: "{{ molecule_dsn }} user=hello"
    GREETING: "{{ molecule_greeting }}"
    HELLO_BROKEN: "{{ molecule_broken }}"
    ODD: a "quoted" $HOME `value` with \ and %n
  env_files: ["{{ playbook_dir }}/files/common.env"]
  secrets:
    - {name: token, path: services/hello/token, kind: random, public: false}
    - {name: signing_key, path: services/hello/signing_key, kind: ec-p256, public: false}
  volumes:
    - /srv/molecule/branding:/branding:ro
    - /srv/molecule/uploads:/srv/uploads:rw
  database:
    name: hello
    owner: hello_owner
    runtime: hello
    pool: 2
    migrate: [hello, migrate]
    init_command: [hello, seed]
    init: []
    dsn: "{{ molecule_dsn }} user=hello"
    read_dsn: "{{ molecule_dsn }} user=hello"
    owner_dsn: "{{ molecule_dsn }} user=hello_owner"
    owner_url: postgresql://hello_owner@127.0.0.1:5432/hello
molecule_solo:
  name: solo
  user: svc-solo
  unit: solo
  port: 5110
  wsgi: hello.wsgi:app
  threads: 2
  health: /health/ready
  environment: {SERVICE_NAME: solo, HOST_NAME: m-service, GREETING: "{{ molecule_greeting }}"}
  secrets:
    - {name: verification_key, path: services/hello/signing_key, kind: ec-p256, public: true}
  depends_on: [hello]
molecule_single:
  name: single
  user: svc-single
  unit: single
  port: 5140
  spare_port: 5141
  wsgi: hello.wsgi:app
  threads: 2
  health: /health/ready
molecule_worker:
  name: worker
  user: svc-worker
  unit: worker
  command: [hello, work]
  restart: on-failure:3
  environment: {SERVICE_NAME: worker, HOST_NAME: m-service}
molecule_watched:
  name: watched
  user: svc-watched
  unit: watched
  manager: "{{ molecule_manager }}"
  port: 5120
  instances: 2
  wsgi: hello.wsgi:app
  threads: 4
  health: /health/ready
  environment:
    SERVICE_NAME: watched
    HOST_NAME: m-service
    GREETING: "{{ molecule_greeting }}"
    HELLO_BROKEN: "{{ molecule_watched_broken | default('') }}"
    ODD: a "quoted" $HOME `value` with \ and %n
  secrets:
    - {name: token, path: services/watched/token, kind: random, public: false}
  volumes: ["/srv/molecule/watched:/srv/uploads:rw"]
  depends_on: [hello]
molecule_errand:
  name: errand
  user: svc-errand
  unit: errand
  manager: supervisord
  command: [hello, work]
  environment: {SERVICE_NAME: errand, HOST_NAME: m-service}
  depends_on: [watched]
molecule_busy:
  name: busy
  user: svc-busy
  unit: busy
  port: 5130
  instances: 3
  autoscale: {min: 1, max: 3, metric: request_rate, per_instance: 5, measure: null}
  wsgi: hello.wsgi:app
  threads: 2
  health: /health/ready
  environment: {SERVICE_NAME: busy, HOST_NAME: m-service, GREETING: "{{ molecule_busy_greeting | default('one') }}"}
# Parts of hello: a worker, and two timers with leases in its database.
molecule_helper:
  name: helper
  user: svc-helper
  unit: helper
  release_of: hello
  command: [hello, work]
  environment: {SERVICE_NAME: helper, HOST_NAME: m-service}
molecule_leased:
  release_of: hello
  restart: "no"
  environment: {HOST_NAME: m-service, DATABASE_DSN: "{{ molecule_dsn }} user=hello"}
  database: "{{ molecule_hello.database | combine({'migrate': none, 'init_command': none}) }}"
molecule_tick:
  name: tick
  user: svc-tick
  unit: tick
  command: [hello, tick]
  schedule: {calendar: minutely, run_on: one_host, missed: skip, timeout_s: 30}
molecule_nap:
  name: nap
  user: svc-nap
  unit: nap
  command: [/usr/bin/sleep, "3"]
  schedule: {calendar: "*-*-* 00:00:00", run_on: one_host, missed: run, timeout_s: 30}
service_list:
  - "{{ molecule_service | combine(molecule_hello) }}"
  - "{{ molecule_service | combine(molecule_solo) }}"
  - "{{ molecule_service | combine(molecule_worker) }}"
  - "{{ molecule_service | combine(molecule_watched) }}"
  - "{{ molecule_service | combine(molecule_errand) }}"
  - "{{ molecule_service | combine(molecule_busy) }}"
  - "{{ molecule_service | combine(molecule_helper) }}"
  - "{{ molecule_service | combine(molecule_leased, molecule_tick) }}"
  - "{{ molecule_service | combine(molecule_leased, molecule_nap) }}"
