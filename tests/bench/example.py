"""The service that `make bench` changes: of the shop, or on a single host the Flask example with one instance."""

from __future__ import annotations

import http.client
import json
import shutil
import ssl
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from lab import Lab

REQUEST_PAUSE_SECONDS = 0.2


class Example:
    """A service whose source is a copy, so that it can be changed."""

    def __init__(self, lab: Lab, hosts: int, checkout: Path, folder: Path) -> None:
        """Copy the source from a checkout into a folder."""
        entry: dict[str, object]
        if hosts == 1:
            self.service, self._pages, entry = "notes", ["/notes/"], {"instances": 1}
            apps, app, source = "examples", "flask", "notes.py"
        else:
            # The page alone is there before the database.
            self.service, self._pages, entry = "products", ["/en/shop/", "/products/?size=1"], {}
            apps, app, source = "apps", "products", "src/products/__init__.py"
        ignored = shutil.ignore_patterns(".venv", "__pycache__", ".cache")
        shutil.copytree(checkout / apps, folder / apps, ignore=ignored)
        self._entry, self._source = {**entry, "app": str(folder / apps / app)}, folder / apps / app / source
        self._name, self._edge = lab.env()["public_names"][0], lab.env()["edges"][0]
        self.answered: Counter[bool] = Counter()
        """The results of all requests of `asked`."""

    def options(self, **keys: object) -> tuple[str, str]:
        """Return the option that deploys the copy, with further keys of the service's entry."""
        return "-e", json.dumps({"services_override": {self.service: {**self._entry, **keys}}})

    def change(self) -> None:
        """Add a line to the source that no earlier release had."""
        self._source.write_text(f"{self._source.read_text()}\n# Release of {time.time()}\n")

    def answers(self, address: str) -> bool:
        """Tell whether an edge answers requests for the pages."""
        # The authority may not exist yet, and only the time counts here.
        connection = http.client.HTTPSConnection(address, timeout=5, context=ssl._create_unverified_context())
        try:
            for path in self._pages:
                connection.request("GET", path, headers={"Host": self._name})
                answer = connection.getresponse()
                answer.read()
                if answer.status != http.client.OK:
                    return False
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()
        return True

    @contextmanager
    def asked(self) -> Iterator[None]:
        """Send requests to the first edge meanwhile, each once."""
        ended = threading.Event()

        def ask() -> None:
            while not ended.wait(REQUEST_PAUSE_SECONDS):
                self.answered[self.answers(self._edge)] += 1

        client = threading.Thread(target=ask)
        client.start()
        try:
            yield
        finally:
            ended.set()
            client.join()
