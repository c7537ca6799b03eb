---
services:
  signup:
    app: events
    hosts: app
    instances: 2
    port: 5260
    routes: [/signup/]
    wsgi: members.signup:app
    database: {migrate: [signup, migrate]}
    publishes: [member.joined]

  welcome:
    app: events
    hosts: app
    command: [welcome, consume]
    database: {migrate: [welcome, migrate]}
    consumes: [member.joined]
