"""The present release of the shop works with the data of the earlier one."""

import shutil
import subprocess

from tests.support.load import Load
from tests.support.playbook import ROOT
from tests.upgrade.conftest import FOLDER


def newer_project(project):
    """A folder with the files of this checkout and the locks of the project: deployments write locks into it."""
    folder = FOLDER / "newer"
    shutil.rmtree(folder, ignore_errors=True)
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()
    locks = [
        path.relative_to(project) for path in (*project.glob("runtimes/*"), *project.glob("images.lock"))
    ]
    folder.mkdir()
    for source, files in ((ROOT, names), (project, locks)):
        command = ["rsync", "--archive", "--ignore-missing-args", "--files-from=-", source, folder]
        subprocess.run(command, input="\n".join(map(str, files)), text=True, check=True)
    return folder


def test_it_is_deployed_under_load(lab, project, present):
    folder = newer_project(project)
    with Load(
        lab, FOLDER / "applications-load.log", seconds=1500, orders=0.5, reads=2, users=3, patience=15
    ) as load:
        run = present.play("site", "-e", f"platform_project_dir={folder}", nice=10)
        load.stop()
    print(f"applications deployed in {run.seconds:.0f} s; {load.summary()}")
    assert load.lost_or_doubled() == []
    assert load.ledger.failures() == []
