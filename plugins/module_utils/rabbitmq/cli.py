# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Commands to RabbitMQ. `rabbitmqctl` takes a second of processor time: use it for changes only."""

from __future__ import annotations

import re
import socket
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import dataclass

BINARIES = "/usr/sbin"
NODE = re.compile(r"'?(rabbit@[A-Za-z0-9._-]+)'?")
# Prints the members as the metadata store knows them, those that run, and how many queues there are; `-` between them.
# Erlang alone needs 0.4 s of processor time, `rabbitmqctl` 1.2 s.
CLUSTER = """
try
  [Node] = init:get_plain_arguments(),
  Ask = fun(Module, Function) -> erpc:call(list_to_atom(Node), Module, Function, [], 20000) end,
  io:format("~0p - ~0p - ~b", [
    Ask(rabbit_nodes, list_members), Ask(rabbit_nodes, list_running), Ask(rabbit_amqqueue, count)
  ])
catch _:Reason -> io:format("~0p", [Reason]) end,
halt()."""
# A node keeps the names of all nodes that ever connected, so there are only a thousand.
ERLANG = """. /etc/rabbitmq/rabbitmq-env.conf
export ERL_CRASH_DUMP_SECONDS=0
exec erl -noinput -hidden -boot no_dot_erlang -name "tandem$(($$ % 1000))-$NODENAME" -dist_listen false \\
  -start_epmd false $CTL_ERL_ARGS -eval "$1" -extra "$2"
"""
DISTRIBUTION_PORT = 25672
TAIL_LINES = 15
UNREACHABLE = "unable to perform an operation on node"

Run = Callable[[Sequence[str], float], str]


class CliError(Exception):
    """A command failed; the message contains the end of its output and is for the user."""


class Unreachable(CliError):
    """A command got no connection to its node, or lost it."""


def run(words: Sequence[str], timeout_s: float = 60) -> str:
    """Output of `rabbitmqctl`, `rabbitmq-queues`, …; raises `CliError`."""
    return _output([f"{BINARIES}/{words[0]}", *words[1:]], " ".join(words[:4]), timeout_s)


def _output(command: Sequence[str], readable: str, timeout_s: float) -> str:
    try:
        done = subprocess.run(
            command,
            cwd="/",  # RabbitMQ's user may not read the folder of the caller, and Erlang does not start then
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            timeout=timeout_s,
            check=False,
        )
    except subprocess.TimeoutExpired as error:
        raise CliError(f"`{readable}` took longer than {timeout_s:.0f} s") from error
    if done.returncode != 0:
        kind = Unreachable if UNREACHABLE in done.stdout else CliError
        raise kind(f"`{readable}` failed (rc {done.returncode}); output:\n{tail(done.stdout)}")
    return done.stdout


def tail(text: str) -> str:
    """Last non-empty lines of a text."""
    lines = [line for line in text.strip().splitlines() if line.strip()]
    return "\n".join(lines[-TAIL_LINES:])


def node_names(text: str) -> list[str]:
    """Names of nodes in an Erlang term such as ``['rabbit@a.test','rabbit@b.test']``."""
    return NODE.findall(text)


@dataclass(frozen=True)
class Cluster:
    """A cluster as one of its nodes sees it."""

    members: tuple[str, ...]
    running: tuple[str, ...]
    queues: int


def ask_cluster(node: str) -> str:
    """Run `CLUSTER` for a node; raises `CliError`."""
    home = ["runuser", "-u", "rabbitmq", "--", "env", "HOME=/var/lib/rabbitmq"]
    return _output([*home, "sh", "-c", ERLANG, "sh", CLUSTER, node], f"erl for {node}", 30)


def cluster_of(node: str, ask: Callable[[str], str] = ask_cluster) -> Cluster:
    """Return the cluster of a node; raises `CliError`."""
    said = ask(node)
    match = re.search(r"(\[.*\]) - (\[.*\]) - (\d+)", said, re.DOTALL)
    if not match:
        raise CliError(f"{node} was asked for its cluster and said: {tail(said)}")
    return Cluster(tuple(node_names(match[1])), tuple(node_names(match[2])), int(match[3]))


def answer(node: str, timeout_s: float = 2) -> str:
    """How the host of a node answers its peers: `listens`, `refuses` (the node does not run), `silent` (out of reach).

    Faster than a command, and it distinguishes a stopped node from an unreachable one.
    """
    try:
        socket.create_connection((node.partition("@")[2], DISTRIBUTION_PORT), timeout_s).close()
    except ConnectionRefusedError:
        return "refuses"
    except OSError:
        return "silent"
    return "listens"


# --- content of queues -----------------------------------------------------------------------------------------------


def quoted(text: str) -> str:
    """A string as an Erlang binary."""
    escaped = text.replace("\\", "\\\\").replace('"', '\\"')
    return f'<<"{escaped}">>'


def holdings_expression(vhost: str, queues: Sequence[str]) -> str:
    """Erlang that prints `messages consumers name` per queue, agreed on by a majority of each queue's members."""
    names = ",".join(quoted(name) for name in queues)
    ask = "{ok,%s,_} = ra:consistent_query(P, fun rabbit_fifo:%s/1)"
    return (
        "lists:foreach(fun(N) ->"
        f" {{ok,Q}} = rabbit_amqqueue:lookup(rabbit_misc:r({quoted(vhost)}, queue, N)), P = amqqueue:get_pid(Q),"
        f" {ask % ('M', 'query_messages_total')}, {ask % ('C', 'query_consumer_count')},"
        f' io:format("~b ~b ~ts~n", [M, C, N]) end, [{names}]).'
    )


def holdings(vhost: str, queues: Sequence[str], do: Run = run) -> dict[str, tuple[int, int]]:
    """Messages and consumers of quorum queues, exact at the moment of asking; raises `CliError`."""
    if not queues:
        return {}
    said = do(["rabbitmqctl", "--silent", "eval", holdings_expression(vhost, queues)], 60)
    found = {}
    for line in said.splitlines():
        match = re.fullmatch(r"(\d+) (\d+) (.+)", line)
        if match:
            found[match[3]] = (int(match[1]), int(match[2]))
    lacking = [name for name in queues if name not in found]
    if lacking:
        raise CliError(f"nothing was said of {', '.join(lacking)}:\n{tail(said)}")
    return found
