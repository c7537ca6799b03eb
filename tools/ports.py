"""Write docs/reference/ports.md from the listeners that the components declare. Usage: `python -m tools.ports`"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ansible_collections.tandem.platform.plugins.plugin_utils.component import (
    Component,
    Listener,
    load_components,
)

ROOT = Path(__file__).resolve().parents[1]
DOCUMENT = ROOT / "docs/reference/ports.md"
INTRODUCTION = """# Ports

These are the ports of the platform's components, and who may connect through the [firewall](../how-to/firewall.md).
Services can't use them, also where a component is not deployed.
Each [Redis](../how-to/redis.md) also has a port, from 26000 to 31999 unless the catalog sets it.
It is on loopback, and on the data hosts for app and data hosts.

| port | component | for | hosts | clients |
|---|---|---|---|---|
"""


def render() -> str:
    """Return the text of docs/reference/ports.md."""
    rows = [
        (listener.port, _row(component, listener))
        for component in load_components()
        for listener in component.listeners
        if not listener.reserved
    ]
    return INTRODUCTION + "".join(f"{row}\n" for _, row in sorted(rows))


def _row(component: Component, listener: Listener) -> str:
    ports = f"{listener.ports[0]}" + (f" to {listener.ports[-1]}" if listener.last_port else "")
    ports = {"tcp": ports, "udp": f"{ports} (UDP)", "vrrp": "none (VRRP)"}[listener.protocol]
    hosts = (listener.on or component.runs_on).text
    return f"| {ports} | {component.name} | {listener.name} | {hosts} | {', '.join(_clients(listener))} |"


def _clients(listener: Listener) -> Iterator[str]:
    if listener.local:
        yield "the host itself"
    elif isinstance(listener.clients, str):
        yield listener.clients
    else:
        for component, groups in listener.clients.items():
            yield f"{component} ({', '.join(groups)})"
    if listener.operators:
        yield "operators"


if __name__ == "__main__":
    DOCUMENT.write_text(render())
