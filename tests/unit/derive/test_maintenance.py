"""Which services can be in maintenance, and the files that the playbook writes."""

import os
import shutil
import subprocess
import sys

import pytest
import yaml


def test_only_services_behind_nginx_have_maintenance(case):
    case.services["order-mail"]["ingress"] = "haproxy"
    case.hosts["msk-edge1"]["platform_ingress_haproxy_address"] = "10.1.0.111"
    case.hosts["spb-edge1"]["platform_ingress_haproxy_address"] = "10.2.0.111"
    case.services["users-clean"] = {"part_of": "users", "command": ["clean"]}
    found = case.platform_views["maintenance"]
    assert found["files"] == {"users": "users"}
    assert found["refused"] == {
        "order-mail": "has `ingress: haproxy`, so its requests bypass NGINX and its maintenance page",
        "digest": "has no routes, so the edges send it no requests",
        "users-clean": "is a part of users, and has no routes of its own",
    }


def test_a_renamed_service_stays_in_maintenance(case):
    case.services["order-mail"]["renamed_from"] = "mail"
    found = case.platform_views
    assert found["maintenance"]["files"]["order-mail"] == "mail"
    assert {route["maintenance"] for route in found["views"]["msk-edge1"]["nginx"]["routes"]} == {
        "mail",
        "users",
    }


@pytest.fixture
def edge(tmp_path):
    """A folder that takes the place of /etc/nginx."""
    folder = tmp_path / "edge"
    folder.mkdir()
    (folder / "nginx.conf").write_text(f"if (-f {folder}/maintenance.d/$maintenance_file)")
    return folder


@pytest.fixture
def maintenance(root, tmp_path, edge):
    """Run the playbook with this machine as the edge; return whether it succeeded, and its output."""
    inventory = tmp_path / "inventory"
    shutil.copytree(root / "inventories/example/three-hosts", inventory)
    variables = {
        "platform_project_dir": str(root),
        "ansible_connection": "local",
        "ansible_become": False,
        "__nginx_configuration": f"{edge}/nginx.conf",
        "__nginx_maintenance_file": f"{edge}/maintenance",
        "__nginx_maintenance_directory": f"{edge}/maintenance.d",
    }
    (tmp_path / "variables.yml").write_text(yaml.safe_dump(variables))

    def run(arguments, *options):
        command = [sys.executable, "-m", "ansible", "playbook", f"-i{inventory}", "playbooks/maintenance.yml"]
        done = subprocess.run(
            [*command, "--limit=msk1", f"-e@{tmp_path}/variables.yml", "-e", arguments, *options],
            cwd=root,
            env=os.environ | {"ANSIBLE_CONFIG": str(root / "ansible.cfg"), "ANSIBLE_FORCE_COLOR": "0"},
            capture_output=True,
            text=True,
            check=False,
        )
        return done.returncode == 0, " ".join((done.stdout + done.stderr).split())

    return run


def files(edge):
    return {path.name for path in edge.rglob("*") if path.is_file()} - {"nginx.conf"}


def test_services_and_the_whole_edge_are_switched_separately(maintenance, edge):
    for arguments, options, changed, expected in (
        ("state=on service=users,orders", ["--check"], True, set()),
        ("state=on service=users,orders", [], True, {"users", "orders"}),
        ("state=on service=users", [], False, {"users", "orders"}),
        ("state=on", [], True, {"users", "orders", "maintenance"}),
        ("state=off service=users", [], True, {"orders", "maintenance"}),
        ("state=off", [], True, set()),
    ):
        succeeded, output = maintenance(arguments, *options)
        assert succeeded, output
        assert ("changed=0" not in output, files(edge)) == (changed, expected), arguments
        assert ("stays in maintenance mode" in output) == (arguments == "state=off service=users")


def test_an_unknown_service_is_refused(maintenance, edge):
    succeeded, output = maintenance("state=on service=users,nobody")
    assert (succeeded, files(edge)) == (False, set())
    assert '"nobody" is not in the catalog. Nothing was changed.' in output
    assert "can be in maintenance: orders, products, users." in output


def test_an_edge_of_an_earlier_version_is_refused(maintenance, edge):
    (edge / "nginx.conf").write_text(f"if (-f {edge}/maintenance)")
    succeeded, output = maintenance("state=on service=users")
    assert (succeeded, files(edge)) == (False, set())
    assert "is not configured for maintenance of single services" in output
