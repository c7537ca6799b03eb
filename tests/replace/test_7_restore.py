"""All databases are restored to a moment while users order, with the documented command."""

import subprocess
import time
from contextlib import contextmanager

import pytest

from tests.support.cluster import NODE_DATA, primary, psql, wait_settled
from tests.support.hosts import DATA_HOSTS, WITNESS
from tests.support.load import Load
from tests.support.playbook import playbook
from tests.support.waiting import wait


@contextmanager
def ordering(lab, log):
    """Users order during the block, and until five orders are acknowledged after it."""
    # One order a second is enough to detect a wrong moment. With two, a slow lab was too busy to list the orders.
    with Load(lab, log, seconds=1200, orders=1, reads=0, users=10, patience=15) as load:
        time.sleep(30)
        yield load
        # A user who meets maintenance mode waits for its Retry-After of 120 seconds, and all of them may meet it.
        so_far = log.read_text().count('"ack"')
        wait(lambda: log.read_text().count('"ack"') >= so_far + 5, seconds=180)
        load.stop()


def restore(moment, log):
    """Run `tandem restore`; return its seconds."""
    text = time.strftime("%F %T", time.gmtime(moment))
    started = time.monotonic()
    with log.open("w") as output:
        done = subprocess.run(["tandem", "restore", "--to", text, "-y"], stdout=output, stderr=output)
    assert done.returncode == 0, log.read_text()[-4000:]
    print(log.read_text())
    return time.monotonic() - started


def check(load, moment, seconds):
    """Only orders are lost that were acknowledged after the moment and before the shop closed for the restore."""
    listed = load.listed()
    acks = load.ledger.acks
    lost = [ack.t for ack in acks if ack.order not in listed.get(ack.email, [])]
    kept = [ack.t for ack in acks if ack.order in listed.get(ack.email, [])]
    before, after = [t for t in kept if t <= moment], [t for t in kept if t > moment]
    print(f"restored in {seconds:.0f} s, write gap {load.ledger.write_gap():.1f} s")
    print(f"orders: {len(before)} from before the moment, {len(lost)} lost, {len(after)} since the restore")
    assert before and after
    assert [t for t in lost if not moment < t < min(after)] == []


@pytest.fixture(autouse=True)
def unchanged(deployed):
    """The platform is as `site.yml` left it, also after a restore."""
    yield
    again = playbook("site.yml", nice=10)
    assert again.rc == 0 and not again.hosts_changed, again.changed_tasks() or again.output[-4000:]


def test_the_second_before_a_dropped_table(lab, logs):
    with ordering(lab, logs / "dropped-table-load.log") as load:
        moment = int(time.time())
        time.sleep(moment + 1 - time.time())
        psql(lab, primary(lab), "drop table orders cascade", "orders")
        seconds = restore(moment, logs / "dropped-table.log")
    check(load, moment, seconds)


def test_a_standby_without_the_wal_since_then_is_copied_again(lab, logs):
    """It can't be rewound."""
    with ordering(lab, logs / "removed-wal-load.log") as load:
        moment = int(time.time())
        time.sleep(moment + 1 - time.time())
        removed = psql(lab, primary(lab), "select pg_walfile_name(pg_current_wal_lsn())")
        files = f"ls {NODE_DATA}/pg_wal"
        while any(removed in lab.run(host, files).stdout for host in DATA_HOSTS):
            psql(lab, primary(lab), "select pg_switch_wal()")
            for host in DATA_HOSTS:  # on a standby, this removes WAL up to the last checkpoint of the primary
                psql(lab, host, "checkpoint")
            assert time.time() < moment + 300
        seconds = restore(moment, logs / "removed-wal.log")
    assert "Deploy the Postgres nodes" in (logs / "removed-wal.log").read_text()
    check(load, moment, seconds)


def test_a_moment_before_the_primary_lost_power(lab, logs):
    """The backup is from before the failover."""
    for host in (WITNESS, DATA_HOSTS[-1]):
        lab.run(host, "systemctl start tandem-backup", timeout=300).check_returncode()
    with ordering(lab, logs / "power-loss-load.log") as load:
        failed = primary(lab)
        moment = int(time.time())
        time.sleep(moment + 5 - time.time())
        lab.power_loss(failed)
        time.sleep(20)
        lab.boot(failed)
        wait_settled(lab)
        assert primary(lab) != failed
        seconds = restore(moment, logs / "power-loss.log")
    check(load, moment, seconds)
