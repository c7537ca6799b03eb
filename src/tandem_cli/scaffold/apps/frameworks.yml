---
# What `tandem new` knows about frameworks and libraries. tables.py describes the fields.
# Of the rows with the kinds `server` and `site`, the first that fits counts. The name "{}" is what has fitted.
node:
  - {name: Next.js with export, kind: site, packages: [next], config: 'output:\s*.export|next export'}
  - name: Next.js
    kind: server
    packages: [next]
    command: next start
    build: next build
    environment: {NEXT_TELEMETRY_DISABLED: "1"}
    writable: [.next/cache]
  - {name: Nuxt with generate, kind: site, packages: [nuxt], config: 'nux[ti] generate|preset:\s*.(static|github.pages)'}
  - {name: Nuxt, kind: server, packages: [nuxt], command: node .output/server/index.mjs, environment: &local {HOST: 127.0.0.1}}
  - {name: SvelteKit with adapter-static, kind: site, packages: ["@sveltejs/kit"], config: "@sveltejs/adapter-static"}
  - name: SvelteKit
    kind: server
    packages: ["@sveltejs/kit"]
    config: "@sveltejs/adapter-node"
    command: node build
    environment: &svelte {HOST: 127.0.0.1, ORIGIN: "https://@PUBLIC_NAME@", BODY_SIZE_LIMIT: Infinity}
  - {name: SvelteKit without adapter-node, kind: server, packages: ["@sveltejs/kit"], command: node build, environment: *svelte,
     todo: "to build a server, run in the project: npx sv add sveltekit-adapter=adapter:node"}
  - {name: Astro, kind: server, packages: ["@astrojs/node"], command: node dist/server/entry.mjs, environment: *local}
  - {name: Astro with an adapter, kind: server, packages: [astro], config: 'adapter:', command: node dist/server/entry.mjs, environment: *local,
     todo: "for Node.js, run in the project: npx astro add node"}
  - {name: Astro without an adapter, kind: site, packages: [astro]}
  - {name: React Router without ssr, kind: site, packages: ["@react-router/dev", "@remix-run/dev"], config: 'ssr:\s*false'}
  - {name: React Router, kind: server, packages: ["@react-router/serve"], command: react-router-serve build/server/index.js, environment: *local}
  - {name: Remix, kind: server, packages: ["@remix-run/serve"], command: remix-serve build/server/index.js, environment: *local}
  - {name: React Router with its own server, kind: server, packages: ["@react-router/dev", "@remix-run/dev"]}
  - {name: Nest, kind: server, packages: ["@nestjs/core"], command: node dist/main}
  - {name: AdonisJS, kind: server, packages: ["@adonisjs/core"], command: node build/bin/server.js, environment: *local}
  - {name: Strapi, kind: server, packages: ["@strapi/strapi"], command: strapi start, environment: *local, data: [public/uploads]}
  - {name: Nitro, kind: server, packages: [nitro, nitropack, vinxi], command: node .output/server/index.mjs, environment: *local}
  - {name: TanStack Start, kind: server, packages: ["@tanstack/react-start"], command: node .output/server/index.mjs, environment: *local,
     todo: "only with Nitro its build writes a server: install the package nitro, and add nitro() of nitro/vite to the plugins"}
  - {name: Angular with ssr, kind: server, packages: ["@angular/ssr"]}
  - {name: "{}", kind: server, packages: [express, fastify, koa, hono, "@hapi/hapi", restify, polka, vike, "@builder.io/qwik-city"]}
  - {name: Vite, kind: site, packages: [vite], files: [index.html]}
  - {name: Angular, kind: site, packages: ["@angular/core"]}
  - {name: Expo, kind: site, packages: [expo], config: expo export}
  - name: "{}"
    kind: site
    packages: [react-scripts, "@vue/cli-service", gatsby, "@docusaurus/core", "@11ty/eleventy", vitepress, hexo, ember-cli, html-webpack-plugin]
  - {name: a bundler with index.html, kind: site, packages: [vite, parcel, webpack, "@rsbuild/core"], files: ["*/index.html"]}
  - {name: a bot, kind: worker, packages: [discord.js, telegraf, grammy, node-telegram-bot-api]}
  - name: Cloudflare Workers
    packages: ["@cloudflare/vite-plugin", "@opennextjs/cloudflare", "@cloudflare/workers-types"]
    todo: its code may need Cloudflare's runtime and stores, which Node.js lacks
  - {name: Nitro's preset, packages: [nuxt, nitro, nitropack], config: 'preset:\s*.(?!node|static|github)', todo: "remove it, or choose node-server"}
  - {name: Auth.js, packages: [next-auth, "@auth/sveltekit"],
     environment: {NEXTAUTH_URL: "https://@PUBLIC_NAME@", AUTH_TRUST_HOST: "true",
                   AUTH_SECRET: "${secret:auth_secret}", NEXTAUTH_SECRET: "${secret:auth_secret}"}}
  - {name: fonts of Google, kind: download, code: next/font/google}
  - {name: fonts for Nuxt, kind: download, packages: ["@nuxt/fonts", "@nuxt/ui", "@nuxtjs/google-fonts"]}
  - {name: Prisma's engines, kind: download, packages: [prisma], build: prisma generate}
  - {name: Prisma with Postgres, kind: postgres, code: 'provider\s*=\s*"postgres'}
  - {name: Prisma with SQLite, kind: sqlite, code: 'provider\s*=\s*"sqlite'}
  - {name: Prisma with another server, kind: other database, code: 'provider\s*=\s*"(mysql|mongodb|sqlserver)'}
  - {name: Prisma's migrations, kind: migrations, packages: [prisma], files: [prisma/migrations, "*/prisma/migrations"], command: prisma migrate deploy}
  - {name: Prisma's schema, kind: migrations, packages: [prisma], command: prisma db push,
     todo: "Prisma has no migrations, so `db push` changes the tables. Safer: npx prisma migrate dev, and  prisma migrate deploy  here"}
  - {name: Drizzle's migrations, kind: migrations, packages: [drizzle-kit], files: ["*/meta/*", "*/*/meta/*", "*/*/*/meta/*"], command: drizzle-kit migrate}
  - {name: Drizzle, kind: migrations, packages: [drizzle-kit], command: drizzle-kit migrate,
     todo: "Drizzle has no migrations yet. Write them: npx drizzle-kit generate"}
  - {name: knexfile, kind: migrations, packages: [knex], files: [knexfile.*], command: "knex migrate:latest"}
  - {name: Sequelize, kind: migrations, packages: [sequelize-cli], command: "sequelize db:migrate"}
  - {name: "{}", kind: needs redis, packages: [bull, bullmq, connect-redis]}
python:
  - {name: Streamlit, kind: server, packages: [streamlit], code: import streamlit, command: "streamlit run @MAIN@ --server.port $PORT --server.headless true"}
  - {name: Gradio, kind: server, packages: [gradio], code: '\.launch\(', command: "/usr/bin/env GRADIO_SERVER_PORT=$PORT python @MAIN@"}
  - {name: a server in Python, kind: server, code: 'web\.run_app\(|tornado\.web|HTTPServer\(|ui\.run\(|cherrypy\.quickstart'}
  - {name: prestart.sh, kind: migrations, files: [prestart.sh], command: bash prestart.sh}
  - {name: scripts/prestart.sh, kind: migrations, files: [scripts/prestart.sh], command: bash scripts/prestart.sh}
  - {name: Flask-Migrate, kind: migrations, packages: [flask-migrate], files: [migrations], command: flask --app @WSGI@ db upgrade}
  - {name: alembic.ini, kind: migrations, files: [alembic.ini], command: alembic upgrade head}
  - {name: Celery, kind: queue, packages: [celery], command: celery --app @MODULE@ worker}
  - {name: RQ, kind: queue, packages: [rq], command: rq worker}
  - {name: "{}", kind: queue, packages: [arq, django-q, django-q2, dramatiq, huey, procrastinate, django-background-tasks, taskiq]}
  - {name: each attach-daemon of uwsgi.ini, kind: queue, config: '(?m)^attach-daemon'}
  - {name: RQ's connection, kind: needs redis, packages: [rq], environment: {RQ_REDIS_URL: "${REDIS_URL}"}}
  - {name: "{}", kind: needs redis, packages: [arq, channels-redis, django-rq]}
other:
  - name: Rails
    kind: server
    packages: [rails]
    environment: {SECRET_KEY_BASE: "${secret:secret_key_base}"}
    data: [storage]
  - {name: Laravel, kind: server, files: [artisan], data: [storage], environment: {APP_KEY: "${secret:app_key}", APP_ENV: production, LOG_CHANNEL: stderr}}
  - name: Phoenix
    kind: server
    packages: [phoenix]
    environment: {PHX_HOST: "@PUBLIC_NAME@", SECRET_KEY_BASE: "${secret:key_1}${secret:key_2}"}  # 64 characters
  - {name: Gin, kind: reads port, packages: [gin], code: '\.Run\(\)'}
  - {name: Rails' migrations, kind: migrations, packages: [rails], command: "./bin/rails db:prepare"}
  - {name: Laravel's migrations, kind: migrations, files: [artisan], command: php artisan migrate --force}
  - {name: Phoenix' migrations, kind: migrations, files: [rel/overlays/bin/migrate], command: /app/bin/migrate}
  - {name: Rails' credentials, files: [config/credentials.yml.enc],
     todo: "if it reads them, add the secret {name: master_key, kind: provided} as RAILS_MASTER_KEY"}
  - {name: /up, kind: health, files: [config/routes.rb], code: rails/health}
  - {name: Sidekiq, kind: queue, packages: [sidekiq], command: bundle exec sidekiq}
  - {name: Solid Queue, packages: [solid_queue], environment: {SOLID_QUEUE_IN_PUMA: "true"}}
  - {name: Laravel's jobs, kind: queue, files: [app/Jobs], command: "php artisan queue:work"}
  - {name: "{}", kind: queue, packages: [resque, good_job, delayed_job_active_record]}
  - {name: Laravel's scheduler, files: [artisan], code: '(?m)^\s*(Schedule::|\$schedule->)', todo: "add a part with  command: [php, artisan, schedule:work]"}
  - {name: Sidekiq's connection, kind: needs redis, packages: [sidekiq], environment: {REDIS_URL: "${REDIS_URL}"}}
any:
  - {name: "{}", kind: health, code: '\b(?:app|fastify|server)\.(?:get|route)\(\s*["''`](/(?:health[\w/-]*|up))["''`]'}
  - name: "{}"
    kind: postgres
    packages: [pg, postgres, pg-promise, slonik, psycopg, psycopg2, psycopg2-binary, asyncpg, pg8000, postgrex, pgx, pq, postgresql,
               tokio-postgres, npgsql, npgsql.entityframeworkcore.postgresql]
  - {name: SQLite, kind: sqlite, packages: [sqlite3, better-sqlite3, "@libsql/client", aiosqlite, go-sqlite3, rusqlite, sqlite]}
  - {name: SQLite, kind: sqlite, code: 'sqlite3\.connect\(|sqlite:///(?!:memory)|node:sqlite|["/]sqlite3["'']'}
  - {name: MySQL, kind: other database, packages: [mysql, mysql2, mariadb, mysqlclient, pymysql, mysql-connector-python, mysql-connector-j, myxql]}
  - {name: "{}", kind: other database, packages: [pyodbc, pymssql, oracledb, mssql, tedious, cassandra-driver, neo4j, clickhouse-connect]}
  - {name: MongoDB, kind: other database, packages: [mongodb, mongoose, pymongo, mongoengine, motor, mongoid, mongo-driver]}
  - {name: "{}", kind: redis, packages: [redis, ioredis, go-redis, predis, redix, jedis, valkey]}
  - {name: uploads, kind: uploads, packages: [multer, formidable, express-fileupload, "@fastify/multipart", flask-uploads, flask-reuploaded]}
  - {name: uploads, kind: uploads, code: 'request\.files\b|: UploadFile\b|\.FormFile\(|move_uploaded_file|\b(File|Image)Field\('}
  - {name: new folders, kind: uploads, code: 'os\.makedirs\(|\bmkdirSync\(|fs\.mkdir\(|\.mkdir\(parents|os\.MkdirAll\('}
  - {name: "{}", kind: internet, code: '(?m)^\s*(?:import|from) (aiohttp|django\.core\.mail|httpx|pycurl|requests|smtplib)\b'}
  - name: "{}"
    kind: internet
    packages: [nodemailer, stripe, openai, got, node-fetch, next-auth, boto3, flask-mail, authlib, "@aws-sdk/client-s3", "@anthropic-ai/sdk",
               anthropic, "@supabase/supabase-js", "@clerk/nextjs", "@neondatabase/serverless", "@vercel/postgres", "@upstash/redis", firebase-admin,
               pika, amqplib, elasticsearch, "@elastic/elasticsearch", pymemcache, meilisearch, resend]
