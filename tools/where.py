"""Print the addresses of the deployed lab and next steps: `python -m tools.where`."""

from __future__ import annotations

import os
from typing import Any

from lab import Lab
from lab.model import Host

# With the variables that `make lab` has set.
SETTINGS = [
    f"{name}={os.environ[name]} "
    for name in ("ANSIBLE_INVENTORY", "TANDEM_LAB_OBSERVABILITY")
    if name in os.environ
]
CONSOLE = f"See it in a browser:\n  {''.join(SETTINGS)}.venv/bin/tandem console"


def _logs(env: dict[str, Any]) -> str:
    """Return the lines about the web page of each datacenter's log store; none without observability."""
    if os.environ.get("TANDEM_LAB_OBSERVABILITY", "true") != "true":
        return ""
    stores: dict[str, tuple[str, str]] = {}
    for name, host in env["hosts"].items():
        if "obs" in host["classes"]:
            stores.setdefault(host["site"], (name, host["address"]))
    return "".join(
        f"  logs {site:<5} https://{address}:9428/select/vmui/  (user operator, password:"
        f" ./lab/lab run {name} cat /etc/tandem/victoria-logs/password)\n"
        for site, (name, address) in stores.items()
    )


def _ingresses() -> list[Host]:
    """Return the hosts with HAProxy's ingress, which only the weather application uses."""
    return [host for host in Lab().inventories()[0].hosts if host.ingress_names]


def _weather(ca: str) -> str:
    """Return the line about the weather application, which has addresses of its own."""
    host = _ingresses()[0]
    name = host.ingress_names[0]
    return f"  weather    curl --cacert {ca} --resolve {name}:443:{host.ingress_address} https://{name}/health-check\n"


def _small(env: dict[str, Any], curl: str) -> str:
    """Return the text for a lab with the small example."""
    (host, *_), (url, *_), (edge, *_) = env["hosts"], env["urls"], env["edges"]
    return f"""
The platform is up.
  edge       {edge}  ({url})
  write      {curl} --json '{{"text": "It works"}}' {url}notes/
  read       {curl} {url}notes/
  the host   ./lab/lab ssh {host}
  services   {"".join(SETTINGS)}.venv/bin/tandem ps notes
Next: docs/README.md, .venv/bin/tandem --help; `./lab/lab stop {host}` stops the host, `make lab-down` the whole lab.
{CONSOLE}"""


def _shop(env: dict[str, Any], curl: str) -> str:
    """Return the text for a lab with the shop: addresses, example commands and a fault to simulate."""
    name, edges, ca = env["public_names"][0], env["edges"], os.path.relpath(env["ca_file"])
    first = next(name for name, host in env["hosts"].items() if "data" in host["classes"])
    site = env["hosts"][first]["site"]
    person = '{"email": "you@example.org", "password": "a long pass phrase", "name": "You"}'
    return f"""
The platform is up.
  edges      {", ".join(edges)}  (https://{name}/)
  browser    echo '{edges[0]} {name}' >> /etc/hosts, add {ca} to the browser's CAs,
             open https://{name}/ (the operations: https://{name}/api/docs)
  list       {curl} 'https://{name}/products/?size=2'
  register   {curl} -H 'Content-Type: application/json' \\
               -d '{person}' https://{name}/users/register
{_weather(ca)}  services   .venv/bin/tandem ps orders
  a host     ./lab/lab ssh {first}
{_logs(env)}Simulate a fault, and place an order meanwhile:
  ./lab/lab kill {first}  # powers off the host of the primary database; ./lab/lab boot {first} boots it again
  ./lab/lab cut {site}  # disconnects a datacenter; ./lab/lab heal reconnects it
Next: docs/tutorial/whole-system.md, ./lab/lab status, .venv/bin/tandem --help; `make lab-down` stops everything.
{CONSOLE}"""


def main() -> None:
    """Print what there is, and what to try."""
    env = Lab().env()
    ca = os.path.relpath(env["ca_file"])
    curl = f"curl --cacert {ca} --resolve {env['public_names'][0]}:443:{env['edges'][0]}"
    print(_shop(env, curl) if _ingresses() else _small(env, curl))


if __name__ == "__main__":
    main()
