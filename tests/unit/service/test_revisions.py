"""What a host gets for a service: environment, unit, revision."""

import itertools
import json
import subprocess

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions import revision
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.revision import (
    Rendered,
    RevisionError,
    after,
    entries,
    environment_text,
    exec_line,
    expected,
    log_settings,
    migration_entries,
    program,
    restart_settings,
    revision_id,
    shell_line,
    units,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.timers import Times

from tests.support.service_views import RELEASE, inputs, view

DATABASE = {
    "name": "users",
    "owner": "users_owner",
    "runtime": "users",
    "migrate": ["users", "migrate"],
    "init_command": None,
    "owner_dsn": "user=users_owner",
    "owner_url": "postgresql://users_owner:${secret:database_password}@/users",
}


RENDERED = Rendered(unit="@REVISION@ @AFTER@", gunicorn="conf", logging="logs", migration="migrate")


def test_a_folder_of_an_image_adds_no_line_to_a_unit():
    with pytest.raises(RevisionError, match="NUL"):
        Rendered("User=svc-users\nWorkingDirectory=/app\0User=root", None, "", "")


def test_catalog_wins_over_files_and_later_files_over_earlier():
    files = {"a.env": "LOG_LEVEL=debug\nA=1\nB=1\n", "b.env": "B=2\n"}
    assert inputs(env_files=files).environment() == {"LOG_LEVEL": "info", "A": "1", "B": "2"}


def test_references_to_secrets_are_replaced_and_encoded_in_urls():
    given = {"API_KEY": "${secret:key}", "URL": "amqps://x:${secret:key}@mq/", "PLAIN": "${HOME}"}
    found = inputs(environment=given, credentials={"key": "a/b ü$"}).environment()
    assert found == {"API_KEY": "a/b ü$", "URL": "amqps://x:a%2Fb%20%C3%BC%24@mq/", "PLAIN": "${HOME}"}


def test_connection_urls_can_be_replaced_and_belong_to_the_owner_in_migrations():
    url = "postgresql://users:${secret:database_password}@/users"
    changes = {"default_environment": {"DATABASE_URL": url}, "database": DATABASE, "environment": {}}
    made = inputs(**changes, credentials={"database_password": "p1"})
    assert made.environment()["DATABASE_URL"] == "postgresql://users:p1@/users"
    assert made.migration_environment({"database_password": "p2"}) == {
        "DATABASE_DSN": "user=users_owner",
        "DATABASE_URL": "postgresql://users_owner:p2@/users",
    }
    file = inputs(**changes, credentials=made.credentials, env_files={"x.env": "DATABASE_URL=sqlite://"})
    assert file.environment() == {"DATABASE_URL": "sqlite://"}


def test_environment_text_expands_nothing():
    assert (
        environment_text({"B": 'a "b" $C `d` \\ %n', "A": ""}) == 'A=""\nB="a \\"b\\" \\$C \\`d\\` \\\\ %n"\n'
    )


def test_a_command_can_contain_the_port_of_the_instance():
    words = ["/bin/x", "--listen=127.0.0.1:${PORT}", "$PORT"]
    assert exec_line(words) == '/bin/x "--listen=127.0.0.1:${PORT}" $$PORT'
    done = subprocess.run(
        ["sh", "-c", shell_line(["echo", *words])],
        env={"PORT": "5001"},
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout == "/bin/x --listen=127.0.0.1:5001 $PORT\n"


def test_exec_line_is_literal():
    words = ["/bin/x", "a b", "100%", "$HOME", 'say "hi"', "back\\slash", "two\r\nlines", "", "--x=y"]
    assert (
        exec_line(words)
        == '/bin/x "a b" 100%% $$HOME "say \\"hi\\"" "back\\\\slash" "two\\r\\nlines" "" --x=y'
    )


@pytest.mark.parametrize(
    ("policy", "settings"),
    [
        ("no", ("no", 0, 0)),
        ("always", ("always", 0, 0)),
        ("unless-stopped", ("always", 0, 0)),
        ("on-failure", ("on-failure", 0, 0)),
        ("on-failure:3", ("on-failure", 600, 4)),
    ],
)
def test_restart_policies(policy, settings):
    assert tuple(restart_settings(policy).values()) == settings


def test_log_limits():
    assert log_settings({"max_size": "32m", "max_file": 5}) == {
        "max_size": "32M",
        "max_file": 5,
        "max_use": f"{32 * 5 * 1024}K",
    }


def test_command_must_be_of_the_release():
    assert program(["/bin/true", "x"], RELEASE, "command") == ["/bin/true", "x"]
    assert program(["users", "work"], RELEASE, "command") == [
        "/opt/tandem/services/users/releases/abc123/bin/users",
        "work",
    ]
    with pytest.raises(
        RevisionError, match=r"starts with 'user', which is no console script .* gunicorn, users"
    ):
        program(["user"], RELEASE, "command")


def test_web_application_needs_gunicorn_in_its_lock():
    with pytest.raises(RevisionError, match="add its package to the lock file"):
        inputs(release={**RELEASE, "scripts": {}}).context()


def test_service_without_port_and_command_is_refused():
    with pytest.raises(RevisionError, match="neither a port"):
        inputs(wsgi=None).context()


def test_context_of_a_worker():
    context = inputs(wsgi=None, port=None, command=["users", "work", "50%"]).context("rev", "")
    assert context["start"] == "/opt/tandem/services/users/releases/abc123/bin/users work 50%%"
    assert context["paths"]["revision"] == "/etc/tandem/services/users/revisions/rev"
    assert context["volumes"][0] == {"source": "/srv/a", "target": "/a", "read_only": True}
    assert context["volumes"][1]["read_only"] is False


def test_revision_changes_with_all_that_an_instance_starts_with():
    ids = [
        revision_id(inputs(), RENDERED),
        revision_id(inputs(credentials={"key": "a"}), RENDERED),
        revision_id(inputs(credentials={"key": "b"}), RENDERED),
        revision_id(inputs(environment={"LOG_LEVEL": "debug"}), RENDERED),
        revision_id(inputs(env_files={"x": "A=1"}), RENDERED),
        revision_id(inputs(port=5001), RENDERED),
        revision_id(inputs(), Rendered("other unit", "conf", "logs", "migrate")),
        revision_id(inputs(), Rendered(RENDERED.unit, "other conf", "logs", "migrate")),
    ]
    assert all(a != b for a, b in itertools.combinations(ids, 2))


def test_revision_does_not_change_with_what_needs_no_restart():
    same = [
        revision_id(inputs(), RENDERED),
        revision_id(inputs(instances=3), RENDERED),
        revision_id(inputs(depends_on=["products"]), RENDERED),
        revision_id(inputs(), Rendered(RENDERED.unit, "conf", "other log limits", "other migration")),
    ]
    assert len(set(same)) == 1


def test_after_names_every_local_instance():
    known = {
        "users": units(inputs(), "rev"),
        "mail": units(inputs(name="mail", manager="supervisord"), "rev"),
    }
    assert after(view(name="orders", depends_on=["users", "gone", "mail"]), known).split() == [
        "systemd-journald@orders.service",
        *("users@1.service", "users@2.service", "mail@supervisord-rev.service"),
    ]


def test_units_that_are_the_same_for_all_revisions():
    assert revision.fixed_units(view()) == ["users@1.service", "users@2.service"]
    assert revision.fixed_units(view(manager="supervisord")) == []


def test_units_of_services_that_are_not_deployed_now():
    assert revision.deployed_units(view(), None) == ["users@1.service", "users@2.service"]
    supervised = view(manager="supervisord")
    assert revision.deployed_units(supervised, "0123456789ab") == ["users@supervisord-0123456789ab.service"]
    assert revision.deployed_units(supervised, None) == []


def by_path(found):
    return {entry["path"]: entry for entry in found["files"]}


def test_entries_hide_secrets_and_close_them_to_others():
    found = entries(
        inputs(credentials={"key": "s3cret"}, env_files={"x": "A=1"}), RENDERED, "rev", " x@1.service"
    )
    files = by_path(found)
    base = "/etc/tandem/services/users/revisions/rev"
    assert files[f"{base}/credentials/key"] == {
        "path": f"{base}/credentials/key",
        "content": "s3cret",
        "mode": "0600",
        "secret": True,
    }
    assert files[f"{base}/environment"]["mode"] == "0600"
    assert files[f"{base}/unit"]["content"] == "rev  x@1.service"
    assert files[f"{base}/instance-2"]["content"] == 'PORT="5001"\n'
    assert {"path": f"{base}/credentials", "mode": "0700"} in found["directories"]


def test_diffs_show_no_value_of_the_environment():
    """Not even of the catalog's own: it may be a password."""
    placed = by_path(entries(inputs(), RENDERED, "rev", ""))
    placed |= by_path(migration_entries(inputs(database=DATABASE), RENDERED, "owner", True))
    found = {
        path: (entry["secret"], entry["show_names"])
        for path, entry in placed.items()
        if path.endswith("/environment")
    }
    assert found == {
        "/etc/tandem/services/users/revisions/rev/environment": (True, True),
        "/etc/tandem/services/users/migration/environment": (True, True),
    }


def test_diffs_are_against_the_revision_before():
    files = by_path(entries(inputs(), RENDERED, "rev", ""))
    base = "/etc/tandem/services/users/revisions"
    assert files[f"{base}/rev/unit"]["replaces"] == f"{base}/*/unit"
    assert "replaces" not in files["/etc/tandem/services/users/manifest.json"]


def test_owners_password_is_only_on_the_host_that_migrates():
    item = inputs(database=DATABASE, credentials={"database_password": "runtime"})
    here = by_path(migration_entries(item, RENDERED, "owner", True))
    base = "/etc/tandem/services/users/migration"
    assert here[f"{base}/credentials/database_password"]["content"] == "owner"
    assert 'DATABASE_DSN="user=users_owner"' in here[f"{base}/environment"]["content"]
    assert (
        '"migrate": [\n  "/opt/tandem/services/users/releases/abc123/bin/users"'
        in here[f"{base}/plan.json"]["content"]
    )
    elsewhere = migration_entries(item, RENDERED, "", False)
    assert elsewhere["files"] == [] and base in elsewhere["absent"]


def test_expected_is_what_instances_need():
    found = expected(inputs(database=DATABASE), "rev")
    assert found["revision"] == "rev" and found["release"] == "abc123" and found["migrates"]
    assert expected(inputs(port=None, wsgi=None, command=["users"]), "rev")["health"] is None
    assert revision.migrates(view(database={**DATABASE, "migrate": None})) is False


SCHEDULE = {"calendar": "*-*-* 09:00:00", "run_on": "one_host", "missed": "run", "timeout_s": 300}
PART = {"name": "digest", "port": None, "wsgi": None, "command": ["users", "digest"], "release_of": "users"}


def timer(**changes):
    return inputs(**{**PART, "schedule": SCHEDULE, "database": DATABASE, "instances": 1, **changes})


def test_part_runs_the_release_of_its_service_with_its_own_settings():
    part = inputs(**PART)
    context = part.context("rev", "")
    assert context["start"] == "/opt/tandem/services/users/releases/abc123/bin/users digest"
    assert context["paths"]["release"] == "/opt/tandem/services/users/releases/abc123"
    assert context["paths"]["revision"] == "/etc/tandem/services/digest/revisions/rev"
    assert expected(part, "rev")["release_of"] == "users"


def test_part_does_not_own_the_database_it_uses():
    assert expected(inputs(**PART, database=DATABASE), "rev")["database"] is None


def test_timer_starts_its_runner_and_is_no_instance():
    found = timer()
    start = "/usr/bin/python3 -s -m timer_runner /etc/tandem/services/digest/revisions/rev/timer.json"
    assert found.context("rev", "")["start"] == start
    assert found.context()["calendar"] == "*-*-* 09:00:00 UTC"
    answer = expected(found, "rev")
    assert (answer["timer"], answer["instances"]) == (True, 0)
    files = by_path(entries(found, Rendered("u", None, "logs", "m", "the timer"), "rev", ""))
    base = "/etc/tandem/services/digest/revisions/rev"
    assert files[f"{base}/timer"]["content"] == "the timer"
    assert f"{base}/instance-1" not in files
    assert json.loads(files[f"{base}/timer.json"]["content"]) == {
        "job": "digest",
        "calendar": "*-*-* 09:00:00 UTC",
        "command": ["/opt/tandem/services/users/releases/abc123/bin/users", "digest"],
        "catch_up": True,
        "timeout_seconds": 300,
        "grace_seconds": 300,
        "lease_seconds": 60,
    }


@pytest.mark.parametrize(
    "changes", [{"database": None}, {"schedule": {**SCHEDULE, "run_on": "every_host"}}], ids=str
)
def test_timer_without_database_or_for_every_host_has_no_lease(changes):
    assert timer(**changes).timer_plan()["lease_seconds"] is None


@pytest.mark.parametrize(
    ("text", "calendar"),
    [
        ("daily", "daily UTC"),
        ("*-*-* 09:00 Europe/Moscow", "*-*-* 09:00 Europe/Moscow"),
        ("Mon *-*-* 09:00 UTC", "Mon *-*-* 09:00 UTC"),
    ],
)
def test_all_hosts_read_a_calendar_in_one_time_zone(text, calendar):
    assert timer(schedule={**SCHEDULE, "calendar": text}).context()["calendar"] == calendar


def test_process_for_one_host_is_started_by_its_runner():
    lease = {"dsn": "dbname=tandem_leases"}
    found = inputs(**{**PART, "name": "beat", "instances": 1, "lease": lease}, times=Times(lease=20))
    context = found.context("rev", "")
    base = "/etc/tandem/services/beat/revisions/rev"
    assert context["start"] == f"/usr/bin/python3 -s -m timer_runner.one_host {base}/one_host.json"
    assert (context["lease_seconds"], inputs(**PART).context()["lease_seconds"]) == (20, None)
    files = by_path(entries(found, Rendered("u", None, "logs", "m"), "rev", ""))
    assert json.loads(files[f"{base}/one_host.json"]["content"]) == {
        "job": "beat",
        "command": ["/opt/tandem/services/users/releases/abc123/bin/users", "digest"],
        "dsn": "dbname=tandem_leases",
        "lease_seconds": 20,
    }
    assert (expected(found, "rev")["one_host"], expected(found, "rev")["instances"]) == (True, 1)


def test_revision_of_a_timer_changes_with_its_plan():
    one = Rendered("u", None, "logs", "m", "the timer")
    ids = {
        revision_id(timer(), one),
        revision_id(timer(), Rendered("u", None, "logs", "m", "other")),
        revision_id(timer(schedule={**SCHEDULE, "timeout_s": 10}), one),
        revision_id(timer(command=["users", "other"]), one),
    }
    assert len(ids) == 4
