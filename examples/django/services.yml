---
services:
  guestbook:
    app: django
    hosts: app
    instances: 2
    port: 5210
    routes: [/guestbook/]
    database: {migrate: [guestbook, migrate]}
    secrets: [secret_key, admin_password]
    environment:
      SECRET_KEY: ${secret:secret_key}
      DJANGO_SUPERUSER_PASSWORD: ${secret:admin_password}
