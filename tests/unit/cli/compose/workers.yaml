---
# A service with workers, a migration, Postgres and Redis.
x-app: &app
  build: {context: ., args: {VERSION: 2, NPM_TOKEN: of-npm}}
  environment: &variables
    DATABASE_URL: postgresql+psycopg://app:of-postgres@db:5432/notes?sslmode=require&connect_timeout=3
    QUEUE_DATABASE_URL: postgres://app:of-postgres@db/notes_queue
    CELERY_BROKER_URL: redis://:of-redis@cache:6379/1
    SECRET_KEY: ${SECRET_KEY}
    GREETING: "{{ name }} $${HOME} ${MISSING:-yes}"
  volumes: ["uploads:/app/uploads"]
services:
  web:
    <<: *app
    ports: ["80:8000", "9229:9229"]
    healthcheck: {test: "curl -f http://localhost:8000/up"}
    deploy: {replicas: 2, resources: {limits: {memory: 0.5g, cpus: "1.5"}}}
    cap_add: [NET_ADMIN]
    depends_on: {migrate: {condition: service_completed_successfully}}
  worker: {<<: *app, command: celery -A notes worker, environment: {<<: *variables, QUEUES: mail}}
  beat: {<<: *app, command: celery -A notes beat, volumes: []}
  migrate: {<<: *app, command: [alembic, upgrade, head]}
  debug: {<<: *app, command: sh, profiles: [tools]}
  db:
    image: pgvector/pgvector:pg17
    environment: {POSTGRES_USER: app, POSTGRES_PASSWORD: of-postgres}
  cache: {image: "redis:7", command: redis-server --requirepass of-redis}
volumes: {uploads: {}}
