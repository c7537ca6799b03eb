"""WebSockets, event streams, uploads and long requests through the real NGINX and HAProxy, with scaled limits."""

import json
import subprocess
from functools import partial
from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from tests.support.host_sandbox import on_host
from tests.unit.derive.conftest import Case

ROOT = Path(__file__).resolve().parents[3]
FOLDER = "/run/entry"
SILENT_SECONDS = 2  # what an ordinary response may take
PAUSE_SECONDS = 4  # of entry_host.py
COMMAND = {"app": "apps/users", "hosts": "app", "command": ["serve"], "instances": 2}
SERVICES = {
    "chat": COMMAND | {"port": 5000, "routes": ["/chat/"], "cache": ["/chat/cached/"]},
    "feed": {key: value for key, value in COMMAND.items() if key != "instances"}
    | {"port": 5010, "routes": ["/feed/"], "ingress": "haproxy", "requests": {"max_size": "3M"}}
    | {"autoscale": {"min": 1, "max": 2, "metric": "request_rate", "per_instance": 50}},
    "reports": COMMAND
    | {"port": 5020, "routes": ["/reports/"], "requests": {"max_size": "3M", "idle_timeout": "10s"}},
    "narrow": COMMAND
    | {"port": 5040, "routes": ["/narrow/"], "requests": {"concurrency": 1, "idle_timeout": "10s"}},
    "pages": {"app": "apps/users", "hosts": "app", "instances": 2, "port": 5030, "routes": ["/pages/"]}
    | {"calls": ["chat"]},
    "wiki": COMMAND
    | {"port": 5050, "routes": ["/feed/"], "ingress": "haproxy", "hostnames": ["*.wiki.example.org"]},
}


def views():
    """Return the views of an edge and of an app host."""
    case = Case()
    case.services = SERVICES
    case.hosts["msk-edge1"]["platform_ingress_haproxy_address"] = "10.1.0.111"
    case.hosts["spb-edge1"]["platform_ingress_haproxy_address"] = "10.2.0.111"
    case.platform["platform_gateway"] = {"known_names": True}
    return case.platform_views["views"]


def render(role, template, **variables):
    """Render a role's file with its defaults."""
    loader = DataLoader()
    files = [ROOT / "roles" / role / part / "main.yml" for part in ("defaults", "vars")]
    read = partial(loader.load_from_file, trusted_as_template=True)
    values = {key: value for file in files for key, value in read(str(file)).items()}
    templar = Templar(loader=loader, variables=values | variables)
    templar = templar.copy_with_new_env(searchpath=[str(ROOT / "roles" / role / "templates")])
    return templar.template(trust_as_template(f"{{% include '{template}' %}}"))


def configurations(**changes):
    """Return the files of both hosts; both run in one sandbox. `changes`: further variables of role haproxy."""
    found = views()
    texts = {}
    for name, host in (("edge", "msk-edge1"), ("app", "msk-app1")):
        view = found[host]["haproxy"]
        text = render(
            "haproxy",
            "haproxy.cfg.j2",
            haproxy_router=view["router"],
            haproxy_balancer=view["balancer"],
            haproxy_listeners=view["listeners"],
            haproxy_tls={
                "ca": f"{FOLDER}/ca.pem",
                "bundle": f"{FOLDER}/{host}.bundle",
                "ingress": f"{FOLDER}/{host}.bundle",
            },
            haproxy_statistics_port=8405 if name == "edge" else 8406,
            haproxy_server_timeout_s=SILENT_SECONDS,
            haproxy_queue_timeout_s=SILENT_SECONDS,
            **changes,
        )
        texts[f"{name}.cfg"] = text.replace("/run/haproxy/admin.sock", f"/run/{name}.sock")
    texts["nginx.conf"] = render(
        "nginx",
        "nginx.conf.j2",
        nginx_site=found["msk-edge1"]["nginx"] | {"address6": None},
        nginx_tls={
            "certificate": f"{FOLDER}/msk-edge1.pem",
            "key": f"{FOLDER}/msk-edge1.key",
        },
    )
    return texts


def run_in_sandbox(program, folder):
    """Run a program with the packages of a host and a network of its own; return the JSON that it prints."""
    command = on_host(
        folder,
        *("--clearenv", "--setenv", "PATH", "/usr/sbin:/usr/bin"),
        *("--bind", str(folder), FOLDER),
        *("--ro-bind", str(ROOT / "plugins/module_utils/services"), "/run/library/platform_services"),
        *("--ro-bind", str(program), "/run/program.py"),
        *("python3", "-B", "/run/program.py", FOLDER),
    )
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=300)
    assert done.returncode == 0, done.stderr[-4000:]
    return json.loads(done.stdout)


@pytest.fixture(scope="module")
def results(tmp_path_factory):
    """What happened to the requests; all are sent at once, to save time."""
    folder = tmp_path_factory.mktemp("entry")
    for name, text in configurations().items():
        (folder / name).write_text(text)
    return run_in_sandbox(Path(__file__).with_name("entry_host.py"), folder)


@pytest.mark.parametrize("name", ["nginx", "haproxy", "http2", "cached", "call"])
def test_a_websocket_can_be_silent(results, name):
    assert results[f"{name} websocket"] == [101, True, True]


@pytest.mark.parametrize("name", ["nginx", "haproxy", "cached"])
def test_each_event_of_a_stream_arrives_at_once(results, name):
    status, (first, second) = results[f"{name} events"]
    assert status == 200 and second - first > PAUSE_SECONDS / 2


@pytest.mark.parametrize(
    ("name", "version"), [("nginx", "1.1"), ("nginx", "2"), ("haproxy", "1.1"), ("haproxy", "2")]
)
def test_large_cookies_are_sent_and_set(results, name, version):
    assert results[f"{name} cookies {version}"] == [f"HTTP/{version}", "200", True]


def test_the_inventory_can_set_the_size_of_headers():
    site = views()["msk-edge1"]["nginx"] | {"directives": {"http": ["large_client_header_buffers 4 32k;"]}}
    text = render("nginx", "nginx.conf.j2", nginx_site=site, nginx_tls={"certificate": "a", "key": "b"})
    assert text.count("large_client_header_buffers") == 1


def test_haproxy_forwards_only_requests_for_known_names(results):
    assert results["names"] == {
        "shop.example.org": 200,
        "SHOP.example.org.:443": 200,
        "a.wiki.example.org": 200,
        "other.example.org": 421,
        "b.a.wiki.example.org": 421,
        "10.1.0.111": 421,
    }


def test_other_protocols_are_not_forwarded(results):
    assert results["h2c"] == 200


def test_long_requests_need_a_longer_timeout(results):
    assert results["nginx slow"][0] == results["haproxy slow"][0] == 504
    assert results["allowed slow"] == [200, "slow"]


def test_uploads(results):
    """Large ones go directly to the service, small ones only when they are complete."""
    for name in ("nginx upload", "too large upload", "haproxy too large upload"):
        assert results[name] == [413, {}]
    (status, large), (_, small) = results["allowed upload"], results["small upload"]
    assert (status, large["size"], small["size"]) == (200, 2_000_000, 20_000)
    assert large["seconds"] > PAUSE_SECONDS / 2 > small["seconds"]
    assert results["haproxy upload"][1]["size"] == 2_000_000


def test_a_write_is_sent_once(results):
    assert results["unsafe"][0] == 502 and results["unsafe times"] == 1


def test_a_write_gets_a_new_connection_to_the_instance(results):
    """On a kept one, it could be sent to an instance that has just ended. A read can be sent again."""
    assert results["on kept connections"] == ["GET"]


def test_an_instance_gets_its_number_of_requests(results):
    assert results["at a time"] == [1, 1]


def test_streams_do_not_keep_requests_from_an_instance(results):
    assert results["crowd"] == {"open": 4, "page": 200}


def test_streams_use_only_instances_that_run(results):
    before, after = results["on demand"]
    assert before.startswith("MAINT") and after.startswith("UP")


@pytest.mark.parametrize("service", ["chat", "pages"])
def test_a_drain_does_not_wait_for_streams_and_can_close_them(results, service):
    assert results["drained"][service] == {"requests": 0, "echoes": [True, True], "closed": [True, True]}


def test_a_reload_keeps_streams(results):
    assert results["after a reload"] == {"nginx": True, "haproxy": True}


def test_a_host_calls_its_own_services_without_tls(results):
    """The requests to the call listener above used this socket, which only HAProxy can open."""
    assert results["own socket"] == ["haproxy", "0o600"]
    calls = configurations()["app.cfg"].partition("backend call_chat\n")[2].partition("\n\n")[0]
    assert "server msk-app1 unix@/balancer.sock no-ssl\n" in calls
    assert "server spb-app1 10.2.0.21:7443 verifyhost spb-app1" in calls


def test_a_crashed_instance_fails_no_request(results):
    """Requests arrive before the next health check."""
    assert results["crashed"] == [200]


def test_a_successful_request_has_one_entry_at_the_edge(results):
    """NGINX logs what the router knows, too. The router logs what fails, and what does not come from NGINX."""
    found = results["logged"]
    entry = found["nginx"]
    assert (entry["status"], entry["backend"], entry["server"]) == (200, "route_reports", "msk-app1")
    assert all(entry[name].isdigit() for name in ("queue_ms", "connect_ms", "response_ms"))
    assert sorted(found["router"]) == ["/chat/crash", "/reports/direct"]
    assert not [name for name in found["headers"] if name.lower().startswith("x-tandem")]


@pytest.mark.parametrize(("interval", "timeout", "fall"), [(1000, 1500, 2), (10_000, 500, 2), (3000, 500, 1)])
def test_callers_notice_a_drained_service_in_time(interval, timeout, fall):
    """Role service waits for this time before it stops the instances (__service_notice_seconds)."""
    given = {"check_interval_ms": interval, "check_timeout_ms": timeout, "fall": fall, "rise": 2}
    text = configurations(haproxy_timeouts=given | {"connect_timeout_ms": 1000})["edge.cfg"]
    line = text.partition("backend route_chat\n")[2].partition("default-server check ")[2].partition("\n")[0]
    words = line.split()
    longest, fast = (int(words[words.index(name) + 1].removesuffix("ms")) for name in ("inter", "fastinter"))
    assert longest * 1.1 + fast * (fall - 1) <= fall * interval + timeout + 1000  # spread-checks 10


def test_parameters_replace_lines_of_which_haproxy_uses_the_first():
    text = configurations(haproxy_parameters={"global": ["maxconn 4000", "tune.bufsize 65536"]})["app.cfg"]
    beginning = text.partition("defaults")[0]
    assert [line.strip() for line in beginning.splitlines() if "maxconn" in line] == ["maxconn 4000"]
    assert "    spread-checks 10\n" in beginning
