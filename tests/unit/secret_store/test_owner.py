"""No controller gets the secrets of another platform, or gives it its own."""

import pytest
from ansible_collections.tandem.platform.plugins.module_utils import secret_copy
from ansible_collections.tandem.platform.plugins.plugin_utils.review import owner
from ansible_collections.tandem.platform.plugins.plugin_utils.review.description import digest
from ansible_collections.tandem.platform.plugins.plugin_utils.review.record import INVENTORY
from ansible_collections.tandem.platform.plugins.plugin_utils.secrets.store import SecretError

from tests.support.branches import commit, git
from tests.unit.secret_store.world import Host, files_of

SETTINGS = {"platform_name": "bench", "platform_public_names": "bench.example.org"}
RECORD = {"number": 1, "settings": {key: [digest(value)] for key, value in SETTINGS.items()}}


def check(controller, host, record=RECORD, folder="/", **settings):
    answer = {"seen": host.read(), "deployed": record}
    owner.check("msk1", answer, controller.shared.store, SETTINGS | settings, str(folder))


@pytest.mark.parametrize("key", SETTINGS)
def test_a_new_project_does_not_take_over_the_hosts_of_another(ann, new, hosts, key):
    check(new("bob"), hosts[0])
    with pytest.raises(SecretError, match=f"msk1 belongs to another platform, .* its {key} is not"):
        check(new("bob"), hosts[0], **{key: "shop"})
    check(ann, hosts[0], **{key: "shop"})


def test_a_new_clone_can_change_the_public_names(ann, new, hosts, tmp_path):
    (folder := tmp_path / "clone").mkdir()
    git(folder, "init", "-q")
    record = RECORD | {"commits": {INVENTORY: {"id": commit(folder, {"a": "1"}), "time": 1, "dirty": False}}}
    check(new("bob"), hosts[0], record, folder, platform_public_names="shop.example.org")
    with pytest.raises(SecretError, match="its platform_name"):
        check(new("bob"), hosts[0], record, folder, platform_name="staging")


def test_the_store_of_another_platform_is_neither_used_nor_saved(ann, new, hosts, tmp_path):
    bob = new("bob", [Host(tmp_path / "other")])
    bob.deploy()
    with pytest.raises(SecretError, match="msk1 belongs to another platform"):
        check(bob, hosts[0])
    before = files_of(hosts[0])
    with pytest.raises(secret_copy.CopyError, match="another platform"):
        hosts[0].save(bob.directory)
    assert files_of(hosts[0]) == before


def test_hosts_of_the_first_version_are_known_by_their_ca(released, new, hosts):
    check(released, hosts[0], {})
    check(new("bob"), hosts[0], {})
    hosts[0].authority.write_text("another")
    with pytest.raises(SecretError, match="does not have the secrets"):
        check(released, hosts[0], {})
