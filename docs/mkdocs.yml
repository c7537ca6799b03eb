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
  - All pages: docs/README.md
  - Tutorial:
      - docs/tutorial/first-service.md
      - docs/tutorial/grow.md
      - docs/tutorial/whole-system.md
  - How to:
      - docs/how-to/your-app.md
      - docs/how-to/flask.md
      - docs/how-to/django.md
      - docs/how-to/fastapi.md
      - docs/how-to/celery.md
      - docs/how-to/nodejs.md
      - docs/how-to/programs.md
      - docs/how-to/static-sites.md
      - docs/how-to/compose.md
      - docs/how-to/images.md
      - docs/how-to/builds.md
      - docs/how-to/services.md
      - docs/how-to/secrets.md
      - docs/how-to/pipeline.md
      - docs/how-to/staging.md
      - docs/how-to/timers.md
      - docs/how-to/single-process.md
      - docs/how-to/autoscale.md
      - docs/how-to/calls.md
      - docs/how-to/events.md
      - docs/how-to/certificates.md
      - docs/how-to/dns.md
      - docs/how-to/caching.md
      - docs/how-to/gateway.md
      - docs/how-to/maintenance.md
      - docs/how-to/postgres.md
      - docs/how-to/redis.md
      - docs/how-to/valkey.md
      - docs/how-to/rabbitmq.md
      - docs/how-to/buckets.md
      - docs/how-to/backups.md
      - docs/how-to/restore.md
      - docs/how-to/go-live.md
      - docs/how-to/servers.md
      - docs/how-to/firewall.md
      - docs/how-to/replace-hosts.md
      - docs/how-to/system-updates.md
      - docs/how-to/packages.md
      - docs/how-to/console.md
      - docs/how-to/troubleshooting.md
      - docs/how-to/alerts.md
      - docs/how-to/logs.md
      - docs/how-to/dashboards.md
      - docs/how-to/upgrading.md
      - docs/how-to/remove.md
  - Reference:
      - docs/reference/catalog.md
      - docs/reference/inventory.md
      - docs/reference/commands.md
      - docs/reference/playbooks.md
      - docs/reference/glossary.md
      - docs/reference/components.md
      - docs/reference/environment.md
      - docs/reference/limits.md
      - docs/reference/responses.md
      - docs/reference/event-messages.md
      - docs/reference/files.md
      - docs/reference/ports.md
      - docs/reference/disk-space.md
      - docs/reference/status.md
      - docs/reference/metrics.md
      - docs/reference/alert-rules.md
      - sdk/README.md
      - CHANGELOG.md
  - Explanation:
      - docs/explanation/architecture.md
      - docs/explanation/guarantees.md
      - docs/explanation/deployments.md
      - docs/explanation/mistakes.md
      - docs/explanation/failover.md
      - docs/explanation/stall-guard.md
      - docs/explanation/edge.md
      - docs/explanation/messaging.md
      - docs/explanation/security.md
  - Contributing:
      - CONTRIBUTING.md
      - SECURITY.md
      - docs/contributing/layout.md
      - docs/contributing/tour.md
      - docs/contributing/testing.md
      - docs/contributing/extending.md
      - docs/contributing/releases.md
      - docs/contributing/measurements.md
      - docs/contributing/decisions.md
      - lab/README.md
      - apps/README.md
      - apps/pages.md
