"""The lab's hosts by group: tests contain no host names, so that they run on every lab."""

from __future__ import annotations

from lab import Lab

_HOSTS = Lab(quiet=True).env()["hosts"]


def of(*classes: str) -> list[str]:
    """Return the hosts in one of these groups, in the inventory's order."""
    return [name for name, host in _HOSTS.items() if set(classes) & set(host["classes"])]


def site(host: str) -> str:
    """Return a host's site."""
    return str(_HOSTS[host]["site"])


def alone(host: str) -> bool:
    """Return whether a host is the only one of its site."""
    return [site(other) for other in _HOSTS].count(site(host)) == 1


EDGES, APP_HOSTS, DATA_HOSTS = of("edge"), of("app"), of("data")
WITNESS = next(iter(of("witness")), "")  # a single host has none
BROKERS = of("data", "witness")
DATACENTERS = list(dict.fromkeys(site(host) for host in DATA_HOSTS))
