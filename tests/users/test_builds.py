"""A host builds a project with the habits of real ones. Releases that fail are explained, and can be rolled back."""

import re
import shutil

import pytest

from tests.support import gallery, projects
from tests.support.controller import first_platform
from tests.support.gallery import browser, change

pytestmark = pytest.mark.lab("bare")

FAILING = """
import os

if "CAUSE" in os.environ:
    raise LookupError(os.environ["CAUSE"])

def app(request, start):
    start(os.environ["STATUS"], [])
    return []
"""


@pytest.fixture(scope="module")
def user(lab, tmp_path_factory):
    """A user who has deployed the services `gallery` and `letters`. `predicted` is the run with --check."""
    letters = {"app": "../letters", "hosts": "app", "wsgi": "app:app", "health": "tcp", "port": 6200}
    letters |= {"hostnames": ["letters.example.org"], "routes": ["/"], "static_files": {"/files/": "public"}}
    with first_platform(lab, tmp_path_factory.mktemp("b")) as user:
        gallery.add(user)
        write_letter(user, "A")
        change(user.folder, lambda services: services.update(letters=letters))
        user.predicted = user.tandem("deploy", "--check")
        user.tandem("deploy")
        yield user


def write_letter(user, letter):
    """Write a release of the service `letters`, whose code and static file have this letter."""
    code = f"def app(request, start):\n    start('200 OK', [])\n    return [b'{letter}']\n"
    projects.write(user.home / "letters", {"requirements.lock": "", "app.py": code, "public/a.txt": letter})


def words(run):
    return " ".join(run.shown.split())


def test_a_project_from_heroku_gets_its_python_and_its_extensions(lab, user):
    client = browser(lab, user)
    assert client.ask("GET", "/").json() == {
        "python": "3.14",
        "rhyme": "in C",
        "releases": 1,
        "settings": "of the inventory",
    }
    gallery.check_static_files(client)
    gallery.check_uploads(client)
    assert "the release is without uwsgi" in words(user.predicted)
    assert re.search(
        r"deployed, python 3\.14\.\d+ of \d{4}-\d\d-\d\d, \d+ days? old", user.tandem("releases").shown
    )
    program = "import ssl, zoneinfo; trusted = ssl.create_default_context().get_ca_certs(); "
    program += "print(len(trusted) > 100, zoneinfo.ZoneInfo('Asia/Tokyo'))"
    assert "True Asia/Tokyo" in user.tandem("run", "gallery", "python", "-c", program).shown


def test_a_controller_without_a_cache_builds_nothing_again(user):
    shutil.rmtree(user.home / ".cache/tandem")
    for arguments in (["--check"], []):
        run = user.tandem("deploy", *arguments)
        assert not run.hosts_changed, run.changed_tasks()


def test_a_rollback_returns_to_the_earlier_static_files(lab, user):
    client = browser(lab, user)
    change(user.folder, lambda services: services["gallery"]["environment"].update(THEME="light"))
    user.tandem("deploy", "gallery")
    assert client.ask("GET", "/static/build.json").json()["variables"]["THEME"] == "light"
    user.tandem("rollback", "gallery")
    assert client.ask("GET", "/static/build.json").json()["variables"]["THEME"] == "dark"
    assert client.ask("GET", "/").json()["releases"] == 2


def test_a_failed_migration_shows_its_exception(lab, user):
    change(user.folder, lambda services: services["gallery"]["environment"].update(BROKEN="1"))
    run = user.tandem("deploy", "gallery", check=False)
    change(user.folder, lambda services: services["gallery"]["environment"].pop("BROKEN"))
    assert run.rc and "LookupError: the gallery lacks its frames" in run.shown
    assert browser(lab, user).ask("GET", "/").status == 200


def test_a_rollback_returns_to_the_good_release_after_three_bad_ones(lab, user):
    for letter in "BCD":
        write_letter(user, letter)
        user.tandem("deploy", "letters")
        user.tandem("rollback", "letters")
    write_letter(user, "E")
    user.tandem("deploy", "letters")
    user.tandem("deploy")
    assert user.tandem("releases", "letters").shown.count("rolled back") == 3
    user.tandem("rollback", "letters")
    client = browser(lab, user, "letters.example.org")
    assert [client.ask("GET", path).text for path in ("/", "/files/a.txt")] == ["A", "A"]


def test_all_services_that_do_not_start_or_do_not_answer_are_named(user):
    projects.write(user.home / "failing", {"requirements.lock": "", "app.py": FAILING})
    entries = {
        name: {"app": "../failing", "hosts": "app", "wsgi": "app:app", "health": "tcp"}
        | {"port": port, "hostnames": [f"{name}.example.org"], "routes": ["/"]}
        for name, port in (("one", 6000), ("two", 6100))
    }

    def deploy_with(**variables):
        for name, entry in entries.items():
            entry["environment"] = variables[name]
        change(user.folder, lambda services: services.update(entries))
        return user.tandem("deploy", check=False)

    run = deploy_with(one={"CAUSE": "the first"}, two={"CAUSE": "the second"})
    assert run.rc and "LookupError: the first" in run.shown and "LookupError: the second" in run.shown
    run = deploy_with(one={"STATUS": "400 No"}, two={"STATUS": "500 No"})
    assert run.rc and re.search(r"two\.example\.org\S* .*500", run.shown), run.shown
    assert re.search(r"one\.example\.org\S* answers 400", words(run)), run.shown
