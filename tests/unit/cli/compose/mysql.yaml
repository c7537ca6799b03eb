---
# A server that the platform lacks.
services:
  blog:
    image: example/blog:1
    ports: [{target: 80, published: 8080, host_ip: 127.0.0.1}]
    command: [sh, -c, "wait-for db:3306 && serve"]
    environment: {DB_HOST: db}
  db: {image: "mysql:8"}
