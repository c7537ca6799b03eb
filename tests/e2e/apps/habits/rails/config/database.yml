---
production:
  primary: &primary
    adapter: postgresql
    pool: 2
    database: notes_production
    username: notes
  cache:
    <<: *primary
    database: notes_production_cache
    migrations_paths: db/cache_migrate
  queue:
    <<: *primary
    database: notes_production_queue
    migrations_paths: db/queue_migrate
  cable:
    <<: *primary
    database: notes_production_cable
    migrations_paths: db/cable_migrate
