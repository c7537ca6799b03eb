---
# The shop. One entry per service; everything else is derived (docs/reference/catalog.md).
services:
  x-web: &web
    hosts: app
    instances: 2
    restart: always
    limits: {memory: 256M, cpu: 100%, tasks: 64}
    logging: {max_size: 16m, max_file: 4}
  x-worker: &worker
    hosts: app
    restart: always
    limits: {memory: 192M, cpu: 100%, tasks: 32}
    logging: {max_size: 16m, max_file: 4}
  x-clean-up: &clean-up
    schedule: "*-*-* *:00/30:00"
    timeout: 5min
    calls: []
    database: {pool: 2}

  users:
    <<: *web
    app: apps/users
    port: 5000
    routes: [/users/]
    database: {name: users, pool: 5, migrate: [users, migrate]}
    publishes: [user.registered, user.logged_in, user.login_failed]
    secrets:
      - {name: jwt_key, kind: ec-p256}
      - {name: jwt_public, public_of: users/jwt_key}
    depends_on: [postgres]
  users-expire:
    <<: *clean-up
    part_of: users
    command: [users, expire]

  # Under supervisord, like notifications, to test both managers.
  products:
    <<: *web
    manager: supervisord
    app: apps/products
    port: 5010
    routes: [/products/]
    cache: [/products/]
    database: {name: products, pool: 5, migrate: [products, migrate], init_command: [products, seed]}
    secrets:
      - {name: jwt_public, public_of: users/jwt_key}
    publishes: [product.changed]
    valkey: true
    depends_on: [postgres]
  products-expire:
    <<: *clean-up
    part_of: products
    command: [products, expire]

  # Invalidates the cached products of its site after a change.
  products-events:
    part_of: products
    command: [products, consume]
    database: {pool: 2}
    consumes: {product.changed: {per: site}}
    secrets: []

  orders:
    <<: *web
    app: apps/orders
    port: 5020
    routes: [/orders, /cart]
    calls: [products]
    database: {name: orders, pool: 5, migrate: [orders, migrate]}
    publishes: [order.created, order.cancelled]
    secrets:
      - {name: jwt_public, public_of: users/jwt_key}
    depends_on: [postgres, products]
  orders-events:
    <<: *worker
    part_of: orders
    command: [orders, consume]
    calls: []
    depends_on: [orders]
    consumes: [order.paid, order.packed, order.shipped, order.rejected]
  # Processes orders of releases without events.
  orders-settle:
    <<: *clean-up
    part_of: orders
    command: [orders, settle]
  orders-expire:
    <<: *clean-up
    part_of: orders
    command: [orders, expire]

  order-processing:
    <<: *worker
    app: apps/order_processing
    command: [order-processing, consume]
    calls: [products]
    database: {pool: 4, migrate: [order-processing, migrate]}
    # It also consumes its own events: each step is one transaction that publishes the next event. Many retries, in case the
    # payment provider is unavailable for hours.
    consumes:
      order.created: {retries: 50}
      order.cancelled: {retries: 50}
      order.paid: {}
      order.packed: {}
    publishes: [order.paid, order.packed, order.shipped, order.rejected]
    # A substitute in the lab; a real provider needs https and a key, which would be a secret.
    environment: {PAYMENT_URL: "http://10.64.0.10:8090"}
    depends_on: [postgres, rabbitmq, products, orders]

  notifications:
    <<: *worker
    manager: supervisord
    app: apps/notifications
    command: [notifications, consume]
    database: {pool: 4, migrate: [notifications, migrate]}
    consumes:
      user.registered: {}
      order.paid: {retries: 50}
      order.shipped: {retries: 50}
      order.rejected: {retries: 50}
    environment: {SMTP_HOST: 10.64.0.10, SMTP_FROM: shop@tandem.test, DIGEST_TO: operators@tandem.test}
    depends_on: [postgres, rabbitmq]
  digest:
    part_of: notifications
    command: [notifications, digest]
    schedule: "*-*-* 09:00:00"
    missed: run

  audit:
    <<: *web
    app: apps/audit
    port: 5040
    routes: [/audit/]
    database: {name: audit, pool: 3, migrate: [audit, migrate]}
    secrets:
      - {name: jwt_public, public_of: users/jwt_key}
    depends_on: [postgres]
  audit-events:
    <<: *worker
    part_of: audit
    command: [audit, consume]
    consumes:
      [user.registered, user.logged_in, user.login_failed, order.created, order.cancelled, order.paid, order.packed,
       order.shipped, order.rejected]

  audit-expire:
    part_of: audit
    command: [audit, expire, --older-than-days, "365"]
    schedule: "*-*-* 03:30:00"
    database: {pool: 2}

  frontend:
    <<: *web
    app: apps/frontend
    port: 5030
    routes: [/]
    cache: [/en/shop/, /ru/shop/]
    calls: [users, products, orders, audit]
    depends_on: [users, products, orders]

  # A second application, with a host name of its own and HAProxy as its ingress. One instance per host saves memory.
  x-weather-web: &weather_web
    hosts: app
    restart: always
    limits: {memory: 256M, cpu: 100%, tasks: 64}
    logging: {max_size: 16m, max_file: 4}
  weather:
    <<: *weather_web
    app: apps/weather
    port: 5061
    health: /health-check
    database: {name: weather_db, pool: 4, migrate: [weather, migrate]}
    secrets: [openweathermap_key]
    # A stand-in in the lab's world; remove the variable to use OpenWeatherMap.
    environment: {OPENWEATHERMAP_URL: "http://10.64.0.10:8092"}
    depends_on: [postgres]
  weather-expire:
    <<: *clean-up
    part_of: weather
    command: [weather, expire]
  weather-api:
    <<: *weather_web
    app: apps/weather_api
    port: 5060
    hostnames: [weather.tandem.test]
    routes: [/]
    ingress: haproxy
    health: /health-check
    calls: [weather]
    database: {name: app_db, pool: 4, migrate: [weather-api, migrate]}
    secrets:
      - {name: jwt_key, kind: ec-p256}
      - {name: jwt_public, public_of: weather-api/jwt_key}
    depends_on: [postgres, weather]
  weather-api-expire:
    <<: *clean-up
    part_of: weather-api
    command: [weather-api, expire]
