"""A Docker engine from Debian's packages on the lab's host `world`, and its client for a controller."""

from __future__ import annotations

from lab import Lab
from tests.support.controller import Controller

HOST = "world"
# systemd-nspawn allows no kernel keyrings, so runc does without them, in containers and in builds.
# The host's root is an overlay, on which Docker would copy each layer. So its store is in memory.
ENGINE = r"""
export DEBIAN_FRONTEND=noninteractive
apt-get update -qq
apt-get install -y -qq --no-install-recommends docker.io docker-cli docker-buildx docker-compose iptables
systemctl stop docker.socket docker
cat >/etc/docker/daemon.json <<'END'
{
  "default-runtime": "runc-nokeyring",
  "runtimes": {
    "runc-nokeyring": {
      "runtimeType": "io.containerd.runc.v2",
      "options": {"NoNewKeyring": true, "SystemdCgroup": true}
    }
  }
}
END
cat >/usr/local/sbin/runc-nokeyring <<'END'
#!/bin/sh
for word; do
  shift
  set -- "$@" "$word"
  [ "$word" = run ] && set -- "$@" --no-new-keyring
done
exec runc "$@"
END
chmod +x /usr/local/sbin/runc-nokeyring
mkdir -p /etc/systemd/system/docker.service.d /var/lib/docker
cat >/etc/systemd/system/docker.service.d/lab.conf <<'END'
[Service]
Environment=DOCKER_BUILDKIT_RUNC_COMMAND=/usr/local/sbin/runc-nokeyring
END
mount -t tmpfs -o size=4G,mode=710 docker-store /var/lib/docker
systemctl daemon-reload
systemctl reset-failed
systemctl start docker
usermod --append --groups docker "$1"
"""
# The programs need glibc 2.34, which Debian 12 has. Without buildah, no build can go past the engine.
CLIENT = r"""
mkdir -p "$HOME/.docker/cli-plugins"
ssh -n "$1" tar -cf - -C /usr/bin docker | tar -xf - -C "$HOME/bin"
ssh -n "$1" tar -cf - -C /usr/libexec/docker/cli-plugins . | tar -xf - -C "$HOME/.docker/cli-plugins"
ln -s /bin/false "$HOME/bin/buildah"
docker version
docker buildx version
docker compose version
"""


def install(lab: Lab, user: Controller) -> None:
    """Give the host a new disk with an engine, and let the user's command `docker` lead to it."""
    lab.reset(HOST, with_packages=True)
    ssh, address = lab.env()["ssh"], lab.env()["hosts"][HOST]["address"]
    done = lab.run(HOST, ["sh", "-ec", ENGINE, "sh", ssh["user"]], timeout=900)
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]
    user.add_key(ssh["key"], ssh["user"], [address])
    inherited = [name for name in user.environment if name.startswith(("DOCKER_", "BUILDX_", "COMPOSE_"))]
    user.environment = {name: value for name, value in user.environment.items() if name not in inherited}
    user.environment["DOCKER_HOST"] = f"ssh://{ssh['user']}@{address}"
    user.run("sh", "-ec", CLIENT, "sh", f"{ssh['user']}@{address}")
