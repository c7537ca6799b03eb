"""What must be refused: one case per rule, with the key, a part of what is wrong, and a part of the fix."""

import pytest

CASES = {}


def case_of(where, what="", fix=""):
    """Register a change to the sound inventory that must give exactly one problem."""

    def register(change):
        assert change.__name__ not in CASES
        CASES[change.__name__] = (change, where, what, fix)
        return change

    return register


def entry(name, where, what, fix, **keys):
    """Register a change of some keys of service users."""

    def change(case):
        case.services["users"] |= keys

    change.__name__ = name
    case_of(where, what, fix)(change)


def variable(name, where, what, fix, **keys):
    """Register a change of some of the platform's variables."""

    def change(case):
        case.platform |= keys

    change.__name__ = name
    case_of(where, what, fix)(change)


# The copy of the backups

S3 = {"endpoint": "https://s3.example.org", "bucket": "copies", "access_key_id": "A"}


def s3(name, key, what, fix, value):
    """Register a value of a key of the S3 store."""
    variable(name, f"platform_backups.s3.{key}", what, fix, platform_backups={"s3": {**S3, key: value}})


s3("s3_without_tls", "endpoint", "not the address", "https://", "http://s3.example.org")
s3("s3_with_a_path", "endpoint", "not the address", "without the bucket", "https://s3.example.org/copies")
s3("s3_wrong_bucket", "bucket", "not the name of a bucket", "a-z", "Copies")
s3("s3_key_with_a_space", "access_key_id", "has spaces", "provider", "A B")
s3("s3_ca_that_is_not_there", "ca", "does not exist", "put the file there", "none.pem")
s3("s3_secret_in_the_inventory", "secret_key", "unknown key", "remove it", "x")

# Unknown keys and wrong types

entry("unknown_key", "services.users.prot", "unknown key", "write port", prot=1)
entry("unknown_key_far_from_all", "services.users.zzz", "unknown key", "app, autoscale", zzz=1)
entry(
    "unknown_nested_key",
    "services.users.limits.memroy",
    "unknown key",
    "write memory",
    limits={"memroy": "1G"},
)
entry(
    "unknown_key_of_a_secret",
    "services.users.secrets[1].knd",
    "unknown key",
    "write kind",
    secrets=["session_key", {"name": "jwt_key", "knd": "ec-p256"}],
)
variable(
    "unknown_variable",
    "platform_pubic_names",
    "unknown key",
    "write platform_public_names",
    platform_pubic_names=[],
)
variable(
    "unknown_key_of_a_site",
    "platform_sites.msk.network",
    "unknown key",
    "write networks",
    platform_sites={"msk": {"networks": ["10.1.0.0/24"], "network": "10.1.0.0/24"}},
)
variable(
    "unknown_key_of_postgres",
    "platform_postgres.paramters",
    "unknown key",
    "write parameters",
    platform_postgres={"paramters": {}},
)
entry(
    "text_for_a_number",
    "services.users.instances",
    '"2" is not a whole number',
    "without quotes",
    instances="2",
)
entry("boolean_for_a_number", "services.users.instances", "true is not", "whole number", instances=True)
entry("text_for_a_list", "services.users.routes", "is not a list", "as in [a, b]", routes="/users/")
entry("list_for_a_mapping", "services.users.limits", "is not a mapping", "mapping", limits=["256M"])
entry("number_for_text", "services.users.wsgi", "5 is not text", "quote it", wsgi=5)
entry(
    "not_one_of", "services.users.ingress", '"apache" is not known', "'nginx' or 'haproxy'", ingress="apache"
)
variable(
    "version_without_quotes",
    "platform_postgres.failover_version",
    "2.2 is not text",
    "quote",
    platform_postgres={"failover_version": 2.2},
)
variable("name_missing", "platform_name", "is not text", "text", platform_name=None)


@case_of("services.digest.app", "is missing", "add it, as in app: apps/users")
def app_missing(case):
    del case.services["digest"]["app"]


@case_of("platform_secrets_dir", "is missing", 'platform_secrets_dir: "{{ inventory_dir }}/.secrets"')
def variable_missing(case):
    del case.platform["platform_secrets_dir"]


@case_of("platform_sites.msk.networks", "is missing", "networks: [192.0.2.0/24]")
def networks_missing(case):
    del case.platform["platform_sites"]["msk"]["networks"]


@case_of("services.users.secrets[1].name", "is missing", "name: session_key")
def secret_without_name(case):
    del case.services["users"]["secrets"][1]["name"]
    del case.services["order-mail"]["secrets"]


@case_of("services.digest", "is not a mapping", "mapping")
def entry_without_keys(case):
    case.services["digest"] = None


@case_of("services", "is not a mapping", "mapping")
def services_as_a_list(case):
    case.services = ["users"]


@case_of("hosts.msk-app1.platform_adress", "unknown key", "write platform_address")
def unknown_host_variable(case):
    case.hosts["msk-app1"]["platform_adress"] = "10.1.0.21"


# Names


def rename(case, name):
    case.services[name] = case.services.pop("digest")


@case_of("services.daily_digest", "not a DNS label", "a-z")
def service_with_an_underscore(case):
    rename(case, "daily_digest")


@case_of("services.mail-", "not a DNS label")
def service_that_ends_with_a_dash(case):
    rename(case, "mail-")


@case_of("services.a-name-with-21-letter", "21 characters", "at most 20")
def service_with_a_long_name(case):
    rename(case, "a-name-with-21-letter")


@case_of("services.public.database", "belongs to Postgres", "give the database a name")
def service_whose_database_would_be_reserved(case):
    rename(case, "public")


@case_of("services.getty", "unit", "another name")
def service_named_like_a_unit(case):
    rename(case, "getty")


@case_of("hosts.msk_app9", "not a DNS label", "NAME.example.org")
def host_with_an_underscore(case):
    case.add_host("msk_app9", "msk", "10.1.0.29", "app")


variable(
    "build_reads_a_relative_path",
    "platform_build_reads[1]",
    "'.config/hugo' is neither a variable nor a path",
    "starts with ~/ or /",
    platform_build_reads=["MAPS_KEY", ".config/hugo"],
)
variable("build_reads_a_word", "platform_build_reads", "not a list", "list", platform_build_reads="MAPS_KEY")
variable("platform_with_a_space", "platform_name", "not a DNS label", "a-z", platform_name="my lab")
variable("domain_of_one_label", "platform_domain", "not a DNS name", "with a dot", platform_domain="local")
variable(
    "public_name_with_a_scheme",
    "platform_public_names[0]",
    "not a DNS name",
    "",
    platform_public_names=["https://x.org"],
)
variable("no_public_name", "platform_public_names", "refused", "", platform_public_names=[])
variable(
    "relative_secrets_folder",
    "platform_secrets_dir",
    "relative",
    "inventory_dir",
    platform_secrets_dir="secrets",
)

# Ports


@case_of("services.order-mail.port", "5001 overlaps 5000..5001 of service users", "from 5002 on")
def overlapping_ports(case):
    case.services["order-mail"]["port"] = 5001


entry("port_too_low", "services.users.port", "80 is refused", "1024", port=80)
entry("port_too_high", "services.users.port", "65536 is refused", "65535", port=65536)
entry(
    "last_instance_too_high", "services.users.port", "65535..65536 ends above", "fewer instances", port=65535
)
entry(
    "port_of_the_balancer",
    "services.users.port",
    "7442..7443 contains 7443, the port of HAProxy",
    "another",
    port=7442,
)
entry("port_of_the_router", "services.users.port", "8080, the port of HAProxy", "another", port=8080)
entry("port_of_the_database", "services.users.port", "5432, the port of Postgres", "another", port=5432)

# Routes and ingress


@case_of(
    "services.order-mail.routes[0]", '"/users" is already a route of service users, as "/users/"', "longest"
)
def route_claimed_twice(case):
    case.services["order-mail"]["routes"] = ["/users"]


entry(
    "route_twice_in_one_service",
    "services.users.routes[1]",
    "already a route of this service",
    "keep",
    routes=["/u", "/u/"],
)


@case_of(
    "services.order-mail.routes[0]",
    '"/" is already a route of service users, as "/" on a.example.org',
    "hostnames of its own",
)
def route_claimed_twice_on_one_hostname(case):
    case.services["users"] |= {"routes": ["/"], "hostnames": ["a.example.org"]}
    case.services["order-mail"] |= {"routes": ["/"], "hostnames": ["b.example.org", "a.example.org"]}


entry("hostname_twice", "services.users.hostnames[1]", "listed twice", "remove", hostnames=["a.org", "a.org"])
entry("hostname_with_a_port", "services.users.hostnames[0]", "not a DNS name", "", hostnames=["a.org:443"])
entry("hostname_without_routes", "services.users.hostnames", "no routes", "", hostnames=["a.org"], routes=[])
entry(
    "hostname_of_the_platform",
    "services.users.hostnames[0]",
    '"shop.example.org" is in platform_public_names',
    "without hostnames",
    hostnames=["shop.example.org"],
)
entry(
    "hostname_of_a_host",
    "services.users.hostnames[0]",
    '"wit1.example.org" is the name of host wit1',
    "only this platform's services",
    hostnames=["wit1.example.org"],
)


@case_of(
    "services.users.cache[0]", '"/mails/sent/" is served by order-mail', "name it in cache of order-mail"
)
def cached_path_of_another_service_on_one_hostname(case):
    case.services["users"] |= {
        "routes": ["/"],
        "cache": ["/mails/sent/"],
        "hostnames": ["a.example.org", "b.example.org"],
    }
    case.services["order-mail"]["hostnames"] = ["b.example.org"]


entry("route_without_slash", "services.users.routes[0]", "not a path", "/cart", routes=["users/"])
entry("route_with_a_query", "services.users.routes[0]", "not a path", "", routes=["/users/?a=b"])
entry("route_that_climbs", "services.users.routes[0]", "not a path", "", routes=["/users/../admin"])
entry(
    "route_of_the_platform",
    "services.users.routes[0]",
    "reserved for the platform",
    "",
    routes=["/.well-known/tandem/x"],
)
entry(
    "route_of_the_static_files",
    "services.users.routes[0]",
    "reserved for the platform",
    "another",
    routes=["/static"],
)
for number, path in enumerate(["/health", "/users/internal/", "/users/metrics"]):
    entry(
        f"route_that_is_not_public_{number}",
        "services.users.routes[0]",
        "never public",
        "another",
        routes=[path],
    )
entry("cached_path_without_slash", "services.users.cache[0]", "not a path", "/cart", cache=["users/"])
entry(
    "cached_path_of_no_route",
    "services.users.cache[0]",
    '"/user/" is below none of the service\'s routes (/users/)',
    "below",
    cache=["/user/"],
)
entry(
    "cached_path_above_the_route",
    "services.users.cache[0]",
    '"/users" is below none of the service\'s routes',
    "below",
    cache=["/users"],
)
entry(
    "cached_path_twice",
    "services.users.cache[1]",
    '"/users/a/" is already listed, as "/users/a"',
    "keep one",
    cache=["/users/a", "/users/a/"],
)


@case_of("services.users.cache[0]", '"/mails/sent/" is served by order-mail', "in cache of order-mail")
def cached_path_of_another_service(case):
    case.services["users"] |= {"routes": ["/"], "cache": ["/mails/sent/"]}


@case_of("services.order-mail.cache", "needs NGINX", "write ingress: nginx")
def cache_behind_haproxy_alone(case):
    case.services["order-mail"] |= {"ingress": "haproxy", "cache": ["/mails"]}
    case.hosts["msk-edge1"]["platform_ingress_haproxy_address"] = "10.1.0.111"
    case.hosts["spb-edge1"]["platform_ingress_haproxy_address"] = "10.2.0.111"


@case_of("services.digest.canary", "needs a port", "add port")
def canary_without_port(case):
    case.services["digest"] |= {"canary": {}}


@case_of("services.digest.cache", "needs a port", "add port")
def worker_with_a_cache(case):
    case.services["digest"]["cache"] = ["/digest/"]


entry("health_without_slash", "services.users.health", "not a path", "/health/ready", health="ready")
entry(
    "ingress_without_routes", "services.users.ingress", "no routes", "add routes", routes=[], ingress="nginx"
)


@case_of("services.users.ingress", "spb-edge1 has none", "platform_ingress_haproxy_address")
def ingress_haproxy_without_address(case):
    case.services["users"]["ingress"] = "haproxy"
    case.hosts["msk-edge1"]["platform_ingress_haproxy_address"] = "10.1.0.111"


@case_of("hosts.msk-edge1", "10.1.0.11 is already an address of msk-edge1", "of its own")
def ingress_haproxy_on_the_hosts_address(case):
    case.hosts["msk-edge1"]["platform_ingress_haproxy_address"] = "10.1.0.11"


# Apps and files

entry(
    "app_missing_from_the_project",
    "services.users.app",
    "does not exist",
    "write apps/users",
    app="apps/user",
)


@case_of(
    "services.digest.app", "has no lock (digest==1.2.lock)", "uv pip compile --universal --generate-hashes"
)
def requirement_without_lock(case):
    del case.files["/project/digest==1.2.lock"]


@case_of(
    "services.users.app",
    "has no requirements.lock",
    "pyproject.toml -o /project/apps/users/requirements.lock",
)
def app_without_lock(case):
    del case.files["/project/apps/users/requirements.lock"]


@case_of("services.users.app", "has no project", "requirements.txt")
def app_without_project(case):
    for name in ("pyproject.toml", "requirements.lock"):
        del case.files[f"/project/apps/users/{name}"]
    case.files["/project/apps/users/notes.md"] = ""


@case_of("services.users.app", "has no requirements.lock", "uv pip compile --universal")
def app_with_requirements_only(case):
    for name in ("pyproject.toml", "requirements.lock"):
        del case.files[f"/project/apps/users/{name}"]
    case.files |= {f"/project/apps/users/{name}": "flask\n" for name in ("requirements.txt", "package.json")}


@case_of("services.users.app", "main:api is an ASGI application", 'command: [uvicorn, "main:api", --port')
def asgi_application_without_command(case):
    case.files["/project/apps/users/main.py"] = "import fastapi\napi = fastapi.FastAPI(title='x')\n"
    case.files["/project/apps/users/requirements.lock"] = "fastapi==1\nuvicorn==1\n"


@case_of("services.users.app", "belongs to the workspace /project/shop", "packages/web/server.js")
def member_of_an_npm_workspace(case):
    case.files |= {"/project/shop/package.json": '{"workspaces": ["packages/*"]}'}
    case.files |= {"/project/shop/packages/web": None, "/project/shop/packages/web/package.json": "{}"}
    case.services["users"] |= {
        "app": "shop/packages/web",
        "command": ["/usr/bin/node", "server.js"],
        "jit": True,
    }


@case_of("services.users.app", "is locked with yarn", "`image` instead of `app`")
def project_of_yarn(case):
    case.files |= {"/project/web": None, "/project/web/package.json": "{}", "/project/web/yarn.lock": ""}
    case.services["users"] |= {"app": "web", "command": ["node", "server.js"], "node": 24}


@case_of("services.users.database.init[1]", '"more/users.sql" is named like "sql/users.sql"', "rename")
def init_scripts_of_one_name(case):
    case.services["users"]["database"]["init"].append("more/users.sql")
    case.files["/project/more/users.sql"] = ""


@case_of("services.users.database.init[1]", "named like", "rename")
def init_script_twice(case):
    case.services["users"]["database"]["init"] *= 2


entry(
    "wheel_missing", "services.users.app", "does not exist", "create it", app="dist/users-1-py3-none-any.whl"
)
entry(
    "env_file_missing",
    "services.users.env_file[0]",
    "does not exist",
    "write common.env",
    env_file=["comon.env"],
)
entry(
    "init_missing",
    "services.users.database.init[0]",
    "does not exist",
    "write sql/users.sql",
    database={"init": ["sql/user.sql"]},
)


@case_of("services.order-mail.env_file[0]", "line 2 of /project/common.env: is not NAME=value")
def env_file_with_a_bad_line(case):
    case.files["/project/common.env"] = "export A=1\nB 2\n"


@case_of("services.order-mail.env_file[0]", "line 2 of /project/common.env: the quote", "add")
def env_file_with_an_open_quote(case):
    case.files["/project/common.env"] = 'A=1\nKEY="-----BEGIN PRIVATE KEY-----\nhunter2\n'


@case_of("services.order-mail.env_file[0]", "encoding is UTF-16", "save it as UTF-8")
def env_file_of_another_encoding(case):
    case.files["/project/common.env"] = "A=1\n".encode("utf-16").decode("utf-8", "surrogateescape")


@case_of("platform_edge_certificate.key", "does not exist", "null")
def edge_certificate_without_key(case):
    case.platform["platform_edge_certificate"] = {"certificate": "a.pem", "key": "a.key"}
    case.files["/project/a.pem"] = ""


variable(
    "acme_without_https",
    "platform_acme.directory_url",
    "'http://ca.example.org/directory' is not the address of an ACME directory",
    "https://acme-v02.api.letsencrypt.org/directory",
    platform_acme={"directory_url": "http://ca.example.org/directory"},
)
variable(
    "acme_address_with_a_quote",
    "platform_acme.email",
    "is not a mail address",
    "operators@example.org",
    platform_acme={"email": "o'hara@example.org"},
)


variable(
    "cdn_without_networks",
    "platform_cdn.networks",
    "is missing",
    "networks: [192.0.2.0/24]",
    platform_cdn={"client_header": "X-Real-IP"},
)
variable(
    "cdn_everywhere",
    "platform_cdn.networks[0]",
    "'0.0.0.0/0' is too large",
    "networks that the CDN publishes",
    platform_cdn={"networks": ["0.0.0.0/0"]},
)
variable(
    "cdn_header_with_its_value",
    "platform_cdn.client_header",
    "'X-Real-IP: 1' is not the name of a header",
    "X-Forwarded-For",
    platform_cdn={"networks": ["192.0.2.0/24"], "client_header": "X-Real-IP: 1"},
)


@case_of("platform_acme", "together with platform_edge_certificate", "remove it")
def acme_and_an_own_certificate(case):
    case.platform |= {
        "platform_acme": {},
        "platform_edge_certificate": {"certificate": "a.pem", "key": "a.key"},
    }
    case.files |= {"/project/a.pem": "", "/project/a.key": ""}


variable(
    "dns_challenges_without_name_servers",
    "platform_acme.challenge",
    "shop.example.org is in no zone",
    "use http-01",
    platform_acme={"challenge": "dns-01"},
)
variable(
    "dns_challenges_without_the_firewall",
    "platform_acme.challenge",
    "needs the firewall",
    "use http-01",
    platform_acme={"challenge": "dns-01"},
    platform_dns={"zones": ["example.org"]},
    platform_firewall={"enabled": False},
)


@case_of("platform_acme", "one certificate for 101 names", "at most 100")
def acme_with_too_many_names(case):
    case.platform |= {
        "platform_acme": {},
        "platform_public_names": [f"shop{number}.example.org" for number in range(101)],
    }


# Placement

entry("unknown_group", "services.users.hosts", '"apps" is not an inventory group', "write app", hosts="apps")


@case_of("services.users.hosts", "no host of the platform", "add hosts")
def group_without_hosts(case):
    case.groups["mailers"] = []
    case.services["users"]["hosts"] = "mailers"


@case_of("services.users.hosts", "no host of the platform", "add hosts")
def group_outside_the_platform(case):
    case.services["users"]["hosts"] = "outside"


@case_of(
    "services.users.hosts", "msk-data1, spb-data1 of group data are not in group app", "child of group app"
)
def group_without_balancers(case):
    case.services["users"]["hosts"] = "data"


# References between services

entry(
    "unknown_call", "services.users.calls[0]", "not in the catalog", "write order-mail", calls=["order-mails"]
)
entry("call_to_itself", "services.users.calls[0]", "calls itself", "remove", calls=["users"])
entry(
    "call_to_a_worker",
    "services.users.calls[0]",
    "digest has no port",
    "give digest a port",
    calls=["digest"],
)
entry("call_twice", "services.users.calls[1]", "twice", "remove one", calls=["order-mail", "order-mail"])
entry(
    "unknown_dependency",
    "services.users.depends_on[0]",
    "not known",
    "write postgres",
    depends_on=["postgre"],
)


@case_of("services.users.depends_on", "users -> order-mail -> users", "calls")
def cycle(case):
    case.services["users"]["depends_on"] = ["order-mail"]


@case_of(
    "services.digest.database.name",
    '"users" needs the role users, which service users has',
    "one database per service",
)
def one_database_for_two(case):
    case.services["digest"]["database"]["name"] = "users"


@case_of("services.digest.database.name", "needs the role users_owner", "one database per service")
def database_named_like_a_role(case):
    case.services["digest"]["database"]["name"] = "users_owner"


def public_half(case, path):
    case.services["order-mail"]["secrets"] = [{"name": "jwt_public", "public_of": path}]


@case_of("services.order-mail.secrets[0].public_of", "no service's secret", "write users/jwt_key")
def public_half_of_nothing(case):
    public_half(case, "users/jwt_kye")


@case_of("services.order-mail.secrets[0].public_of", "is random and has no public half", "kind: ec-p256")
def public_half_of_a_random_secret(case):
    public_half(case, "users/session_key")


# Values of one entry

entry(
    "bad_database_name",
    "services.users.database.name",
    "not a database name",
    "a letter first",
    database={"name": "7up"},
)
entry(
    "database_of_postgres",
    "services.users.database.name",
    "belongs to",
    "another",
    database={"name": "template1"},
)
entry(
    "database_of_the_platform",
    "services.users.database.name",
    "belongs to",
    "another",
    database={"name": "pg_x"},
)
entry(
    "environment_with_an_unknown_secret",
    "services.users.environment.API_KEY",
    "'api_key', which the service does not get",
    "add it to the service's secrets",
    environment={"API_KEY": "${secret:api_key}"},
)


@case_of("services.default.valkey", "Valkey's own user", "another name")
def valkey_for_a_service_called_default(case):
    case.services["default"] = {"app": "default==1", "hosts": "app", "command": ["run"], "valkey": True}


entry("valkey_without_true", "services.users.valkey", "", "true", valkey="6379")
entry(
    "environment_name",
    "services.users.environment.A-B",
    "not a variable's name",
    "letters",
    environment={"A-B": "x"},
)
entry(
    "environment_list",
    "services.users.environment.A",
    "is neither text",
    "one value",
    environment={"A": ["x"]},
)
entry("environment_null", "services.users.environment.A", "has no value", 'write ""', environment={"A": None})
entry("environment_nul", "services.users.environment.A", "character NUL", "", environment={"A": "x\0y"})
entry(
    "environment_as_in_compose",
    "services.users.environment",
    "is not a mapping",
    "",
    environment=["A=hunter2"],
)
entry(
    "relative_volume", "services.users.volumes[0]", "not a volume", "absolute", volumes=["branding:/branding"]
)
entry("volume_option", "services.users.volumes[0]", "not a volume", ":rw,backup", volumes=["/a:/b:rw,z"])
entry("port_of_the_databases", "services.users.port", "the port of HAProxy", "another port", port=6432)
entry("broker_of_others", "services.users.broker", "not known", "'own'", broker="shared")
entry(
    "redirect_from_a_public_name",
    "services.users.redirect_from[0]",
    "in platform_public_names",
    "remove it",
    redirect_from=["shop.example.org"],
)
entry(
    "redirect_from_its_own_name",
    "services.users.redirect_from[0]",
    "a host name of service users",
    "remove it",
    hostnames=["a.example.org"],
    redirect_from=["a.example.org"],
)
entry(
    "redirect_from_a_name_twice",
    "services.users.redirect_from[1]",
    "already redirected",
    "remove it",
    redirect_from=["a.example.org", "a.example.org"],
)
entry(
    "nothing_to_strip", "services.users.strip_prefix", "no effect", "longer", routes=["/"], strip_prefix=True
)


@case_of("services.users.app", "no Python application", "add the command")
def archive_without_command(case):
    case.files["/project/server-1.2.tar.gz"] = ""
    case.services["users"]["app"] = "server-1.2.tar.gz"


@case_of("services.users.app", "has no package-lock.json", "npm install")
def node_project_without_lock(case):
    case.files |= {"/project/wiki": None, "/project/wiki/package.json": "{}"}
    case.services["users"] |= {"app": "wiki", "command": ["/usr/bin/node", "server.js"], "jit": True}


@case_of("services.users.app", "generates machine code", "add jit: true")
def node_project_without_jit(case):
    case.files |= {f"/project/wiki/{name}": "{}" for name in ("package.json", "package-lock.json")}
    case.files["/project/wiki"] = None
    case.services["users"] |= {"app": "wiki", "command": ["/usr/bin/node", "server.js"]}


entry("package_name", "services.users.packages[1]", "not the name", "name only", packages=["nodejs", "a b"])
entry("package_option", "services.users.packages[0]", "not the name", "name only", packages=["--purge"])
entry("package_version", "services.users.packages[0]", "not the name", "name only", packages=["nodejs=20"])
entry("package_removal", "services.users.packages[0]", "not the name", "name only", packages=["nginx-"])
entry(
    "package_of_the_platform", "services.users.packages[0]", "component", "remove it", packages=["postgresql"]
)
entry("volume_mode", "services.users.volumes[0]", "not a volume", ":rw", volumes=["/a:/b:rx"])
entry(
    "volume_over_the_system",
    "services.users.volumes[0]",
    "hides /etc/tandem",
    "/srv/name",
    volumes=["/a:/etc/tandem"],
)
entry("bad_restart", "services.users.restart", "not a restart policy", "on-failure:N", restart="sometimes")
entry("bad_memory", "services.users.limits.memory", "not a size", "256M", limits={"memory": "256MB"})
entry("bad_cpu", "services.users.limits.cpu", "not a share", "50%", limits={"cpu": "0.5"})
entry("bad_log_size", "services.users.logging.max_size", "not a size", "256M", logging={"max_size": "huge"})
entry("bad_wsgi", "services.users.wsgi", "not a WSGI", "users.wsgi:app", wsgi="users/wsgi.py")
entry("unknown_manager", "services.users.manager", "runit", "supervisord", manager="runit")
entry(
    "command_beside_wsgi",
    "services.users.wsgi",
    "combined with command",
    "one of the two",
    command=["users"],
    wsgi="users.wsgi:app",
)
entry(
    "command_beside_threads", "services.users.threads", "gunicorn's", "remove", command=["users"], threads=4
)
entry("empty_command", "services.users.command", "empty", "console script", command=[])
entry(
    "command_as_text",
    "services.users.command",
    "is not a list",
    'as in ["users", "--port", "${PORT}"]',
    command="users \\\n  --port $PORT\n",
)
entry("relative_command", "services.users.command", "relative path", "absolute", command=["bin/users"])
entry(
    "secret_twice",
    "services.users.secrets[1]",
    "listed twice",
    "another name",
    secrets=["jwt_key", {"name": "jwt_key", "kind": "ec-p256"}],
)
entry(
    "secret_name", "services.users.secrets[1].name", "not a secret's name", "a-z", secrets=["jwt_key", "Key"]
)


@case_of("services.digest.secrets[0].name", "reserved for a credential of the platform", "another")
def secret_of_the_platform(case):
    case.services["digest"]["secrets"] = ["database_password"]


@case_of("services.digest.secrets[0].name", "reserved for a credential of the platform", "another")
def secret_named_like_valkeys_password(case):
    case.services["digest"]["secrets"] = ["valkey_password"]


@case_of("services.digest.secrets[0].name", "reserved for a credential of the platform", "another")
def secret_named_like_an_internal_token(case):
    case.services["digest"]["secrets"] = ["internal_token_users"]


@case_of("services.order-mail.secrets[0]", "both kind and public_of", "remove kind")
def secret_of_two_kinds(case):
    case.services["order-mail"]["secrets"][0]["kind"] = "ec-p256"


@case_of("services.digest", "neither port nor command", "a worker a command")
def neither_port_nor_command(case):
    del case.services["digest"]["command"]


@case_of("services.digest.routes", "needs a port", "add port")
def worker_with_a_route(case):
    case.services["digest"]["routes"] = ["/digest/"]


# Hosts and sites


@case_of("hosts.msk-app1.platform_site", "is missing", "msk, spb, wit")
def site_missing(case):
    del case.hosts["msk-app1"]["platform_site"]


@case_of("hosts.msk-app1.platform_site", '"mks" is not in platform_sites', "write msk")
def unknown_site(case):
    case.hosts["msk-app1"]["platform_site"] = "mks"


@case_of("hosts.spb-app1", "10.2.0.11 is already an address of spb-edge1", "of its own")
def address_twice(case):
    case.hosts["spb-app1"]["ansible_host"] = "10.2.0.11"


@case_of("hosts.msk-app1", "fd01::11 is already an address of msk-edge1", "of its own")
def address6_twice_in_another_spelling(case):
    case.hosts["msk-app1"]["platform_address6"] = "fd01:0::11"


@case_of(
    "hosts.msk-app1.platform_address",
    "10.2.0.99 is in none of the networks of site msk",
    "platform_sites.msk",
)
def address_of_another_site(case):
    case.hosts["msk-app1"]["ansible_host"] = "10.2.0.99"


@case_of("hosts.msk-app1.platform_address6", "fd02::21 is in none of the networks", "platform_sites.msk")
def address6_of_another_site(case):
    case.hosts["msk-app1"]["platform_address6"] = "fd02::21"


@case_of("hosts.msk-app1.ansible_host", '"app1.example.org" is not an IPv4 address', "set platform_address")
def name_for_an_address(case):
    case.hosts["msk-app1"]["ansible_host"] = "app1.example.org"


@case_of("hosts.msk-app1.platform_address", "is missing", "ansible_host")
def address_missing(case):
    del case.hosts["msk-app1"]["ansible_host"]


@case_of("hosts.msk-app1.platform_address6", "is not an IPv6 address", "IPv6")
def address6_of_version_4(case):
    case.hosts["msk-app1"]["platform_address6"] = "10.1.0.21"


@case_of("platform_sites.spb.networks", "10.1.0.128/25 overlaps 10.1.0.0/24 of site msk", "of its own")
def overlapping_sites(case):
    case.platform["platform_sites"]["spb"]["networks"].append("10.1.0.128/25")


@case_of("platform_sites.spb.networks[0]", "not a network", "192.0.2.0/24")
def network_with_host_bits(case):
    case.platform["platform_sites"]["spb"]["networks"] = ["10.2.0.1/24"]


@case_of("platform_sites.Spb", "not a DNS label", "a-z")
def site_with_a_capital(case):
    case.platform["platform_sites"]["Spb"] = {"networks": ["10.9.0.0/24"]}


@case_of("hosts.msk-app2", "in group app but not in group platform", "child of group platform")
def class_outside_the_platform(case):
    case.groups["app"].append("msk-app2")


# The witness and the database


@case_of("platform_sites", "2 sites with witness: true (third, wit)", "exactly one")
def two_witness_sites(case):
    case.platform["platform_sites"]["third"] = {"networks": ["10.9.0.0/24"], "witness": True}


@case_of("group witness", "has 0 hosts", "one host on the witness site")
def no_witness_host(case):
    case.groups["witness"] = []
    case.groups["obs"].append("wit1")


@case_of("group witness", "has 2 hosts (wit1, wit2)", "one host")
def two_monitors(case):
    case.add_host("wit2", "wit", "10.3.0.12", "witness")


@case_of("hosts.wit1", "is in app on the witness site wit", "datacenter")
def app_on_the_witness_site(case):
    case.groups["app"].append("wit1")


@case_of("group data", "has 1 host (msk-data1)", "two hosts")
def one_data_node(case):
    case.groups["data"] = ["msk-data1"]
    case.groups["obs"].append("spb-data1")


@case_of("group data", "with three, a failover of pg_auto_failover 2.2 can crash", "keep two")
def three_data_nodes(case):
    case.platform["platform_sites"]["ekb"] = {"networks": ["10.4.0.0/24"]}
    case.add_host("ekb-all1", "ekb", "10.4.0.31", "data", "edge", "app")


@case_of("group data", "not tested with pg_auto_failover 2.3", "keep two")
def three_data_nodes_of_a_later_version(case):
    three_data_nodes(case)
    case.platform["platform_postgres"]["failover_version"] = "2.3"


@case_of("group data", "2 voters in site msk (msk-data1, msk-data2)", "one voter per site")
def two_data_nodes_in_one_site(case):
    case.groups["data"].remove("spb-data1")
    case.groups["obs"].append("spb-data1")
    case.add_host("msk-data2", "msk", "10.1.0.32", "data")


@case_of(
    "platform_postgres.parameters.max_connections",
    "41 is less than 42: pool x instances x hosts (users 5 x 2 x 2 = 20 + digest 5 x 1 x 2 = 10) + super",
    "raise it to 42",
)
def pools_beyond_the_database(case):
    case.platform["platform_postgres"]["parameters"]["max_connections"] = 41


variable(
    "postgres_16", "platform_postgres.version", "16 is not supported", "17", platform_postgres={"version": 16}
)
variable(
    "connections_in_quotes",
    "platform_postgres.parameters",
    "max_connections: '100' is refused",
    "whole number",
    platform_postgres={"parameters": {"max_connections": "100"}},
)


# Parameters of the tools


def parameter(tool, name, value, what, cure, key="parameters"):
    """Register one parameter of a tool."""
    where, setting = f"platform_{tool}.{key}.{name}", {key: {name: value}}
    variable(f"parameter_{tool}_{name}_{value}", where, what, cure, **{f"platform_{tool}": setting})


def line(tool, section, text, what, cure):
    """Register one line of a section of a tool's configuration."""
    lines = {section: [text]}
    variable(
        f"line_{tool}_{text}", f"platform_{tool}.{section}[0]", what, cure, **{f"platform_{tool}": lines}
    )


parameter("postgres", "fsync", False, "false can't be set here", "acknowledged writes must survive")
parameter("postgres", "synchronous_commit", "local", '"local" can', "acknowledged writes")
parameter("postgres", "archive_command", "true", "can't be set", "backups")
parameter("postgres", "ssl_min_protocol_version", "TLSv1", "can't be set", "with TLS")
parameter("postgres", "wal_sender_timeout", "1min", "can't be set", "platform_timeouts")
parameter("postgres", "max_wal_senders", 2, "2 can't be set", "10 or more")
parameter("postgres", "Work_Mem", "16MB", "not the name of a parameter", "lower case")
parameter("postgres", "work_mem", ["16MB"], "not a single value", "write text")
parameter("postgres", "work_mem", "16MB'\nfsync = 'off", "not a single value", "write text")
parameter("rabbitmq", "listeners.tcp.default", 5672, "can't be set", "TLS")
parameter("rabbitmq", "cluster_partition_handling", "ignore", "can't be set", "no message may be lost")
parameter(
    "rabbitmq", "vm_memory_high_watermark.relative", 0.5, "can't be set", "vm_memory_high_watermark.absolute"
)
parameter("valkey", "tls-port", 0, "can't be set", "clients connect with TLS")
parameter("valkey", "requirepass", "x", "can't be set", "its own keys")
parameter("valkey", "appendonly", True, "can't be set", "neither stored nor replicated")
parameter("valkey", "maxmemory-policy", "noeviction", "can't be set", "allkeys-lfu")
parameter("prometheus", "web.enable-admin-api", True, "can't be set", "may connect", key="flags")
parameter("prometheus", "storage.tsdb.retention.time", "1d", "can't be set", "retention_time", key="flags")
parameter("prometheus", "enable-feature", "exemplar-storage,agent", "can't be set", "no alerts", key="flags")
line("nginx", "server", "listen 8443 ssl;", "can't be set", "sets addresses")
line("nginx", "http", "proxy_next_upstream error non_idempotent", "can't be set", "only once")
line("nginx", "http", "sendfile off; listen 8443", "not a single directive", "one directive per item")
line("nginx", "server", "location /x { return 200; }", "not a single directive", "without blocks")
line("nginx", "server", " ", "not one line", "one item for each line")
line("haproxy", "global", "ssl-server-verify none", "can't be set", "verify each other")
line("haproxy", "defaults", "no  option redispatch", "can't be set", "only once")
line("haproxy", "defaults", "backend mine", "can't be set", "only keywords of this section")
variable(
    "section_of_nginx",
    "platform_nginx.events",
    '"events" is not known',
    "'http' or 'server'",
    platform_nginx={"events": []},
)

# Timeouts

variable(
    "unknown_profile", "platform_timeouts", '"fats" is not a profile', "write fast", platform_timeouts="fats"
)
variable("profile_as_a_number", "platform_timeouts", "is not a mapping", "", platform_timeouts=5)
variable(
    "timeouts_without_profile",
    "platform_timeouts.profile",
    "missing",
    "add",
    platform_timeouts={"postgres": {}},
)
variable(
    "unknown_timeout",
    "platform_timeouts.postgres.wal_sender_timeout",
    "unknown key",
    "write wal_sender_timeout_ms",
    platform_timeouts={"profile": "fast", "postgres": {"wal_sender_timeout": 1}},
)
variable(
    "unsafe_timeouts",
    "platform_timeouts.postgres",
    "wal_sender_timeout 4000 + network_partition_timeout 3000 + slack 1000 = 8000 ms, not before",
    "smaller",
    platform_timeouts={"profile": "fast", "postgres": {"wal_sender_timeout_ms": 4000}},
)

# The gateway

TOKENS = {"keys_of": "users/jwt_key", "issuer": "trial-users", "audience": "trial-shop"}
RATE = {"requests": 10, "per": 60}


def gateway(name, where, what, fix, **keys):
    """Register a value of platform_gateway; `where` is the key below it."""
    variable(f"gateway_{name}", f"platform_gateway{where}", what, fix, platform_gateway=keys)


variable(
    "gateway_as_a_list",
    "platform_gateway",
    "is not a mapping",
    "write a mapping",
    platform_gateway=["tokens"],
)
gateway("unknown_key", ".token", "unknown key", "write tokens", token=TOKENS)
gateway("unknown_token_key", ".tokens.isuer", "unknown key", "write issuer", tokens=TOKENS | {"isuer": "x"})
gateway(
    "tokens_without_issuer",
    ".tokens.issuer",
    "is missing",
    "as in issuer: tandem-users",
    tokens={key: value for key, value in TOKENS.items() if key != "issuer"},
)
gateway(
    "tokens_without_audience",
    ".tokens.audience",
    "is missing",
    "as in audience: tandem-shop",
    tokens={key: value for key, value in TOKENS.items() if key != "audience"},
)
gateway(
    "tokens_without_keys",
    ".tokens.keys_of",
    "is missing",
    "as in keys_of: users/jwt_key",
    tokens={key: value for key, value in TOKENS.items() if key != "keys_of"},
)
gateway(
    "issuer_that_haproxy_would_misread",
    ".tokens.issuer",
    "'our users' is not a valid value of a claim",
    "letters, digits",
    tokens=TOKENS | {"issuer": "our users"},
)
gateway(
    "empty_audience",
    ".tokens.audience",
    "'' is not a valid value of a claim",
    "letter",
    tokens=TOKENS | {"audience": ""},
)
gateway("no_keys", ".tokens.keys_of", "names 0 keys", "name 1 to 8", tokens=TOKENS | {"keys_of": []})
gateway(
    "unknown_key_of",
    ".tokens.keys_of",
    '"users/jwt_kye" is no service\'s secret',
    "write users/jwt_key",
    tokens=TOKENS | {"keys_of": "users/jwt_kye"},
)
gateway(
    "unknown_second_key",
    ".tokens.keys_of[1]",
    "no service's secret",
    "one of users/jwt_key",
    tokens=TOKENS | {"keys_of": ["users/jwt_key", "zzz/0"]},
)
gateway(
    "public_half_as_a_key",
    ".tokens.keys_of",
    "no service's secret",
    "one of users/jwt_key",
    tokens=TOKENS | {"keys_of": "order-mail/jwt_public"},
)
gateway(
    "random_key",
    ".tokens.keys_of",
    "is random and signs no tokens",
    "kind: ec-p256",
    tokens=TOKENS | {"keys_of": "users/session_key"},
)
gateway(
    "key_twice",
    ".tokens.keys_of[1]",
    "is listed twice",
    "remove one",
    tokens=TOKENS | {"keys_of": ["users/jwt_key", "users/jwt_key"]},
)
gateway("unknown_limit", ".limits.adress", "unknown key", "write address", limits={"adress": RATE})
gateway(
    "limit_without_period",
    ".limits.address.per",
    "is missing",
    "as in per: 10",
    limits={"address": {"requests": 5}},
)
gateway(
    "limit_as_text",
    ".limits.address.requests",
    '"5" is not a whole number',
    "without quotes",
    limits={"address": {"requests": "5", "per": 1}},
)
gateway(
    "limit_of_nothing",
    ".limits.address.requests",
    "0 is refused",
    "greater than or equal to 1",
    limits={"address": {"requests": 0, "per": 1}},
)
gateway(
    "limit_too_high",
    ".limits.address.requests",
    "1000001 is refused",
    "less than or equal to 1000000",
    limits={"address": {"requests": 1_000_001, "per": 1}},
)
gateway(
    "period_of_nothing",
    ".limits.address.per",
    "0 is refused",
    "greater than or equal to 1",
    limits={"address": {"requests": 1, "per": 0}},
)
gateway(
    "period_of_a_day",
    ".clients.partner.per",
    "86400 is refused",
    "less than or equal to 3600",
    clients={"partner": {"requests": 1, "per": 86400}},
)
gateway(
    "period_that_is_true",
    ".clients.partner.per",
    "true is not a whole number",
    "without quotes",
    clients={"partner": {"requests": 1, "per": True}},
)
gateway(
    "unknown_key_of_a_client",
    ".clients.partner.request",
    "unknown key",
    "write requests",
    clients={"partner": RATE | {"request": 1}},
)
gateway(
    "client_without_a_quota",
    ".clients.partner",
    "is not a mapping",
    "write a mapping",
    clients={"partner": None},
)
gateway(
    "client_name", ".clients.Partner A", "is not a client's name", "partner-a", clients={"Partner A": RATE}
)
gateway("clients_as_a_list", ".clients", "is not a mapping", "write a mapping", clients=["partner"])
gateway(
    "subject_limit_without_tokens",
    ".limits.subject",
    "needs tokens",
    "add platform_gateway.tokens",
    limits={"subject": RATE},
)
gateway(
    "too_many_clients",
    ".clients",
    "has 1001 clients",
    "at most 1000",
    clients={f"partner-{number}": RATE for number in range(1001)},
)
gateway(
    "too_many_keys",
    ".tokens.keys_of",
    "names 9 keys",
    "name 1 to 8",
    tokens=TOKENS | {"keys_of": [f"users/key_{number}" for number in range(9)]},
)


# Package sources

KEY = "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nmDMEZ\n-----END PGP PUBLIC KEY BLOCK-----\n"
SOURCE = {
    "name": "shop",
    "uris": ["https://apt.example.org/shop"],
    "suites": ["stable"],
    "components": ["main"],
    "signed_by": KEY,
    "packages": ["loki"],
}


variable("grafana_as_text", "platform_grafana", "'yes' is not known", "{loki: true}", platform_grafana="yes")
variable(
    "grafana_short_fingerprint",
    "platform_grafana.fingerprint",
    "'10458545' is not the fingerprint",
    "40",
    platform_grafana={"fingerprint": "10458545"},
)
variable(
    "grafana_two_log_stores",
    "platform_logs.store",
    "is victorialogs",
    "remove one",
    platform_grafana={"loki": True},
    platform_logs={"store": "victorialogs"},
)
variable(
    "grafana_repository_twice",
    "platform_apt_repositories[0]",
    "that platform_grafana adds",
    "remove this entry",
    platform_grafana=True,
    platform_apt_repositories=[SOURCE | {"uris": ["https://apt.grafana.com/"]}],
)


def source(case_name, key, what, fix, **keys):
    """Register a change of some keys of a sound package source."""
    where = f"platform_apt_repositories[0]{key}"
    variable(case_name, where, what, fix, platform_apt_repositories=[SOURCE | keys])


source("unknown_key_of_a_source", ".uri", "unknown key", "write uris", uri="x")
source("source_named_with_a_blank", ".name", "not a name for files", "a-z", name="the shop")
source(
    "source_of_files",
    ".uris[0]",
    "not an address of a repository",
    "https://HOST/PATH",
    uris="file:///srv/apt",
)
source("source_without_an_address", ".uris", "[] is refused", "at least 1", uris=[])
source(
    "source_with_a_password",
    ".uris[0]",
    "contains a user or a password",
    "remove it; every user",
    uris="https://u:p@apt.example.org/",
)
source("suite_with_a_blank", ".suites[0]", "is not a suite", "stable", suites="stable main")
source("component_with_a_blank", ".components[0]", "is not a component", "main", components="main contrib")
source("source_of_a_pattern", ".packages[0]", "is not a package's name", "whole names", packages=["graf*"])
source("source_of_no_package", ".packages", "[] is refused", "at least 1", packages=[])
source("pin_that_removes", ".pin", "is refused", "greater than or equal to 1", pin=-1)
source("origin_of_debian", ".origin", "not the origin", "Release file", origin="Debian")
source("folder_with_components", ".components", "beside suite ./", "remove components", suites=["./"])
source(
    "suite_without_components", ".components", "suite stable needs it", "components: [main]", components=[]
)
source("key_that_is_not_there", ".signed_by", "/project/shop.asc", "make packages", signed_by="shop.asc")
source(
    "key_that_is_binary",
    ".signed_by",
    "not a public key in text form",
    "gpg --enarmor",
    signed_by="common.env",
)
source(
    "private_key",
    ".signed_by",
    "holds a private key",
    "gpg --armor --export",
    signed_by=KEY + "-----BEGIN PGP PRIVATE KEY BLOCK-----",
)


@case_of(
    "platform_apt_repositories[1].name", "is also the name of platform_apt_repositories[0]", "of its own"
)
def two_sources_of_a_name(case):
    case.platform["platform_apt_repositories"] = [SOURCE, SOURCE | {"packages": ["promtail"]}]


# Metrics


def prometheus(name, where, what, fix, **keys):
    """Register settings of Prometheus."""
    variable(name, f"platform_prometheus{where}", what, fix, platform_prometheus=keys)


variable(
    "observability_that_is_text",
    "platform_observability",
    "is not true or false",
    "without quotes",
    platform_observability="no",
)
prometheus("unknown_key_of_prometheus", ".retention", "unknown key", "write retention_time", retention="30d")
prometheus("retention_time", ".retention_time", "is not a duration", "as in 30d", retention_time="30 days")
prometheus("no_retention_time", ".retention_time", "is not a duration", "as in 30d", retention_time="")
prometheus("retention_size", ".retention_size", "is not a size", "as in 10GB", retention_size="10 gigabytes")
prometheus("probe_of_an_address", ".probes[0]", "is not a path", "/products/", probes=["https://shop/"])
prometheus("no_probes", ".probes", "is refused", "at least 1 item", probes=[])
prometheus("no_runbooks", ".runbooks_url", "is refused", "at least 1 character", runbooks_url="")
prometheus(
    "scrape_without_a_name", ".scrape_configs[0].job_name", "is missing", "job_name", scrape_configs=[{}]
)
prometheus(
    "scrape_of_the_platforms_name",
    ".scrape_configs[0].job_name",
    "node is a job of the platform",
    "choose another",
    scrape_configs=[{"job_name": "node"}],
)
prometheus(
    "scrape_twice",
    ".scrape_configs[1].job_name",
    "mine is listed twice",
    "its own job_name",
    scrape_configs=[{"job_name": "mine"}, {"job_name": "mine"}],
)
prometheus(
    "secret_of_a_scrape",
    ".scrape_configs[0].basic_auth.password",
    "is a secret",
    "use password_file",
    scrape_configs=[{"job_name": "mine", "basic_auth": {"username": "me", "password": "s3cret"}}],
)
prometheus("remote_without_address", ".remote_write[0].url", "is missing", "https://", remote_write=[{}])
prometheus(
    "remote_address",
    ".remote_write[0].url",
    "is not an address",
    "https://",
    remote_write=[{"url": "metrics.example.org"}],
)
prometheus(
    "remote_address_with_a_password",
    ".remote_write[0].url",
    "contains a password",
    "password_file",
    remote_write=[{"url": "https://me:s3cret@metrics.example.org/write"}],
)
prometheus(
    "secret_of_a_remote",
    ".remote_write[0].authorization.credentials",
    "is a secret",
    "use credentials_file",
    remote_write=[{"url": "https://metrics.example.org/write", "authorization": {"credentials": "s3cret"}}],
)
prometheus(
    "rules_that_are_not_yaml", ".rule_files[0]", "is not a YAML file", ".yml", rule_files=["common.env"]
)
prometheus(
    "rules_that_are_not_there", ".rule_files[0]", "does not exist", "put the file there", rule_files=["a.yml"]
)


@case_of("platform_prometheus.rule_files[1]", "has the same file name", "rename one")
def rules_of_one_name(case):
    case.files |= {"/project/a/x.yml": "", "/project/b/x.yml": ""}
    case.platform["platform_prometheus"] = {"rule_files": ["a/x.yml", "b/x.yml"]}


def dns(name, where, what, fix, **keys):
    """Register a change of `platform_dns`."""
    variable(name, where, what, fix, platform_dns={"zones": ["example.org"]} | keys)


dns(
    "name_outside_the_zones",
    "platform_public_names",
    "shop.example.org is in no zone",
    "add",
    zones=["a.org"],
)
dns("zone_in_a_zone", "platform_dns.zones", "in zone", "remove", zones=["example.org", "shop.example.org"])
dns("name_of_nobody", "platform_dns.names", "no name", "write shop", names={"shp.example.org": {}})
dns("external_name_of_nobody", "platform_dns.external_names", "no name", "write", external_names=["x.org"])
dns(
    "service_that_writes",
    "platform_dns.names.shop.example.org.writes",
    "no service with a route",
    "write users",
    names={"shop.example.org": {"writes": "usrs"}},
)
dns("users_near_no_site", "platform_dns.networks", "no site", "write msk", networks={"mks": ["192.0.2.0/24"]})
dns(
    "overlapping_networks_of_users",
    "platform_dns.networks.spb",
    "192.0.2.128/25 overlaps 192.0.2.0/24 of msk",
    "split",
    networks={"msk": ["192.0.2.0/24"], "spb": ["192.0.2.128/25"]},
)
dns(
    "uplink_without_a_port",
    "platform_dns.uplink_checks[0]",
    "TCP port",
    "192.0.2.1:53",
    uplink_checks=["1.2.3.4"],
)


def virtual_ip(name, where, what, fix, **keys):
    """Register a virtual IP of msk, which has two edges."""

    def change(case):
        case.add_host("msk-edge2", "msk", "10.1.0.12", "edge")
        case.platform["platform_virtual_ips"] = {"msk": {"address": "10.1.0.70", "router_id": 70} | keys}

    change.__name__ = name
    case_of(f"platform_virtual_ips.msk.{where}", what, fix)(change)


virtual_ip("virtual_ip_of_another_site", "address", "no network", "10.1.0.0/24", address="10.2.0.70")
virtual_ip("virtual_ip_of_a_host", "address", "host msk-app1", "unused", address="10.1.0.21")
virtual_ip("virtual_ip_of_another_version", "address6", "not an IPv6", "IPv6", address6="10.1.0.71")


@case_of("platform_virtual_ips.spb.router_id", "70 is in use at site msk", "another number")
def router_id_in_use(case):
    case.add_host("msk-edge2", "msk", "10.1.0.12", "edge")
    case.add_host("spb-edge2", "spb", "10.2.0.12", "edge")
    case.platform["platform_virtual_ips"] = {
        "msk": {"address": "10.1.0.70", "router_id": 70},
        "spb": {"address": "10.2.0.70", "router_id": 70},
    }


variable(
    "virtual_ip_with_one_edge",
    "platform_virtual_ips.spb",
    "no two edges",
    "add an edge",
    platform_virtual_ips={"spb": {"address": "10.2.0.70", "router_id": 70}},
)


@pytest.mark.parametrize("name", CASES)
def test_is_refused(case, name):
    change, where, what, fix = CASES[name]
    change(case)
    derivation = case.derive()
    assert derivation.platform is None
    (problem,) = derivation.problems
    assert problem.where == where
    assert what in problem.what
    assert fix in problem.fix
    assert problem.fix
