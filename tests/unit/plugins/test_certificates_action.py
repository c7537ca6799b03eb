"""Several hosts get their certificates at once, from one CA, and OpenSSL accepts them."""

import subprocess

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.private_files import files_of

HOSTS = ("a", "b", "c")
ITEM = {
    "name": "haproxy",
    "common_name": "{{ inventory_hostname }}",
    "component": "haproxy",
    "subject_alt_names": ["DNS:{{ inventory_hostname }}.example.org", "IP:fd61:0::21"],
    "usages": ["server", "client"],
}


@pytest.fixture
def store(tmp_path):
    return tmp_path / "store"


@pytest.fixture
def issue(player, store):
    """Run the action, and return its results by host."""

    def run(*options, item=ITEM, **changed):
        days = {"ca_valid_days": 3650, "valid_days": 825, "renew_days": 30}
        arguments = {"items": [item], "directory": str(store), "ca_name": "Ours", **days, **changed}
        task = {"name": "issue", "tandem.platform.certificates": arguments}
        played = player.play([task], *options, hosts=",".join(HOSTS))
        assert sorted(played.results) == list(HOSTS), played.output
        return [played.results[host]["issue"] for host in HOSTS]

    return run


def content(store):
    return {name: path.read_bytes() for name, path in files_of(store).items()}


def openssl(store, command):
    return subprocess.run(["openssl", *command.split()], cwd=store, check=True, capture_output=True).stdout


def verify(store):
    for host in HOSTS:
        for purpose in ("sslserver", "sslclient"):
            names = f"-verify_hostname {host}.example.org -verify_ip fd61::21"
            file = f"certificates/{host}/haproxy.pem"
            openssl(store, f"verify -x509_strict -CAfile ca/ca.pem -purpose {purpose} {names} {file}")


def test_check_mode_predicts_the_first_run_and_the_second_changes_nothing(issue, store):
    predicted = issue("--check")
    assert [(one["changed"], one["authority"]) for one in predicted] == [(True, "missing")] * 3
    assert not store.exists()
    first = issue()
    assert (
        [one["issued"] for one in first]
        == [one["issued"] for one in predicted]
        == [{"haproxy": "missing"}] * 3
    )
    assert sorted(one["authority"] for one in first) == ["", "", "missing"]
    verify(store)
    subject = openssl(store, "x509 -noout -subject -nameopt RFC2253 -in certificates/a/haproxy.pem")
    assert subject == b"subject=CN=a,OU=haproxy\n"
    before = content(store)
    assert not any(one["changed"] for one in issue())
    assert content(store) == before


@pytest.mark.parametrize(
    ("first", "renewed"),
    [
        ({"ca_valid_days": 800}, {"ca/ca.pem"}),
        ({"valid_days": 20}, {f"certificates/{host}/haproxy.pem" for host in HOSTS}),
    ],
)
def test_a_renewal_keeps_all_keys_and_the_other_certificates(issue, store, first, renewed):
    issue(**first)
    before = content(store)
    issue()
    assert {name for name, now in content(store).items() if now != before[name]} == renewed
    verify(store)


def test_an_invalid_name_is_named(issue):
    result, *_ = issue(item=ITEM | {"subject_alt_names": ["example.org"]})
    assert "certificates/a/haproxy can't be issued: 'example.org' starts with neither" in result["msg"]
