"""What both datacenters notify while one of them is disconnected."""

import pytest

from tests.support.alerts import ALWAYS, Notice, posted, wait_alerts, wait_held
from tests.support.hosts import of, site
from tests.support.troubles import FIRES, MAILED, Trouble

pytestmark = pytest.mark.lab("small-observed")

ISOLATED, OTHER = of("obs")


@pytest.mark.usefixtures("calm")
def test_a_disconnected_site_sends_only_that_it_is_isolated(lab):
    trouble = Trouble("SiteDown", ISOLATED)
    lab.cut(site(ISOLATED))
    trouble.wait_notified(lab, OTHER)
    wait_held(lab, OTHER, {"HostDown"}, FIRES)
    wait_held(lab, ISOLATED, {"SiteDown", "HostDown"}, FIRES)
    # Both have this alert. While they are connected, one of them sends it.
    for host in (ISOLATED, OTHER):
        wait_alerts(
            lab, host, lambda _, host=host: posted(lab, trouble.began, host, "/dead-man"), MAILED, ALWAYS
        )
    assert posted(lab, trouble.began, ISOLATED) == {Notice("SiteIsolated", "")}
    assert posted(lab, trouble.began, OTHER) == {trouble.notice}
    assert len(trouble.mails(lab, "FIRING")) == 1
