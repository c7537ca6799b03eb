"""Every file of the product has an entry in tests/suites/components.yml, which selects suites that exist."""

import pytest

from tests.suites.cost import rows
from tests.suites.record import git
from tests.suites.selection import PRODUCT, component_of, components, expand, pattern, suites_of
from tests.suites.table import ROOT, SUITES


@pytest.fixture(scope="module")
def files():
    names = git(ROOT, "ls-files", "-co", "--exclude-standard").splitlines()
    return [name for name in names if not name.endswith(".md")]


def test_every_file_of_the_product_has_an_entry(files):
    assert [name for name in files if name.startswith(PRODUCT) and not component_of(name)] == []


def test_every_path_selects_a_file(files):
    """One that an earlier entry hides would not."""
    own = {}
    for name in files:
        own.setdefault(component_of(name), []).append(name)
    idle = [
        alternative
        for component in components()
        for path in component.paths
        for alternative in expand(path)
        if not any(map(pattern(alternative).match, own.get(component, ())))
    ]
    assert idle == []


def test_the_entries_name_suites():
    assert {name for one in components() for name in one.suites} <= {suite.name for suite in SUITES}


@pytest.mark.parametrize(
    ("file", "due"),
    [
        ("plugins/plugin_utils/output/redis.py", set()),
        ("plugins/plugin_utils/derivation/derive.py", {"shop-orders"}),
        ("plugins/modules/rabbitmq_node.py", {"role-rabbitmq"}),
        ("roles/nginx/templates/cdn.conf.j2", {"cdn"}),
        ("roles/nginx/README.md", set()),
        ("molecule/nginx/converge.yml", {"role-nginx"}),
        ("tests/faults/test_removed_wal.py", {"faults-removed-wal"}),
        ("tests/support/notes_load.py", set()),  # `make test` uses it
    ],
)
def test_a_file_selects_suites(file, due):
    assert suites_of(file) == due


def test_a_helper_of_the_tests_selects_one_suite():
    assert len(suites_of("tests/support/ledger.py")) == 1


def test_a_suite_costs_its_labs_too():
    assert rows(["role-nginx", "console"]) == {
        "role-nginx",
        "console",
        "saved-lab-small",
        "saved-lab-small-observed",
    }
