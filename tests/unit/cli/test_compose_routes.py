"""`tandem new --compose`: how users reach each service. What was protected stays closed."""

import pytest

from tests.unit.cli.compose_projects import PUBLIC, translated, write

KEYS = ("container_port", "hostnames", "redirect_from", "routes", "strip_prefix", "allow_from")
OWN = "Host(`wiki.example.org`)"


def addresses(result):
    return {name: {key: one[key] for key in KEYS if key in one} for name, one in result.entries.items()}


def is_open(entry):
    return "routes" in entry and "allow_from" not in entry


def behind_traefik(name, rule, port=8000, **labels):
    labels = {f"traefik.http.{key.replace('_', '.')}": value for key, value in labels.items()}
    labels[f"traefik.http.services.{name}.loadbalancer.server.port"] = port
    return {"image": name, "labels": {f"traefik.http.routers.{name}.rule": rule, **labels}}


def behind(folder, proxy, text, **services):
    services = {"front": {"image": "front"}, "api": {"image": "api"}} | services
    services["proxy"] = {"image": proxy, "ports": ["80:80"], "volumes": ["./site.conf:/etc/site.conf:ro"]}
    return translated(write(folder, services, {"site.conf": text}))


def test_traefik_with_the_public_name_and_a_prefix(tmp_path):
    strip = {"routers_api_middlewares": "cut@docker", "middlewares_cut_stripprefix_prefixes": "/api"}
    services = {
        "api": behind_traefik("api", f"Host(`{PUBLIC}`) && PathPrefix(`/api`)", **strip),
        "front": behind_traefik("front", f"Host(`{PUBLIC}`) || Host(`www.example.org`)", 3000),
        "wiki": behind_traefik("wiki", f"{OWN} && (PathPrefix(`/a`) || PathPrefix(`/b`))"),
    }
    result = translated(write(tmp_path, services))
    assert not result.todos and addresses(result) == {
        "front": {"container_port": 3000, "redirect_from": ["www.example.org"], "routes": ["/"]},
        "api": {"container_port": 8000, "routes": ["/api"], "strip_prefix": True},
        "wiki": {"container_port": 8000, "hostnames": ["wiki.example.org"], "routes": ["/a", "/b"]},
    }


@pytest.mark.parametrize("host", [PUBLIC, "wiki.example.org"])
@pytest.mark.parametrize(
    ("rule", "labels", "said"),
    [
        ("", {"routers_web_middlewares": "m", "middlewares_m_basicauth_users": "ann:x"}, "m (basicauth)"),
        ("", {"routers_web_middlewares": "m", "middlewares_m_plugin_new_key": "a"}, "m (plugin)"),
        ("", {"routers_web_middlewares": "gzip,team@file"}, "team (not in labels)"),
        ("", {"routers_web_middlewares": "m", "middlewares_m_chain_middlewares": "m"}, "middleware m"),
        ("", {"routers_web_middlewares": "m", "middlewares_m_ipallowlist_sourcerange": "a"}, "allow_from"),
        ("", {"routers_web_entrypoints": "vpn"}, "entrypoint vpn"),
        ("", {"routers_web_tls_options": "clients@file"}, "TLS options"),
        (
            "",
            {"routers_admin_rule": "PathPrefix(`/admin`)", "routers_admin_middlewares": "m"},
            "middleware m",
        ),
        (" && ClientIP(`192.0.2.0/24`)", {}, "more than a host and a path"),
        (" && !PathPrefix(`/admin`)", {}, "more than a host and a path"),
    ],
)
def test_a_protection_of_traefik_closes_the_route(tmp_path, host, rule, labels, said):
    result = translated(write(tmp_path, {"web": behind_traefik("web", f"Host(`{host}`){rule}", **labels)}))
    assert not result.entries["web"].get("allow_from") and not is_open(result.entries["web"])
    assert said in result.todos


def test_a_closed_route_limits_no_other_service(tmp_path):
    limit = {"routers_a_middlewares": "m", "middlewares_m_ipallowlist_sourcerange": "192.0.2.0/24"}
    services = {"a": behind_traefik("a", f"{OWN} && PathPrefix(`/a`)", **limit)}
    assert translated(write(tmp_path, services)).entries["a"]["allow_from"] == []
    result = translated(write(tmp_path, services | {"b": behind_traefik("b", OWN)}))
    assert "routes" not in result.entries["a"] and is_open(result.entries["b"])
    assert "m (ipallowlist)" in result.todos


@pytest.mark.parametrize(
    ("web", "proxy"),
    [
        ({"ports": ["127.0.0.1:8000:8000"]}, {}),
        ({"ports": ["80:8000"], "labels": {"caddy.basic_auth.ann": "x"}}, {}),
        ({"environment": {"VIRTUAL_HOST": "a.example.org"}}, {"volumes": ["./a:/etc/nginx/htpasswd"]}),
        (behind_traefik("web", OWN), {"image": "traefik", "command": "--entrypoints.a.http.middlewares=m"}),
    ],
)
def test_other_protections_close_the_route(tmp_path, web, proxy):
    result = translated(
        write(tmp_path, {"web": {"image": "a"} | web, "proxy": {"image": "nginx-proxy"} | proxy})
    )
    assert not is_open(result.entries["web"]) and "it is closed" in result.todos


NGINX = """
upstream back { server api:8000; }
server { listen 80 default_server; return 444; }
server {
  server_name wiki.example.org;  # auth_basic on;
  client_max_body_size 20m;
  location ~ /\\. { deny all; }
  location /api/ { if ($a) { return 204; } proxy_pass http://back/; }
  location / { proxy_pass http://front:3000; MORE }
}"""
CADDY = """
wiki.example.org {
  handle_path /api/* {
    reverse_proxy api:8000
  }
  MORE
  reverse_proxy front:3000
}"""


@pytest.mark.parametrize(
    ("proxy", "text", "guard"),
    [
        ("nginx", NGINX, "auth_basic Team;"),
        ("nginx", NGINX, "location /admin { allow 192.0.2.1; deny all; }"),
        ("nginx", NGINX, "include authelia.conf;"),
        ("caddy", CADDY, "basic_auth {\n ann x\n}"),
        ("caddy", CADDY, "respond /admin/* 403"),
    ],
)
def test_the_rules_of_a_proxy(tmp_path, proxy, text, guard):
    result, names = behind(tmp_path, proxy, text.replace("MORE", "")), {"hostnames": ["wiki.example.org"]}
    assert not result.todos and addresses(result) == {
        "front": {"container_port": 3000, **names, "routes": ["/"]},
        "api": {"container_port": 8000, **names, "routes": ["/api/"], "strip_prefix": True},
    }
    assert result.entries["api"]["requests"] == {"max_size": "20M" if proxy == "nginx" else "1G"}
    assert not is_open(behind(tmp_path, proxy, text.replace("MORE", guard)).entries["front"])


def test_another_protocol_and_rules_that_are_not_understood_are_todos(tmp_path):
    assert "(uwsgi_pass)" in behind(tmp_path, "nginx", "server { location / { uwsgi_pass api:9000; } }").todos
    result = behind(tmp_path, "haproxy", "backend a\n  server one api:8000")
    assert is_open(result.entries["api"]) and "its route is a guess" in result.todos
    assert not is_open(behind(tmp_path, "haproxy", "http-request deny\nserver one api:8000").entries["api"])


def test_a_web_server_with_a_folder_of_pages_is_a_static_site(tmp_path):
    site = {"image": "nginx", "ports": ["80:80"], "volumes": ["./html:/usr/share/nginx/html:ro"]}
    entry = translated(write(tmp_path, {"site": site}, {"html/index.html": ""})).entries["site"]
    assert entry == {"app": "../notes/html", "static": True, "strict_files": True, "routes": ["/"]}


def test_a_template_for_coolify(tmp_path):
    shared = ["KEY=${SERVICE_PASSWORD_64_KEY}", "API=${SERVICE_URL_API}/v1", "DOMAIN=$SERVICE_FQDN_WEB"]
    file = {"type": "bind", "source": "./a.conf", "target": "/etc/a.conf", "content": "host $host"}
    services = {
        "web": {"image": "a", "environment": ["SERVICE_URL_WEB_3000", *shared], "volumes": [file]},
        "api": {"image": "b", "environment": ["SERVICE_FQDN_API", *shared], "expose": [8000]},
    }
    result = translated(write(tmp_path, services))
    assert addresses(result) == {
        "web": {"container_port": 3000, "routes": ["/"]},
        "api": {"container_port": 8000, "hostnames": [f"api.{PUBLIC}"], "routes": ["/"]},
    }
    expected = {"KEY": "${secret:key}", "API": f"https://api.{PUBLIC}/v1", "DOMAIN": PUBLIC}
    assert expected.items() <= result.entries["web"]["environment"].items()
    (key,) = {service.secrets.values["key"] for service in result.made.services}
    assert len(key) == 64 and key not in result.text + result.notes
    assert (result.made.folder / result.entries["web"]["files"]["/etc/a.conf"]).read_text() == "host $host"


def test_an_installation_of_coolify_keeps_its_names_and_passwords(tmp_path):
    services = {"web": {"image": "a", "environment": ["SERVICE_URL_WEB_3000", "KEY=$SERVICE_PASSWORD_A"]}}
    values = "SERVICE_URL_WEB_3000=https://wiki.example.org:3000\nSERVICE_PASSWORD_A=old\n"
    result = translated(write(tmp_path, services, {".env": values}))
    assert result.entries["web"]["hostnames"] == ["wiki.example.org"] and not result.made.project.template
    assert result.made.services[0].secrets.values == {"key": "old"}


def test_the_public_name_goes_to_one_service(tmp_path):
    file = write(tmp_path, {"web": {"image": "a", "ports": ["80:8000"]}})
    result = translated(file, known={"other": {"app": "a", "hosts": "app", "port": 5000, "routes": ["/"]}})
    assert result.entries["web"]["hostnames"] == [f"web.{PUBLIC}"] and result.entries["web"]["port"] == 5100
    assert translated(file, hostname="a.example.org").entries["web"]["hostnames"] == ["a.example.org"]


def test_what_the_validation_would_refuse_becomes_a_todo(tmp_path):
    services = {name: behind_traefik(name, f"{OWN} && PathPrefix(`/a`, `/metrics`)") for name in "ab"}
    result = translated(write(tmp_path, services))
    assert result.entries["a"]["routes"] == ["/a"] and "routes" not in result.entries["b"]
    assert "is never public" in result.todos and "already a route of service a" in result.todos


def test_a_service_that_nobody_reaches_is_a_todo(tmp_path):
    assert "it has no route" in translated(write(tmp_path, {"web": {"image": "a", "expose": [80]}})).todos
