"""A log store that crashed on an entry of the earlier version has it afterwards, and those before and after it."""

import uuid

from tests.support.hosts import DATACENTERS, EDGES, of
from tests.support.log_store import LogStore
from tests.upgrade.test_6_messages import wait


def restart_uploaders_rarely(lab):
    """Each crash ends all uploaders, one for each journal before 0.3.0. Hundreds of restarts would overload the lab."""
    for host in EDGES:
        for site in DATACENTERS:
            unit = f"journal-upload-{site}@.service"
            command = (
                f"if [ -e /etc/systemd/system/{unit} ]; then systemctl edit --runtime --stdin {unit}; fi"
            )
            lab.run(host, command, input="[Service]\nRestartMaxDelaySec=10min\n", check=True)


def store(lab, earlier):
    """Log three entries, of which the second one has two identifiers; return the word in all of them."""
    restart_uploaders_rarely(lab)
    word = f"mark{uuid.uuid4().hex}"
    for number, names in enumerate(("a", "ab", "c")):
        entry = f"MESSAGE={word} {number}\n" + "".join(f"SYSLOG_IDENTIFIER={name}\n" for name in names)
        lab.run(EDGES[0], ["logger", "--journald"], input=entry, check=True)
    return word


def test_all_entries_are_in_both_stores(lab, present, stored):
    for host in of("obs"):
        print(
            host,
            lab.run(host, "journalctl -u tandem-victoria-logs | grep -c 'panic: FATAL'").stdout.strip(),
            "crashes",
        )
        wait(lambda host=host: LogStore(lab, host).count(stored, seconds=4 * 3600) == 3, 120)


def test_one_uploader_for_each_store_continues_at_the_saved_positions(lab, present):
    units = lab.run(EDGES[0], "systemctl list-units --state=running --plain --no-legend 'journal-upload-*'")
    assert len(units.stdout.splitlines()) == len(of("obs"))
    first = (
        f'{{host="{EDGES[0]}"}} !_NAMESPACE:* | sort by (_time) limit 20 | uniq by (_time, _msg) with hits'
    )
    for host in of("obs"):
        assert min(int(entry["hits"]) for entry in LogStore(lab, host).query(first, 4 * 3600)) == 1
