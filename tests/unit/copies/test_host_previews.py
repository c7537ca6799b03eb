"""What a host has of previews, and that nothing else is removed with them."""

import re
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import previews
from ansible_collections.tandem.platform.plugins.plugin_utils.model.copies.previews import added, name_of

ROOT = Path(__file__).resolve().parents[3]
NAME = name_of("shop", "feature/cart")
KNOWN = ["pr-tool", "shop", NAME, f"{NAME}-worker", f"{NAME[:-1]}x", f"x{NAME}", "pr-other-1a2b3c"]


def test_services_of_a_preview_are_known_by_their_names():
    assert previews.entries([NAME], KNOWN) == [NAME, f"{NAME}-worker"]
    assert previews.entries([], KNOWN) == []
    assert [name for name in KNOWN if previews.is_of_preview(name)] == [
        NAME,
        f"{NAME}-worker",
        "pr-other-1a2b3c",
    ]


@pytest.mark.parametrize("name", ["shop", "", "pr-", "pr-tool", ".*", f"{NAME}-worker", "../pr-a-1a2b3c"])
def test_other_names_are_refused(name):
    with pytest.raises(ValueError, match="not the name of a preview"):
        previews.entries([name], KNOWN)


@pytest.mark.parametrize("branch", ["-", "ж", "a" * 99, "x--y", "1"])
def test_all_names_are_recognised(branch):
    name = added({}, "shop", branch, 0, "", []).name
    assert previews.entries([name], [name]) == [name]


@pytest.mark.parametrize(
    ("labels", "dropped"),
    [
        (f"{NAME};;", True),
        (f"{NAME}-worker;;", True),
        (f";route_{NAME}_writes;", True),
        (f";;{NAME}@1.service", True),
        (";;", False),
        ("orders;;", False),
        (";route_orders;", False),
        ("pr-tool;;", False),
        (f";;x{NAME}.service", False),
    ],
)
def test_previews_raise_no_alerts(labels, dropped):
    text = (ROOT / "roles/prometheus/templates/prometheus.yml.j2").read_text()
    regex = re.search(r"source_labels: \[service, proxy, name\]\n +regex: (.*)", text)[1]
    assert bool(re.fullmatch(regex, labels)) is dropped


def test_folders_and_logs_are_removed(tmp_path):
    journals = tmp_path / "journal"
    for name in (
        f"{NAME}/srv",
        "pr-other-1a2b3c/srv",
        f"journal/1f.{NAME}-worker",
        "journal/1f.shop",
        "journal/1f.pr-tool",
    ):
        (tmp_path / name).mkdir(parents=True)
    found = previews.leftovers([NAME], tmp_path, journals)
    assert found == [tmp_path / NAME, journals / f"1f.{NAME}-worker"]
    previews.remove(found, [])
    assert sorted(path.name for path in journals.iterdir()) == ["1f.pr-tool", "1f.shop"]
    assert (tmp_path / "pr-other-1a2b3c/srv").exists()


def test_records(tmp_path):
    folder = tmp_path / "previews"
    assert previews.read(folder) == []
    previews.write([{"branch": "корзина"}], folder)
    assert previews.read(folder) == [{"branch": "корзина"}]
    assert (folder / "records.json").stat().st_mode & 0o777 == 0o600
