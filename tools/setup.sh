#!/usr/bin/env bash
# Installs what `make` needs on a fresh Debian machine: Debian packages and a virtual environment from requirements.lock.
# Quick when everything is there already; called by the Makefile.
set -euo pipefail
cd "$(dirname "$0")/.."

packages=(
  apt-cacher-ng apt-utils bubblewrap buildah ca-certificates chromium curl dnsmasq-base e2fsprogs git gpg gpg-agent iproute2 jq make mmdebstrap nftables
  fonts-dejavu-core openssh-client pipx postgresql procps python3 python3-venv qemu-utils rabbitmq-server redis-server rsync ruby shellcheck skopeo systemd-container util-linux
)

# npm makes the files for browsers of releases; one from elsewhere does as well, and Debian's could not stand beside it.
command -v npm >/dev/null || packages+=(nodejs npm)

say() { printf '\033[1m== %s\033[0m\n' "$*"; }

missing=()
for package in "${packages[@]}"; do
  dpkg-query -W -f '${db:Status-Abbrev}' "$package" 2>/dev/null | grep -q '^ii' || missing+=("$package")
done
if ((${#missing[@]})); then
  if ((EUID)); then
    echo "These Debian packages are missing: ${missing[*]}" >&2
    echo "Install them as root: apt-get update && tools/install-packages.sh / ${missing[*]}" >&2
    exit 1
  fi
  say "Installing Debian packages: ${missing[*]}"
  apt-get update -qq
  # The tests and the lab run servers of their own: none of these packages' may run or start at boot.
  tools/install-packages.sh / "${missing[@]}"
fi

stamp=.venv/.installed
python=${PYTHON:-/usr/bin/python3}
if ! [ -x .venv/bin/python ]; then
  say "Making the virtual environment"
  "$python" -m venv .venv
fi
if ! cat requirements.lock pyproject.toml | cmp -s - "$stamp"; then
  say "Installing Python dependencies from requirements.lock"
  .venv/bin/python -m pip install -q --disable-pip-version-check --require-hashes -r requirements.lock
  # The command `tandem` of this checkout.
  .venv/bin/python -m pip install -q --disable-pip-version-check --no-deps --no-build-isolation --editable .
  cat requirements.lock pyproject.toml >"$stamp"
fi

# The programs that check configurations: tests run them in the version of the hosts.
((EUID)) || .venv/bin/python -m tools.host_packages

# Where PYTHONDONTWRITEBYTECODE is set, each of the tests' many runs of `tandem` and Ansible would compile these again.
.venv/bin/python -m compileall -qq src plugins
