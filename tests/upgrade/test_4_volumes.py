"""A volume is restored from the backups that were made before the upgrade."""

import pytest

from tests.support.hosts import APP_HOSTS, DATA_HOSTS, WITNESS

HOLDERS = (WITNESS, DATA_HOSTS[-1])
FOLDER = "/srv/uploads"
RESTORE = f"restic --no-cache --no-lock restore latest:{FOLDER} --target {FOLDER} --delete"


def configure(lab, earlier, stack):
    return {"services_override": {"products": {"volumes": [f"{FOLDER}:/uploads:rw,backup"]}}}


def store(lab, earlier):
    """Write a file, and back it up to both hosts."""
    run(lab, f"echo precious >{FOLDER}/file")
    for holder in HOLDERS:
        run(lab, f"systemctl start tandem-volumes@{holder}")


def run(lab, command):
    """Run a command on the first app host; return its output."""
    done = lab.run(APP_HOSTS[0], ["sh", "-c", command], timeout=120)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout.strip()


@pytest.mark.parametrize("holder", HOLDERS)
def test_a_lost_folder_is_restored_from_each_copy(lab, present, holder):
    run(lab, f"rm {FOLDER}/*; touch {FOLDER}/wrong")
    environment = f"/etc/tandem/restic/{holder}.env"
    run(lab, f"systemd-run --pipe --wait -p EnvironmentFile={environment} {RESTORE}")
    assert run(lab, f"cd {FOLDER}; head *") == "precious"


def test_a_lost_folder_is_restored_with_the_documented_command(lab, present):
    run(lab, f"rm {FOLDER}/*; touch {FOLDER}/wrong")
    present.tandem("restore", "--volume", "products:/uploads", "--host", APP_HOSTS[0], "-y")
    assert run(lab, f"cd {FOLDER}; head *") == "precious"
