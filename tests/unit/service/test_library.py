"""The library of services in `sdk`, and the folder `apps/common` in which applications found it before."""

import tomllib
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.builds.sources.folders import read_project
from packaging.requirements import Requirement

ROOT = Path(__file__).resolve().parents[3]
LIBRARY, FORMER = ROOT / "sdk", ROOT / "apps/common"


def about(folder):
    return tomllib.loads((folder / "pyproject.toml").read_text())["project"]


def requirements(project):
    listed = [project["dependencies"], *project["optional-dependencies"].values()]
    return {found.name: found for lines in listed for found in map(Requirement, lines)}


def test_a_release_with_the_former_folder_has_the_whole_library():
    code = [
        [name for name in read_project(folder).files if name.startswith("src/")]
        for folder in (LIBRARY, FORMER)
    ]
    assert code[0] == code[1] and "src/tandem_common/events/relay.py" in code[0]


def test_the_former_folder_brings_all_packages_in_versions_that_the_library_accepts():
    library, former = about(LIBRARY), about(FORMER)
    assert (library["name"], library["version"]) == (former["name"], former["version"])
    pinned = requirements(former)
    for name, wanted in requirements(library).items():
        if name != library["name"]:  # an extra that includes another one
            (pin,) = pinned[name].specifier
            assert pin.operator == "==" and wanted.specifier.contains(pin.version), name
            assert wanted.extras <= pinned[name].extras
    optional = {Requirement(line).name for line in former["optional-dependencies"]["accounts"]}
    assert optional == {"argon2-cffi"}
