"""The suites: how each one is run, on which lab, and which changes make it due."""

from __future__ import annotations

import re
from dataclasses import dataclass
from enum import IntEnum
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PRODUCT = ("roles/", "plugins/", "playbooks/", "src/", "meta/", "site.yml")
ROLES = sorted(path.parent.name for path in ROOT.glob("molecule/*/converge.yml"))


class Needs(IntEnum):
    """The lab on which a suite starts. Suites run in this order, so that each lab is deployed once."""

    NOTHING = 0  # or it creates its own
    SHOP = 1  # three hosts with the shop
    OBSERVED = 2  # also with metrics, logs and alerts
    FULL = 3  # eleven hosts


@dataclass(frozen=True)
class Suite:
    """Tests that pass or fail together.

    It is due after a change of a file that starts with one of `paths`, or of a file of the product whose path has one
    of `words`. `in_ci`: `make test` always runs it. `by_hand`: it only runs if it is named.
    `loses_orders`: it restores an earlier state. The payments of the lost orders remain, and would fail later suites.
    """

    name: str
    command: tuple[str, ...]
    paths: tuple[str, ...]
    words: tuple[str, ...] = ()
    needs: Needs = Needs.NOTHING
    in_ci: bool = False
    by_hand: bool = False
    loses_orders: bool = False

    def covers(self, path: str) -> bool:
        """Return whether a change of a file makes this suite due. `path` is relative to the checkout."""
        if path.endswith(".md"):
            return False
        return path.startswith(self.paths) or (
            path.startswith(PRODUCT) and any(w in path for w in self.words)
        )


def target(name: str, words: str = "", needs: Needs = Needs.NOTHING, folder: str = "") -> Suite:
    """Return the suite of a target of make. `folder`: below `tests`, if it has another name."""
    return Suite(name, ("make", name), (f"tests/{folder or name}/",), tuple(words.split()), needs)


def end_to_end(file: str, words: str, needs: Needs = Needs.SHOP, paths: tuple[str, ...] = ()) -> Suite:
    """Return the suite of a file in `tests/e2e` that has tests which `make test` leaves out."""
    path = f"tests/e2e/test_{file}.py"
    command = ("pytest", path, "-v", "-s", *(["--keep-lab"] if needs else []))
    return Suite(f"e2e-{file[2:].replace('_', '-')}", command, (path, *paths), tuple(words.split()), needs)


def with_imports(folder: str, *modules: str) -> tuple[str, ...]:
    """Return the paths of modules in a folder of `tests`, and of those in it that they import, also indirectly."""
    paths, waiting = set(), list(modules)
    while waiting:
        if (path := f"tests/{folder}/{waiting.pop()}.py") not in paths:
            paths.add(path)
            source = (ROOT / path).read_text(encoding="utf-8")
            waiting += re.findall(rf"^from tests\.{folder}\.(\w+) import", source, re.MULTILINE)
    return tuple(sorted(paths))


def each_file(folder: str, words: str, *options: str, unobserved: str = "", losing: str = "") -> list[Suite]:
    """Return a suite for each file in a folder of `tests`, so that one that fails is repeated without the others.

    `replace/test_4_standby.py` is named `replace-standby`, and `faults/test_faults.py` only `faults`.
    `unobserved`: the subjects, such as `standby`, that run on a lab without metrics, logs and alerts.
    `losing`: the subjects that lose orders.
    """
    suites = []
    for file in sorted(ROOT.glob(f"tests/{folder}/test_*.py")):
        subject = file.stem.removeprefix("test_").lstrip("0123456789_").replace("_", "-")
        name = folder if subject == folder else f"{folder}-{subject}"
        command = ("pytest", str(file.relative_to(ROOT)), "-v", "-s", *options)
        paths = with_imports(folder, file.stem, "conftest")
        needs = Needs.SHOP if subject in unobserved.split() else Needs.OBSERVED
        loses_orders = subject in losing.split()
        suites.append(Suite(name, command, paths, tuple(words.split()), needs, loses_orders=loses_orders))
    return suites


def role(name: str) -> Suite:
    """Return the suite of a molecule scenario."""
    return Suite(f"role-{name}", ("make", "molecule", f"ROLE={name}"), (f"molecule/{name}/",), (name,))


def upgrade(commit: str) -> Suite:
    """Return the suite that upgrades from a released commit."""
    words = (
        "secret",
        "releases/",
        "/model/",
        "backup",
        "restic",
        "roles/postgres",
        "roles/rabbitmq",
        "preview",
    )
    paths = ("tests/upgrade/", "tests/support/versions.py")
    return Suite(f"upgrade-{commit}", ("make", "upgrade", f"DEPLOYED={commit}"), paths, words)


RELEASES = "roles/service/ /services/ revisions"
SUITES = (
    Suite("lint", ("make", "lint"), ("",), in_ci=True),
    Suite("unit", ("make", "unit"), ("",), in_ci=True),
    Suite(
        "e2e", ("make", "e2e"), (*PRODUCT, "tests/e2e/", "apps/", "sdk/", "lab/", "inventories/"), in_ci=True
    ),
    Suite("apps", ("make", "apps"), ("apps/", "sdk/")),
    Suite(
        "newest-core",
        ("make", "newest-core"),
        ("plugins/action/", "plugins/callback/", "meta/"),
        ("ansible_",),
    ),
    Suite("lab", ("make", "lab-test"), ("tests/lab/", "lab/")),
    Suite(
        "collection",
        ("make", "collection"),
        (
            "tests/collection/",
            "galaxy.yml",
            "pyproject.toml",
            "meta/",
            "plugins/modules/",
            "tools/release",
            "tools/wheel",
        ),
    ),
    Suite("vm", ("make", "vm-test"), ("tests/vm/", "roles/base/"), by_hand=True),
    target("s3", "s3_client backup_copy secrets/bucket"),
    Suite("kills", ("make", "kills", "ROUNDS=1"), ("tests/kills/",), ("playbooks/", "rotation", "restore")),
    upgrade("8382da88"),
    upgrade("99bccd7d"),
    upgrade("ed14efa"),
    *map(role, ROLES),
    end_to_end(
        "0_applications",
        "releases/ src/ builds",
        Needs.NOTHING,
        ("tests/support/gallery", "tests/support/projects"),
    ),
    end_to_end("0_checkouts", "review deployment_record deploy_lock", Needs.NOTHING),
    end_to_end("0_compose", "scaffold/compose/ start_image", Needs.NOTHING, ("tests/e2e/apps/compose/",)),
    end_to_end("0_grafana", "grafana loki promtail repositor", Needs.NOTHING),
    end_to_end("0_mistakes", "secret branches boundary", Needs.NOTHING),
    end_to_end("0_new_user", "src/", Needs.NOTHING, ("examples/",)),
    end_to_end("0_servers", "examin addressing sudo firewall packages", Needs.NOTHING),
    end_to_end("0_tutorial", "src/ acme rollback", Needs.NOTHING, ("examples/flask/", "tools/wheel")),
    end_to_end("0_two_controllers", "secret deploy_lock", Needs.NOTHING),
    end_to_end("8_interrupted", "playbooks/site.yml playbooks/plays/", Needs.NOTHING),
    end_to_end("8_shapes", "grow shape quorum redis", Needs.NOTHING),
    end_to_end("2_browser", "nginx assets", paths=("apps/frontend/",)),
    end_to_end("3_dead_letters", "dead_letters rabbitmq"),
    end_to_end("3_faults", "haproxy roles/postgres timeout"),
    end_to_end("4_canary", f"canary {RELEASES}"),
    end_to_end("4_release", f"releases/ {RELEASES}"),
    end_to_end("4_rollback", f"rollback {RELEASES}"),
    end_to_end(
        "4_verbs", "verbs service_status service_logs service_command playbooks/service.yml maintenance"
    ),
    end_to_end("5_drift", "placing files.py units.py known_state sections channel"),
    end_to_end("5_failed_host", "failed_hosts roles/certificates/"),
    end_to_end("5_new_key", "catalog/key.py catalog/service.py process.j2"),
    end_to_end("5_one_entry", "cleanup"),
    end_to_end("5_ports", "firewall components/"),
    end_to_end("6_copy", "copies copy_rules copying postgres_copy preview"),
    end_to_end(
        "6_image_habits",
        "image layers socket_hooks tandem-ports",
        paths=("tests/e2e/apps/habits/", "tests/support/image_"),
    ),
    end_to_end("6_images", "image layers dockerfiles"),
    end_to_end("6_isolation", "firewall link_rules"),
    end_to_end("6_needs", "extensions buckets pools"),
    end_to_end("6_one_host", "one_host leases timer_runner"),
    end_to_end("6_pgadmin", "releases/pip releases/wheel"),
    end_to_end("6_programs", "programs celery npm"),
    end_to_end("6_queues", "redis", paths=("tests/e2e/apps/queues/", "tests/e2e/apps/bull/")),
    end_to_end("6_redis", "redis", paths=("tests/support/redis",)),
    end_to_end("6_redis_copies", "catalog/redis model/copies previews_end roles/redis/tasks/"),
    end_to_end("6_secrets", "service_secret service_credentials"),
    end_to_end("6_sites", "sites static_"),
    end_to_end("6_weather", "haproxy", paths=("apps/weather",)),
    end_to_end("6_web_applications", "celery roles/service/templates/", paths=("examples/",)),
    end_to_end("6_websockets", "roles/nginx roles/haproxy"),
    end_to_end("7_backups", "restic restore_volume restore_secrets"),
    end_to_end("7_deleted_rows", "pgbackrest restore"),
    end_to_end("7_documented_commands", "playbooks/ src/"),
    end_to_end("7_rotate", "rotat certificates", Needs.OBSERVED),
    end_to_end("8_no_apps", "roles/nginx"),
    target("acme", "acme roles/nginx", Needs.OBSERVED),
    target("cdn", "cdn cache_purge roles/nginx", Needs.SHOP),
    target("console", "console store_queries dashboards channel", Needs.OBSERVED),
    target("observe", "prometheus alert grafana logs journal exporter", Needs.OBSERVED, "observability"),
    # With metrics and logs, the idle hosts take 1.2 of two slow cores, and too little is left for users who order.
    *each_file(
        "faults", "timeout postgres rabbitmq redis haproxy", "--rounds=1", unobserved="faults removed-wal"
    ),
    *each_file(
        "replace",
        "postgres redis pgbackrest backup_copy restore remove_host replace_ updates",
        # Unobserved for the same reason; redis only to save time. all-nodes and backup-copy keep metrics and logs.
        unobserved="updates monitor datacenter standby host restore redis",
        losing="all-nodes restore backup-copy",
    ),
    target("entry", "dns vip", Needs.FULL),
)
