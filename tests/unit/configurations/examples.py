"""Values for keys that take text of a certain shape, or refer to something.

They are found by the name of the field or of the function that checks it. A function gets the `Maker`.
"""

from __future__ import annotations

from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.alerts import Email
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.apt_repositories import (
    AptRepository,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.dns import VirtualIp

from tests.unit.configurations.project import LONG_NAME
from tests.unit.configurations.secrets import HOOK

PUBLIC_NAMES = ("shop.example.org", "www.shop.example.org", LONG_NAME)
HOSTNAMES = ("wiki.example.org", "files.example.net", "*.example.net", f"{'x' * 63}.example.org")
MANY_NAMES = [f"host{number}.example.org" for number in range(70)]
NETWORKS = ("192.0.2.0/24", "198.51.100.7/32", "2001:db8::/32", "0.0.0.0/0")
# Text that a configuration could take for something else.
WORDS = (
    *(
        "it's",
        'a "b"',
        "100%",
        "%i",
        "$HOME ${HOME}",
        ";",
        "#x",
        "@x",
        "",
        " a ",
        "\\",
        "a\\",
        "ключ",
        "{}[]",
        "null",
    ),
    *("-", "\tx", "`id`", "&amp;<b>"),
)
COMMANDS = (["worker"], ["worker", "--name", *WORDS, "two\nlines\r\n"], ["/usr/bin/node", "server.js"])
TEXTS = (*WORDS, "x" * 3000, 7, 1.5, True)
PROGRAMS = ("apps/node", "apps/program", "apps/program.tar.gz")


def port(maker):
    return 5000 + 100 * maker.services.index(maker.service)


def other_service(maker):
    return maker.random.choice([name for name in maker.services if name != maker.service] or ["shop"])


def another(maker):
    """Return the entry and the name of another service than the present one; without any, an entry that is not used."""
    names = [name for name in maker.catalog if name != maker.service]
    name = maker.random.choice(names) if names else "nobody"
    return maker.catalog.get(name, {}), name


def signing_key(maker):
    """Return the name of a secret that signs tokens, which a service has now."""
    entry, name = another(maker)
    others = [secret for secret in entry.get("secrets") or [] if secret["name"] != "jwt_key"]
    entry["secrets"] = [*others, {"name": "jwt_key", "kind": "ec-p256"}]
    return f"{name}/jwt_key"


def writer(maker):
    """Return a service that users reach at the public names."""
    names = [name for name, entry in maker.catalog.items() if "port" in entry and not entry.get("part_of")]
    name = maker.random.choice(names or ["nobody"])
    maker.catalog.get(name, {}).update(hostnames=[], routes=["/writes/"])
    return name


def event(maker):
    """Return an event that another service publishes now."""
    entry, name = another(maker)
    entry["publishes"] = [f"{name.replace('-', '')}.changed"]
    entry["database"] = entry.get("database") or {}
    return entry["publishes"][0]


def email(maker):
    """The login has two keys, and needs TLS."""
    found = maker.model(Email)
    if found.keys() & {"user", "password_file"}:
        found |= {"user": "o'brien: #", "password_file": "files/password", "require_tls": True}
    return found


def repositories(maker):
    """A suite that is a folder has no components, others need some."""
    found = []
    for name, suites in (("tools", ["stable"]), ("own-packages", ["./"])):
        repository = maker.model(AptRepository) | {"name": name, "suites": suites}
        repository.pop("components", None)
        found.append(repository | ({"components": ["main"]} if suites == ["stable"] else {}))
    return found


def virtual_ips(maker):
    found = {}
    for number, site in enumerate(maker.topology.datacenters, start=1):
        own = {"address": f"10.{number}.2.1", "address6": f"fd0{number}::2:1", "router_id": 70 + number}
        found[site] = {key: own[key] for key in maker.model(VirtualIp)}
    return found


def service_group(maker):
    return maker.random.choice(
        [name for name in ("app", "app", "workers") if name in maker.topology.groups] or ["app"]
    )


def hostnames(maker):
    """Return one or several names, seldom so many that lists of them need several lines."""
    return maker.random.choice(
        [maker.random.sample(HOSTNAMES, maker.random.randint(1, 3))] * 9 + [MANY_NAMES]
    )


def redirected(maker):
    """Return names that are no wildcards."""
    return [name for name in hostnames(maker) if not name.startswith("*")]


def route(maker):
    return maker.random.choice(
        ["/", "/users/", "/cart", "/a/b", "/-._~A9/x.y", f"/r{maker.random.randrange(999)}"]
    )


def some(*values):
    """Return a function that returns one or several of these."""
    return lambda maker: maker.random.sample(values, maker.random.randint(1, min(3, len(values))))


def sites(*networks):
    """Return a function that returns networks by site."""
    return lambda maker: dict(
        zip(maker.topology.datacenters, ([network] for network in networks), strict=False)
    )


EXAMPLES = {
    # The platform
    "Platform.name": ["trial", "9", "x" * 63],
    "Platform.domain": ["example.org", "a.b"],
    "Platform.sites": [{}],
    "Platform.secrets_dir": ["/"],
    "Platform.project_dir": ["/"],
    "Platform.public_names": [
        [PUBLIC_NAMES[0]],
        [PUBLIC_NAMES[0]],
        list(PUBLIC_NAMES),
        [PUBLIC_NAMES[0], *MANY_NAMES],
    ],
    "Platform.build_reads": [[], ["MAPS_KEY", "~/.config/hugo", "/opt/licence"]],
    "Platform.timeouts": ["fast", "normal", "wide", {"profile": "normal", "haproxy": {"fall": 5}}],
    "Platform.nginx": [
        {"http": ["client_body_buffer_size 32k"]},
        {"server": ["ssl_buffer_size 4k;"], "http": []},
    ],
    "Platform.haproxy": [
        {"global": ["tune.bufsize 32768"]},
        {"defaults": ["option splice-auto"], "global": []},
    ],
    "Platform.error_pages": [
        {"maintenance": "files/page.html"},
        {"404": "files/page.html", "default": "files/page.html"},
    ],
    "Platform.dashboards": [["files/dashboard.json"]],
    "Platform.virtual_ips": virtual_ips,
    "VirtualIp.address": ["10.0.0.1"],
    "VirtualIp.address6": ["fd00::1"],
    "PostgresSettings.version": [17],
    "PostgresSettings.failover_version": ["2.2"],
    "PostgresSettings.parameters": [
        {},
        {"max_connections": 1000, "work_mem": "16MB", "log_min_duration_statement": 500, "jit": False},
    ],
    "ValkeySettings.parameters": [{}, {"maxmemory": "64mb", "activedefrag": False}],
    "RabbitmqSettings.parameters": [{}, {"disk_free_limit.absolute": "2GiB", "channel_max": 128}],
    "EdgeCertificate.certificate": ["files/edge.pem"],
    "EdgeCertificate.key": ["files/edge.key"],
    "acme._directory_url": ["https://acme.example.org:14000/dir"],
    "acme._email": ["operators@example.org"],
    "backups._time_of_day": ["00:00", "23:59"],
    "Backups.data_host": lambda maker: maker.random.choice(maker.topology.groups["data"]),
    "backups.endpoint": ["https://s3.example.org", "https://10.0.0.1:9000"],
    "backups.bucket_name": ["shop.backups-1"],
    "backups.word": ["eu-1", "A'\"\\$#%"],
    "S3.ca": ["files/edge.pem"],
    "buckets._name": ["uploads", "my-files"],
    "Bucket.ca": ["files/edge.pem"],
    "schema._network": NETWORKS,
    "cdn._limited": NETWORKS[:3],
    "cdn._header": ["X-Forwarded-For", "CF-Connecting-IP"],
    "Cdn.purge": [[], ["purge", "--all"]],
    "Dns.zones": [["example.org", "example.net"]],
    "Dns.networks": sites("192.0.2.0/24", "198.51.100.0/24", "2001:db8::/32"),
    "Dns.names.key": PUBLIC_NAMES[:1],
    "Dns.external_names": [[PUBLIC_NAMES[0]]],
    "NameAnswer.writes": writer,
    "dns._address_and_port": ["192.0.2.1:53", "192.0.2.2:443"],
    "gateway._client": ["partner-a", "9", "b" * 63],
    "gateway._claim": ["tandem-users", "https://users.example.org/a", "a.b_c~d:e/f@g+h-" * 15],
    "TokenSettings.keys_of": lambda maker: [signing_key(maker)],
    "Alerts.email": email,
    "Platform.apt_repositories": repositories,
    "alerts._address": ["operators@example.org"],
    "alerts._addresses": [["operators@example.org"], ["a@example.org", "b@example.org"]],
    "alerts._smarthost": ["mail.example.org:587"],
    "alerts._hook": [HOOK],
    "Email.user": ["o'brien: #"],
    "Email.password_file": ["files/password"],
    "Hook.token_file": ["files/password"],
    "alerts._share": [50.0, 99.0, 99.95],
    "Objectives.latency_seconds": [0.05, 1.0, 60.0],
    "prometheus_settings._duration": ["30d", "1y2w"],
    "prometheus_settings._size": ["5GB"],
    "prometheus_settings._probe": ["/", "/products/?page=2&q=%C3%A9"],
    "PrometheusSettings.scrape_configs": [[{"job_name": "own", "static_configs": [{"targets": ["a:1"]}]}]],
    "PrometheusSettings.remote_write": [[{"url": "https://metrics.example.org/write"}]],
    "PrometheusSettings.rule_files": [["files/rules.yml"]],
    "PrometheusSettings.flags": [{"query.max-samples": 1000000, "web.enable-lifecycle": True}],
    "PrometheusSettings.runbooks_url": ["https://example.org/runbooks"],
    "Allow.groups": lambda maker: [maker.random.choice(list(maker.topology.groups))],
    "AptRepository.name": ["tools", "own-packages"],
    "Grafana.url": ["https://mirror.example.org/grafana"],
    "grafana._fingerprint": ["AB12" * 10],
    "apt_repositories._uri": ["https://apt.example.org/debian"],
    "apt_repositories._suite": ["./", "stable"],
    "apt_repositories._component": ["main"],
    "AptRepository.signed_by": ["files/repository.asc"],
    "AptRepository.packages": [["grafana", "loki"]],
    "apt_repositories._origin": ["Grafana Labs"],
    # The catalog
    "Service.app": ["apps/python", "apps/tool.whl", "tool==1.2"],
    "Service.image": ["apps/image", "apps/image.tar", f"registry.example.org:5000/shop@sha256:{'0' * 64}"],
    "release_values._python": ["3.13", "3.14"],
    "release_values._node": [20, "24"],
    "values.inner_path": ["web", "a/b.c"],
    "release_values._served_folder": ["a/b.c", "/etc/a.conf"],
    "release_values._public_folder": ["/static/", "/assets/v1.0/"],
    "Service.uploads": [{"/media/": "media"}, {"/files/a.b/": "media/public"}],
    "Service.container_port": [80, 8080],
    "Service.entrypoint": [[], ["./entry", "${PORT}"]],
    "Build.dockerfile": ["Dockerfile", "../image/Dockerfile"],
    "Build.secrets": [{"npmrc": {"file": "~/.npmrc"}, "token": {"environment": "TOKEN"}}],
    "Build.args": [{"VERSION": 1, "TITLE": "a b"}],
    "image_values._name": ["runner", "a.b-c"],
    "image_values._inner_folder": ["/app/tmp", "/home/ä{b}$#/"],
    "Service.hosts": service_group,
    "Service.port": port,
    "Previews.wildcard": ["*.preview.example.org"],
    "Previews.calls": [{}],
    "Service.part_of": other_service,
    "Service.copy_of": other_service,
    "Service.renamed_from": lambda maker: f"old-{maker.service[:10]}",
    "Service.calls": lambda maker: [other_service(maker)],
    "Service.depends_on": lambda maker: [maker.random.choice(["postgres", "rabbitmq", other_service(maker)])],
    "Service.hostnames": hostnames,
    "Service.redirect_from": redirected,
    "Service.env_file": some("files/service.env", "files/other.env"),
    "values._restart": ["no", False, "always", "unless-stopped", "on-failure", "on-failure:3"],
    "values._size": ["256M", "1g", "65536k"],
    "Logs.releases_url": ["https://releases.example.org/"],
    "values._share": ["1%", "200%"],
    "values._wsgi": ["app.wsgi:application", "shop:create_app()"],
    "values._command": COMMANDS,
    "Service.publishes": [[]],
    "events._event": event,
    "values._schedule": ["daily", "Mon..Fri *-*-* 09:00:00"],
    "schedules.seconds": ["30s", "1h 30min"],
    "values._route": route,
    "values._health": ["tcp", "/", "/health/live"],
    "values._relative_or_absolute": ["files/init.sql"],
    "Redis.memory": ["16M", "2G"],
    "Redis.port": lambda maker: port(maker) + 20000,
    "Service.bucket": ["uploads", "my-files"],
    "networks._connects": [
        *("internet", "192.0.2.9:443", "10.0.0.0/8", "[2001:db8::9]:443", "fd00::/8", "169.254.169.254:80"),
    ],
    "networks._network": ["app-net", "postgres-net"],
    "extensions._known": ["vector", "postgis", "uuid-ossp"],
    "Database.name": lambda maker: maker.service.replace("-", "_") + "_data",
    "Database.others": [["cache"], ["queue", "cable_2"]],
    "Secret.name": ["session_key", "jwt_key"],
    "Secret.public_of": signing_key,
    "values._variable": ["LOG_LEVEL", "colour", "_X9"],
    "values._text": TEXTS,
    "values._volume": [
        "/srv/data:/srv/data",
        "/srv/$a;#:/srv/ä{b}",
        "/srv/in:/in:ro",
        "/srv/out:/srv/out:rw,backup",
    ],
    "values._package": ["ffmpeg", "libpq5"],
}
