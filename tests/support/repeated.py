"""Requests that continue while a test does something to the hosts."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import TypeVar

Result = TypeVar("Result")


@contextmanager
def repeated(
    ask: Callable[[str], Result], names: Iterable[str], pause: float = 0.0
) -> Iterator[dict[str, list[Result]]]:
    """Call `ask` for each name again and again, in a thread each; yield the results by name. `pause`: in seconds."""
    results: dict[str, list[Result]] = {name: [] for name in names}
    stop = threading.Event()

    def repeat(name: str) -> None:
        while not stop.wait(pause):
            results[name].append(ask(name))

    with ThreadPoolExecutor(len(results)) as pool:
        threads = [pool.submit(repeat, name) for name in results]
        try:
            yield results
        finally:
            stop.set()
    for thread in threads:
        thread.result()
