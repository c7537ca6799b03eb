"""The base image with the platform's packages contains what the roles install."""

from pathlib import Path

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.tandem.platform.plugins.plugin_utils.component import load_components

from lab import base
from lab.paths import PROJECT

INPUT = {
    "ansible_facts": {"virtualization_tech_guest": ["container"]},
    "exporters_run": ["node", "postgres", "nginx", "valkey", "blackbox"],
    "victorialogs_program": {"package": "victoria-logs=1"},
}
"""Input of the roles with which they install all that a lab host may need."""
OTHER_REPOSITORIES = {"grafana"}
"""Packages that are not Debian's, beside those with a version."""


def names_in(role: Path) -> set[str]:
    """Return the packages that the role installs by `tandem.platform.packages`."""
    loader = DataLoader()
    variables = dict(INPUT)
    for folder in ("defaults", "vars"):
        file = role / folder / "main.yml"
        variables |= (
            (loader.load_from_file(str(file), trusted_as_template=True) or {}) if file.exists() else {}
        )
    templar = Templar(loader, variables | INPUT)
    found: set[str] = set()
    for file in sorted((role / "tasks").glob("*.yml")):
        for task in loader.load_from_file(str(file), trusted_as_template=True) or []:
            if "tandem.platform.packages" in task:
                found |= set(templar.template(task["tandem.platform.packages"]["names"]))
    return found


def test_the_image_has_what_the_roles_install():
    installed = set().union(*(names_in(role) for role in (PROJECT / "roles").iterdir()))
    from_debian = {name for name in installed if "=" not in name} - OTHER_REPOSITORIES
    assert sorted(base.PLATFORM_PACKAGES) == sorted(from_debian - set(base.PACKAGES))


def test_a_new_host_installs_at_once_what_the_roles_need():
    names = {name for component in load_components() for name in component.packages}
    assert names <= {*base.PLATFORM_PACKAGES}
