"""Every dashboard satisfies the types that Grafana publishes (`@grafana/schema`), checked by TypeScript's compiler.

Each query for Loki is LogQL, by Grafana's grammar (`@grafana/lezer-logql`).
"""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.views.dashboards import for_grafana

from dashboards.__main__ import files
from dashboards.boards import BOARDS
from dashboards.model import Source
from tandem_cli.console.logs import Search
from tests.support.panels import everything, filled

SCHEMA = Path(__file__).parent / "schema"
CACHE = Path(__file__).resolve().parents[3] / ".cache" / "grafana-schema"
COMPILER = ["--noEmit", "--strict", "--skipLibCheck", "--moduleResolution", "node", "--module", "esnext"]


@pytest.fixture(scope="module")
def compiler():
    """A folder with the types and the compiler, installed once per version."""
    installed = CACHE / "installed.json"
    if not installed.is_file() or installed.read_bytes() != (SCHEMA / "package-lock.json").read_bytes():
        shutil.copytree(SCHEMA, CACHE, dirs_exist_ok=True)
        subprocess.run(["npm", "ci"], cwd=CACHE, check=True, capture_output=True)
        shutil.copy(CACHE / "package-lock.json", installed)
    for name in ("check.ts", "logql.cjs"):
        shutil.copy(SCHEMA / name, CACHE)
    return CACHE


def statements(dashboard):
    """TypeScript that is right if the dashboard is."""
    yield "import type { Board, Custom, Loki, Options } from './check';"
    yield f"export const board: Board = {json.dumps(dashboard)};"
    for panel in dashboard["panels"]:
        if panel["type"] == "row":
            continue
        number, kind = panel["id"], panel["type"]
        yield f"export const options{number}: Options['{kind}'] = {json.dumps(panel.get('options', {}))};"
        custom = panel["fieldConfig"]["defaults"].get("custom", {})
        yield f"export const custom{number}: Custom['{kind}'] = {json.dumps(custom)};"
        if panel["datasource"]["type"] == "loki":
            yield f"export const queries{number}: Loki[] = {json.dumps(panel['targets'])};"


def checked(folder, dashboards):
    """What the compiler says; empty if all is right."""
    for path in folder.glob("board-*.ts"):
        path.unlink()
    names = [f"board-{index}.ts" for index in range(len(dashboards))]
    for name, dashboard in zip(names, dashboards, strict=True):
        (folder / name).write_text("\n".join(statements(dashboard)) + "\n")
    command = ["node", "node_modules/typescript/bin/tsc", *COMPILER, *names]
    return subprocess.run(command, cwd=folder, check=False, capture_output=True, text=True).stdout


def test_every_dashboard_satisfies_grafanas_types_and_wrong_ones_do_not(compiler):
    dashboards = [json.loads(content) for content in for_grafana(files(), has_loki=True).values()]
    assert checked(compiler, dashboards) == ""
    place, word, key = (json.loads(json.dumps(dashboards[0])) for _ in range(3))
    place["panels"][1]["gridPos"]["w"] = "wide"
    word["panels"][1]["options"]["colorMode"] = "rainbow"
    key["refreshing"] = True
    said = checked(compiler, [place, word, key])
    for expected in (
        "board-0.ts",
        "'string' is not assignable",
        "board-1.ts",
        "rainbow",
        "board-2.ts",
        "refreshing",
    ):
        assert expected in said, said


def test_every_query_for_loki_is_logql_and_wrong_ones_are_not(compiler):
    searches = [Search(), Search("web", "node1", "error", 'a "b" \\ {c} `d`\n', "17")]
    queries = [
        filled(one.expr, everything(board))
        for board in BOARDS
        for one in (*board.variables, *(query for panel in board.panels() for query in panel.queries))
        if one.source is Source.LOKI
    ]
    assert len(queries) > 20
    wrong = ['{host="a"', 'rate({host="a"})', '{host="a"} |= b', 'sum by host (rate({host="a"}[5m]))']
    given = json.dumps([*queries, *(search.logql() for search in searches), *wrong])
    refused = subprocess.check_output(["node", "logql.cjs"], cwd=compiler, input=given, text=True)
    assert json.loads(refused) == wrong
