"""The steps of `tandem secrets rotate`, over the whole store."""

import json
import time
from datetime import timedelta
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import (
    authority,
    certificates,
    families,
    rotation,
    signing_keys,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.steps import Rotation
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import (
    SecretError,
    Store,
    generate,
    public_key,
)
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

CLIENT, SIGNING_KEY = "gateway/clients/partner", "services/shop/jwt_key"
NAMES = ["ca/ca.key", CLIENT, "postgres/shop", SIGNING_KEY]
KNOWN = [{"name": name, "kind": "ec-p256" if name.endswith("key") else "random"} for name in NAMES]


@pytest.fixture
def store(tmp_path):
    """A store that keeps its files as if they were encrypted."""
    folder = tmp_path / "secrets"
    store = Store(
        folder,
        lambda plain: plain[::-1],
        lambda path: path.read_bytes() if path.suffix == ".pem" else Path(path).read_bytes()[::-1],
    )
    for name in NAMES:
        store.get(name, "ec-p256" if name.endswith("key") else "random")
    template = x509.CertificateBuilder()
    key = serialization.load_pem_private_key(store.read("ca/ca.key"), password=None)
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "Tandem")])
    first = (
        template.subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(certificates.now_utc())
        .not_valid_after(certificates.now_utc() + timedelta(days=3650))
        .sign(key, hashes.SHA256())
    )
    store.write("ca/ca.pem", first.public_bytes(serialization.Encoding.PEM))
    store.write("certificates/a/postgres.key", generate("ec-p256").encode())
    return store


def step(store, name, begin=False, known=KNOWN, **options):
    """What the playbook does after a deployment."""
    made = Rotation(store, name, families.select(name, known))
    if begin:
        made.begin()
    return made.advance(**options)


def command(store, name, **options):
    """What `tandem secrets rotate` does; returns its last lines."""
    for number in range(10):
        progress = step(store, name, begin=number == 0 and "revoke" not in options, **options)
        if not progress.changed:
            return progress.lines
    raise AssertionError("the rotation does not end")


def trusted(store):
    """The CA file of the hosts after a deployment."""
    (entry,) = certificates.host_entries([], str(store.directory), "a", [], False)["files"]
    return Path(entry["source"]).read_bytes()


def test_all_are_changed_in_three_steps(store):
    before = {name: store.read(name) for name in NAMES}
    old, issued = trusted(store), store.read("certificates/a/postgres.key")
    assert step(store, "all", begin=True).changed
    assert old in trusted(store) != old
    assert {name: store.read(name) for name in NAMES} == before

    both = trusted(store)
    assert step(store, "all").changed
    new = store.read("ca/ca.pem")
    assert trusted(store) == both
    assert new in both
    assert new != old
    assert certificates._matches(x509.load_pem_x509_certificate(new), store.read("ca/ca.key"))
    assert store.read("certificates/a/postgres.key") != issued
    assert [name for name in NAMES if store.read(name) == before[name]] == []

    assert step(store, "all").changed
    assert trusted(store) == new
    last = step(store, "all")
    assert not last.changed
    assert "tandem secrets show gateway/clients/partner" in last.lines[0]
    assert step(store, "all", revoke=True).changed
    assert sorted(store.directory.rglob("*.previous")) == []


def test_old_values_stay_in_use_while_a_host_is_off(store):
    old = store.get("postgres/shop")
    step(store, "databases", begin=True, absent=["b"])
    waits = step(store, "databases", absent=["b"])
    assert not waits.changed
    assert waits.lines[0].startswith("b did not respond")
    assert store.get("postgres/shop") == old
    # The same command again, when the host is back, continues and does not start anew.
    new = store.find("postgres/shop.next")
    assert step(store, "databases", begin=True).changed
    assert store.get("postgres/shop") == new
    assert not step(store, "databases", absent=["b"]).changed
    assert step(store, "databases").changed
    assert not store.place("postgres/shop.previous").exists()


def test_a_change_of_the_authority_that_was_interrupted_is_completed(store):
    authority.start(store)
    store.write("ca/ca.pem", store.read("ca/next.pem"))  # and then the power went off
    authority.complete(store)
    pair = certificates.Pair(store.read("ca/ca.pem"), store.read("ca/ca.key"))
    assert certificates.why_authority_due(pair, certificates.now_utc(), 825) == ""


def test_unknown_names_are_refused_with_the_known_ones(store):
    with pytest.raises(SecretError, match="databases"):
        families.select("database", KNOWN)


def test_the_overview_has_no_values(store):
    lines = families.overview(store, KNOWN)
    assert [line.split(":")[0] for line in lines] == [
        "recovery-key",
        "ca",
        "databases",
        "signing-keys",
        "api-clients",
    ]
    assert store.get("postgres/shop") not in "".join(lines)
    assert all("0 days old" in line for line in lines)


def test_the_age_is_that_of_the_last_change_on_all_computers(store):
    store.write(families.DATES, json.dumps({"": time.time() - 900 * families.DAY}).encode())
    for _ in range(2):
        step(store, "databases", begin=True)
    lines = families.overview(store, KNOWN)
    assert "900 days old" in lines[1]
    assert "0 days old; the old value is still valid" in lines[2]


def test_keys_of_backups_are_kept(store):
    first = store.get("pgbackrest/cipher_pass")
    for _ in range(2):
        command(store, "backups", known=[{"name": "pgbackrest/cipher_pass", "kind": "random"}])
    former = rotation.VALID["former"](store, "pgbackrest/cipher_pass").split()
    assert (former[0], len({*former, store.get("pgbackrest/cipher_pass")})) == (first, 3)
    assert rotation.VALID["first"](store, "pgbackrest/cipher_pass") == first


def test_an_interrupted_first_step_is_completed(store):
    rotation.start(store, "postgres/shop")  # and then the power went off
    step(store, "all", begin=True)
    assert [name for name in NAMES if not rotation.phase(store, name)] == []


def test_an_interrupted_last_step_starts_nothing_anew(store):
    keys = []
    step(store, "all", begin=True, change_recovery_key=lambda: keys.append("new"))
    step(store, "all")
    rotation.retire(store, "postgres/shop")  # and then the power went off
    new = {name: store.read(name) for name in NAMES}
    lines = command(store, "all", change_recovery_key=lambda: keys.append("new"))
    assert {name: store.read(name) for name in NAMES} == new
    assert keys == ["new"]
    assert lines[-1].startswith("This has completed the rotation that began at")


def valid(store):
    """What the platform accepts: passwords and keys of clients, and the public halves of signing keys."""
    found = signing_keys.public_halves(store, SIGNING_KEY, store.get(SIGNING_KEY, "ec-p256"))
    return {*found, *rotation.accepted(store, CLIENT), *rotation.accepted(store, "postgres/shop")}


@pytest.mark.parametrize("steps", [1, 2, 3, 4])
@pytest.mark.parametrize("earlier", ["api-clients", "signing-keys", "databases", "ca", "ca,databases"])
def test_nothing_that_a_thief_has_stays_valid_whatever_was_rotated_before(store, earlier, steps):
    for number in range(steps):
        step(store, earlier, begin=number == 0)
    stolen = valid(store)
    authorities = [store.read(name) for name in ("ca/ca.pem", "ca/next.pem") if store.place(name).exists()]
    keys = []
    lines = command(store, "all", change_recovery_key=lambda: keys.append("new"))
    assert not any("has completed" in line for line in lines)
    command(store, "api-clients,signing-keys", revoke=True)
    assert keys == ["new"]
    assert valid(store) & stolen == set()
    assert [pem for pem in authorities if pem in trusted(store)] == []
    assert [name for name in NAMES if rotation.phase(store, name)] == []


def test_keys_of_several_rotations_are_valid_until_they_are_revoked(store):
    handed_out = set()
    for _ in range(3):
        handed_out |= {store.get(CLIENT), public_key(SIGNING_KEY, store.get(SIGNING_KEY, "ec-p256"))}
        for number in range(4):
            step(store, "all", begin=number == 0)
            assert valid(store) >= handed_out
    assert len(handed_out) == 6
    command(store, "all", revoke=True)
    assert valid(store) & handed_out == set()


def test_a_complete_rotation_is_not_continued_for_a_key_that_is_changed_in_another_way(store):
    command(store, "all")
    signing_keys.SigningKey(store, SIGNING_KEY).prepare(0)
    stolen = valid(store)
    command(store, "all")
    command(store, "all", revoke=True)
    assert valid(store) & stolen == set()


def test_a_rotation_is_continued_after_the_host_that_was_off_is_removed(store):
    store.get("valkey/tandem/b")
    command(store, "all", known=[*KNOWN, {"name": "valkey/tandem/b", "kind": "random"}], absent=["b"])
    password = store.find("postgres/shop.next")
    command(store, "all")
    assert (rotation.phase(store, "postgres/shop"), store.get("postgres/shop")) == ("", password)


def test_a_key_that_was_saved_with_a_newline_does_not_make_the_empty_key_valid(store):
    store.put(CLIENT, "0-by-hand\n")
    command(store, "api-clients")
    assert rotation.VALID["accepted"](store, CLIENT).splitlines() == sorted(["0-by-hand", store.get(CLIENT)])
