---
# Images behind Traefik. One calls the other, and reads the address of its database in parts.
services:
  traefik: {image: "traefik:v3", ports: ["443:443"]}
  front:
    image: example/front
    environment: ["API=http://api:8080/v1", "PORT=3000"]
    labels:
      - traefik.http.routers.front.rule=Host(`www.example.org`)
      - traefik.http.services.front.loadbalancer.server.port=3000
    tmpfs: [/tmp, "/app/cache:size=1m"]
  api:
    image: example/api:2
    env_file: api.env
    environment:
      DB_PASSWORD_FILE: /run/secrets/db-password
      MAIL_KEY_FILE: /run/secrets/mail-key
      DB_URL: jdbc:postgresql://postgres:5432/api
      DOTNET: Host=postgres;Database=api;Username=api;Password=of-postgres
    secrets: [db-password, mail-key]
    volumes: ["./api.conf:/etc/api.conf:ro", "/var/run/docker.sock:/var/run/docker.sock"]
  database: {image: "postgres:17", container_name: postgres}
secrets:
  db-password: {file: missing}
  mail-key: {file: mail.txt}
