"""Turn the lines for a shell that projects have, in a Procfile or in npm's scripts, into commands of the catalog."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.tandem.platform.plugins.plugin_utils.projects.texts import read_text

from tandem_cli.scaffold.application import label

VARIABLE = re.compile(r"(\w+)=(.*)", re.DOTALL)
PORT = re.compile(r"\$PORT\b|\$\{PORT(:?-[^}]*)?\}")
# Processes need neither a program that sets variables nor a file with them, and the release has npx's programs.
NOT_NEEDED = re.compile(
    r"^(exec|cross-env|npx( -y| --yes)?|(pnpm|npm) exec|(uv|poetry|pipenv) run)\s+|\s--env-file(-if-exists)?[= ]\S+"
)
OF_SHELL = re.compile(r"[|&;<>`*]|\$(?!\{PORT\})")
STEP = re.compile(r"""(?:[^;&'"]|(?<!&)&(?!&)|'[^']*'|"[^"]*"|['"])+""")
SCRIPT = re.compile(r"(?:npm|pnpm|yarn) (?:run(?:-script)? )?(?P<name>[\w:.-]+)(?: --)?(?P<arguments> .*)?")
# They write files, which only a build can.
OF_BUILD = re.compile(r"\b(build|collectstatic|compile|compilemessages|compress|generate|tsc)\b")
SCHEDULER = re.compile(r"\b(beat|clock|cron|scheduler)\b")
DEEPEST = 5  # scripts that start scripts


@dataclass
class Processes:
    """`web`: the line that starts the server. `build` and `release`: steps before it. `others`: lines by name."""

    web: str = ""
    build: list[str] = field(default_factory=list)
    release: list[str] = field(default_factory=list)
    others: dict[str, str] = field(default_factory=dict)

    def parts(self) -> dict[str, dict[str, Any]]:
        """Return the keys of the other processes by name. A scheduler must not run twice."""
        found = {}
        for name, line in self.others.items():
            variables, words = command_of(line)
            found[label(name, "worker", 7)] = {
                "command": words,
                **({"environment": variables} if variables else {}),
                **({"run_on": "one_host"} if SCHEDULER.search(f"{name} {line}") else {}),
            }
        return found


def read_processes(folder: Path, start: str = "", scripts: Mapping[str, str] | None = None) -> Processes:
    """Return the processes of a project's Procfile. `start`: the line for one without `web`; `scripts`: npm's."""
    text = read_text(folder / "Procfile")
    lines = dict(re.findall(r"(?m)^[ \t]*([\w-]+)[ \t]*:[ \t]*(\S.*?)\s*$", text))
    release = steps_of(lines.pop("release", ""), scripts or {})
    *before, web = steps_of(lines.pop("web", start), scripts or {}) or [""]
    steps = list(dict.fromkeys([*release, *before]))
    return Processes(
        web,
        [step for step in steps if OF_BUILD.search(step)],
        [step for step in steps if not OF_BUILD.search(step)],
        {name: " && ".join(steps_of(line, scripts or {})) for name, line in lines.items()},
    )


def steps_of(line: str, scripts: Mapping[str, str], depth: int = 0) -> list[str]:
    """Return the commands of a line, with those of npm's scripts in the place of their names."""
    is_plain = not re.search(r"\b(cd|export|if|for|while|source)\s|[({]\s|\|\|", line)
    found = []
    for step in filter(None, map(str.strip, STEP.findall(line) if is_plain else [line])):
        called = SCRIPT.fullmatch(step)
        if not called or called["name"] not in scripts or depth > DEEPEST:
            found.append(_without_starters(step))
        elif called["name"] != "build":  # each release runs it
            whole = scripts[called["name"]] + (called["arguments"] or "")
            found += steps_of(scripts.get(f"pre{called['name']}", ""), scripts, depth + 1)
            found += steps_of(whole, scripts, depth + 1)
    return found


def _without_starters(line: str) -> str:
    before = None
    while before != line:
        before, line = line, NOT_NEEDED.sub("", line)
    return line


def command_of(line: str) -> tuple[dict[str, str], list[str]]:
    """Return the variables that a line sets, and its command; a shell starts it if it needs one."""
    line = PORT.sub("${PORT}", line).replace("0.0.0.0", "127.0.0.1")  # noqa: S104  # removed, not bound
    try:
        words = [] if OF_SHELL.search(line) else shlex.split(line)
    except ValueError:
        words = []
    variables = {}
    while words and (variable := VARIABLE.fullmatch(words[0])):
        variables[variable[1]] = variable[2]
        words.pop(0)
    if words and words[0].endswith(".py"):
        words[0] = words[0].removeprefix("./")
    if words and ("/" not in words[0] or words[0].startswith("/") or words[0].endswith(".py")):
        return variables, words
    # The server has to get the signal that stops it.
    is_one = len(STEP.findall(line)) == 1 and not re.search(r"[|(]|^\w+=", line)
    return {}, ["sh", "-c", f"exec {line}" if is_one else line]


def one_command(steps: Sequence[str]) -> list[str]:
    """Return the command that runs steps one after another."""
    variables, words = command_of(" && ".join(steps))
    return ["sh", "-c", steps[0]] if variables else words
