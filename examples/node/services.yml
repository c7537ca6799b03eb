---
services:
  greeter:
    app: node
    hosts: app
    instances: 2
    port: 5220
    routes: [/greeter/]
    node: 20
    command: [node, server.js]
