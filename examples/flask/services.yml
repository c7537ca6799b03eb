---
services:
  notes:
    app: flask
    hosts: app
    instances: 2
    port: 5200
    routes: [/notes/]
    wsgi: notes:app
    database: {migrate: [notes-migrate]}
