---
services:
  rooms:
    app: channels
    hosts: app
    port: 5240
    routes: [/rooms/]
    command: [uvicorn, "rooms.asgi:application", --port, "${PORT}", --timeout-keep-alive, "90", --timeout-graceful-shutdown, "25"]
    broker: own
    database: {migrate: [rooms, migrate]}
    secrets: [secret_key]
    environment: {SECRET_KEY: "${secret:secret_key}"}
