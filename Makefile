# `make lab` and `make test` install their requirements automatically.
SHELL := /bin/bash
.DEFAULT_GOAL := help
VENV := .venv/bin
export PATH := $(CURDIR)/$(VENV):$(PATH)
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
export MOLECULE_GLOB := molecule/*/molecule.yml
ROLE ?=
BOARDS ?=
# LAB=one, LAB=small: one host or three with a small example, without metrics and logs. LAB=full: the shop on eleven hosts.
LAB ?=
export TANDEM_LAB_OBSERVABILITY ?= $(if $(filter one small,$(LAB)),false,true)
MINUTES ?= 30
INVENTORY ?=
FAULTS ?=
ROUNDS ?= 5
SEED ?= 1
DEPLOYED ?=
ROWS ?=
TESTS ?=
SUITES ?=
space := $(subst ,, )
export ANSIBLE_INVENTORY := inventories/lab$(addprefix -,$(filter one small full,$(LAB)))
PYTEST := $(VENV)/pytest

.PHONY: help
help: ## List the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 14

.PHONY: setup
setup:
	@tools/setup.sh

.PHONY: lab
lab: setup $(if $(filter true,$(TANDEM_LAB_OBSERVABILITY)),packages) ## Boot the lab, deploy the platform, print the addresses
	@./lab/lab up --packages
	@tandem deploy
	@$(VENV)/python -m tools.where

.PHONY: test
test: setup lint unit changed-apps e2e ## Run the checks for every change: lint, unit tests, the platform end to end on three hosts

.PHONY: suites
suites: setup ## List all test suites: when each last passed, how long it took, and which change makes it due
	@$(VENV)/python -m tests.suites --list

.PHONY: test-changed
test-changed: setup ## Run the suites that changes have made due
	@$(VENV)/python -m tests.suites --changed

.PHONY: test-release
test-release: setup ## Run the suites that the next release still needs
	@$(VENV)/python -m tests.suites --release

.PHONY: test-full
test-full: setup ## Run all suites except vm (hours), or some: SUITES="role-nginx acme"
	@$(VENV)/python -m tests.suites $(SUITES)

# Without `setup`, which needs root for Debian's packages.
.PHONY: check
check: lint-python ## In two minutes, without root or a lab: style, types, and the unit tests that start no program
	@$(PYTEST) -n 2 -q -rfE -m "not slow" --no-programs tests/unit

.PHONY: lint lint-ansible lint-python lint-keys
lint: setup ## Check style, types and links
	@$(MAKE) --no-print-directory --jobs=2 --keep-going --output-sync lint-ansible lint-python lint-keys docs

$(VENV)/ruff:
	@tools/setup.sh

lint-python: $(VENV)/ruff
	@ruff check .
	@ruff format --check .
	@mypy src lab tools packages dashboards tests/support tests/bench tests/suites playbooks/callback_plugins
	@mypy --package ansible_collections.tandem.platform.plugins
	@tools/check-programs.sh

lint-keys:
	@$(VENV)/python -m tools.keys --check

lint-ansible:
	@$(VENV)/python -m tools.lint_ansible

.PHONY: unit
unit: setup ## Run the unit tests, except the slow ones, which are suites
	@$(PYTEST) -n 2 --dist worksteal -m "not slow" tests/unit

.PHONY: apps
apps: setup ## Check the types of the shop's applications and of the SDK, and run their tests
	@$(MAKE) --no-print-directory -C apps check test

.PHONY: changed-apps
changed-apps: setup
	@$(VENV)/python -m tests.suites --changed apps

.PHONY: newest-core
newest-core: setup ## Test the plugins with the newest supported ansible-core; needs python3.13 or newer on PATH
	@uv venv -q --allow-existing --no-python-downloads --python '>=3.13' .cache/newest-core
	@uv pip install -q --python .cache/newest-core --group dev --editable ".[console]" --overrides <(printf 'ansible==15.0.0\nansible-core~=2.22.0')
	@PATH=$(CURDIR)/.cache/newest-core/bin:$$PATH pytest -n 2 tests/unit/plugins tests/unit/cli/test_reading.py

.PHONY: configurations
configurations: setup ## Check the configurations of ever new inventories for MINUTES, or of one: INVENTORY=FILE
	@$(VENV)/python -m tests.unit.configurations $(or $(INVENTORY),--minutes $(MINUTES))

.PHONY: e2e
e2e: export ANSIBLE_INVENTORY := inventories/lab-small
e2e: export TANDEM_LAB_OBSERVABILITY := false
e2e: setup ## Create a new lab, deploy the platform, kill a host under load
	@TANDEM_LAB_KIND=bare $(VENV)/python -m tests.suites.saved restore
	@$(PYTEST) tests/e2e -v -s

.PHONY: lab-test
lab-test: setup ## Test the lab itself, on a separate small lab
	@$(PYTEST) tests/lab -q

.PHONY: molecule
molecule: setup packages ## Test the roles on separate hosts; one of them with ROLE=name
	@$(PYTEST) tests/roles -v -s $(if $(ROLE),-k 'test_role[$(ROLE)]')

.PHONY: vm-test
vm-test: setup packages ## On emulated virtual machines: the platform in 1 and 2 GiB of memory (half an hour), kernel parameters, limits, a reboot (hours), the socket hooks (minutes); some with TESTS="platform hooks"
	@command -v qemu-system-x86_64 >/dev/null || tools/install-packages.sh / qemu-system-x86
	@$(PYTEST) tests/vm -v -s $(if $(TESTS),-k '$(subst $(space), or ,$(strip $(TESTS)))')

.PHONY: packages
packages: setup ## Build VictoriaLogs, which Debian lacks, once per user (less than a minute)
	@$(VENV)/python -m packages

.PHONY: s3
s3: setup ## Test the copy of the backups with a real S3 server (SeaweedFS) and more than 1000 versions; needs no lab
	@$(PYTEST) tests/s3 -v

.PHONY: faults
faults: export ANSIBLE_INVENTORY := inventories/lab-small
faults: export TANDEM_LAB_OBSERVABILITY := false
faults: setup ## Run the faults of Postgres ROUNDS times on the running lab of LAB=small, or some: FAULTS="hang-primary full-disk"
	@$(PYTEST) tests/faults/test_{postgres,rare,disk_space}.py -v -s --rounds $(ROUNDS) $(if $(FAULTS),-k '$(subst $(space), or ,$(strip $(FAULTS)))')

.PHONY: kills
kills: setup ## Kill commands at random tasks on new hosts: ROUNDS rounds from SEED; those with an even seed also grow
	@$(VENV)/python -m tests.suites kills -- -x --seed $(SEED) --seeds $(ROUNDS)

.PHONY: upgrade
upgrade: setup packages ## Deploy an earlier version on a new lab (DEPLOYED=8382da88, 99bccd7d or ed14efa), store data, upgrade under load, and test the data; some tests with TESTS="releases messages"
	@$(PYTEST) tests/upgrade -v -s $(if $(DEPLOYED),--deployed $(DEPLOYED)) $(if $(TESTS),-k '$(subst $(space), or ,$(strip $(TESTS)))')

.PHONY: bench
bench: setup ## Measure deployments and the idle lab and print a table; some rows with ROWS="release idle" or ROWS=daily; beside an earlier version with DEPLOYED=99bccd7d
	@$(VENV)/python -m tests.bench $(if $(DEPLOYED),--deployed $(DEPLOYED)) $(ROWS)

.PHONY: bench-web
bench-web: setup ## Measure on the running lab of LAB=full how fast the shop answers
	@$(VENV)/python -m tests.bench.web

.PHONY: bench-broker
bench-broker: setup ## Measure on the running lab how long RabbitMQ is unavailable during each fault (half an hour)
	@$(VENV)/python -m tests.bench.broker

.PHONY: bench-redis
bench-redis: setup ## Measure on the running lab what a Redis costs at rest, and its requests per second (four minutes)
	@PYTHONPATH=collections $(VENV)/python -m tests.bench.redis

.PHONY: bench-archiving
bench-archiving: setup ## Measure on the running lab what archiving costs in write latency (four minutes)
	@$(VENV)/python -m tests.bench.archiving

.PHONY: bench-autoscale
bench-autoscale: setup ## Measure on the running lab the effect of more consumers, and autoscaling by queue length (15 minutes)
	@$(VENV)/python -m tests.bench.autoscale

.PHONY: bench-observability
bench-observability: setup ## Measure the resource use of metrics, logs and alerts on the running lab without load (three minutes)
	@$(VENV)/python -m tests.bench.costs

# A virtual environment of its own, so that `make setup` stays fast.
.cache/docs/venv: docs/requirements.lock
	@rm -rf $@ && /usr/bin/python3 -m venv $@
	@$@/bin/pip install -q --disable-pip-version-check --require-hashes -r $<

.PHONY: docs
docs: .cache/docs/venv ## Build the documentation site; fails if a link is broken
	@rm -rf .cache/docs/pages && mkdir -p .cache/docs/pages
	@git ls-files -z --cached --others --exclude-standard README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md LICENSE docs examples lab/README.md apps/README.md apps/pages.md sdk/README.md 'roles/*/README.md' | xargs -0 cp --parents -t .cache/docs/pages
	@$</bin/mkdocs build --config-file docs/mkdocs.yml
	@echo "Open .cache/docs/site/index.html, or: python3 -m http.server --directory .cache/docs/site"

.PHONY: collection
collection: setup ## Build the wheel and the collection's archive, install them elsewhere, and check the archive as Galaxy does
	@$(PYTEST) tests/collection -q -s

.PHONY: dist
dist: setup ## Build the wheel and the collection's archive of this commit into dist/
	@$(VENV)/python -m tools.release --build

.PHONY: release
release: setup ## Check that no suite is due, date the changelog, build into dist/, commit and tag
	@$(VENV)/python -m tools.release

.PHONY: status
status: setup ## Show the state of the lab's platform; fails if there are problems
	@tandem status

.PHONY: dashboards
dashboards: setup ## Print the panels of all dashboards with their present values in the lab; some dashboards with BOARDS="edge hosts"
	@$(VENV)/python -m tests.support.panels_text $(BOARDS)

.PHONY: lab-down
lab-down: setup ## Stop the lab; its disks are kept for the next `make lab`
	@./lab/lab down

.PHONY: clean
clean: lab-down ## Stop the lab and remove its disks, the virtual environment and caches of this checkout
	@./lab/lab clean
	@rm -rf .venv .cache .mypy_cache .pytest_cache .ruff_cache
