# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""A revision of a service on a host: a folder with release, environment, secrets and unit.

A revision's folder holds everything that an instance needs to start, and never changes: two instances of a
service can run different revisions, during a release and after one that failed. Pure functions; the action
plugin `service_revisions` renders the templates and hands the entries to `tandem.platform.files`.
"""

from __future__ import annotations

import hashlib
import json
import posixpath
import shlex
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.services import programs
from ...module_utils.services.command import exec_word
from ...module_utils.services.environment_files import environment_text
from ..builds.runtimes import SYSTEM_CERTIFICATES
from ..model.environment.database_references import with_database
from ..model.environment.env_files import no_variables, read_env_file
from ..model.environment.environments import combined, fixed, with_secrets, without_unknown_secrets
from ..model.environment.references import Lookup
from . import images, supervised, timers
from .header_limits import header_limits

RUNNER = "timer_runner"  # a package in /opt/tandem/lib
SETTINGS = "/etc/tandem/services"
ID_LENGTH = 12
INSTANCE_VARIABLES = ("${PORT}", "${INSTANCE}")  # what a command can contain
# Stand in a rendered unit for what is known only after it is hashed, or must not change the hash.
REVISION_MARK, AFTER_MARK = "@REVISION@", "@AFTER@"
LIMITS_MARK, NUMBER_MARK = "@LIMITS@", "@NUMBER@"
# on-failure:n counts the starts of this long; systemd's own default (10 s) is shorter than its back-off.
RESTART_WINDOW_SECONDS = 600


class RevisionError(Exception):
    """The revision can't be created; the message contains the fix."""


def parse_environment(
    text: str, path: str, first: Lookup = no_variables, then: Mapping[str, str] | None = None
) -> dict[str, str]:
    """Read an `env_file`; `first` and `then`: see `read_env_file`. Raises `RevisionError`."""
    found = read_env_file(text, first, then)
    if found.problems:
        problem = found.problems[0]
        raise RevisionError(f"{path}:{problem.line}: {problem.what}. Next: {problem.fix}")
    return found.values


def exec_line(words: list[str]) -> str:
    """Return a command as ExecStart takes it literally: no specifiers or special characters.

    Only the variables of an instance are replaced: ``${PORT}`` and ``${INSTANCE}``.
    """
    return " ".join(_exec_word(word) for word in words)


def _exec_word(word: str) -> str:
    text = exec_word(word)
    for variable in INSTANCE_VARIABLES:
        text = text.replace(f"${variable}", variable)
    return text


def shell_line(words: list[str]) -> str:
    """Return the same command for a shell."""
    line = shlex.join(words)
    for variable in INSTANCE_VARIABLES:
        # A word with it is in single quotes.
        line = line.replace(variable, f"'\"{variable}\"'")
    return line


def restart_settings(policy: str) -> dict[str, Any]:
    """Return systemd's settings for a restart policy: policy, interval (seconds, 0: never give up), burst."""
    name, _, count = policy.partition(":")
    if name == "no":
        return {"policy": "no", "interval": 0, "burst": 0}
    if name == "on-failure":
        # Burst counts the first start too.
        burst = int(count) + 1 if count else 0
        return {"policy": "on-failure", "interval": RESTART_WINDOW_SECONDS if count else 0, "burst": burst}
    return {"policy": "always", "interval": 0, "burst": 0}


def log_settings(logging: Mapping[str, Any]) -> dict[str, Any]:
    """Return journald's limits: max_size of a file, max_file of them, max_use together."""
    size, count = str(logging["max_size"]), int(logging["max_file"])
    bytes_each = supervised.size_in_bytes(size)
    return {"max_size": size.upper(), "max_file": count, "max_use": f"{bytes_each * count // 1024}K"}


def volume(text: str) -> dict[str, Any]:
    """Return source, target and read_only of "source:target[:ro|rw]"."""
    source, target, *mode = text.split(":")
    return {"source": source, "target": target, "read_only": mode == ["ro"]}


def program(words: list[str], release: Mapping[str, Any], key: str) -> list[str]:
    """Return a command with its first word as a path: a console script or program of the release, or absolute already.

    Raises `RevisionError` when the release has no such program.
    """
    if image := release.get("image"):
        return images.program(words, image)
    found = programs.found(words, release)
    if found is None:
        how = (
            "write one of them, python, node, sh, or an absolute path"
            if "programs" in release
            else "add it to [project.scripts], or add its package to the lock file"
        )
        raise RevisionError(
            f"{release['service']}: {key} starts with '{words[0]}', which is no console script of the release "
            f"(it has: {', '.join(programs.names(release)) or 'none'}). Next: {how}"
        )
    return found


@dataclass(frozen=True)
class Inputs:
    """One service on one host: view, description of the release, secrets by credential, texts of env files.

    The release of a part is that of the service to which it belongs. `authority`: while the platform CA is
    changed, what identifies the CAs that processes have to trust.
    """

    view: Mapping[str, Any]
    release: Mapping[str, Any]
    credentials: Mapping[str, str]
    env_files: Mapping[str, str]
    times: timers.Times = field(default_factory=timers.Times)
    authority: str = ""

    @property
    def name(self) -> str:
        """The service's name."""
        return str(self.view["name"])

    @property
    def folder(self) -> str:
        """Where its settings are."""
        return f"{SETTINGS}/{self.name}"

    @property
    def image(self) -> Mapping[str, Any] | None:
        """The settings of its container image, if it has one."""
        found: Mapping[str, Any] | None = self.release.get("image")
        return found

    @property
    def is_timer(self) -> bool:
        """Whether a schedule starts it."""
        return bool(self.view.get("schedule"))

    @property
    def is_for_one_host(self) -> bool:
        """Whether it always runs, on the host that has the lease."""
        return bool(self.view.get("lease")) and not self.is_timer

    def one_host_plan(self) -> dict[str, Any]:
        """Return the settings of the runner that takes the lease. Raises `RevisionError`."""
        return timers.one_host_plan(self.view, self._command(), self.times)

    def timer_plan(self) -> dict[str, Any]:
        """Return the settings of a timer's runner. Raises `RevisionError`."""
        return timers.plan(self.view, self._command(), self.times, self._host_program)

    def _command(self) -> list[str]:
        """Return the entry's own command. Raises `RevisionError`."""
        if self.image:
            return images.command(self.view, self.image)
        return program(list(self.view["command"]), self.release, "command")

    def _host_program(self, name: str) -> list[str]:
        """Return the start of a command that runs a program of the host beside the service."""
        return images.host_program(name, str(self.release["machine"])) if self.image else [name]

    def _runner(self, module: str, plan: str) -> list[str]:
        """Return the command of one of the platform's own programs, which starts the entry's command."""
        if self.image:
            return [*images.python(str(self.release["machine"])), module, plan]
        # The packages of a release for another Python would hide Debian's driver for Postgres.
        options = ["-IBc", images.RUN_MODULE] if "runtimes" in self.release else ["-s", "-m"]
        return ["/usr/bin/python3", *options, module, plan]

    def environment(self) -> dict[str, str]:
        """Return the whole environment of the processes."""
        return self._environment(self.view["default_environment"], self.credentials)

    def migration_environment(self, credentials: Mapping[str, str]) -> dict[str, str]:
        """Return the environment of migrations, which work as the database's owner."""
        database = self.view["database"]
        owners = {"DATABASE_URL": database["owner_url"], **database.get("other_owner_urls", {})}
        defaults = {**self.view["default_environment"], **owners}
        defaults.pop("DATABASE_READ_URL", None)  # its role has another password
        return self._environment(defaults, credentials) | {"DATABASE_DSN": database["owner_dsn"]}

    def _environment(self, defaults: Mapping[str, str], credentials: Mapping[str, str]) -> dict[str, str]:
        own = {name: str(value) for name, value in self.view["environment"].items()}
        url = defaults.get("DATABASE_URL", "")
        if self.image:
            defaults = {**self.image["environment"], **defaults}
        if runtimes := self.release.get("runtimes"):
            certificates = {"NODE_EXTRA_CA_CERTS": SYSTEM_CERTIFICATES} if "node" in runtimes else {}
            defaults = {"PATH": programs.search_path(self.release), **certificates, **defaults}
        defaults = {**header_limits(self.view, self.release), **defaults}
        port = images.container_port(self.view) or self.view["port"]
        first = fixed(own, port)
        files: dict[str, str] = {}
        for path, text in self.env_files.items():
            files |= parse_environment(text, path, first.get, {**defaults, **files})
        files = without_unknown_secrets(files, credentials)
        found = with_secrets(with_database(combined(own, files, defaults, port), url), credentials)
        return images.environment(self.view, found) if self.image else found

    @property
    def supervised(self) -> bool:
        """Whether it runs under supervisord."""
        return bool(self.view["manager"] == "supervisord") and not self.is_timer

    @property
    def unit_template(self) -> str:
        """The template of the unit by which it starts."""
        if self.is_timer:
            return "scheduled.unit.j2"
        return "supervisord.unit.j2" if self.supervised else "service.unit.j2"

    def words(self, revision: str = REVISION_MARK) -> list[str]:
        """Return the command of an instance. Raises `RevisionError`."""
        command = self.view["command"]
        if self.is_timer:
            return self._runner(RUNNER, f"{self.folder}/revisions/{revision}/timer.json")
        if self.is_for_one_host:
            plan = f"{self.folder}/revisions/{revision}/one_host.json"
            return self._runner(f"{RUNNER}.one_host", plan)
        if self.view["wsgi"]:
            config = f"{self.folder}/revisions/{revision}/gunicorn.conf.py"
            words = program(["gunicorn"], self.release, "the unit")
            return [*words, "--config", config, self.view["wsgi"]]
        if command or self.image:
            return self._command()
        raise RevisionError(f"{self.name} has neither a port (for a web application) nor a command")

    @property
    def is_measured(self) -> bool:
        """Whether its own command prints the length of its queues."""
        return bool(self.view.get("autoscale") and self.view["autoscale"]["measure"])

    def _measure(self) -> str | None:
        if not self.is_measured:
            return None
        words = program(list(self.view["autoscale"]["measure"]), self.release, "command")
        return exec_line([*self._start, *words])

    @property
    def _start(self) -> list[str]:
        """What precedes the command of a unit."""
        return images.start(str(self.release["machine"])) if self.image else []

    @property
    def _release_folder(self) -> str:
        return programs.folder(self.release)

    def _in_app(self, path: str) -> str:
        """Return a path that can be relative to the app's folder as an absolute one."""
        return posixpath.join(self._release_folder, "site", path)

    @property
    def _work_folder(self) -> str:
        if self.image:
            return str(self.image["folder"])
        if self.view.get("working_dir"):
            return self._in_app(self.view["working_dir"])
        # Programs that are no Python packages find their files by relative paths.
        return f"{self._release_folder}/site" if "programs" in self.release else self._release_folder

    def context(self, revision: str = REVISION_MARK, after: str = AFTER_MARK) -> dict[str, Any]:
        """Return the variables of the templates. Raises `RevisionError`."""
        words = self.words(revision)
        return {
            "service": dict(self.view),
            "release": dict(self.release),
            "revision": revision,
            "after": after,
            "start": exec_line([*self._start, *words]),
            "shell": shell_line(words),
            "measure": self._measure(),
            "supervised": supervised.settings(str(self.view["restart"])),
            "limits": LIMITS_MARK,
            "number": NUMBER_MARK,
            "calendar": timers.calendar(self.view) if self.is_timer else None,
            "lease_seconds": self.times.lease if self.is_for_one_host else None,
            "restart": restart_settings(str(self.view["restart"])),
            "logging": log_settings(self.view["logging"]),
            "volumes": [
                one | {"target": self._in_app(one["target"])} for one in map(volume, self.view["volumes"])
            ],
            "writable": [self._in_app(folder) for folder in self.view.get("writable", ())],
            "has_runtime": "runtimes" in self.release,
            "credentials": sorted(self.credentials),
            "image": images.unit(self.view, self.image, str(self.release["machine"])) if self.image else None,
            "paths": {
                "release": self._release_folder,
                "work": self._work_folder,
                "imports": programs.import_path(self.release, self.view.get("working_dir")),
                "revision": f"{self.folder}/revisions/{revision}",
                "migration": f"{self.folder}/migration",
            },
        }


@dataclass(frozen=True)
class Rendered:
    """A service's rendered templates, with marks."""

    unit: str
    gunicorn: str | None
    logging: str
    migration: str
    timer: str | None = None
    supervised: supervised.Rendered | None = None
    measure: str | None = None
    command: str = ""

    def __post_init__(self) -> None:
        """Raise `RevisionError` for NUL in a unit: systemd would read what follows as a further line."""
        for line in "\n".join([self.unit, self.migration, self.measure or "", self.command]).split("\n"):
            if "\0" in line:
                raise RevisionError(
                    f"the line {line!r} of a unit has the character NUL. Next: remove it from the catalog or the image"
                )


def revision_id(inputs: Inputs, rendered: Rendered) -> str:
    """Return the hash of all that an instance would start with.

    Excluded: the number of instances, the start order, and the unit for commands. Changes of these restart nothing.
    """
    facts: dict[str, Any] = {
        "unit": rendered.unit,
        "gunicorn": rendered.gunicorn,
        "environment": inputs.environment(),
        "credentials": dict(inputs.credentials),
        "port": inputs.view["port"],
    }
    if inputs.authority:
        facts["authority"] = inputs.authority
    if rendered.supervised is not None:
        facts["supervised"] = rendered.supervised.texts()
    if inputs.is_timer:
        facts |= {"timer": rendered.timer, "plan": inputs.timer_plan()}
    if inputs.is_for_one_host:
        facts["plan"] = inputs.one_host_plan()
    return hashlib.sha256(json.dumps(facts, sort_keys=True).encode()).hexdigest()[:ID_LENGTH]


def units(inputs: Inputs, revision: str) -> list[str]:
    """Return the names of the units in which a service's instances run."""
    if inputs.supervised:
        return [f"{inputs.name}@supervisord-{revision}.service"]
    return fixed_units(inputs.view)


def fixed_units(view: Mapping[str, Any]) -> list[str]:
    """Return the names of a service's units that are the same for all revisions."""
    if view.get("schedule") or view["manager"] == "supervisord":
        return []
    return [f"{view['name']}@{number}.service" for number in range(1, view["instances"] + 1)]


def deployed_units(view: Mapping[str, Any], revision: str | None) -> list[str]:
    """Return the names of a service's units on a host that runs this revision; None: it runs none."""
    if view["manager"] == "supervisord" and not view.get("schedule"):
        return [f"{view['name']}@supervisord-{revision}.service"] if revision else []
    return fixed_units(view)


def after(view: Mapping[str, Any], known: Mapping[str, list[str]]) -> str:
    """Return the units after which a service starts, as After= takes them."""
    needed = [name for service in view["depends_on"] for name in known.get(service, [])]
    # At a shutdown, its journal must end last: a process that can't write its output may crash instead of stopping.
    journal = f"systemd-journald@{view['name']}.service"
    return "".join(f" {name}" for name in (journal, *view.get("boot_after", ()), *needed))


def expected(inputs: Inputs, revision: str) -> dict[str, Any]:
    """Return what `tandem.platform.instances` needs to know; also what the host keeps as manifest."""
    view, database = inputs.view, inputs.view["database"]
    return {
        "name": inputs.name,
        "revision": revision,
        "release": inputs.release["id"],
        "release_of": inputs.release["service"],
        "interface": view.get("interface", ""),
        "timer": inputs.is_timer,
        "one_host": inputs.is_for_one_host,
        # A timer is no instance of a template.
        "instances": 0 if inputs.is_timer else view["instances"],
        "autoscale": dict(view["autoscale"]) if view.get("autoscale") else None,
        "port": view["port"],
        "health": view["health"] if view["port"] else None,
        "health_host": view.get("health_host"),
        "restart": view["restart"],
        "manager": view["manager"],
        "user": view["user"],
        "database": database["name"] if database and not view.get("release_of") else None,
        "migrates": migrates(view),
        "volumes": list(view["volumes"]),
        "packages": [*view["packages"], *inputs.release.get("packages", ())],
        **({"as_owner": True} if database and database.get("as_owner") else {}),
        **({"image_created": inputs.image["created"]} if inputs.image else {}),
    }


def entries(inputs: Inputs, rendered: Rendered, revision: str, after_units: str) -> dict[str, list[Any]]:
    """Return the service's directories and files for `tandem.platform.files`."""
    base, own = inputs.folder, f"{inputs.folder}/revisions/{revision}"
    # With the spare instance, whose number is 0.
    numbers = range(0 if inputs.view.get("spare_port") else 1, inputs.view["instances"] + 1)
    unit = rendered.unit.replace(REVISION_MARK, revision).replace(AFTER_MARK, after_units)
    unit = unit.replace(LIMITS_MARK, supervised.limits(inputs.view["limits"], len(numbers)))
    manifest = json.dumps(expected(inputs, revision), indent=1, sort_keys=True) + "\n"
    files: list[dict[str, Any]] = [
        {"path": f"{own}/unit", "content": unit},
        {"path": f"{own}/command", "content": rendered.command.replace(REVISION_MARK, revision)},
        {
            "path": f"{own}/environment",
            "content": environment_text(inputs.environment()),
            "mode": "0600",
            "secret": True,
            "show_names": True,
        },
        {"path": f"/etc/systemd/journald@{inputs.name}.conf", "content": rendered.logging},
        {"path": f"{base}/manifest.json", "content": manifest},
        *_credentials(own, inputs.credentials),
        *_instance_files(own, inputs),
    ]
    if rendered.gunicorn is not None:
        files.append({"path": f"{own}/gunicorn.conf.py", "content": rendered.gunicorn})
    if rendered.supervised is not None:
        files += [
            {"path": f"{own}/{name}", "content": text.replace(REVISION_MARK, revision)}
            for name, text in rendered.supervised.files(numbers, NUMBER_MARK).items()
        ]
    if rendered.timer is not None:
        plan = json.dumps(inputs.timer_plan(), indent=1, sort_keys=True) + "\n"
        files.append({"path": f"{own}/timer", "content": rendered.timer})
        files.append({"path": f"{own}/timer.json", "content": plan})
    if inputs.is_for_one_host:
        plan = json.dumps(inputs.one_host_plan(), indent=1, sort_keys=True) + "\n"
        files.append({"path": f"{own}/one_host.json", "content": plan})
    for file in files:
        if file["path"].startswith(f"{own}/") and "/credentials/" not in file["path"]:
            # Each revision has a folder of its own; without this its diff would be all of it.
            file["replaces"] = f"{base}/revisions/*/{file['path'].removeprefix(f'{own}/')}"
    return {"directories": _directories(base, own), "files": files, "absent": []}


def _directories(base: str, own: str) -> list[dict[str, Any]]:
    return [
        {"path": base},
        {"path": f"{base}/revisions"},
        {"path": own},
        {"path": f"{own}/credentials", "mode": "0700"},
    ]


def _credentials(folder: str, values: Mapping[str, str]) -> list[dict[str, Any]]:
    return [
        {"path": f"{folder}/credentials/{name}", "content": value, "mode": "0600", "secret": True}
        for name, value in sorted(values.items())
    ]


def _instance_files(own: str, inputs: Inputs) -> list[dict[str, Any]]:
    port = inputs.view["port"]
    if inputs.is_timer:
        return []
    return [
        {
            "path": f"{own}/instance-{number}",
            "content": environment_text({"PORT": str(port + number - 1)} if port else {}),
        }
        for number in range(1, inputs.view["instances"] + 1)
    ]


def migration_entries(
    inputs: Inputs, rendered: Rendered, owner_password: str, here: bool
) -> dict[str, list[Any]]:
    """Return the entries of a service's migration; `here`: whether this host is the one that migrates.

    The owner's password is only on hosts that migrate.
    """
    base, unit = f"{inputs.folder}/migration", f"/etc/systemd/system/{inputs.name}-migrate.service"
    if not here:
        return {"directories": [], "files": [], "absent": [base, unit]}
    database = inputs.view["database"]
    plan: dict[str, Any] = {"service": inputs.name, "release": inputs.release["id"], "patience_seconds": 60}
    for key in ("migrate", "init_command"):
        words = database[key]
        plan[key] = program(list(words), inputs.release, f"database.{key}") if words else None
    credentials = {**inputs.credentials, "database_password": owner_password}
    return {
        "directories": [{"path": base}, {"path": f"{base}/credentials", "mode": "0700"}],
        "files": [
            {"path": unit, "content": rendered.migration},
            {"path": f"{base}/plan.json", "content": json.dumps(plan, indent=1, sort_keys=True) + "\n"},
            {
                "path": f"{base}/environment",
                "content": environment_text(inputs.migration_environment(credentials)),
                "mode": "0600",
                "secret": True,
                "show_names": True,
            },
            *_credentials(base, credentials),
        ],
        "absent": [],
    }


def migrates(view: Mapping[str, Any]) -> bool:
    """Return whether a service has migrations or an init command."""
    database = view["database"]
    return bool(database and (database["migrate"] or database["init_command"]))
