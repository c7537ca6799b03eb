"""Turn lines for a shell, as a Procfile and npm's scripts have them, into commands of the catalog."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence

VARIABLES = re.compile(r"""(?:\w+=(?:'[^']*'|"[^"]*"|\S*)\s+)*""")
PORT = re.compile(r"\$PORT\b|\$\{PORT(:?-[^}]*)?\}")
FIXED_PORT = re.compile(
    r"""((?:\s-[pl]|[-.]port|--listen|\bPORT)[= ]["']?|(?:\s-b|--bind|--listen)[= ]["']?[\w.\[\]:]*:)\d{2,5}\b"""
)
EVERY_ADDRESS = re.compile(r"(?<![\d.])0\.0\.0\.0(?!/\d)")  # not in a network, such as 10.0.0.0/8
# Processes need neither a program that sets variables nor a file with them, and the release has npx's programs.
NOT_NEEDED = re.compile(
    r"^(exec|env|cross-env|dotenvx?( run)?( -[ef] \S+)* --|(np|bun)x( -y| --yes)?|(pnpm|npm|yarn) exec"
    r"|(uv|poetry|pipenv) run)\s+|\s--env-file(-if-exists)?[= ]\S+"
)
OF_SHELL = re.compile(r"[|&;<>`*]|\$(?!\{PORT\})")
STEP = re.compile(r"""(?:[^;&'"]|(?<!&)&(?!&)|'[^']*'|"[^"]*"|['"])+""")
# Such a line can't be split into steps.
IS_COMPLEX = re.compile(r"(^|[;&] *)(\.|cd|export|if|for|while|source)\s|(?<!\$)[({]\s|\|\|")
SCRIPT = re.compile(
    r"(?:npm|pnpm|yarn|bun) (?:run(?:-script)? )?(?P<name>[\w:.-]+)(?: --(?= |$))?(?P<arguments> .*)?"
)
SHELL_SCRIPT = re.compile(r"(?:\b(?:ba)?sh (?:\./)?|\./)(\w[\w/-]*\.sh)(?= *($|&&|;))")
DEEPEST = 5  # scripts that start scripts


def steps_of(line: str, scripts: Mapping[str, str], depth: int = 0) -> list[str]:
    """Return the commands of a line, with those of npm's scripts in the place of their names."""
    found = []
    steps = [line] if IS_COMPLEX.search(line) else STEP.findall(line.replace("\n", ";"))
    for step in filter(None, map(str.strip, steps)):
        variables, command = _without_starters(step)
        called = SCRIPT.fullmatch(command)
        if not called or called["name"] not in scripts or depth > DEEPEST:
            found.append(variables + command)
        elif called["name"] != "build":  # each release runs it
            name = called["name"]
            lines = scripts.get(f"pre{name}", ""), scripts[name] + (called["arguments"] or "")
            found += [variables + one for text in lines for one in steps_of(text, scripts, depth + 1)]
    return found


def plain(script: str) -> str:
    """Return a shell script as one line, if it only has simple commands; otherwise an empty text."""
    lines = re.findall(r"(?m)^[ \t]*(?!#|set -|echo [^>\n]*$)(\S.*?)\s*$", re.sub(r"\\\r?\n", " ", script))
    line = " && ".join(lines)
    return "" if any(OF_SHELL.search(PORT.sub("", one)) for one in lines) or IS_COMPLEX.search(line) else line


def _without_starters(step: str) -> tuple[str, str]:
    """Return the variables that a command sets, and its rest."""
    variables, before = "", None
    while before != step:
        before, rest = step, VARIABLES.sub("", step, count=1)
        variables, step = variables + step.removesuffix(rest), NOT_NEEDED.sub("", rest)
    return variables, step


def programs(line: str) -> list[str]:
    """Return the first word of each command in a line."""
    return [_without_starters(step.strip())[1].partition(" ")[0] for step in STEP.findall(line)]


def with_port(line: str) -> str:
    """Return a line in which a server listens on the port of its instance."""
    return EVERY_ADDRESS.sub("127.0.0.1", FIXED_PORT.sub(r"\1${PORT}", PORT.sub("${PORT}", line)))


def command_of(*steps: str) -> tuple[dict[str, str], list[str]]:
    """Return the variables that steps set, and their command; a shell starts it if it needs one."""
    *before, line = steps
    try:
        words = [] if before or OF_SHELL.search(line) else shlex.split(line)
    except ValueError:
        words = []
    variables = {}
    while words and (variable := re.fullmatch(r"(?s)(\w+)=(.*)", words[0])):
        variables[variable[1]] = variable[2]
        words.pop(0)
    if words and words[0].endswith(".py"):
        words[0] = words[0].removeprefix("./")
    if words and ("/" not in words[0] or words[0].startswith("/") or words[0].endswith(".py")):
        return variables, words
    # The server has to get the signal that stops it.
    if len(STEP.findall(line)) == 1 and not re.search(r"[|(]|(?<!>)&", line):
        line = VARIABLES.sub(r"\g<0>exec ", line, count=1)
    return {}, ["sh", "-c", " && ".join([*before, line])]


def one_command(steps: Sequence[str]) -> list[str]:
    """Return the command that runs steps one after another."""
    variables, words = command_of(*steps)
    return ["sh", "-c", " && ".join(steps)] if variables or steps[1:] else words
