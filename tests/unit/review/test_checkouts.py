"""Whether a checkout contains the deployed commit, by the real git."""

from ansible_collections.tandem.platform.plugins.plugin_utils.review.checkouts import commits, contains

from tests.support.branches import commit, git, write


def test_older_later_and_shallow_checkouts(tmp_path, monkeypatch):
    origin = write(tmp_path / "origin", {"a": "0"})
    for number, name in enumerate(("older", "deployed", "later"), 1):
        monkeypatch.setenv("GIT_COMMITTER_DATE", f"2026-01-0{number}T00:00:00Z")
        commit(origin, {"a": name})
        git(tmp_path, "clone", "-q", str(origin), name)
        git(tmp_path, "clone", "-q", "--depth=1", f"file://{origin}", f"{name}-shallow")
    write(tmp_path / "later", {"a": "changed"})
    found = commits({name: str(tmp_path / name) for name in ("deployed", "later", "nothing")})
    assert {name: one["dirty"] for name, one in found.items()} == {"deployed": False, "later": True}
    folders = sorted(path.name for path in tmp_path.iterdir() if contains(str(path), found["deployed"]))
    assert folders == ["deployed", "deployed-shallow", "later", "later-shallow", "origin"]
