"""New releases under load: only their services restart, and nobody sees a failed request."""

import json
import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.cluster import wait_settled
from tests.support.hosts import APP_HOSTS
from tests.support.instances import processes
from tests.support.load import Load
from tests.support.playbook import ROOT, playbook

pytestmark = pytest.mark.full

DEAD = APP_HOSTS[-1]
RELEASED = {"products", "products-events", "products-relay", "frontend"}


def running(lab, hosts=APP_HOSTS):
    """Main process of every instance, by host and instance."""
    return {(host, name): pid for host in hosts for name, pid in processes(lab, host).items()}


@pytest.fixture
def new_releases(tmp_path):
    """The shop's applications as the user's next commit would have them, by service.

    `products` has one changed line; `frontend` has another style sheet and another page, which names it.
    """
    shutil.copytree(
        ROOT / "apps", tmp_path / "apps", ignore=shutil.ignore_patterns(".venv", "__pycache__", ".cache")
    )
    products, frontend = tmp_path / "apps/products", tmp_path / "apps/frontend"
    init = products / "src/products/__init__.py"
    init.write_text(init.read_text() + "\n# The next release.\n")
    style = frontend / "assets/css/base.css"
    style.write_text(style.read_text() + "\nbody { accent-color: teal; }\n")
    page = frontend / "src/frontend/templates/base.html"
    page.write_text(page.read_text().replace("</body>", "<!-- the next release -->\n</body>"))
    return {"products": {"app": str(products)}, "frontend": {"app": str(frontend)}}


def test_releases_under_load_restart_only_their_services(lab, logs, new_releases, browser):
    """No request fails. Old and new pages are shown side by side, and every file that either names is everywhere."""
    before, page_before = running(lab), browser(None).ask("GET", "/en/shop/").text
    with Load(lab, logs / "release-load.log", seconds=900, orders=1, reads=4, pages=2) as load:
        override = json.dumps({"services_override": new_releases})
        run = playbook("site.yml", "-e", override, log=logs / "release.log")
        time.sleep(5)
        load.stop()
    print(f"release: {run.seconds:.0f} s; {load.summary()}")
    assert run.rc == 0, run.output[-4000:]
    after, page_after = running(lab), browser(None).ask("GET", "/en/shop/").text
    restarted = {name for name, pid in after.items() if before[name] != pid}
    assert restarted == {name for name in after if name[1].split("@")[0] in RELEASED}
    assert load.ledger.failures() == []
    assert load.lost_or_doubled() == []
    assert "the next release" in page_after
    old, new = (set(re.findall(r'/static/[^"\s]+[.]css', page)) for page in (page_before, page_after))
    assert old and new and not old & new, (old, new)
    assets = [attempt for attempt in load.ledger.attempts if attempt.op == "asset"]
    assert len(assets) > 100, "the load must have asked for the pages' files"
    for name in old | new:
        assert browser(None).ask("GET", name).status == 200, name


def test_deploys_to_the_rest_while_a_host_is_dead(lab, logs):
    lab.kill(DEAD)
    alive = [host for host in APP_HOSTS if host != DEAD]
    before = running(lab, alive)
    run = playbook("site.yml", log=logs / "release-dead-host.log")
    assert run.rc == 0, run.output[-4000:]
    assert DEAD in run.output
    after = running(lab, alive)
    assert {at[1].split("@")[0] for at, pid in after.items() if before[at] != pid} == RELEASED
    lab.boot(DEAD)
    lab.wait(DEAD)
    run = playbook("site.yml", log=logs / "release-catch-up.log")
    assert run.rc == 0, run.output[-4000:]
    assert set(run.hosts_changed) == {DEAD}, run.changed_tasks()


def test_a_host_that_dies_during_a_release_loses_nothing(lab, logs, new_releases):
    """The same command then completes the release on the other hosts."""
    override = json.dumps({"services_override": {"products": new_releases["products"]}})
    command = ("playbooks/deploy.yml", "-e", "service=products", "-e", override)
    alive = [host for host in APP_HOSTS if host != DEAD]
    wait_settled(lab)
    before, dying = running(lab, alive), running(lab, [DEAD])
    with Load(lab, logs / "release-death-load.log", seconds=900, orders=0.5, reads=2) as load:
        with ThreadPoolExecutor() as pool:
            first = pool.submit(playbook, *command, log=logs / "release-death.log")
            while running(lab, [DEAD]) == dying:
                assert not first.done(), first.result().output[-4000:]
                time.sleep(1)
            lab.kill(DEAD)
        assert first.result().rc != 0
        again = playbook(*command, log=logs / "release-death-again.log")
        assert again.rc == 0, again.output[-4000:]
        load.stop()
    print(f"the interrupted run ended after {first.result().seconds:.0f} s; {load.summary()}")
    restarted = {at for at, pid in running(lab, alive).items() if before[at] != pid}
    assert restarted == {at for at in before if at[1].startswith("products")}
    lab.boot(DEAD)
    wait_settled(lab)
    assert load.lost_or_doubled() == []
    original = playbook("site.yml", log=logs / "release-death-after.log")
    assert original.rc == 0, original.output[-4000:]
