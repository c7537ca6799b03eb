"""Services from container images: what hosts and the controller get, and which entries are refused."""

import pytest

from tests.unit.derive.conftest import PROJECT

REFERENCE = f"registry.example.org/web@sha256:{'0' * 64}"


@pytest.fixture
def web(case):
    case.files |= {
        f"{PROJECT}/images": None,
        f"{PROJECT}/images/web.tar": "",
        f"{PROJECT}/web": None,
        f"{PROJECT}/web/Dockerfile": "",
    }
    case.services["web"] = {
        "image": REFERENCE,
        "hosts": "app",
        "port": 5800,
        "writable": ["/app/tmp/"],
        "volumes": ["/srv/web:/app/storage"],
        "database": {"migrate": ["./bin/rails", "db:migrate"]},
    }
    return case


def refused(case, **changes):
    case.services["web"] |= changes
    return {problem.where.removeprefix("services."): problem.fix for problem in case.problems}


def test_an_image_needs_no_command(web):
    web.services["web-jobs"] = {"part_of": "web", "command": ["bin/jobs"]}
    found = web.platform_views
    views = {view["name"]: view for view in found["views"]["msk-app1"]["services"]}
    assert views["web"]["image"] == {"entrypoint": None, "writable": ["/app/tmp"]}
    assert views["web-jobs"]["image"] == views["web"]["image"]
    assert (views["web"]["command"], views["web"]["wsgi"], views["web"]["jit"]) == (None, None, True)
    assert "image" not in views["users"]
    assert found["apps"][-1] == {
        "service": "web",
        "python": "3.13",
        "source_kind": "image",
        "source": REFERENCE,
        "image": {"writable": ["/app/tmp", "/app/storage"], "has_command": False, "uses_port": False},
    }


@pytest.mark.parametrize(
    ("image", "source"),
    [
        ("images/web.tar", f"{PROJECT}/images/web.tar"),
        ("web", f"{PROJECT}/web"),
        ("./web", f"{PROJECT}/web"),
        ("ghcr.io/example/web", "ghcr.io/example/web"),
        ("example/web:1", "example/web:1"),
        ("localhost:5000/web", "localhost:5000/web"),
    ],
)
def test_archives_and_folders_are_found_in_the_project(web, image, source):
    web.services["web"]["image"] = image
    assert web.platform_views["apps"][-1]["source"] == source


@pytest.mark.parametrize(
    ("changes", "where", "fix"),
    [
        ({"app": "web"}, "web.app", "remove one"),
        ({"wsgi": "web:app"}, "web.wsgi", "write the command"),
        ({"packages": ["ffmpeg"]}, "web.packages", "install them in the image"),
        ({"manager": "supervisord"}, "web.manager", "systemd runs images"),
        ({"publishes": ["web.x"]}, "web.publishes", "broker: own"),
        ({"entrypoint": []}, "web.entrypoint", "add command"),
        ({"volumes": ["/srv/web:/proc/x"]}, "web.volumes[0]", "another target"),
        ({"files": {"a.conf": "web/Dockerfile"}}, "web.files.a.conf", "absolute path"),
        ({"port": None, "container_port": 80}, "web.container_port", "add port"),
        ({"database": {"tls": False}}, "web.database.tls", "local_port"),
        ({"database": {"others": ["a", "a"]}}, "web.database.others", "each name once"),
        ({"database": {"name": "w" * 57, "others": ["longer"]}}, "web.database.others[0]", "another name"),
        ({"writable": ["/"]}, "web.writable[0]", "name the folder"),
        ({"writable": ["tmp"]}, "web.writable[0]", "absolute path"),
        ({"image": "images/wbe.tar"}, "web.image", "write images/web.tar"),
        ({"image": "images"}, "web.image", "name a folder with one"),
        ({"build": {"target": "web"}}, "web.build.target", "the folder that the Dockerfile is built from"),
        ({"image": "images/web.tar", "build": {"args": {"A": 1}}}, "web.build.args", "or remove it"),
        ({"image": "web", "build": {"commands": [["make"]]}}, "web.build.commands", "in the Dockerfile"),
        ({"image": "web", "build": {"context": "web"}}, "web.build", "write the context in image"),
        ({"image": "web", "build": {"dockerfile": "Other"}}, "web.build.dockerfile", "its path from web"),
        ({"image": "web", "build": {"dockerfile": "../images"}}, "web.build.dockerfile", "its path from web"),
        ({"image": "web", "build": {"target": "--push"}}, "web.build.target", "use letters"),
        ({"image": "web", "build": {"args": {"A": "${secret:a}"}}}, "web.build.args", "build.secrets"),
        ({"image": "web", "build": {"secrets": {"a": {"env": "A"}}}}, "web.build.secrets.a", "{file: PATH}"),
        ({"image": "postgres:17"}, "web.image", "`database`"),
        ({"image": f"docker.io/library/redis@sha256:{'0' * 64}"}, "web.image", "`redis: true`"),
    ],
)
def test_refused_entries(web, changes, where, fix):
    assert fix in refused(web, **changes)[where]


def test_volumes_and_files_are_anywhere_in_an_image(web):
    web.services["web"] |= {
        "volumes": ["/srv/web:/usr/src/app/files"],
        "files": {"/etc/a.conf": "web/Dockerfile"},
    }
    assert web.platform_views["apps"][-1]["settings"] == {
        "files": {"etc/a.conf": f"{PROJECT}/web/Dockerfile"}
    }


def test_a_container_port_keeps_the_local_ports_that_the_service_uses(web):
    keys = {
        "container_port": 80,
        "database": {"local_port": True},
        "connects": ["127.0.0.1:25", "192.0.2.1:26"],
    }
    web.services["web"] |= keys
    host = web.platform_views["views"]["msk-app1"]
    assert host["services"][-1]["image"]["kept_ports"] == [25, 53, 6432, 6433]
    (rules,) = [one["rules"] for one in host["isolation"]["services"] if one["user"] == "svc-web"]
    assert ["127.77.22.168/32"] in [rule["ipv4"] for rule in rules]
    assert host["isolation"]["own_addresses"] == "127.77.0.0/16"


def test_further_databases_without_tls(web):
    web.services["web"]["database"] = {
        "local_port": True,
        "tls": False,
        "others": ["queue"],
        "as_owner": True,
    }
    web.services["web-jobs"] = {"part_of": "web", "command": ["bin/jobs"]}
    found = web.platform_views
    first, second = found["postgres"]["databases"][-2:]
    assert second == first | {"name": "web_queue"} and first["as_owner"] and first["behind_proxy"]
    jobs = found["views"]["msk-app1"]["services"][-1]
    assert jobs["default_environment"]["QUEUE_DATABASE_URL"] == (
        "postgresql://web:${secret:database_password}@127.0.0.3:5432/web_queue?sslmode=disable&application_name=web-jobs"
    )


def test_options_of_a_dockerfile(web):
    secrets = {"a": {"file": "keys/a"}, "b": {"file": "~/.npmrc"}, "c": {"environment": "TOKEN"}}
    build = {"dockerfile": "../web/Dockerfile", "target": "run", "args": {"WORKERS": 2}, "secrets": secrets}
    web.services["web"] |= {"image": "images", "build": build}
    web.services["web-jobs"] = {"part_of": "web", "command": ["bin/jobs"]}
    assert web.platform_views["apps"][-1]["image"]["build"] == build | {
        "args": {"WORKERS": "2"},
        "secrets": secrets | {"a": {"file": f"{PROJECT}/keys/a"}},
    }


def test_a_secret_that_was_written_into_the_catalog_is_not_repeated(web):
    assert refused(web, image="web", build={"secrets": {"token": "hunter2"}})
    assert "hunter2" not in str(web.problems)


def test_only_tags_have_a_lock(web):
    web.services["web"]["image"] = "example/web:1"
    assert web.platform_views["apps"][-1]["image"]["lock"] == f"{PROJECT}/images.lock"


def test_keys_of_images_elsewhere(web):
    web.services["users"]["build"] = {"target": "web"}
    assert "in image" in refused(web)["users.build.target"]
    del web.services["users"]["build"]
    web.services["users"] |= {"writable": ["/a"], "command": ["./run"]}
    web.services["users"]["database"] |= {"migrate": ["bin/migrate"]}
    found = refused(web)
    assert found["users.writable[0]"].endswith("remove writable")
    assert "absolute path" in found["users.command"] and "absolute path" in found["users.database.migrate"]
