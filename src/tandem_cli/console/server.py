"""The web server of the console, and who may use it."""

from __future__ import annotations

import hmac
import logging
import secrets
import signal
import socket
import tempfile
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import click
from flask import Flask, Response, abort, request, send_file
from werkzeug.exceptions import HTTPException
from werkzeug.serving import make_server

from tandem_cli.console import api, boards
from tandem_cli.console.queries import LONGEST_TEXT, BadRequest
from tandem_cli.console.watching import Watcher

# With any port, because `ssh -L` can change it. Pages of other sites have other names, also if these lead here.
HOST_NAMES = ("127.0.0.1", "localhost")
LONGEST_QUERY = 30_000
BROWSER_SECONDS = 60  # to start, and read its file
HEADERS = {
    # Plotly writes styles.
    "Content-Security-Policy": "default-src 'none'; script-src 'self'; connect-src 'self'; img-src data:; "
    "style-src 'self' 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
    "Cache-Control": "no-store",
}


class Guard:
    """Admits requests whose path starts with the token. A cookie would also go to other ports of this machine."""

    def __init__(self) -> None:
        self.token = secrets.token_hex(16)

    def __call__(self) -> None:
        """Abort a request that is not admitted."""
        if request.headers.get("Host", "").partition(":")[0] not in HOST_NAMES:
            abort(403, "This host name is not that of the console.")
        given = request.path.split("/")[1].encode()
        if not hmac.compare_digest(given, self.token.encode()):
            abort(
                403, "The token is missing or wrong. Next: open the address that `tandem console` has printed"
            )
        texts = [value for key, value in request.args.items(multi=True) if not key.startswith("after-")]
        if len(request.query_string) > LONGEST_QUERY or any(len(text) > LONGEST_TEXT for text in texts):
            abort(400, f"A value has more than {LONGEST_TEXT} characters. Next: shorten it")


def create_app(console: api.Console, guard: Guard) -> Flask:
    """Return the application."""
    app = Flask(__name__, static_url_path=f"/{guard.token}/static")
    app.extensions["console"] = console
    app.before_request(guard)
    app.register_blueprint(api.routes, url_prefix=f"/{guard.token}/api")
    app.add_url_rule(f"/{guard.token}/", "page", lambda: app.send_static_file("index.html"))
    app.add_url_rule(f"/{guard.token}/plotly.js", "charts", lambda: send_file(_plotly()))
    app.register_error_handler(HTTPException, lambda error: ({"error": error.description}, error.code))
    app.register_error_handler(BadRequest, lambda error: ({"error": str(error)}, 400))
    app.after_request(_with_headers)
    return app


def _plotly() -> Path:
    """Return the library for browsers in Plotly's package, which is not imported."""
    found = find_spec("plotly")
    return Path(str(found and found.origin)).parent / "package_data/plotly.min.js"


def _with_headers(response: Response) -> Response:
    response.headers.update(HEADERS)
    return response


@contextmanager
def in_browser(address: str) -> Iterator[None]:
    """Open an address through a private file: other users can read the command line of the browser. Raises OSError."""
    # Browsers in a snap read neither /tmp nor hidden folders.
    with tempfile.NamedTemporaryFile("w", prefix="tandem-console-", suffix=".html", dir=Path.home()) as file:
        print(f'<meta http-equiv="refresh" content="0; url={address}">', file=file, flush=True)
        threading.Thread(target=click.launch, args=(file.name,), daemon=True).start()
        removal = threading.Timer(BROWSER_SECONDS, file.close)
        removal.daemon = True
        removal.start()
        yield


def serve(listener: socket.socket, hosts: list[dict[str, Any]], inventory: str, browser: bool) -> None:
    """Serve until Ctrl-C. `hosts`: the lines of the playbook `console`."""
    platform = next(host["platform"] for host in hosts if host["platform"])
    hosts.sort(key=lambda host: list(platform["hosts"]).index(host["name"]))
    guard, watcher = Guard(), Watcher(hosts)
    app = create_app(api.Console(platform, watcher, boards.load(platform["dashboards"]), inventory), guard)
    address, port = listener.getsockname()
    server = make_server(address, port, app, threaded=True, fd=listener.fileno())
    logging.getLogger("werkzeug").setLevel(logging.ERROR)  # it would list the requests, with the token
    page = f"http://{address}:{port}/{guard.token}/"
    click.echo(f"The console of {platform['name']}: {page}\nCtrl-C ends it.")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with ExitStack() as stack:
        if browser:
            with suppress(OSError):  # the address is printed
                stack.enter_context(in_browser(page))
        server.serve_forever()
    watcher.close()
