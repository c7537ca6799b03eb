"""A trouble is notified within two minutes, by one mail and without its consequences, and again when it is over.

Alerts take minutes to fire and to end, so troubles that don't explain each other happen at the same time.
"""

import time

import pytest
from playwright.sync_api import expect

from tests.support.alerts import posted, wait_alerts, wait_held
from tests.support.cluster import primary, wait_settled
from tests.support.console import opened, panel, visit
from tests.support.disk import FREE_DISK
from tests.support.hosts import WITNESS, of
from tests.support.playbook import playbook
from tests.support.shop import visitor
from tests.support.troubles import MAILED, Trouble, fill_disk, shorten_certificates, use_certificates

pytestmark = pytest.mark.lab("small-observed")

LOST, OTHER = of("obs")
"""The console asks the first one. Each is the only host of its site, with an edge and a node of Postgres."""
CONSEQUENCES = {"HostDown", "PostgresOneNodeOnly"}
"""Of a lost site. The second one fires last, after more than two minutes."""


@pytest.fixture
def leading(lab):
    """The host that will be lost has the primary."""
    wait_settled(lab)
    if primary(lab) != LOST:
        run = playbook("playbooks/postgres_switchover.yml")
        assert run.rc == 0, run.output[-3000:]
        wait_settled(lab)


def follow_the_failover(page, began):
    """The open overview shows the lost host, and then the new primary."""
    expect(page.locator(f"[data-host={LOST}] .told")).to_have_text("does not answer")
    print(f"\nthe page shows the lost host after {time.time() - began:.1f} s")
    assert page.locator(f"[data-host={LOST}] .ok").count() == 0
    expect(page.locator("#verdict")).to_have_class("chip bad")
    expect(page.locator(f"[data-host={OTHER}] .chip.primary")).to_be_visible()
    print(f"and the new primary after {time.time() - began:.1f} s")


def read_the_runbook_and_a_dashboard(page, address):
    """An alert leads to its runbook, and a dashboard has the data of the other datacenter."""
    page.locator(".alerts a").first.click()
    expect(page.locator("article")).to_contain_text("What to do")
    visit(page, address, "boards/tandem-edge?from=now-15m", ".legend")
    expect(panel(page, "Answers").first).to_contain_text("200")
    expect(page.locator(".notice")).to_have_count(2)  # of Prometheus, and of VictoriaLogs
    expect(page.locator(".notice").last).to_contain_text(f"This data is from {OTHER}")


@pytest.mark.usefixtures("leading", "calm")
def test_a_lost_host_a_full_disk_and_expiring_certificates(lab, logs):
    assert visitor(lab, lab.env()["hosts"][OTHER]["address"]).ask("GET", "/notes/").status == 200
    with opened() as (page, address):
        visit(page, address, "overview", f"[data-host={LOST}] .chip.primary")
        troubles = [fill_disk(lab, WITNESS), shorten_certificates(lab, OTHER), Trouble("SiteDown", LOST)]
        lab.kill(LOST)
        follow_the_failover(page, troubles[-1].began)
        for trouble in troubles:
            trouble.wait_notified(lab, OTHER)
        page.screenshot(path=logs / "failover.png")
        read_the_runbook_and_a_dashboard(page, address)

        lab.run(WITNESS, FREE_DISK, check=True)
        use_certificates(lab, OTHER, "kept")
        wait_held(lab, OTHER, CONSEQUENCES, MAILED)
        notices, began = {trouble.notice for trouble in troubles}, troubles[0].began
        assert posted(lab, began, OTHER) == notices
        assert [len(trouble.mails(lab, "FIRING")) for trouble in troubles] == [1, 1, 1]

        lab.boot(LOST)
        wait_settled(lab, timeout=300)
        visit(page, address, "overview", f"[data-host={LOST}].ok")
    for trouble in troubles:
        trouble.wait_mail(lab, OTHER, "RESOLVED")
    wait_alerts(lab, OTHER, lambda alerts: not alerts, MAILED, "the end of all alerts")
    assert posted(lab, began, OTHER) == notices, "a consequence was notified when its cause was over"
    assert [len(trouble.mails(lab, "RESOLVED")) for trouble in troubles] == [1, 1, 1]
