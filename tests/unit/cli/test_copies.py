"""`tandem copy`: what it adds to catalogs as people write them, and when it copies data."""

import json
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from tandem_cli.commands import copy as copies
from tests.unit.cli.conftest import Playbook

ROOT = Path(__file__).resolve().parents[3]
PLATFORM = "platform_public_names: [www.shop.example.org]\nplatform_project_dir: '{{ inventory_dir }}/..'\n"
CATALOG = """\
---
# Our services
services:
    x-web: &web {hosts: app,   instances: 2}   # shared

    shop:
        <<: *web
        app: ../shop
        port: 5000      # do not change
        routes: [/]
        database: {pool: 3}
        env_file: shop.env
        environment: {GREETING: 'Grüße', SMTP: "{{ smtp }}", KEY: !vault "x"}
    shop-mail: {part_of: shop, schedule: daily, command: [shop, mail]}
    # the last one

other: [1,   2]
"""


@pytest.fixture
def inventory(tmp_path, run):
    """Write an inventory, and return the file of its catalog."""
    folder = tmp_path / "inventory/group_vars/all"
    folder.mkdir(parents=True)
    (folder / "platform.yml").write_text(PLATFORM)
    (tmp_path / "inventory/hosts.yml").write_text("platform: {hosts: {one: {}}}\n")
    (tmp_path / "shop.env").write_text("API_TOKEN=secret-1\nERP=https://erp.example.org\n")
    file = folder / "services.yml"
    file.write_text(CATALOG)
    return file


def variables():
    return json.loads(Playbook.command[-1].removeprefix("--extra-vars="))


def test_an_entry_is_added_and_all_other_lines_stay(run, inventory):
    done = run("copy", "shop", "staging", "-i", "inventory")
    assert done.exit_code == 0, done.output
    text = inventory.read_text()
    added = text.removeprefix(CATALOG.partition("\nother")[0].rstrip("\n") + "\n").removesuffix(
        "\nother: [1,   2]\n"
    )
    assert len(text) == len(CATALOG) + len(added)
    assert "secret-1" not in text and "The copy has no shop-mail, which is a timer." in done.output
    entry = yaml.safe_load(text.replace("!vault", ""))["services"]["shop-staging"]
    assert entry == {
        "app": "../shop",
        "hosts": "app",
        "copy_of": "shop",
        "isolated": True,
        "allow_from": [],
        "port": 5100,
        "wsgi": "shop.wsgi:app",
        "routes": ["/"],
        "hostnames": ["staging.shop.example.org"],
        "database": {"pool": 3},
        "secrets": ["api_token"],
        "environment": {
            "API_TOKEN": "${secret:api_token}",
            "GREETING": None,
            "ERP": None,
            "SMTP": None,
            "KEY": None,
        },
    }
    assert "Next: write the values of ERP, GREETING, KEY, SMTP there" in done.output


def test_a_copy_has_neither_mail_server_nor_keys_nor_scheduler_of_production(run, inventory):
    variables = {
        "SMTP_HOST": "192.0.2.25",
        "SMTP_PASSWORD": 48151623,
        "MAIL_URL": "${SMTP_URL:-smtp://shop:hunter@mail.example.org}",
        "SENDGRID_KEY": "SG.first.second",
    }
    shop = {"app": "shop", "hosts": "app", "port": 5000, "routes": ["/"], "environment": variables}
    beat = {"part_of": "shop", "command": ["celery", "-A", "shop", "beat"], "run_on": "one_host"}
    worker = {"part_of": "shop", "command": ["celery", "-b", "amqp://shop:hunter@mq", "worker"]}
    inventory.write_text(yaml.safe_dump({"services": {"shop": shop, "beat": beat, "worker": worker}}))
    done = run("copy", "shop", "staging")
    entries = yaml.safe_load(inventory.read_text())["services"]
    added = {name: entry for name, entry in entries.items() if "staging" in name}
    assert [text for text in ("192.0.2.25", "48151623", "hunter", "SG.", "beat") if text in str(added)] == []
    assert list(added) == ["shop-staging", "shop-staging-worker"] and added["shop-staging"]["isolated"]
    assert "write the values of MAIL_URL, SMTP_HOST, shop-staging-worker.command there" in done.output


@pytest.mark.parametrize(
    ("operators", "options", "allowed"),
    [
        ("[192.0.2.0/24]", [], ["192.0.2.0/24"]),
        ("[0.0.0.0/0, '::/0']", [], []),
        ("'{{ office }}'", [], []),
        ("\"{{ ['192.0.2.0/24'] | unique }}\"", [], ["192.0.2.0/24"]),
        ("[192.0.2.0/24]", ["--allow-from", "198.51.100.7"], ["198.51.100.7/32"]),
    ],
)
def test_a_copy_with_a_database_is_not_public(run, inventory, operators, options, allowed):
    inventory.with_name("platform.yml").write_text(
        f"{PLATFORM}platform_firewall: {{operators: {operators}}}\n"
    )
    inventory.write_text(CATALOG.replace("routes: [/]", "routes: [/]\n        ingress: haproxy"))
    assert "allow_from" in run("copy", "shop", "staging", *options).output
    entry = yaml.safe_load(inventory.read_text().replace("!vault", ""))["services"]["shop-staging"]
    assert entry["allow_from"] == allowed and "ingress" not in entry


@pytest.mark.parametrize(
    ("terminal", "names", "asks"),
    [(True, "[a.example.org]", True), (False, "[a.example.org]", False), (False, "[]", True)],
    ids=["a person", "a pipeline", "it has the public names"],
)
def test_the_database_of_a_copy_is_replaced_after_a_question(
    run, inventory, monkeypatch, terminal, names, asks
):
    entry = f"    shop-staging: {{copy_of: shop, routes: [/], hostnames: {names}, database: {{}}}}"
    inventory.write_text(CATALOG.replace("    # the last one", entry))
    Path("hook.sql").touch()
    monkeypatch.setattr(copies, "has_terminal", lambda: terminal)
    words = ["copy", "shop", "staging", "--data", "--hook", "hook.sql"]
    done = run(*words)
    assert (done.exit_code, "Replace" in done.output) == (int(asks), asks)
    done = run(*words, "--yes")
    assert done.exit_code == 0 and "is public" in done.output


@pytest.mark.parametrize(
    ("change", "restore"),
    [
        (lambda data: data.replace(b"\n", b"\r\n"), lambda data: data.replace(b"\r\n", b"\n")),
        (lambda data: b"\xef\xbb\xbf" + data, lambda data: data.removeprefix(b"\xef\xbb\xbf")),
        (lambda data: data.partition(b"\nother")[0], lambda data: data + b"\nother: [1,   2]\n"),
    ],
    ids=["Windows", "byte order mark", "without an end of line"],
)
def test_files_as_people_save_them(run, inventory, change, restore):
    run("copy", "shop", "staging", "-i", "inventory")
    expected = inventory.read_bytes()
    inventory.write_bytes(change(CATALOG.encode()))
    assert run("copy", "shop", "staging", "-i", "inventory").exit_code == 0
    assert restore(inventory.read_bytes()) == expected


def test_an_error_in_the_file_is_named(run, inventory):
    inventory.write_text(CATALOG.replace("        app: ../shop", "\tapp: ../shop"))
    done = run("copy", "shop", "staging", "-i", "inventory")
    assert done.exit_code == 1 and "services.yml:8:1: found character" in done.output


def test_the_catalog_is_the_one_that_a_deployment_reads(run, inventory):
    """Variables of the group `platform` win, and Ansible reads neither other folders nor other groups."""
    used = inventory.parents[1] / "platform"
    inventory.rename(used)
    unused = [inventory, inventory.parents[1] / "unused.yml", Path("group_vars/platform.yml")]
    Path("group_vars").mkdir()
    for file in unused:
        file.write_text("services: {other: {}}\n")
    assert run("copy", "shop", "staging").exit_code == 0
    assert "shop-staging" in used.read_text()
    assert {file.read_text() for file in unused} == {"services: {other: {}}\n"}


def test_values_are_copied_as_they_are_written(run, inventory):
    entry = """{app: "{{ apps }}/shop", hosts: app, environment: {DEBUG: no, LANG: !unsafe "{{ text }}"}}"""
    inventory.write_text(f"apps: here\nservices:\n  shop: {entry}\n")
    text = run("copy", "shop", "staging", "--check").stdout
    copy = yaml.safe_load(text)["shop-staging"]
    assert (copy["app"], copy["environment"]) == ("{{ apps }}/shop", {"DEBUG": "no", "LANG": None})


@pytest.mark.parametrize(
    ("name", "password", "code", "said"),
    [
        ("services_override", True, 0, "lacks the overrides of inventory/group_vars/all/vault.yml"),
        ("services", True, 1, "vault.yml is encrypted. Next: write the copy yourself"),
        ("other", False, 1, "no vault secrets"),
    ],
)
def test_nothing_of_an_encrypted_file_is_copied(run, inventory, monkeypatch, name, password, code, said):
    vault = VaultLib([("default", VaultSecret(b"dummy"))])
    inventory.with_name("vault.yml").write_bytes(vault.encrypt(f"{name}: {{shop: {{app: hidden}}}}"))
    Path("password").write_text("dummy")
    if password:
        monkeypatch.setenv("ANSIBLE_VAULT_PASSWORD_FILE", "password")
    done = run("copy", "shop", "staging")
    assert done.exit_code == code and said in done.output
    assert "hidden" not in done.output + inventory.read_text()


def test_copies_call_copies(run, inventory):
    text = CATALOG.replace("        routes: [/]\n", "        routes: [/]\n        calls: [products]\n")
    inventory.write_text(
        text.replace("    # the last", "    products: {app: p, hosts: app, port: 5050}\n    # the last")
    )
    run("copy", "products", "staging")
    run("copy", "shop", "staging")
    entry = yaml.safe_load(inventory.read_text().replace("!vault", ""))["services"]["shop-staging"]
    assert entry["calls"] == ["products-staging"]
    assert entry["environment"]["PRODUCTS_URL"] == "http://127.0.0.2:5100"


def test_data_is_copied_into_copies_only(run, inventory):
    text = CATALOG.replace("    # the last one", "    shop-api: {app: api, hosts: app, database: {}}")
    inventory.write_text(text)
    refused = run("copy", "shop", "api", "--data", "--yes")
    assert refused.exit_code == 1 and "is no copy of shop" in refused.output
    assert run("copy", "shop", "staging", "--data").exit_code == 1, "the variables need values first"
    inventory.write_text(inventory.read_text().replace("ERP:", "ERP: ''").replace("SMTP:  ", "SMTP: ''  "))
    asked = run("copy", "shop", "staging", "--data")
    assert asked.exit_code == 1 and "personal values stay" in asked.output
    Path("hooks").mkdir()
    Path("hooks/after-copy.sql").touch()
    assert run("copy", "shop", "staging", "--data").exit_code == 0
    hook = str(Path("hooks/after-copy.sql").resolve())
    assert variables() == {"service": "shop", "copy": "shop-staging", "hook": hook}


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["shop", "Staging"], "SUFFIX consists"),
        (["shop-mail", "staging"], "Next: copy shop"),
        (["web", "staging"], "there is no service web"),
        (["shop", "staging", "--allow-from", "office"], "no address or network"),
        (["shop", "staging", "--hook", "shop.env"], "--hook is for --data"),
    ],
)
def test_what_is_refused_changes_nothing(run, inventory, words, message):
    done = run("copy", *words, "-i", "inventory")
    assert done.exit_code != 0 and message in done.output
    assert inventory.read_text() == CATALOG


def test_the_copy_of_an_example_is_valid(run, tmp_path, monkeypatch):
    run(
        "new",
        "shop",
        "--name=shop.example.org",
        "--hosts=192.0.2.1 192.0.2.2 192.0.2.3",
        "--observability",
        f"--app={ROOT}/examples/django",
    )
    done = run("copy", "guestbook", "staging", "-i", "shop/inventory")
    assert done.exit_code == 0 and "write the values" not in done.output, done.output
    monkeypatch.undo()
    command = ["ansible-playbook", f"-i{tmp_path}/shop/inventory", str(ROOT / "playbooks/validate.yml")]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
