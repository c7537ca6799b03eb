# Targets for the applications alone: test (everything a test needs is set up first), check (types), lock.
ROOT := $(abspath $(dir $(lastword $(MAKEFILE_LIST)))..)
UV ?= $(firstword $(wildcard $(ROOT)/.venv/bin/uv) uv)
VENV := $(ROOT)/.cache/apps-venv
PYTHON ?= python3
APPS := users products orders order_processing notifications audit frontend weather weather_api
SOURCES := ../sdk/src $(addsuffix /src,$(APPS))
# Most tests wait for a server or for time to pass, so more run at once than there are processors.
PYTEST_ARGS ?= -q -n 4 --dist loadfile
BENCH_ARGS ?=
BROWSER := $(ROOT)/.cache/browser
WALKS ?=

.PHONY: test check lock openapi bench browser browser-tools

# Many tests measure timeouts, for which a busy machine can be too slow. What fails beside other tests is repeated alone.
test: $(VENV)/.complete
	cd $(ROOT)/apps && { $(VENV)/bin/python -m pytest $(PYTEST_ARGS) || { echo "== Repeating alone what failed"; \
	  $(VENV)/bin/python -m pytest -v --last-failed --last-failed-no-failures none; }; }

# Walks through the shop's pages in Chromium; needs Node.js. WALKS chooses some by name.
browser: $(VENV)/.complete browser-tools
	mkdir -p $(BROWSER)/assets
	cp -r $(ROOT)/apps/frontend/assets/. $(BROWSER)/assets/
	cd $(BROWSER)/assets && npm ci --silent && npm run --silent build
	cd $(ROOT)/apps && PYTHONPATH=tests:common/src:products/src:frontend/src $(VENV)/bin/python \
	  frontend/tests/browser/walk.py $(BROWSER) $(WALKS)

# What walks need, in a folder of their own; also for walks through a shop that runs elsewhere.
browser-tools:
	rm -rf $(BROWSER)
	mkdir -p $(BROWSER)
	cp -r $(ROOT)/apps/frontend/tests/browser/. $(BROWSER)/
	cd $(BROWSER) && npm ci --silent

# Rewrites the documents that are kept beside the code: OpenAPI, and the schemas of events.
openapi: $(VENV)/.complete
	cd $(ROOT)/apps && UPDATE_OPENAPI=1 $(VENV)/bin/python -m pytest -q \
	  -k 'the_kept_document_is_current or the_kept_schemas_are_current'

# How fast events get from an outbox to their effects, beside bare pika; prints JSON.
bench: $(VENV)/.complete
	cd $(ROOT)/apps && PYTHONPATH=tests:common/src $(VENV)/bin/python ../sdk/bench/events.py $(BENCH_ARGS)

check: $(VENV)/.complete
	cd $(ROOT)/apps && for source in $(SOURCES); do $(VENV)/bin/python -m mypy --config-file mypy.ini $$source || exit 1; done

$(VENV)/.complete: $(ROOT)/apps/requirements-test.lock
	$(UV) venv --quiet --allow-existing --python $(PYTHON) $(VENV)
	$(UV) pip sync --quiet --python $(VENV)/bin/python --require-hashes $<
	touch $@

# Locks hold third-party packages only; our own wheels are built from the folders beside.
lock:
	cd $(ROOT)/apps && for app in $(APPS); do \
	  $(UV) pip compile --quiet --upgrade --generate-hashes --python-version 3.13 --python-platform x86_64-manylinux_2_28 \
	    --only-binary :all: --no-emit-index-url --no-emit-find-links --no-header --no-emit-package tandem-common \
	    $$app/pyproject.toml -o $$app/requirements.lock || exit 1; done
	cd $(ROOT)/apps && $(UV) pip compile --quiet --upgrade --generate-hashes --universal --python-version 3.11 \
	    --no-emit-index-url --no-emit-find-links --no-header --no-emit-package tandem-common \
	    requirements-test.in $(APPS:%=%/pyproject.toml) -o requirements-test.lock
