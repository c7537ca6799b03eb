"""What a run would remove or revert, and what the hosts record of it."""

import json
from dataclasses import replace

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import deployment_record
from ansible_collections.tandem.platform.plugins.module_utils.services import host
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.derive import Inputs
from ansible_collections.tandem.platform.plugins.plugin_utils.derivation.previews import derive_all
from ansible_collections.tandem.platform.plugins.plugin_utils.review import record
from ansible_collections.tandem.platform.plugins.plugin_utils.review.changes import behind, changes
from ansible_collections.tandem.platform.plugins.plugin_utils.review.description import describe
from ansible_collections.tandem.platform.plugins.plugin_utils.review.record import INVENTORY, Record, Run

FIRST = {"id": "1" * 40, "time": 1, "dirty": False}
SECOND = {"id": "2" * 40, "time": 2, "dirty": False}


def run_of(case, by="ann@laptop", commit=None, roles=None, **options):
    inputs = Inputs(case.platform, case.services, case.override, case.groups, case.hosts)
    derivation = derive_all(inputs, [], {}, lambda _: case.derive())
    assert derivation.problems == []
    described = describe(inputs, derivation.platform, roles or {}, [case.platform["platform_project_dir"]])
    return Run(described, {INVENTORY: commit} if commit else {}, by, "/inventory", **options)


def deploy(case, before=None, **options):
    """Return the record as the next run reads it."""
    saved = record.after(before or Record(), run_of(case, **options), 0).plain()
    return record.newest([json.loads(json.dumps(saved))])


def found(case, before, outdated=(), **options):
    return [(one.level, one.text) for one in changes(before, run_of(case, **options), outdated)]


def rename(case, name, new, **keys):
    case.services[new] = case.services.pop(name) | keys


def test_a_second_run_asks_and_records_nothing(shop):
    before = deploy(shop)
    assert found(shop, before, by="bob@desktop") == []
    assert record.after(before, run_of(shop, by="bob@desktop"), 9) is before


def test_additions_need_no_question(case):
    before = deploy(case)
    case.services["clock"] = {"app": "clock==1", "hosts": "app", "command": ["clock"], "database": {}}
    case.platform["platform_timeouts"] = "wide"
    case.add_host("msk-app2", "msk", "10.1.0.22", "app")
    assert found(case, before, by="bob@desktop") == []


def test_an_empty_catalog_names_all_services(case):
    before = deploy(case)
    case.services = {}
    ((level, text),) = found(case, before)
    assert level == "question" and "lacks digest, order-mail, users" in text
    assert found(case, deploy(case, before)) == []


def test_a_missing_host_always_needs_a_confirmation_unless_it_was_removed(case):
    case.add_host("msk-app2", "msk", "10.1.0.22", "app")
    before = deploy(case)
    for hosts in case.groups.values():
        hosts[:] = [name for name in hosts if name != "msk-app2"]
    ((level, text),) = found(case, before)
    assert level == "danger" and "lacks msk-app2" in text
    assert found(case, record.without_host(before, "msk-app2", "ann@laptop", "/inventory", 0)) == []


def test_a_renamed_service_is_told_how_to_keep_its_data(case):
    before = deploy(case)
    rename(case, "order-mail", "mailer")
    case.services["mailer"]["database"] = {}
    rename(case, "digest", "clock")
    (secrets, database) = sorted(text for level, text in found(case, before) if level == "danger")[::-1]
    assert "without the secrets of order-mail" in secrets and "renamed_from: order-mail" in secrets
    assert "without the data in the database digest" in database and "renamed_from: digest" in database


def test_a_service_that_keeps_its_data_is_renamed_without_a_question(case):
    case.services["digest"] |= {"volumes": ["/srv/digest:/data"], "secrets": ["key"]}
    before = deploy(case)
    rename(case, "digest", "clock", renamed_from="digest")
    assert found(case, before) == []
    before = deploy(case, before)
    rename(case, "clock", "sweep")
    assert found(case, before) == []
    del case.services["sweep"]["renamed_from"]
    ((level, text),) = found(case, before)
    assert level == "danger" and "access to the volume /srv/digest" in text and "renamed_from: digest" in text


def test_a_renamed_service_would_not_find_its_redis(case):
    case.services["digest"]["redis"] = True
    before = deploy(case)
    rename(case, "digest", "clock")
    ((level, text),) = found(case, before)
    assert level == "danger" and "the Redis of digest" in text


def test_another_name_of_a_database_needs_a_confirmation(case):
    before = deploy(case)
    case.services["digest"]["database"] = {"name": "other"}
    ((level, text),) = found(case, before)
    assert level == "danger" and "name: digest" in text


def test_an_older_checkout_names_the_commit_and_what_it_reverts(case):
    before = deploy(case, commit=FIRST)
    case.platform["platform_firewall"] = {**case.platform["platform_firewall"], "isolation": True}
    case.services["users"]["instances"] = 3
    before = deploy(case, before, commit=SECOND, by="bob@desktop")
    del case.platform["platform_firewall"]["isolation"]
    case.services["users"]["instances"] = 2
    (_, commit), (_, settings) = found(case, before, [INVENTORY], commit=FIRST)
    assert "(1111111111) lacks the deployed commit 2222222222" in commit and "bob@desktop" in commit
    assert "platform_firewall, services.users" in settings
    # Without version control, the values tell it.
    assert [text for _, text in found(case, before)] == [settings]
    # Who has the deployed commit, or has deployed it, reverts on purpose.
    assert found(case, before, commit=SECOND) == found(case, before, by="bob@desktop") == []


def test_uncommitted_changes_of_a_colleague_are_not_reverted_silently(case):
    case.platform["platform_nginx"] = {"server": ["client_max_body_size 20m"]}
    before = deploy(case, commit={**FIRST, "dirty": True}, by="bob@desktop")
    del case.platform["platform_nginx"]
    assert "platform_nginx" in found(case, before, commit=FIRST)[0][1]


def test_a_deployment_of_one_service_compares_and_records_only_that(case):
    before = deploy(case)
    del case.services["digest"]
    assert found(case, before, services=["users"]) == []
    after = deploy(case, before, services=["users"], commit=SECOND)
    assert "digest" in after.services and after.commits == {INVENTORY: SECOND}
    assert deploy(case, services=["users"]).number == 0


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (lambda case: case.platform["platform_firewall"].update(isolation=True), ["platform_firewall"]),
        (lambda case: case.services["users"].update(routes=["/people/"]), ["services.users"]),
        (lambda case: case.add_host("msk-app2", "msk", "10.1.0.22", "app"), ["hosts.msk-app2"]),
        (lambda case: case.services["order-mail"]["environment"].update(RETRIES=4), []),
        (lambda case: case.platform.update(platform_previews={"wildcard": "*.pr.example.org"}), []),
        (lambda case: case.platform.update(platform_secrets_dir="/other/.secrets"), []),
    ],
)
def test_what_a_preview_would_apply(case, change, expected):
    before = deploy(case)
    change(case)
    assert record.undeployed(before, run_of(case).described) == expected


def test_a_preview_would_also_apply_variables_of_roles(case):
    described = run_of(case, roles={"nginx_workers": {"msk-edge1": 2}}).described
    assert record.undeployed(deploy(case), described) == ["nginx_workers"]


def test_a_run_with_tags_completes_nothing(case):
    before = deploy(case)
    del case.services["digest"]
    case.platform["platform_timeouts"] = "wide"
    before = deploy(case, before, partial=True)
    assert "lacks digest" in found(case, before)[0][1]
    assert "platform_timeouts" in record.undeployed(before, run_of(case).described)
    assert record.undeployed(deploy(case, before), run_of(case).described) == []


def test_the_record_has_no_values(case):
    case.services["users"]["environment"] = {"MAIL_URL": "smtp://ann:dummy-password@mail.example.org"}
    assert "dummy-password" not in json.dumps(deploy(case).plain())


def test_the_newest_record_counts(case):
    first = deploy(case)
    second = replace(first, number=2, hosts=["other"])
    assert (
        record.newest([first.plain(), {"hosts": [], "services": {}}, second.plain() | {"later": 1}]) == second
    )


def test_hosts_of_earlier_versions_tell_their_services(case, tmp_path, monkeypatch):
    monkeypatch.setattr(host, "SETTINGS", tmp_path)
    manifests = {
        "people": '{"port": 5000, "database": "people", "user": "svc-people", "volumes": ["/srv/a:/a:ro"]}',
        "pr-cart-1a2b3c": '{"port": 7000}',
        "damaged": "{",
    }
    for name, text in manifests.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "manifest.json").write_text(text)
    hosts = tmp_path / "hosts"
    hosts.write_text(
        "# own lines go into base_etc_hosts_extra\n127.0.0.1 localhost\n10.1.0.9 old.example.org old\n"
    )
    before = record.newest([deployment_record.read(tmp_path / "deployed.json", hosts)])
    (_, missing), (_, renamed) = found(case, before)
    assert "lacks old," in missing
    assert "users would start without the data in the database people" in renamed
    deployment_record.write(deploy(case, before).plain(), tmp_path / "deployed.json")
    assert found(case, record.newest([deployment_record.read(tmp_path / "deployed.json", hosts)])) == []


def lacking(case, before, outdated=(), **options):
    return [(one.level, one.text) for one in behind(before, run_of(case, **options), outdated)]


def test_other_commands_never_leave_out_a_service_without_a_confirmation(case):
    before = deploy(case)
    assert lacking(case, before, by="bob@desktop") == []
    del case.services["digest"]
    ((level, text),) = lacking(case, before)
    assert level == "danger" and "lacks what is deployed: the service digest." in text
    assert lacking(case, before, services=["users"]) == []


def test_other_commands_name_the_commit_and_the_values_that_a_checkout_lacks(case):
    before = deploy(case, commit=FIRST)
    case.services["users"]["redis"] = True
    before = deploy(case, before, by="bob@desktop", commit=SECOND)
    del case.services["users"]["redis"]
    ((level, text),) = lacking(case, before, [INVENTORY], commit=FIRST)
    assert level == "question"
    assert "the commit 2222222222, the value of services.users. bob@desktop deployed last" in text
