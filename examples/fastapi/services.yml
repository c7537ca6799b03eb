---
services:
  media:
    app: fastapi
    hosts: app
    port: 5250
    routes: [/media/]
    command: [uvicorn, "media.web:app", --port, "${PORT}", --timeout-keep-alive, "90", --timeout-graceful-shutdown, "25"]
    requests: {max_size: 201M}
    database: {migrate: [media]}
    broker: own
  media-worker:
    part_of: media
    command: [celery, --app, media.tasks, worker, --concurrency, "2", --loglevel, INFO]
  media-beat:
    part_of: media
    command: [celery, --app, media.tasks, beat, --schedule, /tmp/beat, --loglevel, INFO]
    run_on: one_host
