"""The sound inventories of the tests of the derivation."""

from tests.unit.derive.conftest import case, shop

__all__ = ["case", "shop"]
