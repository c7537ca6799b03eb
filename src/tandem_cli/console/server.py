"""The web server of the console, and who may use it."""

from __future__ import annotations

import hmac
import logging
import secrets
import signal
import socket
import threading
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import click
from flask import Flask, Response, abort, redirect, request, send_file
from werkzeug.exceptions import HTTPException
from werkzeug.serving import make_server
from werkzeug.wrappers import Response as Redirect

from tandem_cli.console import api, boards
from tandem_cli.console.queries import LONGEST_TEXT, BadRequest
from tandem_cli.console.watching import Watcher

# With any port, because `ssh -L` can change it. Pages of other sites have other names, also if these lead here.
HOST_NAMES = ("127.0.0.1", "localhost")
LONGEST_QUERY = 30_000
HEADERS = {
    # Plotly writes styles.
    "Content-Security-Policy": "default-src 'none'; script-src 'self'; connect-src 'self'; img-src data:; "
    "style-src 'self' 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
    "Cache-Control": "no-store",
}


class Guard:
    """Admits requests whose path starts with the token. A cookie would also go to other ports of this machine.

    The `ticket` leads to the token once: other users of the machine can read the command line of the browser.
    """

    def __init__(self) -> None:
        self.token, self.ticket = secrets.token_hex(16), secrets.token_hex(16)
        self._unused = threading.Lock()

    def __call__(self) -> Redirect | None:
        """Return None for a request that is admitted."""
        if request.headers.get("Host", "").partition(":")[0] not in HOST_NAMES:
            abort(403, "This host name is not that of the console.")
        given = request.path.split("/")[1].encode()
        if hmac.compare_digest(given, self.ticket.encode()) and self._unused.acquire(blocking=False):
            return redirect(f"/{self.token}/")
        if not hmac.compare_digest(given, self.token.encode()):
            abort(
                403, "The token is missing or wrong. Next: open the address that `tandem console` has printed"
            )
        texts = [value for key, value in request.args.items(multi=True) if not key.startswith("after-")]
        if len(request.query_string) > LONGEST_QUERY or any(len(text) > LONGEST_TEXT for text in texts):
            abort(400, f"A value has more than {LONGEST_TEXT} characters. Next: shorten it")
        return None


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


def serve(listener: socket.socket, hosts: list[dict[str, Any]], inventory: str, browser: bool) -> None:
    """Serve until Ctrl-C. `hosts`: the lines of the playbook `console`."""
    platform = next(host["platform"] for host in hosts if host["platform"])
    hosts.sort(key=lambda host: list(platform["hosts"]).index(host["name"]))
    guard, watcher = Guard(), Watcher(hosts)
    app = create_app(api.Console(platform, watcher, boards.load(platform["dashboards"]), inventory), guard)
    address, port = listener.getsockname()
    server = make_server(address, port, app, threaded=True, fd=listener.fileno())
    logging.getLogger("werkzeug").setLevel(logging.ERROR)  # it would list the requests, with the token
    click.echo(f"The console of {platform['name']}: http://{address}:{port}/{guard.token}/\nCtrl-C ends it.")
    if browser:
        threading.Thread(
            target=click.launch, args=(f"http://{address}:{port}/{guard.ticket}/",), daemon=True
        ).start()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    server.serve_forever()
    watcher.close()
