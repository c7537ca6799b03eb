"""What is derived from the sound inventory, view by view."""

import json
from urllib.parse import parse_qsl, urlsplit

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.model.platform.backups import ARCHIVE_SETTINGS


def view(case, host):
    return case.platform_views["views"][host]


def service(case, host, name):
    return next(item for item in view(case, host)["services"] if item["name"] == name)


def server(name, address, local, own=False):
    return {"name": name, "address": address, "port": 7443, "local": local, "own": own}


def test_everything_is_plain_data(case):
    views = case.platform_views
    assert json.loads(json.dumps(views)) == views


def test_top_level_keys(case):
    assert {"hosts", "views", "postgres", "timeouts", "services", "apps", "warnings"} <= set(
        case.platform_views
    )
    assert set(view(case, "wit1")) == {
        "etc_hosts",
        "certificates",
        "services",
        "haproxy",
        "nginx",
        "exporter",
        "exporters",
        "firewall",
        "isolation",
        "server",
        "packages",
        "restic",
        "backup_copy",
        "buckets",
        "dns",
        "vip",
    }


def test_hosts(case):
    assert case.platform_views["hosts"]["msk-edge1"] == {
        "site": "msk",
        "address": "10.1.0.11",
        "address6": "fd01::11",
        "public_address": "10.1.0.11",
        "fqdn": "msk-edge1.example.org",
        "classes": ["edge"],
    }
    assert case.platform_views["hosts"]["msk-app1"]["address6"] is None


def test_platform_address_is_preferred_to_the_address_of_ssh(case):
    case.hosts["msk-app1"] |= {"ansible_host": "192.0.2.9", "platform_address": "10.1.0.21"}
    assert case.platform_views["hosts"]["msk-app1"]["address"] == "10.1.0.21"


def test_etc_hosts_has_every_host_on_every_host(case):
    entries = view(case, "wit1")["etc_hosts"]
    assert len(entries) == len(case.hosts)
    assert entries[0] == {"address": "10.1.0.11", "names": ["msk-edge1.example.org", "msk-edge1"]}


# Certificates


def test_certificates_by_class(case):
    case.was_deployed()
    names = {
        host: [item["name"] for item in views["certificates"]]
        for host, views in case.platform_views["views"].items()
    }
    assert names == {
        "msk-edge1": ["haproxy", "edge"],
        "spb-edge1": ["haproxy", "edge"],
        "msk-app1": ["haproxy"],
        "spb-app1": ["haproxy"],
        "msk-data1": ["pgbackrest", "postgres", "rabbitmq", "valkey"],
        "spb-data1": ["pgbackrest", "postgres", "rabbitmq", "valkey"],
        "wit1": ["pgbackrest", "postgres", "rabbitmq"],
    }


def test_internal_certificate(case):
    case.was_deployed()
    assert view(case, "msk-edge1")["certificates"][0] == {
        "name": "haproxy",
        "common_name": "msk-edge1",
        "component": "haproxy",
        "subject_alt_names": [
            "DNS:msk-edge1.example.org",
            "DNS:msk-edge1",
            "DNS:haproxy.msk-edge1",
            "IP:10.1.0.11",
            "IP:fd01::11",
        ],
        "usages": ["server", "client"],
        "owner": "haproxy",
        "group": "haproxy",
        "provided": None,
    }
    for number, owner in enumerate(("postgres", "rabbitmq"), start=1):
        certificate = view(case, "wit1")["certificates"][number]
        assert (certificate["owner"], certificate["group"], certificate["usages"]) == (
            *(owner, owner),
            ["server", "client"],
        )
        assert certificate["component"] == owner
        assert certificate["subject_alt_names"] == [
            *("DNS:wit1.example.org", "DNS:wit1", f"DNS:{owner}.wit1", "IP:10.3.0.11"),
            *(("DNS:localhost", "IP:127.0.0.1") if owner == "postgres" else ()),
        ]


def test_the_common_name_of_pgbackrest_names_the_component(case):
    """Its server compares nothing else."""
    certificate = view(case, "wit1")["certificates"][0]
    assert (certificate["common_name"], certificate["owner"]) == ("pgbackrest.wit1", "postgres")
    assert case.platform_views["allowed_clients"]["pgbackrest"]["server"] == [
        *("pgbackrest.msk-data1", "pgbackrest.spb-data1", "pgbackrest.wit1"),
    ]


def test_edge_certificate(case):
    case.platform["platform_public_names"].append("www.example.org")
    edge = view(case, "spb-edge1")["certificates"][1]
    assert (edge["common_name"], edge["owner"], edge["usages"]) == ("shop.example.org", "root", ["server"])
    assert edge["component"] is None
    assert edge["subject_alt_names"] == ["DNS:shop.example.org", "DNS:www.example.org"]


def test_every_component_has_a_group_of_its_own_that_reads_its_key(case):
    case.groups["obs"] = ["msk-data1", "wit1"]
    for host, views in case.platform_views["views"].items():
        # pgBackRest has to run as the user of Postgres.
        groups = [item["group"] for item in views["certificates"] if item["name"] != "pgbackrest"]
        assert len(groups) == len(set(groups)), (host, groups)


def test_own_edge_certificate(case):
    case.platform["platform_edge_certificate"] = {"certificate": "tls/shop.pem", "key": "/etc/shop.key"}
    case.files |= {"/project/tls/shop.pem": "", "/etc/shop.key": ""}
    edge = view(case, "spb-edge1")["certificates"][1]
    assert edge["provided"] == {"certificate": "/project/tls/shop.pem", "key": "/etc/shop.key"}


def test_acme(case):
    assert case.platform_views["acme"] is None
    assert not view(case, "spb-edge1")["certificates"][1]["replaced_on_host"]
    case.platform["platform_acme"] = {"email": "operators@example.org"}
    case.services["users"]["hostnames"] = ["users.example.org"]
    assert case.platform_views["acme"] == {
        "directory_url": "https://acme-v02.api.letsencrypt.org/directory",
        "email": "operators@example.org",
        "names": ["shop.example.org"],
        "certificates": [
            {"name": "users.example.org", "names": ["users.example.org"], "challenge": "http-01"}
        ],
        "most_orders": 120,
        "account_secret": "acme/account",
        "challenge": "http-01",
        "name_servers": [],
        "zones": [],
    }
    case.platform |= {
        "platform_acme": {"challenge": "dns-01"},
        "platform_dns": {"zones": ["example.org"]},
    }
    servers = [f"{view(case, edge)['nginx']['address']}:885" for edge in ("msk-edge1", "spb-edge1")]
    assert case.platform_views["acme"]["name_servers"] == servers
    del case.platform["platform_dns"]
    case.platform["platform_acme"] = {}
    edge = view(case, "spb-edge1")["certificates"][1]
    assert edge["replaced_on_host"]
    assert edge["subject_alt_names"] == ["DNS:shop.example.org", "DNS:users.example.org"]


def test_cdn(case):
    assert view(case, "spb-edge1")["nginx"]["cdn"] is None
    assert case.platform_views["cdn_purge"] == []
    case.platform["platform_cdn"] = {
        "networks": ["192.0.2.0/24", "2001:db8::/32"],
        "allow": ["198.51.100.7/32"],
        "purge": ["files/purge"],
    }
    cdn = view(case, "spb-edge1")["nginx"]["cdn"]
    assert (cdn["networks"], cdn["client_header"]) == (["192.0.2.0/24", "2001:db8::/32"], "X-Forwarded-For")
    # Prometheus probes the edges.
    assert cdn["allow"][:3] == ["198.51.100.7/32", "10.1.0.11", "fd01::11"]
    assert case.platform_views["cdn_purge"] == ["files/purge"]


def test_a_public_name_too_long_for_a_common_name_is_still_covered(case):
    long = "a" * 60 + ".shop.example.org"
    case.platform["platform_public_names"] = [long, "shop.example.org"]
    edge = view(case, "msk-edge1")["certificates"][1]
    assert edge["common_name"] == "shop.example.org"
    assert edge["subject_alt_names"][0] == f"DNS:{long}"


# Services


def test_services_come_in_start_order(case):
    case.services = dict(reversed(case.services.items()))
    assert [item["name"] for item in view(case, "msk-app1")["services"]] == ["digest", "users", "order-mail"]


def test_manager_is_handed_through(case):
    case.services["users"]["manager"] = "supervisord"
    assert service(case, "msk-app1", "users")["manager"] == "supervisord"


def test_hosts_without_services(case):
    assert view(case, "msk-edge1")["services"] == []


def test_service_view(case):
    found = service(case, "spb-app1", "order-mail")
    assert found | {"environment": None, "interface": None} == {
        "name": "order-mail",
        "interface": None,
        "user": "svc-order-mail",
        "unit": "order-mail",
        "bind": "127.0.0.1",
        "port": 5020,
        "instances": 1,
        "spare_port": 5021,
        "boot_after": ["haproxy.service", "nginx.service"],
        "autoscale": None,
        "wsgi": "order_mail.wsgi:app",
        "command": None,
        "release_of": None,
        "schedule": None,
        "lease": None,
        "threads": 8,
        "restart": "always",
        "manager": "systemd",
        "limits": {"memory": None, "cpu": None, "tasks": None},
        "logging": {"max_size": "32M", "max_file": 5},
        "environment": None,
        "default_environment": {},
        "env_files": ["/project/common.env"],
        "secrets": [
            {"name": "jwt_public", "path": "services/users/jwt_key", "kind": "ec-p256", "public": True},
            {
                "name": "session_key",
                "path": "services/order-mail/session_key",
                "kind": "random",
                "public": False,
            },
            token("internal_token", "order-mail"),
            token("internal_token_users", "users"),
        ],
        "volumes": ["/srv/branding:/branding:ro"],
        "packages": [],
        "working_dir": None,
        "writable": [],
        "jit": False,
        "whole_proc": False,
        "canary": None,
        "health": "/health/ready",
        "health_host": "shop.example.org",
        "depends_on": ["users"],
        "database": None,
    }
    assert found["environment"] == {
        "SERVICE_NAME": "order-mail",
        "HOST_NAME": "spb-app1",
        "SITE": "spb",
        "PLATFORM": "trial",
        "USERS_URL": "http://127.0.0.2:5000",
        "LOG_LEVEL": "info",
        "RETRIES": "3",
        "DEBUG": "false",
    }


def test_connection_urls_refer_to_their_passwords(case):
    case.services["users"]["valkey"] = True
    found = service(case, "msk-app1", "users")["default_environment"]
    database, cache = (urlsplit(found[name]) for name in ("DATABASE_URL", "CACHE_URL"))
    assert (database.scheme, database.netloc, database.path) == (
        "postgresql",
        "users:${secret:database_password}@",
        "/users",
    )
    query = dict(parse_qsl(database.query))
    assert (query["host"], query["port"]) == ("10.1.0.31,10.2.0.31", "5432,5432")
    assert (query["sslmode"], query["target_session_attrs"]) == ("verify-full", "read-write")
    assert cache.netloc == "users:${secret:valkey_password}@msk-data1.example.org:6379"


def test_a_local_port_leads_to_the_database(case):
    assert view(case, "msk-app1")["haproxy"]["postgres"] is None
    assert case.platform_views["postgres"]["balancers"] == []
    case.services["users"]["database"]["local_port"] = True
    found = service(case, "msk-app1", "users")
    names = "DATABASE_URL", "DATABASE_READ_URL"
    urls = [urlsplit(found["default_environment"][name]) for name in names]
    account = "users:${secret:database_password}"
    assert [url.netloc for url in urls] == [f"{account}@127.0.0.1:6432", f"{account}@127.0.0.1:6433"]
    assert dict(parse_qsl(urls[0].query)) == {
        "sslmode": "verify-full",
        "sslrootcert": "/etc/tandem/tls/ca.pem",
        "application_name": "users",
    }
    assert urlsplit(found["database"]["owner_url"]).username == "users_owner"
    assert "DATABASE_READ_URL" not in service(case, "msk-app1", "digest")["default_environment"]
    balancer = {"component": "haproxy", "host": "msk-app1", "address": "10.1.0.21"}
    assert case.platform_views["postgres"]["balancers"][0] == balancer
    ports = view(case, "spb-app1")["haproxy"]["postgres"]
    assert (ports["port"], ports["read_port"]) == (6432, 6433)
    assert [node["certificate_name"] for node in ports["nodes"]] == [
        "postgres.spb-data1",
        "postgres.msk-data1",
    ]
    # Length, protocol 3.0, then names and values that end with null bytes.
    message = bytes.fromhex(ports["startup"])
    assert (int.from_bytes(message[:4]), message[4:8]) == (len(message), b"\0\3\0\0")
    assert message[8:].startswith(b"user\0tandem_haproxy\0") and message.endswith(b"haproxy\0\0")


def test_the_databases_certificate_is_valid_for_local_ports(case):
    names = {item["name"]: item["subject_alt_names"] for item in view(case, "msk-data1")["certificates"]}
    assert {"DNS:localhost", "IP:127.0.0.1"} <= set(names["postgres"])
    assert not any("DNS:localhost" in found for name, found in names.items() if name != "postgres")


@pytest.mark.parametrize(
    ("key", "value", "same"),
    [
        ("limits", {"memory": "64M"}, True),
        ("environment", {"LEVEL": "debug"}, True),
        ("routes", ["/other/"], False),
        ("instances", 3, False),
        ("port", 5100, False),
    ],
)
def test_interface_changes_with_what_configures_other_components(case, key, value, same):
    before = service(case, "msk-app1", "users")["interface"]
    case.services["users"][key] = value
    assert (service(case, "msk-app1", "users")["interface"] == before) is same


def token(credential, called):
    return {
        "name": credential,
        "path": f"services/{called}/internal_token",
        "kind": "random",
        "public": False,
    }


def test_only_callers_get_the_internal_token_of_a_service(case):
    case.services["digest"]["calls"] = ["order-mail"]
    found = {
        item["name"]: [secret for secret in item["secrets"] if secret["name"].startswith("internal_token")]
        for item in view(case, "msk-app1")["services"]
    }
    assert found == {
        "users": [token("internal_token", "users")],
        "order-mail": [token("internal_token", "order-mail"), token("internal_token_users", "users")],
        "digest": [token("internal_token_order_mail", "order-mail")],
    }


def test_dependencies_on_other_hosts_are_no_units(case):
    case.groups["mailers"] = ["msk-app1"]
    case.services["users"]["hosts"] = "mailers"
    assert service(case, "spb-app1", "order-mail")["depends_on"] == []
    assert service(case, "msk-app1", "order-mail")["depends_on"] == ["users"]


def test_database_of_a_service(case):
    found = service(case, "spb-app1", "users")
    database = found["database"]
    rest = (
        "sslmode=verify-full sslrootcert=/etc/tandem/tls/ca.pem target_session_attrs={} connect_timeout=2 "
        "tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1 keepalives_count=2 application_name={}"
    )
    start = "host=10.2.0.31,10.1.0.31 port=5432,5432 dbname=users user={} "
    assert database["dsn"] == start.format("users") + rest.format("read-write", "users")
    assert database["read_dsn"] == start.format("users") + rest.format("any", "users")
    assert database["owner_dsn"] == start.format("users_owner") + rest.format("read-write", "users-migrate")
    assert (database["owner"], database["runtime"]) == ("users_owner", "users")
    assert database["migrate"] == ["users", "migrate"]
    assert database["init"] == ["/project/sql/users.sql"]
    assert found["environment"]["DATABASE_DSN"] == database["dsn"]
    assert found["environment"]["DATABASE_READ_DSN"] == database["read_dsn"]
    assert found["environment"]["DATABASE_POOL"] == "5"


def test_own_site_is_first_in_both_directions(case):
    assert service(case, "msk-app1", "users")["database"]["dsn"].startswith("host=10.1.0.31,10.2.0.31 ")
    assert service(case, "spb-app1", "users")["database"]["dsn"].startswith("host=10.2.0.31,10.1.0.31 ")


def test_no_password_is_derived(case):
    assert "password" not in json.dumps(case.platform_views).replace("${secret:database_password}", "")


def test_apps(case):
    case.services["digest"]["app"] = "dist/digest-1.2-py3-none-any.whl"
    case.services["clock"] = {"app": "clock==1", "hosts": "app", "command": ["clock"]}
    case.files["/project/dist/digest-1.2-py3-none-any.whl"] = ""
    assert [
        (item["service"], item["source_kind"], item["source"]) for item in case.platform_views["apps"]
    ] == [
        ("users", "folder", "/project/apps/users"),
        ("order-mail", "folder", "/project/apps/order_mail"),
        ("digest", "wheel", "/project/dist/digest-1.2-py3-none-any.whl"),
        ("clock", "requirement", "/project/clock==1"),
    ]
    assert {item["python"] for item in case.platform_views["apps"]} == {"3.13"}


# Postgres


def test_postgres(case):
    postgres = case.platform_views["postgres"]
    assert postgres["monitor"] == {
        "host": "wit1",
        "name": "wit1",
        "address": "10.3.0.11",
        "site": "wit",
        "port": 5431,
    }
    assert [(node["host"], node["site"], node["port"]) for node in postgres["nodes"]] == [
        ("msk-data1", "msk", 5432),
        ("spb-data1", "spb", 5432),
    ]
    assert postgres["networks"]["msk"] == ["10.1.0.0/24", "fd01::/64"]
    assert postgres["parameters"] == {"max_connections": "100", **ARCHIVE_SETTINGS}
    assert (postgres["version"], postgres["failover_version"]) == (17, "2.2")
    assert postgres["databases"][0] == {
        "name": "users",
        "owner": "users_owner",
        "runtime": "users",
        "extensions": [],
        "init": ["/project/sql/users.sql"],
        "clients": ["10.1.0.21/32", "10.2.0.21/32"],
        "connection_limit": 5 * 2 * 2 + 2,
    }


def test_backups_are_kept_on_two_sites(case):
    case.platform["platform_backups"] = {"keep_full": 4}
    assert case.platform_views["backups"] == {
        "nodes": ["msk-data1", "spb-data1"],
        "repositories": ["wit1", "spb-data1"],
        "time": "02:00",
        "keep_full": 4,
    }


def test_the_hosts_with_backups_copy_them_into_an_s3_store(case):
    views = case.platform_views
    assert {host["backup_copy"] for host in views["views"].values()} == {None}
    assert views["provided_secrets"] == {}
    store = {"endpoint": "https://s3.example.org", "bucket": "copies", "access_key_id": "A", "max_upload": 5}
    case.platform["platform_backups"] = {"s3": store}
    views = case.platform_views
    copying = {name: host["backup_copy"] for name, host in views["views"].items() if host["backup_copy"]}
    assert set(copying) == {"wit1", "spb-data1"}
    assert copying["wit1"] == {
        **store,
        "region": "us-east-1",
        "ca": "",
        "folder": case.platform["platform_name"],
        "secret": "services/platform_backups/s3_secret_key",
        "hosts": ["wit1", "spb-data1"],
    }
    assert {"name": copying["wit1"]["secret"], "kind": "provided"} in views["secrets"]
    assert views["provided_secrets"]["platform_backups"]["secrets"][0]["name"] == "s3_secret_key"
    assert [path for path in views["prometheus"]["rule_files"] if path.endswith("/backup_copy.yml")]


@pytest.mark.parametrize("time", ["2:00", "24:00", "02:60", 120])
def test_a_wrong_time_of_the_backups_is_refused(case, time):
    case.platform["platform_backups"] = {"time": time}
    assert [problem.where for problem in case.problems] == ["platform_backups.time"]


def test_volumes_are_backed_up_where_the_database_is(case):
    case.services["order-mail"]["volumes"].append("/srv/mails:/mails:rw,backup")
    views = {host: views["restic"] for host, views in case.platform_views["views"].items()}
    assert views["spb-app1"] == {
        "folders": ["/srv/mails"],
        "repositories": ["wit1", "spb-data1"],
        "clients": [],
        "time": "02:00",
        "keep_days": 14,
    }
    clients = {host: view["clients"] for host, view in views.items() if view["clients"]}
    assert clients == {host: ["msk-app1", "spb-app1"] for host in ("spb-data1", "wit1")}
    assert "restic" in [item["name"] for item in view(case, "wit1")["certificates"]]


def test_a_volume_is_named_by_the_path_of_its_service(case):
    case.services["order-mail"]["volumes"] = ["/srv/mails:/mails:rw,backup", "/srv/other:/other:rw"]
    case.services["users"]["volumes"] = ["/srv:/srv:ro"]
    volumes = case.platform_views["volumes"]
    assert sorted(volumes) == ["order-mail:/mails", "order-mail:/srv/mails"]
    found = volumes["order-mail:/mails"]
    assert found["folder"] == "/srv/mails"
    assert sorted(found["hosts"]) == ["msk-app1", "spb-app1"]
    assert found["hosts"]["msk-app1"] == ["users", "order-mail"]


def test_only_the_interface_of_a_service_tells_that_its_volume_is_backed_up(case):
    before = view(case, "msk-app1")["services"]
    case.services["order-mail"]["volumes"] = ["/srv/branding:/branding:ro,backup"]
    after = view(case, "msk-app1")["services"]
    assert [was["interface"] == now["interface"] for was, now in zip(before, after, strict=True)].count(
        False
    ) == 1
    assert [{**item, "interface": ""} for item in after] == [{**item, "interface": ""} for item in before]


def test_parameters(case):
    """Each tool has its own words for true and false."""
    case.platform["platform_postgres"]["parameters"] |= {"jit": False, "random_page_cost": 1.1}
    case.platform["platform_rabbitmq"] = {"parameters": {"channel_max": 100, "reverse_dns_lookups": False}}
    case.platform["platform_valkey"] = {"parameters": {"maxmemory": "1gb", "lazyfree-lazy-expire": True}}
    views = case.platform_views
    assert views["postgres"]["parameters"] == ARCHIVE_SETTINGS | {
        "max_connections": "100",
        "jit": "off",
        "random_page_cost": "1.1",
    }
    assert views["rabbitmq"]["parameters"] == {"channel_max": "100", "reverse_dns_lookups": "false"}
    assert views["valkey"]["parameters"] == {"maxmemory": "1gb", "lazyfree-lazy-expire": "yes"}


def test_former_keys_of_postgres(case):
    """Older inventories have some parameters beside `parameters`, which wins."""
    case.platform["platform_postgres"] = {
        "max_connections": 200,
        "shared_buffers": "1GB",
        "parameters": {"shared_buffers": "2GB"},
    }
    parameters = case.platform_views["postgres"]["parameters"]
    assert parameters == ARCHIVE_SETTINGS | {"max_connections": "200", "shared_buffers": "2GB"}


# HAProxy and NGINX


def test_router(case):
    router = view(case, "spb-edge1")["haproxy"]["router"]
    assert (router["address"], router["port"], router["ingress_address"]) == ("127.0.0.1", 8080, None)
    assert router["services"] == [
        {
            "name": name,
            "routes": routes,
            "hostnames": [],
            "redirect_from": [],
            "redirect_to": "shop.example.org",
            "strip_prefix": False,
            "ingress": "nginx",
            "servers": [server("spb-app1", "10.2.0.21", True), server("msk-app1", "10.1.0.21", False)],
            "health": "/health/ready",
            "max_bytes": None,
            "idle_timeout_s": None,
        }
        for name, routes in (("users", ["/users/"]), ("order-mail", ["/mails", "/mails/sent/"]))
    ]
    assert router["gateway"] == {
        "tokens": None,
        "limits": {"address": None, "subject": None},
        "clients": [],
    }
    assert view(case, "spb-edge1")["haproxy"]["balancer"] is None


def test_gateway(case):
    case.platform["platform_gateway"] = {
        "tokens": {"keys_of": "users/jwt_key", "issuer": "trial-users", "audience": "trial-shop"},
        "limits": {"address": {"requests": 300, "per": 10}},
        "clients": {"partner-b": {"requests": 50, "per": 1}, "partner-a": {"requests": 20, "per": 10}},
    }
    assert view(case, "msk-edge1")["haproxy"]["router"]["gateway"] == {
        "tokens": {
            "issuer": "trial-users",
            "audience": "trial-shop",
            "secrets": ["services/users/jwt_key"],
        },
        "limits": {"address": {"requests": 300, "per": 10}, "subject": None},
        "clients": [
            {"name": "partner-a", "secret": "gateway/clients/partner-a", "requests": 20, "per": 10},
            {"name": "partner-b", "secret": "gateway/clients/partner-b", "requests": 50, "per": 1},
        ],
    }


def test_api_clients(case):
    assert case.platform_views["api_clients"] == []
    case.platform["platform_gateway"] = {"clients": {"partner": {"requests": 50, "per": 1}}}
    assert case.platform_views["api_clients"] == [
        {"name": "partner", "secret": "gateway/clients/partner", "requests": 50, "per": 1}
    ]


def test_the_key_of_the_gateway_is_the_one_that_the_service_signs_with(case):
    case.platform["platform_gateway"] = {
        "tokens": {"keys_of": "users/jwt_key", "issuer": "trial-users", "audience": "trial-shop"}
    }
    (path,) = view(case, "msk-edge1")["haproxy"]["router"]["gateway"]["tokens"]["secrets"]
    assert path in [secret["path"] for secret in service(case, "msk-app1", "users")["secrets"]]


def test_balancer(case):
    balancer = view(case, "msk-app1")["haproxy"]["balancer"]
    assert (balancer["address"], balancer["port"]) == ("10.1.0.21", 7443)
    assert balancer["edges"] == ["msk-edge1", "spb-edge1"]
    assert balancer["services"] == [
        {
            "name": "users",
            "port": 5000,
            "instances": 2,
            "always": 2,
            "spare_port": None,
            "threads": 8,
            "concurrency": None,
            "idle_timeout_s": None,
            "health": "/health/ready",
            "health_host": "shop.example.org",
            "callers": ["msk-edge1", "spb-edge1", "msk-app1", "spb-app1"],
        },
        {
            "name": "order-mail",
            "port": 5020,
            "instances": 1,
            "always": 1,
            "spare_port": 5021,
            "threads": 8,
            "concurrency": None,
            "idle_timeout_s": None,
            "health": "/health/ready",
            "health_host": "shop.example.org",
            "callers": ["msk-edge1", "spb-edge1"],
        },
    ]


def test_health_by_tcp_and_the_host_name_of_health_checks(case):
    case.services["users"] |= {"health": "tcp", "hostnames": ["users.example.org"]}
    case.services["order-mail"]["routes"] = []
    services = {item["name"]: item for item in view(case, "msk-app1")["haproxy"]["balancer"]["services"]}
    assert (services["users"]["health"], services["users"]["health_host"]) == ("tcp", "users.example.org")
    assert services["order-mail"]["health_host"] == "order-mail"


def test_redirects_between_host_names_and_stripped_prefixes(case):
    case.services["users"] |= {"hostnames": ["users.example.org"], "redirect_from": ["www.users.example.org"]}
    case.services["order-mail"] |= {"redirect_from": ["old.example.org"], "strip_prefix": True}
    edge = view(case, "msk-edge1")
    services = {item["name"]: item for item in edge["haproxy"]["router"]["services"]}
    assert services["users"]["redirect_to"] == "users.example.org"
    assert (services["order-mail"]["redirect_to"], services["order-mail"]["strip_prefix"]) == (
        "shop.example.org",
        True,
    )
    certificate = next(item for item in edge["certificates"] if item["name"] == "edge")
    assert {"DNS:www.users.example.org", "DNS:old.example.org"} <= set(certificate["subject_alt_names"])
    redirected = {"match": "/", "cached": None, "max_bytes": None}
    hosts = {item["name"]: item["locations"] for item in edge["nginx"]["virtual_hosts"]}
    assert hosts["old.example.org"] == hosts["www.users.example.org"] == [redirected]


def test_without_observers_nothing_shows_metrics(case):
    assert view(case, "msk-app1")["haproxy"]["metrics"] is None
    assert view(case, "msk-app1")["exporter"] is None


def test_exporters(case):
    case.was_deployed()
    case.groups["obs"] = ["wit1"]
    witness, app = view(case, "wit1")["exporter"], view(case, "msk-app1")["exporter"]
    assert app == {
        "address": "10.1.0.21",
        "scrapers": ["metrics.wit1"],
        "balancer_port": 8405,
        "monitor_port": 0,
        "postgres_node": False,
        "rabbitmq_node": False,
        "forwards": {},
        "databases": {},
    }
    assert (witness["balancer_port"], witness["monitor_port"], witness["rabbitmq_node"]) == (0, 5431, True)
    assert witness["forwards"] == {"rabbitmq": 15692}
    assert view(case, "spb-data1")["exporter"]["postgres_node"] is True
    assert "dbname=users" in witness["databases"]["users"]
    assert not set(witness["databases"]["users"].replace("=", " ").split()) & {"user", "sslmode", "password"}
    assert case.platform_views["postgres"]["observers"] == [
        {"component": "platform-exporter", "host": "wit1", "address": "10.3.0.11"}
    ]


def test_allowed_clients(case):
    assert not any(
        names
        for component, listeners in case.platform_views["allowed_clients"].items()
        for names in listeners.values()
        if component != "pgbackrest"
    )
    case.groups["obs"] = ["msk-data1", "wit1"]
    found, scrapers = case.platform_views["allowed_clients"], ["metrics.msk-data1", "metrics.wit1"]
    assert found["exporters"] == {"node": scrapers, "postgres": scrapers, "nginx": scrapers}
    assert found["prometheus"]["web"] == [*scrapers, "grafana.msk-data1", "grafana.wit1"]
    peers = ["alertmanager.msk-data1", "alertmanager.wit1"]
    assert found["alertmanager"] == {"web": [*scrapers, *peers], "cluster": peers}


def test_every_allowed_client_has_a_certificate(case):
    case.groups["obs"] = ["msk-data1", "wit1"]
    views = case.platform_views
    issued = {
        name.removeprefix("DNS:")
        for host in views["views"].values()
        for item in host["certificates"]
        for name in item["subject_alt_names"]
    }
    allowed = [name for one in views["allowed_clients"].values() for names in one.values() for name in names]
    assert allowed
    assert set(allowed) <= issued


def test_metrics_of_instances(case):
    case.groups["obs"] = ["wit1"]
    metrics = view(case, "msk-app1")["haproxy"]["metrics"]
    assert (metrics["address"], metrics["port"]) == ("10.1.0.21", 8405)
    assert metrics["scrapers"] == ["metrics.wit1"]
    found = {row["path"]: (row["instance_port"], row["socket"]) for row in metrics["instances"]}
    assert found["/service/users/1"] == (5000, None)
    assert found["/service/users/2"] == (5001, None)
    assert view(case, "msk-edge1")["haproxy"]["metrics"]["instances"] == []
    assert view(case, "msk-data1")["haproxy"]["metrics"] is None


def test_callers_without_routes_are_only_the_callers_hosts(case):
    case.services["users"]["routes"] = []
    case.groups["mailers"] = ["spb-app1"]
    case.services["order-mail"]["hosts"] = "mailers"
    balancer = view(case, "msk-app1")["haproxy"]["balancer"]
    assert [item["callers"] for item in balancer["services"]] == [["spb-app1"]]


def test_listeners_are_where_callers_run(case):
    assert view(case, "spb-app1")["haproxy"]["listeners"] == [
        {
            "service": "users",
            "address": "127.0.0.2",
            "port": 5000,
            "servers": [
                server("spb-app1", "10.2.0.21", True, own=True),
                server("msk-app1", "10.1.0.21", False),
            ],
            "idle_timeout_s": None,
        }
    ]
    assert view(case, "msk-edge1")["haproxy"]["listeners"] == []
    case.services["order-mail"]["calls"] = []
    assert view(case, "spb-app1")["haproxy"]["listeners"] == []


def test_ingress_haproxy(case):
    case.services["order-mail"]["ingress"] = "haproxy"
    case.hosts["msk-edge1"]["platform_ingress_haproxy_address"] = "10.1.0.111"
    case.hosts["spb-edge1"]["platform_ingress_haproxy_address"] = "10.2.0.111"
    router = view(case, "msk-edge1")["haproxy"]["router"]
    assert router["ingress_address"] == "10.1.0.111"
    assert [item["ingress"] for item in router["services"]] == ["nginx", "haproxy"]
    assert smoke_urls(case, "msk-edge1") == [
        ("10.1.0.11", "shop.example.org/users/"),
        ("10.1.0.111", "shop.example.org/mails"),
        ("10.1.0.111", "shop.example.org/mails/sent/"),
    ]


def test_nginx(case):
    assert view(case, "msk-edge1")["nginx"] == {
        "address": "10.1.0.11",
        "address6": "fd01::11",
        "public_address": None,
        "public_names": ["shop.example.org"],
        "http_port": 80,
        "https_port": 443,
        "upstream": "127.0.0.1:8080",
        "certificate": "edge",
        "locations": [{"match": "/", "cached": None, "max_bytes": None}],
        "files": [],
        "routes": [
            {"pattern": "^/mails(/|$)", "maintenance": "order-mail"},
            {"pattern": "^/users/", "maintenance": "users"},
            {"pattern": "^/mails/sent/", "maintenance": "order-mail"},
        ],
        "error_pages": {},
        "uploads": [],
        "longest_silence_s": 3600,
        "cdn": None,
        "directives": {},
        "virtual_hosts": [],
        "virtual_addresses": [],
        "site_checks": False,
        "certificate_delay_s": 15,
        "sites": {},
    }
    assert view(case, "spb-edge1")["nginx"]["certificate_delay_s"] == 75
    assert view(case, "msk-app1")["nginx"] is None


def test_directives_of_nginx(case):
    """With or without the semicolon, which a quoted value may have, too."""
    lines = ["client_max_body_size 20m", 'add_header X-Note "a; {b}" always;']
    case.platform["platform_nginx"] = {"server": lines}
    assert view(case, "msk-edge1")["nginx"]["directives"] == {
        "server": ["client_max_body_size 20m;", 'add_header X-Note "a; {b}" always;']
    }


def locations(case):
    return [(item["match"], item["cached"]) for item in view(case, "msk-edge1")["nginx"]["locations"]]


def test_cached_paths_are_locations(case):
    case.services["users"]["cache"] = ["/users/faces/"]
    case.services["order-mail"]["cache"] = ["/mails/sent"]
    assert locations(case) == [
        ("/", None),
        ("= /mails/sent", "order-mail"),
        ("/mails/sent/", "order-mail"),
        ("/users/faces/", "users"),
    ]


def test_routes_of_others_below_a_cached_path_are_not_cached(case):
    case.services["users"] |= {"routes": ["/", "/users/"], "cache": ["/"]}
    assert locations(case) == [
        ("/", "users"),
        ("= /mails", None),
        ("/mails/", None),
        ("/mails/sent/", None),
    ]
    case.services["order-mail"]["cache"] = ["/mails/sent/"]
    assert locations(case)[-1] == ("/mails/sent/", "order-mail")


def test_routes_of_the_other_ingress_are_no_locations(case):
    case.services["users"] |= {"routes": ["/"], "cache": ["/"]}
    case.services["order-mail"]["ingress"] = "haproxy"
    case.hosts["msk-edge1"]["platform_ingress_haproxy_address"] = "10.1.0.111"
    case.hosts["spb-edge1"]["platform_ingress_haproxy_address"] = "10.2.0.111"
    assert locations(case) == [("/", "users")]


def sizes(case):
    found = view(case, "msk-edge1")["nginx"]["locations"]
    return [(item["match"], item["cached"], item["max_bytes"]) for item in found]


def test_the_size_of_requests_is_that_of_the_longest_route(case):
    case.services["users"] |= {"routes": ["/"], "cache": ["/faces/"], "requests": {"max_size": "200M"}}
    assert sizes(case) == [
        ("/", None, 200 * 1024**2),
        ("/faces/", "users", 200 * 1024**2),
        ("= /mails", None, None),
        ("/mails/", None, None),
        ("/mails/sent/", None, None),
    ]
    case.services["users"] |= {"routes": ["/", "/users/"], "cache": ["/"]}
    case.services["order-mail"]["requests"] = {"max_size": "2K"}
    assert sizes(case) == [
        ("/", "users", 200 * 1024**2),
        ("= /mails", None, 2048),
        ("/mails/", None, 2048),
        ("/mails/sent/", None, 2048),
        ("/users/", "users", 200 * 1024**2),
    ]


def test_limits_of_requests(case):
    """The edges wait for as long as the slowest service may take."""
    case.services["users"]["requests"] = {"idle_timeout": "2h", "max_size": "1G"}
    command = {"command": ["mails"], "requests": {"concurrency": 100, "idle_timeout": "5min"}}
    case.services["order-mail"] |= command
    case.services["order-mail"].pop("wsgi", None)
    router = view(case, "msk-edge1")["haproxy"]["router"]["services"]
    assert [(item["max_bytes"], item["idle_timeout_s"]) for item in router] == [(1024**3, 7200), (None, 300)]
    balancer = view(case, "msk-app1")["haproxy"]["balancer"]["services"]
    assert [(item["concurrency"], item["idle_timeout_s"]) for item in balancer] == [(None, 7200), (100, 300)]
    assert view(case, "msk-edge1")["nginx"]["longest_silence_s"] == 7200


@pytest.mark.parametrize(
    ("limits", "key", "text"),
    [
        ({"concurrency": 4}, "concurrency", "gunicorn's threads"),
        ({"idle_timeout": "5s"}, "idle_timeout", "too short"),
        ({"idle_timeout": 300}, "idle_timeout", "not a time span"),
        ({"max_size": "20MB"}, "max_size", "not a size"),
    ],
)
def test_wrong_limits_of_requests(case, limits, key, text):
    case.services["users"]["requests"] = limits
    (problem,) = case.problems
    assert problem.where == f"services.users.requests.{key}" and text in str(problem)


def smoke_urls(case, host):
    requests = [item for item in case.platform_views["smoke_requests"] if item["host"] == host]
    return [(item["address"], item["name"] + item["path"]) for item in requests]


def test_services_with_hostnames(case):
    case.services["users"] |= {"routes": ["/"], "cache": ["/"]}
    case.services["order-mail"] |= {"routes": ["/"], "hostnames": ["mail.example.org", "post.example.org"]}
    views = view(case, "spb-edge1")
    shared, own = views["haproxy"]["router"]["services"]
    assert (shared["hostnames"], own["hostnames"]) == ([], ["mail.example.org", "post.example.org"])
    assert views["nginx"]["public_names"] == ["shop.example.org"]
    assert locations(case) == [("/", "users")]
    assert views["nginx"]["virtual_hosts"] == [
        {"name": name, "locations": [{"match": "/", "cached": None, "max_bytes": None}], "files": []}
        | {"routes": [{"pattern": "^/", "maintenance": "order-mail"}]}
        for name in ("mail.example.org", "post.example.org")
    ]
    assert views["certificates"][1]["subject_alt_names"] == [
        *("DNS:shop.example.org", "DNS:mail.example.org", "DNS:post.example.org"),
    ]
    assert smoke_urls(case, "spb-edge1") == [
        ("10.2.0.11", "shop.example.org/"),
        ("10.2.0.11", "mail.example.org/"),
        ("10.2.0.11", "post.example.org/"),
    ]


def test_smoke_requests_of_all_edges(case):
    assert [item["host"] for item in case.platform_views["smoke_requests"]] == ["msk-edge1"] * 3 + [
        "spb-edge1"
    ] * 3


def test_hosts_of_several_classes(case):
    case.was_deployed()
    case.hosts.clear()
    for group in case.groups.values():
        group.clear()
    case.add_host("msk1", "msk", "10.1.0.1", "edge", "app", "data", "obs")
    case.add_host("spb1", "spb", "10.2.0.1", "edge", "app", "data", "obs")
    case.add_host("wit1", "wit", "10.3.0.1", "witness", "obs")
    platform = case.platform_views
    assert platform["hosts"]["msk1"]["classes"] == ["edge", "app", "data", "obs"]
    one = platform["views"]["msk1"]
    assert (
        one["haproxy"]["router"]
        and one["haproxy"]["balancer"]
        and one["haproxy"]["listeners"]
        and one["nginx"]
    )
    observed = ["metrics", "platform-exporter", "journal-upload", "alertmanager", "victoria-logs", "grafana"]
    assert sorted(item["name"] for item in one["certificates"]) == sorted(
        ["haproxy", "pgbackrest", "postgres", "rabbitmq", "valkey", *observed, "edge"]
    )
    assert sorted(item["name"] for item in platform["views"]["wit1"]["certificates"]) == sorted(
        ["pgbackrest", "postgres", "rabbitmq", *observed]
    )
    assert platform["postgres"]["databases"][0]["clients"] == ["10.1.0.1/32", "10.2.0.1/32"]
