"""Write the screenshots in docs/images from the running lab: `python -m tools.screenshots`.

Needs the lab with observability. Place an order before, so that there is something to see.
"""

from __future__ import annotations

import subprocess
from urllib.parse import quote

from lab import Lab
from tests.support.hosts import of
from tests.support.playbook import ROOT

FOLDER = ROOT / "docs" / "images"
MESSAGE = "<status> <method> <path>, <seconds> s"
REQUESTS = f'{{SYSLOG_IDENTIFIER="nginx"}} | unpack_json from _msg | format "{MESSAGE}" as _msg'


def shoot(name: str, address: str, size: str, *options: str) -> None:
    """Write a page as a PNG file; `size`: width and height in pixels. Raises CalledProcessError."""
    FOLDER.mkdir(exist_ok=True)
    subprocess.run(
        [
            "chromium",
            *("--headless", "--no-sandbox", "--hide-scrollbars", "--virtual-time-budget=8000"),
            # The hosts of the lab have certificates of its own CA.
            "--ignore-certificate-errors",
            f"--window-size={size}",
            f"--screenshot={FOLDER / name}.png",
            *options,
            address,
        ],
        check=True,
        stderr=subprocess.DEVNULL,
        timeout=60,
    )


def main() -> None:
    """Take a page of the shop and the requests at the edges."""
    lab = Lab()
    env = lab.env()
    shop = env["public_names"][0]
    rule = f"--host-resolver-rules=MAP {shop} {env['edges'][0]}"
    shoot("shop", f"https://{shop}/en/shop/", "1200,680", rule)
    store = of("obs")[-1]
    password = lab.run(store, ["cat", "/etc/tandem/victoria-logs/password"], check=True).stdout.strip()
    search = f"query={quote(REQUESTS)}&g0.range_input=15m&view=table"
    where = f"operator:{password}@{env['hosts'][store]['address']}:9428"
    shoot("logs", f"https://{where}/select/vmui/#/?{search}", "1200,760")


if __name__ == "__main__":
    main()
