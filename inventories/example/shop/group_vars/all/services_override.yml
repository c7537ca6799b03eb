---
# services.yml is the catalog of the lab. This file replaces its substitutes by your providers.
services_override:
  order-processing:
    environment:
      PAYMENT_URL: https://payments.example.org  # CHANGE; lab/world/payments.py has the API
    secrets: [{name: payment_key, kind: provided}]
  notifications:
    environment:
      SMTP_HOST: mail.example.org  # CHANGE
      SMTP_PORT: "587"  # CHANGE
      SMTP_STARTTLS: "true"  # CHANGE to "false" only for a server without a login
      SMTP_USER: shop  # CHANGE; null for a server without a login
      SMTP_FROM: shop@example.org  # CHANGE
      DIGEST_TO: operators@example.org  # CHANGE
    secrets: [{name: smtp_password, kind: provided}]
  weather:
    environment:
      OPENWEATHERMAP_URL: https://api.openweathermap.org  # CHANGE only for a substitute, such as lab/world/weather.py
    secrets: [{name: openweathermap_key, kind: provided}]
  weather-api:
    hostnames: [weather.example.org]  # CHANGE
    # As in the lab, HAProxy can be its ingress. Then each edge needs a second address: platform_ingress_haproxy_address.
    ingress: nginx
