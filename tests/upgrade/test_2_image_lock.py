"""An image keeps the digest that was locked before the upgrade, although its tag has moved, until it is pulled."""

import pytest

from tests.support import images, registry
from tests.support.shop import visitor
from tests.upgrade.test_2_images import server

pytestmark = pytest.mark.format3


def configure(lab, earlier, stack):
    folder = earlier.checkout / "tagged"
    folder.mkdir()
    own = stack.enter_context(registry.on_world(lab, folder))
    for text in ("first", "second"):
        layers = [images.layer({"tagged": server(earlier)}), images.layer({"pages/tagged/text": text})]
        images.write(folder / text, layers, Cmd=["/tagged"])
    own.push(folder / "first", "tagged:1")
    entry = {"hosts": "app", "port": 6310, "routes": ["/tagged/"], "health": "/"}
    return {"services_override": {"tagged": {**entry, "image": f"{own.address}/tagged:1"}}}


def lock(earlier):
    return (earlier.checkout / "images.lock").read_text()


def store(lab, earlier):
    """Move the tag; return the lock."""
    address = lock(earlier).splitlines()[-1].partition("/")[0]
    registry.Registry(address).push(earlier.checkout / "tagged/second", "tagged:1")
    return lock(earlier)


def page(lab):
    return visitor(lab).ask("GET", "/tagged/text").text


def test_the_locked_image_runs(lab, earlier, stored):
    assert (page(lab), lock(earlier)) == ("first", stored)


def test_the_present_image_is_pulled(lab, earlier, present, stored):
    present.tandem("pull", "tagged")
    present.tandem("deploy", "tagged")
    assert page(lab) == "second"
    assert lock(earlier) != stored and len(lock(earlier)) == len(stored)
