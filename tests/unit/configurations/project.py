"""The files of a project to which generated inventories refer."""

from __future__ import annotations

from tests.unit.configurations.secrets import KEY_TEXT, PASSWORD, certificate

KEY = "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nmDMEZ\n-----END PGP PUBLIC KEY BLOCK-----\n"
RULES = "groups: [{name: own, rules: [{alert: Own, expr: up == 0}]}]\n"
DOMAINS = ("example.org", "example.net")
# As long as names can be.
LONG_NAME = f"{'a' * 63}.{'b' * 63}.{'c' * 63}.{'d' * 48}.example.org"
FILES = {
    "apps/python/pyproject.toml": "",
    "apps/python/requirements.lock": "gunicorn==23.0.0\npika==1.4.0\n",
    "apps/image/Dockerfile": "FROM scratch\n",
    "apps/image.tar": "",
    "apps/node/package.json": "{}",
    "apps/node/package-lock.json": '{"packages": {"node_modules/amqplib": {}}}',
    "apps/program": "#!/bin/sh\n",
    "apps/program.tar.gz": "",
    "apps/site/index.html": "<h1>Site</h1>",
    "apps/tool.whl": "",
    "tool==1.2.lock": "gunicorn==23.0.0\npika==1.4.0\n",
    "files/service.env": "# A comment\nCOLOUR=deep blue\nEMPTY=\n",
    "files/other.env": "LEVEL='quoted #'\n",
    "files/page.html": "<h1>{{ not a template }}</h1>",
    "files/dashboard.json": '{"title": "Own"}',
    "files/init.sql": "select 1;\n",
    "files/password": f"{PASSWORD}\n",
    "files/repository.asc": KEY,
    "files/rules.yml": RULES,
    "files/edge.key": KEY_TEXT.decode(),
    "files/edge.pem": certificate(
        "edge",
        names=[
            f"DNS:{name}"
            for name in (
                LONG_NAME,
                *DOMAINS,
                *(f"*.{domain}" for domain in DOMAINS),
                "*.shop.example.org",
                "*.preview.example.org",
            )
        ],
        usages=["server"],
    ).decode(),
}


def make_project(folder):
    """Write the files below a folder."""
    for name, text in FILES.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
