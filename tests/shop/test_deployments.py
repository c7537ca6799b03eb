"""Deployments of the shop: without a change, after a drift of RabbitMQ, and with new releases under load."""

import json
import re
import shutil

import pytest

from tests.support.cli import tandem
from tests.support.exposure import secrets_in_files
from tests.support.hosts import APP_HOSTS, EDGES, WITNESS
from tests.support.instances import processes
from tests.support.load import Load
from tests.support.playbook import ROOT, play
from tests.support.secrets import SECRETS, generated

pytestmark = pytest.mark.lab("shop")

VHOST = "tandem"
RELEASED = {"products", "products-events", "products-relay", "frontend"}


def permissions(lab):
    """Return the RabbitMQ users that have permissions."""
    command = ["rabbitmqctl", "-q", "--formatter", "json", "list_permissions", "-p", VHOST]
    return {entry["user"] for entry in json.loads(lab.run(WITNESS, command, check=True).stdout)}


def test_second_run_changes_nothing(logs):
    run = play("site.yml", log=logs / "second.log")
    assert not run.hosts_changed, run.changed_tasks()


def test_check_predicts_only_a_removed_permission(lab, logs):
    (user,) = (name for name in permissions(lab) if name.startswith("orders."))
    lab.run(WITNESS, ["rabbitmqctl", "clear_permissions", "-p", VHOST, user], check=True)
    run = play("site.yml", "--check", "--diff", "-v", "-e", "full_run=true", log=logs / "check.log")
    assert f"user {user} may write" in run.output
    assert all("tandem.platform.rabbitmq" in task for task in run.changed_tasks()), run.changed_tasks()
    assert user not in permissions(lab)


def test_a_deployment_repairs_it_while_a_service_is_in_maintenance(lab, logs, browser):
    def statuses():
        return {
            tuple(shop.ask("GET", path).status for path in ("/users/me", "/products/1")) for shop in shops
        }

    shops = [browser(lab.env()["hosts"][name]["address"]) for name in EDGES]
    tandem("maintenance", "on", "users")
    # With -v, each changed task prints its changes.
    run = play("site.yml", "-v", log=logs / "repair.log")
    (user,) = (name for name in permissions(lab) if name.startswith("orders."))
    assert f"user {user} may write" in run.output
    assert "In maintenance, so not tested" in run.output
    assert statuses() == {(503, 200)}
    assert "The shop will be back soon" in shops[0].ask("GET", "/users/me", Accept="text/html").text
    tandem("maintenance", "off")
    assert statuses() == {(401, 200)}


def running(lab):
    """Main process of every instance, by host and instance."""
    return {(host, name): pid for host in APP_HOSTS for name, pid in processes(lab, host).items()}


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
    with Load(lab, logs / "release-load.log", seconds=900, orders=1, reads=4, users=20, pages=2) as load:
        override = json.dumps({"services_override": new_releases})
        play("site.yml", "-e", override, log=logs / "release.log")
        load.stop()
    print(load.summary())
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


def test_no_secret_is_in_an_output(logs):
    outputs = [logs / f"{name}.log" for name in ("second", "check", "repair", "release")]
    assert secrets_in_files(outputs, generated(SECRETS)) == []
