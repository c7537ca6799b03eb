"""Applications as their authors wrote them lose a host under load: Django Channels, FastAPI, Celery with beat."""

import json
import time
from itertools import pairwise

import pytest
import yaml

from tests.support.audience import Audience, interrupted
from tests.support.cluster import primary, psql, wait_settled
from tests.support.hosts import APP_HOSTS
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

PEOPLE = {"chatters": 10, "followers": 4, "uploaders": 2, "starters": 2}
BEFORE_SECONDS, AFTER_SECONDS = 30, 80  # beat continues on another host after 65 s
SILENCE_SECONDS = 8  # a person notices the loss
WRITE_SECONDS = 12  # the promise of the profile `fast`
SLACK_SECONDS = 10  # the clients share two processors with all hosts
BEAT_SECONDS = 2  # its interval
TAKEOVER_SECONDS = 65


def entries():
    """Return the entries that docs/how-to/django.md and docs/how-to/celery.md show."""
    services = {}
    for name in ("channels", "fastapi"):
        text = (ROOT / "examples" / name / "services.yml").read_text()
        services |= yaml.safe_load(text.replace(" app: ", f" app: {ROOT}/examples/"))["services"]
    return json.dumps({"services_override": services})


@pytest.fixture(scope="module")
def applications(logs):
    """Deploy them; afterwards the platform is as it was."""
    run = playbook("site.yml", "-e", entries(), log=logs / "web-applications-added.log")
    assert run.rc == 0, run.output[-4000:]
    yield
    run = playbook("site.yml", log=logs / "web-applications-removed.log")
    assert run.rc == 0, run.output[-4000:]


def ticks(lab):
    """Return when and on which host beat sent its tasks, in order."""
    found = []
    for host in APP_HOSTS:
        if lab.running(host):
            command = ["journalctl", "--quiet", "--namespace=media-beat", "--output=short-unix"]
            lines = lab.run(host, [*command, "--grep=Sending due task"], timeout=60).stdout.splitlines()
            found += [(float(line.split()[0]), host) for line in lines]
    return sorted(found)


def host_of_everything(lab):
    """Let beat run on the host of the primary database, whose loss is the worst; return this host."""
    wanted, deadline = primary(lab), time.monotonic() + 120
    others = [host for host in APP_HOSTS if host != wanted]
    for host in others:
        lab.run(host, ["systemctl", "stop", "media-beat@1"], timeout=60).check_returncode()
    while not (last := ticks(lab)[-1:]) or last[0][1] != wanted:
        assert time.monotonic() < deadline, last
        time.sleep(1)
    for host in others:
        lab.run(host, ["systemctl", "start", "media-beat@1"], timeout=60).check_returncode()
    return wanted


def work(lab, accepted):
    """Wait until all accepted tasks have ended; return how often each began."""
    deadline = time.monotonic() + 180
    query = "select number, begun from work where number is not null and ended > 0"
    while True:
        lines = psql(lab, primary(lab), query, "media").splitlines()
        begun = {int(number): int(times) for number, times in (line.split("|") for line in lines)}
        missing = set(accepted) - begun.keys()
        if not missing:
            return [begun[number] for number in accepted]
        assert time.monotonic() < deadline, f"{len(missing)} of {len(accepted)} accepted tasks are lost"
        time.sleep(2)


def test_the_loss_of_a_host(lab, public_name, applications):
    lost = host_of_everything(lab)
    started = time.time()
    with Audience(lab, public_name, lab.env()["edges"], **PEOPLE) as audience:
        time.sleep(BEFORE_SECONDS)
        lab.kill(lost)
        time.sleep(AFTER_SECONDS)
    lab.boot(lost)
    lab.wait(lost)
    wait_settled(lab)

    messages = psql(lab, primary(lab), "select id, text from rooms_message", "rooms").splitlines()
    stored = {int(number): text for number, text in (line.split("|") for line in messages)}
    for line in audience.lines(stored):
        print(line)
    accepted = [number for person in audience.starters for number in person["accepted"]]
    again = sum(times > 1 for times in work(lab, accepted))
    print(
        f"tasks: {interrupted(audience.starters)}; {len(accepted)} accepted, {again} ran twice, none is lost"
    )
    sent = [(moment, host) for moment, host in ticks(lab) if moment > started]
    pauses = [(later - earlier, before != after) for (earlier, before), (later, after) in pairwise(sent)]
    moves = [pause for pause, moved in pauses if moved]
    print(f"beat: {len(sent)} tasks, longest pause {max(pauses)[0]:.1f} s, on another host after {moves} s")

    answered = {text for person in audience.chatters for text in person["answered"]}
    assert answered and answered <= set(stored.values())
    for person in audience.chatters + audience.followers:
        assert 0 < person["longest"] < SILENCE_SECONDS + WRITE_SECONDS + SLACK_SECONDS
    for person in audience.uploaders:
        assert person["uploaded"] and not [reason for reason in person["ended"] if "another file" in reason]
    # Those of two at once would alternate, at least half of them within half an interval.
    assert moves and min(moves) > BEAT_SECONDS / 2
    assert max(pauses)[0] < TAKEOVER_SECONDS + SLACK_SECONDS
