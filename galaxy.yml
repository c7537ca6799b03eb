---
namespace: tandem
name: platform
version: 0.4.0-dev
readme: README.md
authors:
  - The Tandem authors
description: >-
  Web services on Debian hosts in two datacenters and a witness site: replicated Postgres, HAProxy, NGINX and
  your services, with no acknowledged write lost when a host or a datacenter is.
license:
  - Apache-2.0
tags:
  - infrastructure
  - database
  - networking
repository: https://example.org/tandem/platform
dependencies: {}
build_ignore:
  - .ansible
  - .ansible-lint
  - .cache
  - .ci
  - .config
  - .gitattributes
  - .gitignore
  - .mypy_cache
  - .pytest_cache
  - .ruff_cache
  - .venv
  - Makefile
  - ansible.cfg
  - apps
  - collections
  - dashboards
  - dist
  - examples/go/checksum
  - inventories
  - lab
  - molecule
  - packages
  - pyproject.toml
  - requirements.lock
  - sdk
  - site.yml
  - src
  - tests
  - tools
  - "*.tar.gz"
