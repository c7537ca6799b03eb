"""Two servers as users have them: with other software, a password for sudo, and public and private addresses."""

import json
import re
import subprocess

import pytest
import yaml

from lab import network
from lab.paths import ROUTER
from tests.support import console, dns, notes_platform
from tests.support.cluster import nodes, psql
from tests.support.hosts import EDGES
from tests.support.notes_load import NotesLoad
from tests.support.notes_platform import NAME
from tests.support.waiting import wait

pytestmark = pytest.mark.lab("bare")

# The first host has its public address on an interface; the lab's router forwards that of the second one.
RENTED, BEHIND_NAT = EDGES[:2]
PUBLIC = ["198.51.100.10", "198.51.100.20"]
NAT = """table ip public {{
  chain incoming {{ type nat hook prerouting priority dstnat; ip daddr {public} dnat to {private}; }}
  chain from_inside {{ type nat hook postrouting priority srcnat; ip saddr {private} ip daddr {private} masquerade; }}
}}"""
OCCUPY = """
echo 'server { listen 8088; return 200 "own site"; }' >/etc/nginx/sites-enabled/blog
echo '# own line' >>/etc/nginx/nginx.conf
systemctl start nginx
pg_createcluster 17 main --start
"""
PASSWORD = "dummy password"
# Has the lock of apt until an installation has waited for it, and notes the command of that.
HOLDER = """
import fcntl, pathlib, subprocess, time
lock = open("/var/lib/dpkg/lock-frontend", "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
while " install " not in (waiting := subprocess.getoutput("pgrep -ax apt-get")):
    time.sleep(0.2)
pathlib.Path("/run/waiting-apt").write_text(waiting)
time.sleep(5)
"""
# Reads the status until all hosts have answered or failed, and ends the console.
BROWSER = """#!/bin/sh
page=$(grep -o 'http://[^"]*' "$1")
for _ in $(seq 60); do
  curl -s "${page}api/status" | tee ~/status.json | grep -q '"pending":[[]]' && break
  sleep 1
done
kill $PPID
"""
STATE = "find /etc /var/lib/tandem* /var/backups -type f | sort | xargs md5sum"


def route(verb):
    """Change this machine's routes for the two addresses, and not for their network, which it may use."""
    for address in PUBLIC:
        subprocess.run(["ip", "route", verb, address, "via", str(ROUTER)], check=True)


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    with notes_platform.installed(lab, tmp_path_factory.mktemp("r"), [RENTED, BEHIND_NAT]) as user:
        lab.run(RENTED, f"ip address add {PUBLIC[0]}/32 dev host0", check=True)
        network.inside("ip", "route", "add", PUBLIC[0], "via", user.hosts[0])
        network.inside("nft", "-f", "-", stdin=NAT.format(public=PUBLIC[1], private=user.hosts[1]))
        route("add")
        try:
            user.add_key(lab.env()["ssh"]["key"], lab.env()["ssh"]["user"], PUBLIC)
            yield user
        finally:
            route("delete")
            network.inside("nft", "delete", "table", "ip", "public")
            network.inside("ip", "route", "delete", PUBLIC[0])


def test_new_names_all_problems_and_finds_the_addresses(lab, user):
    lab.run(RENTED, ["sh", "-ec", OCCUPY], check=True, timeout=120)
    shown = user.new(lab, *PUBLIC)
    print(shown)
    for problem in (
        "nginx listens on port 80",
        "its own Postgres",
        "sites-enabled/blog",
        "close port 8088",
        NAME,
    ):
        assert problem in shown
    assert "node2:" not in shown.partition("Failed")[2] and "[WARNING]" not in shown
    assert "Notices:" not in shown
    hosts = yaml.safe_load((user.folder / "inventory/hosts.yml").read_text())["all"]["children"]["platform"][
        "hosts"
    ]
    keys = ("platform_address", "platform_public_address", "platform_nat")
    assert [[host.get(key) for key in keys] for host in hosts.values()] == [
        [user.hosts[0], PUBLIC[0], None],
        [user.hosts[1], PUBLIC[1], True],
    ]


def test_an_occupied_server_is_not_changed(lab, user):
    before = [lab.run(host, STATE).stdout for host in (RENTED, BEHIND_NAT)]
    run = user.tandem("deploy", "--yes", check=False)
    assert run.rc and "its own Postgres" in run.shown and "nginx listens" in run.shown, run.shown
    lab.run(RENTED, "systemctl stop nginx; pg_ctlcluster 17 main stop", check=True)
    assert [lab.run(host, STATE).stdout for host in (RENTED, BEHIND_NAT)] == before
    lab.run(RENTED, "pg_dropcluster 17 main", check=True)
    run = user.tandem("deploy", check=False)
    assert run.rc and "has its own NGINX" in run.shown and "--yes" in run.shown, run.shown


def test_another_firewall_is_found(lab, user):
    rules = "table inet other { chain in { type filter hook input priority 0; tcp dport != 22 ct state new drop; }; }"
    lab.run(BEHIND_NAT, ["nft", rules], check=True)
    run = user.tandem("doctor", check=False)
    lab.run(BEHIND_NAT, "nft delete table inet other", check=True)
    print(run.shown)
    assert run.rc and "node1 can't reach node2" in run.shown
    assert f"{PUBLIC[1]} does not answer this machine on port 80, 443" in run.shown


def test_a_deployment_asks_for_the_password_and_waits_for_apt(lab, user):
    login = lab.env()["ssh"]["user"]
    for host in (RENTED, BEHIND_NAT):
        lab.run(
            host,
            f"echo '{login}:{PASSWORD}' | chpasswd; sed -i 's/NOPASSWD: *//' /etc/sudoers.d/*",
            check=True,
        )
    assert "NOPASSWD" in user.tandem("doctor", check=False).shown
    settings = {"platform_dns": {"zones": [NAME]}}
    (user.folder / "inventory/group_vars/all/dns.yml").write_text(yaml.safe_dump(settings))
    notes_platform.change(user, lambda services: services["notes"].update(packages=["hello"]))
    lab.run(RENTED, ["systemd-run", "--unit=holder", "python3", "-c", HOLDER], check=True)
    answers = {"Password for sudo": PASSWORD, "Continue? [y/N]": "y"}
    shown = user.converse("setsid --ctty --wait tandem deploy", answers)
    print(shown)
    assert PASSWORD not in shown and "Continue? [y/N]" in shown
    # After the first boot, unattended-upgrades has the lock for some minutes.
    waiting = lab.run(RENTED, "cat /run/waiting-apt", check=True).stdout
    assert int(re.search(r"Lock::Timeout=(\d+)", waiting)[1]) >= 600


def test_the_replaced_configuration_has_a_copy(lab, user):
    assert "# own line" not in lab.run(RENTED, "cat /etc/nginx/nginx.conf", check=True).stdout
    assert "# own line" in lab.run(RENTED, "cat /var/backups/tandem/etc/nginx/nginx.conf", check=True).stdout


@pytest.mark.parametrize("address", PUBLIC)
def test_users_and_resolvers_use_the_public_addresses(lab, user, address):
    notes_platform.request(lab, address, "--json", f'{{"text": "{address}"}}')
    assert address in notes_platform.notes(lab, address)
    assert sorted(dns.ask(address, NAME)) == PUBLIC


def test_hosts_use_the_private_addresses(lab, user):
    connections = lab.run(RENTED, "ss -Htn state established '( sport = :5432 or dport = :5432 )'").stdout
    assert user.hosts[1] in connections and "198.51.100." not in connections
    assert "can't reach" not in user.converse("tandem doctor -K", {"Password for sudo": PASSWORD})


def test_the_console_uses_the_password_and_opens_the_browser(user):
    browser = user.home / "bin/xdg-open"
    browser.write_text(BROWSER)
    browser.chmod(0o755)
    shown = user.converse(f"{console.COMMAND[0]} console -K", {"Password for sudo": PASSWORD})
    status = (user.home / "status.json").read_text()
    assert PASSWORD not in shown + status
    hosts = json.loads(status)["hosts"]
    assert len(hosts) == 2
    assert all(
        ("Instances", "ok") in [(one["title"], one["state"]) for one in host["components"]] for host in hosts
    )


def test_two_hosts_lose_no_write_with_either_one(lab, user):
    """Without the second host, writes continue. Without the first one, the database is down."""

    def states():
        return [node["reported"] for node in nodes(lab, monitor=RENTED)]

    def standby(sql):
        return psql(lab, BEHIND_NAT, sql, "notes").splitlines()

    with NotesLoad(lab, NAME, PUBLIC) as load:
        load.wait_for(20)
        lab.kill(BEHIND_NAT)
        wait(lambda: states()[0] == "wait_primary", 60, "a primary without its standby")
        load.wait_for(20)
        lab.boot(BEHIND_NAT)
        wait(lambda: states() == ["primary", "secondary"], 120, "the return of the standby")
        load.wait_for(30)
        lab.kill(RENTED)
    wait(lambda: not load.lost(standby("select text from note")), 10, "all acknowledged notes on the standby")
    assert standby("select text from note group by text having count(*) > 1") == []
    assert standby("select pg_is_in_recovery()") == ["t"]
