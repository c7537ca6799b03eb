---
x-notes: &notes
  build: .
  environment:
    DATABASE_URL: postgres://postgres:${DB_PASSWORD:-old}@db/notes
    QUEUE: redis://queue:6379/2
    SECRET_KEY: the key of the old server
    TITLE: "{{ notes }}"
  volumes: ["uploads:/app/uploads"]
services:
  web:
    <<: *notes
    ports: ["8080:8080"]
  worker:
    <<: *notes
    command: python3 notes.py work
  scheduler:
    <<: *notes
    command: sleep infinity
  db:
    image: postgres:17
  queue:
    image: valkey/valkey:8
volumes:
  uploads:
