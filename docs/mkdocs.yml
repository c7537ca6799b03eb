# The documentation site: `make docs`. `nav` is the reading order; a page that is missing there is an error.
site_name: Tandem
docs_dir: ../.cache/docs/pages
site_dir: ../.cache/docs/site
theme:
  name: readthedocs
  highlightjs: false
  navigation_depth: 2
extra_css: [docs/site.css]
markdown_extensions: [sane_lists]
strict: true
validation:
  nav: {omitted_files: warn, not_found: warn, absolute_links: warn}
  links: {not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn}
not_in_nav: |
  /docs/runbooks/
  /examples/
  /roles/
nav:
  - Overview: README.md
  - Start:
      - docs/first-app.md
      - docs/compose.md
      - docs/catalog.md
      - docs/inventory.md
      - docs/servers.md
      - docs/commands.md
      - docs/architecture.md
  - Deploy and operate services:
      - docs/services.md
      - docs/builds.md
      - docs/images.md
      - docs/pipeline.md
      - docs/staging.md
      - docs/secrets.md
      - docs/scheduler.md
      - docs/one-host.md
      - docs/autoscale.md
      - docs/events.md
      - docs/event-messages.md
      - sdk/README.md
      - docs/apps.md
  - Operate the platform:
      - docs/mistakes.md
      - docs/status.md
      - docs/alerts.md
      - docs/logs.md
      - docs/metrics.md
      - docs/dashboards.md
      - docs/backups.md
      - docs/buckets.md
      - docs/upgrading.md
      - docs/updates.md
      - docs/replace-hosts.md
      - docs/disk-space.md
  - Components:
      - docs/dns.md
      - docs/edge.md
      - docs/certificates.md
      - docs/postgres.md
      - docs/stall-guard.md
      - docs/rabbitmq.md
      - docs/redis.md
      - docs/valkey.md
      - docs/firewall.md
      - docs/ports.md
  - Develop Tandem:
      - docs/extending.md
      - lab/README.md
      - apps/README.md
      - apps/pages.md
      - docs/performance.md
      - docs/packages.md
      - CHANGELOG.md
