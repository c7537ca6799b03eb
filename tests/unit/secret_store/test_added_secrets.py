"""Secrets that `tandem new` has put only into the folder reach the hosts with the next deployment."""

from ansible_collections.tandem.platform.plugins.plugin_utils.secrets import identity

KEY = "services/web/api_key"


def is_in_plain_text(controller, *texts):
    contents = "".join(path.read_text() for path in controller.directory.rglob("*") if path.is_file())
    return any(text in contents for text in texts)


def test_the_first_deployment_encrypts_them(new):
    ann, bob = new("ann"), new("bob")
    ann.shared.store.put(KEY, "of the container")
    values = ann.deploy()
    assert not is_in_plain_text(ann, ann.key, "of the container", *values.values())
    bob.compare(ann.key)
    assert bob.values()[KEY] == b"of the container"


def test_they_are_added_to_a_deployed_platform_whose_secrets_have_changed(new, ann):
    bob = new("bob")
    bob.compare(ann.key)
    bob.deploy("services/blog/token")
    ann.shared.store.put(KEY, "of the container")
    ann.deploy()
    bob.compare()
    assert bob.values() == ann.values() and bob.values()[KEY] == b"of the container"
    assert "services/blog/token" in ann.values()


def test_a_new_checkout_adds_them_and_replaces_none(new, ann):
    bob = new("bob")
    bob.shared.store.put(KEY, "of the container")
    bob.shared.store.put("services/shop/payment_key", "outdated")
    bob.compare(ann.key)
    bob.deploy()
    ann.compare()
    assert identity.read(bob.directory) == identity.read(ann.directory)
    assert (ann.values()[KEY], ann.values()["services/shop/payment_key"]) == (
        b"of the container",
        b"provided",
    )
    assert not is_in_plain_text(bob, "of the container", "outdated")
