"""Give values to the variables that a project reads. Defaults for development must not stay: DEBUG, keys, localhost."""

from __future__ import annotations

import re
from typing import NamedTuple

from ansible_collections.tandem.platform.plugins.plugin_utils.model.catalog import service_names

from tandem_cli.scaffold.apps.application import PUBLIC_NAME, Application
from tandem_cli.scaffold.apps.reads import COMPUTED, Read
from tandem_cli.scaffold.catalog import secret_name

# Variables that the platform, systemd or a bundler sets.
PROVIDED = (
    r"(BROKER|VALKEY)_\w+|DATABASE_(DSN|POOL)|HOME|HOST_NAME|NODE_ENV|PATH|PLATFORM|SERVICE_NAME|SITE|USER"
)
# Words before a name that still mean the application itself, and not another server such as STRIPE.
OWN = "APP|DJANGO|FLASK|NUXT|NEXT|PUBLIC|VITE|PAYLOAD|RAILS"
# Keys that only the application itself checks, so any random value will do.
KEY_FOR = (
    "ACCESS|ADMIN|API_TOKEN|AUTH|BETTER|COOKIE|CSRF|HASH|JWT|NEXTAUTH|REFRESH|SESSION|TOKEN|TRANSFER|WTF"
)
GENERATED = (
    rf"(({KEY_FOR}|SECURITY_PASSWORD)_)*(SECRET(_KEY)?|SALT)|KEYS|(ADMIN|SESSION|\w*SUPERUSER)_PASSWORD"
)
IS_KEY = r"(\w+_)?(SECRET(_KEY)?|SALT|(ENCRYPTION|PRIVATE|SIGNING)_KEY)"
# They want the public name, or its URL.
NAME = r"ALLOWED_HOSTS|(DEFAULT_)?DOMAIN"
URL = (
    r"((AUTH|BASE|BETTER_AUTH|NEXTAUTH|ROOT|SERVER|SITE|WEB|WEBAPP)_)?URL|SITE_ROOT|(CSRF_TRUSTED_)?ORIGINS?"
)
LISTENS = r"((HTTP|LISTEN|SERVER|WEB|BIND)_)?(HOST(NAME)?|PORT|ADDR(ESS)?)|BIND|LISTEN"
LOCAL = re.compile(r"localhost|127\.0\.0\.1")
# Values in other platforms' files that are secret, or lead to their servers.
NOT_TAKEN = re.compile(r"SECRET|PASSWORD|TOKEN|KEY|://|\$|\.(fly\.dev|onrender\.com|herokuapp\.com)")


class Variable(NamedTuple):
    """A variable with the places that read it. `short`: its name without the application's own prefix."""

    name: str
    short: str
    reads: list[Read]

    @property
    def default(self) -> str:
        """Its first constant default in the code, or an empty text."""
        constants = (one.value for one in self.reads if one.value != COMPUTED and not one.is_example)
        return next(filter(None, constants), "")

    @property
    def values(self) -> str:
        """Its defaults and examples, one on a line."""
        return "\n".join(one.value for one in self.reads if one.value and one.value != COMPUTED)

    @property
    def is_required(self) -> bool:
        """Whether the code fails without it."""
        return any(one.is_required for one in self.reads)

    @property
    def is_needed(self) -> bool:
        """Whether it is required, or an example file lists it and the code has no default."""
        has_default = any(one.value is not None and not one.is_example for one in self.reads)
        is_listed = any(one.is_example and one.value != "null" for one in self.reads)
        return self.is_required or (is_listed and not has_default)


def like(app: Application, pattern: str) -> list[Variable]:
    """Return the variables whose short name fits."""
    names = (app.name, app.project.folder.resolve().name)
    own = "|".join("_?".join(re.findall(r"[A-Z0-9]+", name.upper())) for name in names)
    found = sorted(app.signs.get("variable", default={}).items())
    variables = (Variable(name, re.sub(rf"^(({OWN}|{own})_)+", "", name), reads) for name, reads in found)
    return [one for one in variables if re.fullmatch(pattern, one.short)]


def give(app: Application, variable: Variable, value: str = "") -> None:
    """Set a variable, unless it has a value. Without one, it is only used: the platform or its default is right."""
    if value and value != f"${{{variable.name}}}" and app.get(f"environment.{variable.name}") is None:
        app.set(f"environment.{variable.name}", value, f"named in {variable.reads[0].file}")
    app.use("variable", variable.name)


def secret(name: str) -> str:
    """Return the reference to a generated secret for a variable."""
    short = re.sub("^(APP|DJANGO|FLASK)_(?=SECRET_KEY)", "", name)
    return f"${{secret:{secret_name(short)}}}"


def add_declared(app: Application) -> None:
    """Set the variables that the files of other platforms have."""
    for one in (*app.declared("generated"), *app.declared("value")):
        is_generated = one.place[-1] in ("generator", "generateValue")
        is_own = service_names.is_of_unit(one.name, 1) or re.fullmatch(rf"{PROVIDED}|\w+_VERSION", one.name)
        if is_own or app.get(f"environment.{one.name}") is not None:
            app.note(f"{one.place[0]}: the platform decides about {one.name}", *one.place)
        elif not one.text:
            app.note(f"{one.place[0]}: its empty variables stay unset", *one.place)
        elif one.name.isidentifier() and (is_generated or not NOT_TAKEN.search(f"{one.name} {one.text}")):
            value = secret(one.name) if is_generated else one.text
            app.set(f"environment.{one.name}", value, app.use(*one.place))


def check_port(app: Application) -> None:
    """Make sure that a server whose command has no port learns it from a variable."""
    command, others = app.get("command"), like(app, r"((HTTP|LISTEN|SERVER|WEB|API)_)?PORT")
    if not app.is_web or "${PORT}" in str(command) or app.signs.get("variable", "PORT"):
        return
    if others:
        app.set("command", ["/usr/bin/env", f"{others[0].name}=${{PORT}}", *command], app.sources["command"])
        give(app, others[0])
    else:
        app.todo("it must listen on $PORT, but does not read it. Add its option with ${PORT} to `command`")


def _value(one: Variable) -> str:
    """Return the value of a variable for keys, the public name or debugging; an empty text for others."""
    is_open = one.is_needed or LOCAL.search(one.default)
    if re.fullmatch(GENERATED, one.short):
        return secret(one.name)
    if is_open and re.fullmatch(f"{NAME}|{URL}", one.short):
        path = "".join(re.findall(r"\Ahttp://[^/,\s]*(/[\w/-]+)(?:\n|$)", one.values))
        return PUBLIC_NAME if re.fullmatch(NAME, one.short) else f"https://{PUBLIC_NAME}{path}"
    if one.short == "DEBUG" and re.search(r"(?im)^(true|1|on|yes)$", one.default):
        return "False" if one.reads[0].file.endswith(".py") else "false"
    return "False" if one.short == "DEBUG" and one.is_required else ""


def _doubt(one: Variable) -> str:
    """Return why the user has to set a variable; an empty text if it can stay unset."""
    if re.fullmatch(IS_KEY, one.name) and one.default:
        return "these have a public default"
    if one.is_required:
        return "the code needs"
    if re.fullmatch(f"{LISTENS}|DEBUG", one.short):
        return ""
    if LOCAL.search(one.default):
        return "these lead to localhost"
    return "its example has" if one.is_needed else ""


def finish(app: Application) -> None:
    """Set keys and the public name, and ask for the variables that only the user knows."""
    doubts: dict[str, list[str]] = {}
    for one in (one for one in like(app, ".*") if not app.signs.is_used("variable", one.name)):
        is_set = app.get(f"environment.{one.name}") is not None or re.fullmatch(PROVIDED, one.name)
        if is_set or service_names.is_of_unit(one.name, 1):
            give(app, one)
        elif value := _value(one):
            give(app, one, value)
        elif doubt := _doubt(one):
            doubts.setdefault(doubt, []).append(one.name)
            app.use("variable", one.name)
    if lists := "; ".join(f"{reason} {', '.join(names)}" for reason, names in doubts.items()):
        app.todo(f"{lists}. Set them in `environment`, secret ones with `secrets`")
    for name in re.findall(r"\$\{secret:(\w+)\}", str(app.get("environment"))):
        app.add("secrets", name, "generated at the first deployment")
