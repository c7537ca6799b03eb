"""Render all dashboards: `python -m dashboards render`; with `--check` only say whether the files are up to date."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterable
from pathlib import Path

from dashboards.boards import BOARDS, EXAMPLES, PLATFORM
from dashboards.model import Board
from dashboards.rendering import text

ROOT = Path(__file__).resolve().parents[1]
FOLDERS: dict[Path, Iterable[Board]] = {
    ROOT / "roles/grafana/files/dashboards": PLATFORM,
    ROOT / "inventories/shop/dashboards": EXAMPLES,
}


def files(boards: Iterable[Board] = BOARDS) -> dict[str, str]:
    """Names and contents of the dashboards' files."""
    return {f"{board.uid}.json": text(board) for board in boards}


def stale(folder: Path, boards: Iterable[Board]) -> list[str]:
    """Names of files in the folder that are missing, differ, or belong to none of the dashboards."""
    wanted = files(boards)
    present = {path.name: path.read_text() for path in folder.glob("*.json")}
    return sorted(name for name in wanted.keys() | present.keys() if wanted.get(name) != present.get(name))


def render(folder: Path, boards: Iterable[Board]) -> None:
    """Bring the folder up to date."""
    wanted = files(boards)
    folder.mkdir(parents=True, exist_ok=True)
    for path in folder.glob("*.json"):
        if path.name not in wanted:
            path.unlink()
    for name, content in wanted.items():
        (folder / name).write_text(content)


def main() -> int:
    """Do what the command line says; return the exit code."""
    parser = argparse.ArgumentParser(prog="python -m dashboards", description="Render Tandem's dashboards.")
    commands = parser.add_subparsers(dest="command", required=True)
    command = commands.add_parser("render", help="write one JSON file per dashboard")
    command.add_argument(
        "folder", type=Path, metavar="DIR", nargs="?", help="only those of every platform, into this folder"
    )
    command.add_argument("--check", action="store_true", help="write nothing; fail if something would change")
    arguments = parser.parse_args()
    folders = {arguments.folder: PLATFORM} if arguments.folder else FOLDERS
    if not arguments.check:
        for folder, boards in folders.items():
            render(folder, boards)
        return 0
    names = [name for folder, boards in folders.items() for name in stale(folder, boards)]
    if names:
        sys.stderr.write(f"out of date: {', '.join(names)}. Next: run the command without --check\n")
    return 1 if names else 0


if __name__ == "__main__":
    sys.exit(main())
