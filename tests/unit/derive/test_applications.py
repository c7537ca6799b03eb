"""Keys for applications that were not written for the platform: builds, static files, uploads, the database's parts."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.model.environment.database_references import (
    with_database,
)
from ansible_collections.tandem.platform.plugins.plugin_utils.revisions.build_variables import (
    PLACEHOLDER,
    build_variables,
)

HOST = "msk-app1"


@pytest.fixture
def users(case):
    """The entry of a service that also runs on the edges."""
    case.groups["app"] += case.groups["edge"]
    return case.services["users"]


def view(case, name):
    return next(one for one in case.platform_views["views"][HOST]["services"] if one["name"] == name)


def allowed(case, user):
    found = {one["user"]: one for one in case.platform_views["views"][HOST]["isolation"]["services"]}
    return {rule["to"] for rule in found[user]["rules"]} if user in found else None


@pytest.mark.parametrize(
    ("keys", "where", "fix"),
    [
        ({"python": 3.1}, "python", "quotes"),
        ({"python": "2.7"}, "python", '"3.10" or newer'),
        ({"node": "22.11"}, "node", "major version"),
        ({"working_dir": "../x"}, "working_dir", "without .."),
        ({"files": {"a.py": "missing.py"}}, "files.a.py", "create it"),
        ({"build": "."}, "build", "image"),
        ({"build": {"commands": ["npm run build"]}}, "build.commands[0]", '["npm", "run", "build"]'),
        ({"static_files": {"/": "public"}}, "static_files./", "/media/"),
        ({"static_files": {"/users/": "public"}}, "static_files./users/", "hostnames"),
        ({"uploads": {"/media/": "media"}}, "uploads./media/", "/srv/uploads:media"),
        ({"uploads": {"/media/": "media"}, "volumes": ["/home/a:media"]}, "uploads./media/", "/srv"),
        ({"uploads": {"/static/": "media"}, "volumes": ["/srv/a:media"]}, "uploads./static/", "another path"),
        ({"volumes": ["/srv/a:../media"]}, "volumes[0]", "/host/path:media"),
        ({"same_user": True}, "same_user", "part"),
        ({"environment": {"A": "${database:hots}"}}, "environment.A", "write host"),
        ({"environment": {"A": "${database:host}"}}, "environment.A", "local_port: true"),
    ],
)
def test_is_refused(case, users, keys, where, fix):
    users |= keys
    (problem,) = case.problems
    assert problem.where == f"services.users.{where}"
    assert fix in problem.fix


def test_uploads_need_the_service_on_all_edges(case):
    case.services["users"] |= {"uploads": {"/media/": "media"}, "volumes": ["/srv/a:media"]}
    (problem,) = case.problems
    assert "msk-edge1" in problem.what and "`bucket`" in problem.fix


def test_the_edges_know_the_folders_and_several_hosts_get_a_notice(case, users):
    users |= {
        "uploads": {"/media/": "data/public"},
        "volumes": ["/srv/a:./data/"],
        "static_files": {"/static/": "s"},
    }
    found = case.platform_views
    nginx = found["views"]["msk-edge1"]["nginx"]
    folder = {"volume": "/srv/a", "folder": "/srv/a/public"}
    assert nginx["files"] == [{"path": "/static/", "service": "users"}, {"path": "/media/", **folder}]
    assert nginx["uploads"] == [{"user": "svc-users", **folder}]
    (notice,) = (one for one in found["notices"] if one.startswith("services.users.volumes"))
    assert "its own files in /srv/a" in notice and "`bucket`" in notice


@pytest.mark.parametrize(
    ("target", "keys", "user"),
    [("media", {}, "svc-users"), ("/data", {}, "svc-mail"), ("/data", {"same_user": True}, "svc-users")],
)
def test_parts_with_uploads_have_the_user_of_their_service(case, users, target, keys, user):
    users["volumes"] = [f"/srv/a:{target}"]
    case.services["mail"] = {"part_of": "users", "command": ["mail"], "connects": ["192.0.2.9:25"], **keys}
    assert view(case, "mail")["user"] == user
    assert "192.0.2.9:25" in allowed(case, user)
    assert any("add same_user: true" in one for one in case.platform_views["notices"]) == (user == "svc-mail")


def test_a_build_gets_the_internet_and_its_service_does_not(case, users):
    before = view(case, "users")["interface"]
    users["build"] = {"commands": [["make"]]}
    assert (allowed(case, "svc-users-build"), view(case, "users")["interface"]) == (None, before)
    users["build"]["network"] = True
    assert allowed(case, "svc-users-build") == {"internet"}
    assert "internet" not in allowed(case, "svc-users")
    assert view(case, "users")["interface"] != before


def test_migrations_get_the_owner_of_the_database(case, users):
    users["database"]["local_port"] = True
    database = view(case, "users")["database"]
    values = {
        "A": "${database:user}@${database:host}:${database:port}/${database:name}",
        "J": "${database:jdbc_url}",
    }
    assert with_database(values, database["url"])["A"] == "users@127.0.0.1:6432/users"
    owner = with_database(values, database["owner_url"])
    assert owner["A"] == "users_owner@127.0.0.1:6432/users"
    assert owner["J"].startswith("jdbc:postgresql://127.0.0.1:6432/users?sslmode=verify-full")
    assert owner["J"].endswith("&user=users_owner&password=${secret:database_password}")


def test_a_build_gets_no_secret(case, users):
    users["database"]["local_port"] = True
    users["environment"] = {
        **{"A": "${secret:database_password}", "B": "${database:password}", "MAPS_API_KEY": "s3cret"},
        **{"SMTP": "smtp://ann:s3cret@mail", "NEXT_PUBLIC_API_KEY": "public", "THEME": "dark-${SIZE}"},
    }
    (app,) = (one for one in case.platform_views["apps"] if one["service"] == "users")
    files = {"plain": "SIZE=big\nTOKEN=s3cret\n", "vault": "X=s3cret\nWORKERS=4\n"}
    found = build_variables(app["settings"]["variables"], files, ["vault"])
    assert "s3cret" not in str(found) and "${" not in str(found)
    assert {found[name] for name in ("A", "B", "MAPS_API_KEY", "TOKEN", "X")} == {PLACEHOLDER}
    assert [found[name] for name in ("NEXT_PUBLIC_API_KEY", "THEME", "WORKERS")] == [
        "public",
        "dark-big",
        "4",
    ]
    assert "127.0.0.1:9/users" in found["DATABASE_URL"]
