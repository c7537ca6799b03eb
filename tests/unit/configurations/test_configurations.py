"""Every valid inventory gives valid configurations: the programs that read them say so."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.unit.configurations.generator import generate
from tests.unit.configurations.project import make_project
from tests.unit.configurations.traits import ALL_TRAITS, traits

ROOT = Path(__file__).resolve().parents[3]
SEED, EXAMPLES = 1, 8


def cached_facts():
    """Return when Ansible's cache got facts of hosts that only generated inventories have."""
    return {path: path.stat().st_mtime for path in (ROOT / ".cache/facts").glob("*_1-b?")}


def test_configurations_are_valid():
    """In a process of its own, because Ansible loads the collection in another way than these tests."""
    before = cached_facts()
    done = subprocess.run(
        [sys.executable, "-m", "tests.unit.configurations", "--seed", str(SEED), "--examples", str(EXAMPLES)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert f"{EXAMPLES} inventories checked, 0 kinds of problems" in done.stdout
    assert cached_facts() == before


@pytest.mark.slow
def test_every_key_is_generated(tmp_path):
    make_project(tmp_path)
    missing = set(ALL_TRAITS)
    for example in generate(SEED, 60, tmp_path, tmp_path):
        assert example.problems == []
        missing -= traits(example)
        if not missing:
            break
    assert missing == set()
