"""The load of a fault follows the speed of the machine."""

import pytest

from tests.support.faults import load_share


@pytest.mark.parametrize(("seconds", "share"), [(0.2, 1.0), (0.35, 1.0), (0.5, 0.7), (0.7, 0.5), (1.3, 0.5)])
def test_a_slower_machine_gets_less_load_but_at_least_half(seconds, share):
    assert load_share(seconds) == share
