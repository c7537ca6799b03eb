"""The labs on which suites start."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Kind:
    """A lab: its folder below `inventories`, and whether it has metrics, logs and alerts.

    One that is `deployed` is saved for later suites. It starts from new disks, or from the saved `parent`.
    """

    name: str
    inventory: str
    deployed: bool = True
    observed: bool = False
    parent: str = ""

    @property
    def environment(self) -> dict[str, str]:
        """The variables with which the tests, Ansible and `tandem` use this lab."""
        return {
            "ANSIBLE_INVENTORY": f"inventories/{self.inventory}",
            "TANDEM_LAB_OBSERVABILITY": str(self.observed).lower(),
            "TANDEM_LAB_KIND": self.name,
        }


# Suites run in this order.
LABS = {
    kind.name: kind
    for kind in (
        Kind("none", "lab", deployed=False),  # no host runs
        Kind("bare", "lab-small", deployed=False),  # hosts with new disks
        Kind("small", "lab-small"),
        Kind("small-observed", "lab-small", observed=True, parent="small"),
        Kind("shop", "lab"),
        Kind("shop-observed", "lab", observed=True, parent="shop"),
        Kind("full", "lab-full-small"),
    )
}
