#!/usr/bin/env bash
# Checks the types of the Python programs that roles install, and all shell scripts. Called by `make check` and `make lint`.
set -euo pipefail
cd "$(dirname "$0")/.."

# On hosts, a program imports what is beside it. Roles also install single files of module_utils there.
MYPYPATH=$(printf '%s:' roles/*/files)plugins/module_utils
export MYPYPATH
git ls-files -z 'roles/*/files/*.py' | xargs -0 mypy --cache-dir .mypy_cache/roles

# Files whose first line names a shell. Templates are no scripts until they are rendered.
git grep -nIE '^#!.*\b(ba)?sh\b' -- ':!*.j2' | sed -n 's/:1:#!.*//p' | xargs shellcheck
