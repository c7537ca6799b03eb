"""Sections are skipped only if they would change nothing: with a small site.yml in a copy of the collection."""

import re
import shutil
from pathlib import Path

import pytest
import yaml
from ansible_collections.tandem.platform.plugins.module_utils.host import state
from ansible_collections.tandem.platform.plugins.plugin_utils.sections import inputs, records

from tests.unit.plugins.test_channel import remote

__all__ = ["remote"]

ROOT = Path(__file__).resolve().parents[3]
PLAYS = """
- hosts: platform:!settled_SECTION
  gather_facts: false
  become: true
  tasks:
    - name: SECTION
      tandem.platform.files:
        files: [{path: "{{ folder }}/SECTION-{{ inventory_hostname }}", content: "{{ platform.SECTION }}",
                 owner: "{{ owner }}", group: "{{ group }}"}]
"""
MORE = """
    - tandem.platform.find_paths: {patterns: ["{{ folder }}/found*"]}
    - ansible.builtin.debug: {msg: a notice}
    # As the role vip does. Like each module of others, it leaves no record.
    - ansible.builtin.setup: {gather_subset: ["!all", "!min"]}
      when: platform.command | default(false)
"""


class Site:
    """Two hosts, and the sections hosts, postgres and brokers, each of which writes a file."""

    def __init__(self, player, folder, me, sections=inputs.SECTIONS[:3]):
        self.player, self.folder = player, folder
        self.values = {
            "hosts": "a",
            "postgres": "b",
            "brokers": f"{folder}/named",
            "views": {"one": {}, "two": {}},
        }
        self.variables = {"folder": str(folder), "platform_secrets_dir": str(folder / ".secrets"), **me}
        self.collection = folder / "collections/ansible_collections/tandem/platform"
        for name in ("plugins", "meta", "playbooks/callback_plugins"):
            shutil.copytree(ROOT / name, self.collection / name)
        plays = self.collection / "playbooks/plays"
        plays.mkdir()
        site = [{"import_playbook": "plays/state.yml"}]
        for name in ("state", "sections"):
            shutil.copy(ROOT / f"playbooks/plays/{name}.yml", plays)
        for name in sections:
            (plays / f"{name}.yml").write_text(PLAYS.replace("SECTION", name) + MORE * (name == "postgres"))
            site += [{"import_playbook": "plays/sections.yml", "vars": {"section": name}}]
            site += [{"import_playbook": f"plays/{name}.yml"}]
        (plays.parent / "site.yml").write_text(yaml.safe_dump(site))
        (folder / ".secrets/ca").mkdir(parents=True)
        (folder / ".secrets/ca/ca.key").write_text("dummy")
        player.environment["ANSIBLE_COLLECTIONS_PATH"] = f"{folder}/collections:{ROOT}/collections"

    def run(self, *options):
        """Return the sections that have run, those with a `*` that have changed something."""
        hosts = {"hosts": {"one": {}, "two": {}}, "vars": {**self.variables, "platform": self.values}}
        (self.folder / "hosts.yml").write_text(yaml.safe_dump({"platform": hosts}))
        self.played = self.player._run("tandem.platform.site", f"-i{self.folder}/hosts.yml", *options)
        assert self.played.rc == 0, self.played.output
        results = list(self.played.results.values())
        ran = [name for name in inputs.SECTIONS if name in results[0]]
        return " ".join(name + "*" * any(one[name]["changed"] for one in results) for name in ran)


@pytest.fixture
def site(remote, tmp_path, me):
    site = Site(remote, tmp_path, me)
    assert [site.run() for _ in range(2)] == ["hosts* postgres* brokers*", "hosts postgres brokers"]
    return site


def test_what_differs_on_a_host_is_found_and_repaired(site):
    before = len(site.player.calls())
    assert site.run() == ""
    assert site.player.kinds()[before:] == ["channel", "channel"]
    assert site.played.results["one"]["Read the state of files, units and packages"]["system"]
    assert "one: a notice" in site.played.output and "two: a notice" in site.played.output
    (site.folder / "postgres-two").write_text("edited")
    assert [site.run("--check"), site.run(), site.run()] == ["postgres*", "postgres*", ""]
    (site.folder / "found").touch()
    assert [site.run(), site.run()] == ["postgres", ""]


def test_no_settings_of_ansible_are_needed(remote, tmp_path, me):
    (remote.directory / "ansible.cfg").write_text("[defaults]\nstdout_callback = ansible.posix.json\n")
    del remote.environment["ANSIBLE_PIPELINING"]
    remote.environment["ANSIBLE_REMOTE_TMP"] = str(tmp_path / "remote")
    site = Site(remote, tmp_path, me, ("hosts", "brokers"))
    site.variables["ansible_interpreter_python_fallback"] = ["/usr/bin/python3"]
    play = site.collection / "playbooks/plays/hosts.yml"
    play.write_text(
        play.read_text().replace("facts: false", "facts: true\n  gather_subset: ['!all', '!min']")
    )
    assert [site.run() for _ in range(2)] == ["hosts* brokers*", "hosts brokers"]
    assert "host pattern" not in site.played.output
    assert site.run() == ""


def test_an_input_runs_the_sections_that_read_it(site):
    site.values["hosts"] = "changed"
    assert site.run() == "hosts*"
    site.values["hosts"] = "a"
    assert site.run() == "hosts*"
    (site.folder / "named").write_text("a file that a value names")
    assert site.run() == "brokers"
    site.values["command"] = True
    assert [site.run(), site.run()] == ["postgres", "postgres"]


def test_the_run_after_a_release_skips_the_services(remote, tmp_path, me):
    site = Site(remote, tmp_path, me, ("services", "backups"))
    site.values |= {"services": "a", "backups": "b"}
    assert [site.run() for _ in range(3)] == ["services* backups*", "services backups", ""]
    site.values["services"] = "new"
    assert [site.run("--check"), site.run(), site.run()] == ["services*", "services*", ""]
    (site.folder / "services-two").write_text("edited")
    assert [site.run(), site.run()] == ["services*", ""]


@pytest.mark.parametrize(
    "stdout", ['{"changed": true}', '{"failed": true}', '{"warnings": ["a"]}', "a crash"]
)
def test_a_change_leaves_no_record_unless_each_host_is_done(stdout):
    hosts = ("one", "two")
    calls = [{"host": host, "call": {"arguments": {}}, "result": "old"} for host in hosts]
    noted = [*({"host": host, "fingerprint": "f"} for host in hosts), *calls, {"changed": True}]
    assert records.ask_again(noted, "two", lambda _: [{"rc": 0, "stdout": stdout}]) is None
    done = [
        {"host": host, "again": records.ask_again(noted, host, lambda _: [{"rc": 0, "stdout": "{}"}])}
        for host in hosts
    ]
    assert records.record_of(noted) is records.record_of([*noted, done[0]]) is None
    results = [note["result"] for note in records.record_of([*noted, *done]) if "call" in note]
    assert len(results) == 2 and "old" not in results


def test_another_system_is_an_input_of_the_sections_that_gather_facts(tmp_path, monkeypatch):
    monkeypatch.setattr(state, "SYSTEM", [tmp_path / "os-release"])

    def fingerprint(section, version):
        (tmp_path / "os-release").write_text(version)
        values = {"platform": {"views": {"one": {}}}, "groups": {}, "host_state": state.read([], [], "key")}
        return inputs.fingerprint(inputs.reads(section), "one", values.get, "")

    assert fingerprint("hosts", "13") == fingerprint("hosts", "13") != fingerprint("hosts", "14")
    assert fingerprint("postgres", "13") == fingerprint("postgres", "14")


def test_any_doubt_runs_all(site):
    everything = "hosts postgres brokers"
    assert site.run("-e", "full_run=true") == everything
    assert site.run("--limit", "one") == everything
    (site.folder / ".secrets/new").write_text("dummy")
    assert site.run() == everything
    saved = list((site.folder / "cache/tandem/records").glob("*/*"))
    assert len(saved) == 3 and not any(b"postgres" in path.read_bytes() for path in saved)
    for path in saved:
        path.write_bytes(path.read_bytes()[:-9])
    assert site.run() == everything


def test_an_old_record_does_not_count(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    own = records.Records.of(tmp_path, b"dummy")
    own.save("hosts", [{"a": 1}])
    assert own.load("hosts") == [{"a": 1}]
    assert records.Records.of(tmp_path, b"other").load("hosts") == []
    monkeypatch.setattr(records, "VALID_SECONDS", -1)
    assert own.load("hosts") == []


def plays_of(path):
    for entry in yaml.safe_load(path.read_text()):
        if entry.get("import_playbook") == "plays/sections.yml":
            yield entry["vars"]["section"]
        elif "import_playbook" in entry:
            yield from plays_of(path.parent / entry["import_playbook"])
        else:
            yield entry


def test_each_play_of_the_real_site_is_in_the_section_that_has_begun():
    begun, others = [], []
    for play in plays_of(ROOT / "playbooks/site.yml"):
        if isinstance(play, str):
            begun.append(play)
        elif begun and not play["hosts"].endswith(f"!settled_{begun[-1]}"):
            others.append(play["name"])
        # Otherwise, it gathers facts that are no input.
        assert isinstance(play, str) or "gather_facts" in play, play["name"]
    assert tuple(begun) == inputs.SECTIONS
    assert others == [
        "Refuse connections that no service needs any more",
        *("Remove ended previews", "Save the secret store", "Send requests through every edge"),
        "Check that Grafana's packages were available",
    ]


def test_a_route_is_no_input_of_the_databases():
    assert inputs.reads("postgres").view_keys == {"backup_copy"}
    assert {"postgres_parameters", "pgbackrest_time"} <= inputs.reads("postgres").variables
    assert [name for name in inputs.SECTIONS if "views" in inputs.reads(name).keys] == ["services"]
    assert [name for name in inputs.SECTIONS if inputs.reads(name).releases] == ["services"]
    assert [name for name in inputs.SECTIONS if inputs.reads(name).facts] == ["hosts"]


def test_roles_and_plays_read_the_derived_values_only_in_ways_that_are_found():
    whole = re.compile(r"\{\{[^}]*(?<![\w.'\"-])platform(?![\w'-])(?!\.\w)[^}]*\}\}")
    plays = [path for path in (ROOT / "playbooks/plays").glob("*.yml") if "!settled_" in path.read_text()]
    assert [path.name for path in plays if whole.search(path.read_text())] == []
    of_roles = re.compile(r"\{[{%][^}]*(?<![\w.'\"/-])(platform\.\w|hostvars\b|groups\b\W)")
    files = [path for kind in ("yml", "j2") for path in (ROOT / "roles").glob(f"*/*/*.{kind}")]
    assert [str(path) for path in files if of_roles.search(path.read_text())] == []
