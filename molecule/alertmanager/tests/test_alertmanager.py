"""What the alertmanager role promises, on two hosts that form a cluster."""

from __future__ import annotations

import json
import time
import uuid
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from tests.support import scenario
from tests.support.scenario import on, said
from tests.support.waiting import wait

SCENARIO = Path(__file__).resolve().parents[1]
UNIT = "tandem-alertmanager"
ADDRESSES = {"m-am-msk": "10.61.0.119", "m-am-spb": "10.62.0.119"}
TOKEN = "hook-token-for-tests"
play = partial(scenario.play, SCENARIO / "converge.yml", "--tags=alertmanager")
# Labels that tell the alerts of the tests apart.
SINGLE, SITE, HOST, QUIET, LOUD = (f"x{uuid.uuid4().hex[:8]}" for _ in range(5))
SERVERS = [f"https://{name}:9093" for name in ("nobody.invalid", *ADDRESSES)]
PEER_SECONDS = 15  # for which the second of a cluster waits for the first
PAGE_SECONDS, TICKET_SECONDS = 10, 30  # for which an alert waits for others of its group


@pytest.fixture(scope="module")
def hosts() -> dict[str, Any]:
    """Both hosts by name."""
    return {name: on(name) for name in ADDRESSES}


def curl(host: Any, url: str, *options: str, name: str = "alertmanager") -> Any:
    """Ask with a certificate of the host; the finished command."""
    tls = f"--cacert /etc/tandem/tls/ca.pem --cert /etc/tandem/tls/{name}/certificate.pem"
    return host.run(f"curl -sS -m 10 {tls} --key /etc/tandem/tls/{name}/key.pem {' '.join(options)} {url}")


def api(host: Any, server: str, path: str) -> Any:
    result = curl(host, f"https://{server}:9093/api/v2/{path}")
    assert result.rc == 0, result.stderr
    return json.loads(result.stdout)


def post(hosts: dict[str, Any], *alerts: dict[str, str], minutes: int = 5) -> None:
    """Post alerts to both Alertmanagers, as two Prometheis would; negative minutes: they are over."""
    end = (datetime.now(UTC) + timedelta(minutes=minutes)).isoformat()
    body = json.dumps(
        [{"labels": labels, "annotations": {"runbook_url": "docs/x.md"}, "endsAt": end} for labels in alerts]
    )
    for name, host in hosts.items():
        options = ("-f", "-X POST", "-H 'Content-Type: application/json'", f"-d '{body}'")
        result = curl(host, f"https://{name}:9093/api/v2/alerts", *options)
        assert result.rc == 0, result.stderr


def received(hosts: dict[str, Any], path: str = "/alerts") -> list[dict[str, Any]]:
    text = hosts["m-am-msk"].run("cat /var/lib/received").stdout
    return [item for item in map(json.loads, text.splitlines()) if item["path"] == path]


def told_of(hosts: dict[str, Any], key: str, value: str) -> list[tuple[str, str]]:
    """Status and alert's name of all notifications with an alert that has this label."""
    return [
        (item["status"], alert["labels"]["alertname"])
        for item in received(hosts)
        for alert in item["alerts"]
        if alert["labels"].get(key) == value
    ]


def alert(name: str, severity: str = "page", **labels: str) -> dict[str, str]:
    return {"alertname": name, "severity": severity} | labels


@pytest.fixture(scope="module", autouse=True)
def posted(hosts: dict[str, Any]) -> float:
    """Post the alerts of all tests first, so that their waiting times overlap; return when."""
    wait(lambda: all(len(api(hosts[name], name, "status")["cluster"]["peers"]) == 2 for name in hosts), 60)
    silence(SERVERS, "silence", QUIET)
    wait(lambda: all(len(silences(hosts, name, QUIET)) == 1 for name in hosts), 60, "the silence on both")
    post(
        hosts,
        alert("Watchdog", "ticket"),
        *(alert("RabbitmqNodeDown", site=name, host=name) for name in (SINGLE, QUIET, LOUD)),
        alert("SiteDown", site=SITE),
        *(alert("HostDown", site=SITE, host=f"{SITE}-{number}") for number in range(3)),
        alert("RabbitmqNodeDown", site=SITE, host=f"{SITE}-1", job="rabbitmq"),
        alert("TargetDown", "ticket", site=SITE, host=f"{SITE}-2", job="node"),
        alert("HostDown", site=HOST, host=f"{HOST}-1"),
        alert("PostgresOneNodeOnly", site=HOST, host=f"{HOST}-1"),
        alert("RabbitmqNodeDown", site=HOST, host=f"{HOST}-2"),
    )
    return time.monotonic()


def let_pass(posted: float, seconds: float) -> None:
    """Wait until a notification that is due so long after its alert would have come."""
    time.sleep(max(0, posted + seconds + 5 - time.monotonic()))


# --- who gets in -----------------------------------------------------------------------------------------------------


def test_it_listens_on_the_hosts_address_alone(host: Any) -> None:
    mine = ADDRESSES[str(host.backend.host)]
    others = {"0.0.0.0:22", "[::]:22", f"{ADDRESSES['m-am-msk']}:8080", f"{ADDRESSES['m-am-msk']}:2525"}
    listens = {line.split()[3] for line in said(host, "ss -Hlnt").splitlines()} - others
    assert listens == {f"{mine}:9093", f"{mine}:9094"}


def test_debians_unit_never_ran(host: Any) -> None:
    assert said(host, "systemctl show -P LoadState prometheus-alertmanager") == "masked"
    assert (
        said(host, "journalctl --no-pager -q -u prometheus-alertmanager.service --grep Started || true") == ""
    )
    assert host.service(UNIT).is_running
    assert host.service(UNIT).is_enabled


@pytest.mark.parametrize("port", [9093, 9094])
def test_only_tls_1_3_is_spoken(host: Any, port: int) -> None:
    mine = ADDRESSES[str(host.backend.host)]
    tls = "-cert /etc/tandem/tls/alertmanager/certificate.pem -key /etc/tandem/tls/alertmanager/key.pem"
    connect = (
        f"openssl s_client -connect {mine}:{port} -CAfile /etc/tandem/tls/ca.pem -verify_return_error {tls}"
    )
    assert host.run(f"{connect} -tls1_3 </dev/null").rc == 0
    assert host.run(f"{connect} -tls1_2 </dev/null").rc != 0


def test_only_named_components_may_ask(host: Any) -> None:
    mine = str(host.backend.host)
    for component in ("alertmanager", "metrics"):
        assert curl(host, f"https://{mine}:9093/-/healthy", name=component).rc == 0
    assert curl(host, f"https://{mine}:9093/-/healthy", name="promtail").rc != 0
    assert host.run(f"curl -sS -m 10 --cacert /etc/tandem/tls/ca.pem https://{mine}:9093/-/healthy").rc != 0


@pytest.mark.parametrize(
    ("component", "refused"), [("alertmanager", False), ("metrics", True), ("promtail", True)]
)
def test_only_alertmanagers_may_be_peers(host: Any, component: str, refused: bool) -> None:
    """The port speaks no HTTP: curl waits in vain if its certificate is accepted, and else loses the connection."""
    answer = curl(host, f"https://{host.backend.host}:9094/", "-m 3", name=component)
    timed_out = answer.rc == 28
    assert timed_out != refused, answer.stderr


def test_only_alertmanager_reads_the_token(host: Any) -> None:
    token = host.file("/etc/tandem/alertmanager/webhook_token")
    assert (token.user, token.group, token.mode, token.content_string) == (
        "root",
        "alertmanager",
        0o640,
        TOKEN,
    )
    assert host.run(f"grep -rq {TOKEN} /etc/tandem/alertmanager/alertmanager.yml").rc == 1
    assert not host.file("/etc/tandem/alertmanager/dead_man_token").exists


def test_the_unit_is_sandboxed(host: Any) -> None:
    exposure = said(host, f"systemd-analyze security --no-pager {UNIT}.service").splitlines()[-1]
    assert float(exposure.split(":")[1].split()[0]) <= 2.0, exposure
    assert said(host, f"ps -o user:20= -p $(systemctl show -P MainPID {UNIT})") == "alertmanager"


# --- routes ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("labels", "receiver"),
    [
        ("alertname=Watchdog severity=ticket", "dead_man"),
        ("alertname=HostDown severity=page host=x", "people"),
        ("alertname=DeadLetters severity=ticket", "people"),
    ],
)
def test_routes(host: Any, labels: str, receiver: str) -> None:
    told = said(
        host, f"amtool config routes test --config.file=/etc/tandem/alertmanager/alertmanager.yml {labels}"
    )
    assert told == receiver


# --- notifications ---------------------------------------------------------------------------------------------------


def test_what_alertmanager_does_not_understand_changes_nothing(hosts: dict[str, Any]) -> None:
    host = hosts["m-am-msk"]
    kept = host.file("/etc/tandem/alertmanager/alertmanager.yml").content_string
    with pytest.raises(AssertionError, match="Nothing was written"):
        play(alertmanager_webhook={"url": "nowhere"})
    assert host.file("/etc/tandem/alertmanager/alertmanager.yml").content_string == kept


def test_a_deploy_goes_on_without_any_alertmanager() -> None:
    assert "could not be silenced" in silence(SERVERS[:1], "silence", LOUD)


def test_one_notification_not_two(hosts: dict[str, Any], posted: float) -> None:
    wait(lambda: told_of(hosts, "host", SINGLE), 60, "the webhook")
    wait(lambda: any(SINGLE in item["text"] for item in received(hosts, "mail")), 60, "the mail")
    let_pass(posted, PAGE_SECONDS + PEER_SECONDS)
    assert told_of(hosts, "host", SINGLE) == [("firing", "RabbitmqNodeDown")]
    (mail,) = [item for item in received(hosts, "mail") if SINGLE in item["text"]]
    assert mail["subject"].split() == ["FIRING", "page:", "RabbitmqNodeDown", SINGLE, "(1)"]
    assert "operators@example.org" in mail["to"]
    assert {item["token"] for item in received(hosts)} == {f"Bearer {TOKEN}"}


def test_a_lost_site_is_one_page(hosts: dict[str, Any], posted: float) -> None:
    let_pass(posted, TICKET_SECONDS)
    assert told_of(hosts, "site", SITE) == [("firing", "SiteDown")]


def test_a_lost_host_holds_back_its_own_alerts_only(hosts: dict[str, Any], posted: float) -> None:
    let_pass(posted, PAGE_SECONDS + PEER_SECONDS)
    assert sorted(name for _, name in told_of(hosts, "site", HOST)) == ["HostDown", "RabbitmqNodeDown"]


def test_the_dead_mans_switch_is_fed(hosts: dict[str, Any]) -> None:
    wait(lambda: received(hosts, "/alive"), 60, "the dead man's switch")
    assert not [item for item in received(hosts) if item["alerts"][0]["labels"]["alertname"] == "Watchdog"]


# --- silences --------------------------------------------------------------------------------------------------------


def test_a_restart_silences_that_host_alone(hosts: dict[str, Any], posted: float) -> None:
    let_pass(posted, PAGE_SECONDS + PEER_SECONDS)
    assert told_of(hosts, "host", LOUD)
    assert told_of(hosts, "host", QUIET) == []


def test_the_end_of_a_silence_and_of_an_alert_are_told(hosts: dict[str, Any]) -> None:
    silence(SERVERS, "unsilence", QUIET)
    wait(lambda: all(not silences(hosts, name, QUIET) for name in hosts), 60, "the end of the silence")
    post(hosts, alert("RabbitmqNodeDown", host=SINGLE, site=SINGLE), minutes=-1)
    # Otherwise it looks at a group only once a minute.
    for host in hosts.values():
        said(host, f"systemctl reload {UNIT}")
    wait(lambda: told_of(hosts, "host", QUIET), 90, "the alert that was silenced")
    wait(lambda: len(told_of(hosts, "host", SINGLE)) > 1, 90, "the end of the alert")
    assert [status for status, _ in told_of(hosts, "host", SINGLE)] == ["firing", "resolved"]


def silences(hosts: dict[str, Any], name: str, value: str) -> list[Any]:
    """The silences in force of a host, as one Alertmanager knows them."""
    listed = api(hosts[name], name, "silences")
    return [
        item
        for item in listed
        if item["status"]["state"] == "active" and item["matchers"][0]["value"] == value
    ]


def silence(urls: list[str], entry: str, host: str) -> str:
    output = scenario.play(
        SCENARIO / "silence.yml",
        entry=entry,
        alertmanager_silence_servers=urls,
        alertmanager_silence_host=host,
        alertmanager_silence_seconds=300,
    )
    assert "changed=0" in output
    return " ".join(output.split())


# --- changes ---------------------------------------------------------------------------------------------------------


def process(host: Any) -> str:
    return said(host, f"systemctl show -P MainPID {UNIT}")


def test_receivers_change_without_a_restart(hosts: dict[str, Any], tmp_path: Path) -> None:
    before = [process(host) for host in hosts.values()]
    (tmp_path / "token").write_text("another-token\n")
    told = play("--diff", dead_man_token_file=str(tmp_path / "token"))
    assert "another-token" not in told and "/alive" not in told
    for host in hosts.values():
        assert host.file("/etc/tandem/alertmanager/dead_man_token").content_string == "another-token"
        assert "dead_man_token" in host.file("/etc/tandem/alertmanager/alertmanager.yml").content_string
    play()
    assert not hosts["m-am-msk"].file("/etc/tandem/alertmanager/dead_man_token").exists
    assert [process(host) for host in hosts.values()] == before
