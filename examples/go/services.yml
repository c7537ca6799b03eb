---
services:
  checksum:
    app: go/checksum
    hosts: app
    instances: 2
    port: 5230
    routes: [/checksum/]
    command: [checksum]
