"""The VictoriaLogs of an observing host of the lab, queried on that host with the operator's password."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass

from lab import Lab

PORT = 9428
PASSWORD_FILE = "/etc/tandem/victoria-logs/password"

Entry = dict[str, str]
"""A journal entry by its fields; `_msg` is the message, `_time` the time."""


class LogStoreError(Exception):
    """The store does not answer or refuses the query; the message contains its answer."""


@dataclass(frozen=True)
class LogStore:
    """The log store of one host."""

    lab: Lab
    host: str

    def query(self, query: str, seconds: float = 900) -> list[Entry]:
        """Return the result of a LogsQL query over the last `seconds`. Raises LogStoreError."""
        now = time.time()
        return self._query(query, now - seconds, now + 60)

    def count(self, query: str, seconds: float = 900) -> int:
        """Return the number of different entries of the last `seconds`.

        Uploaders may send an entry twice after a restart.
        """
        (found,) = self.query(f"{query} | uniq by (_time, _msg) | count() as entries", seconds)
        return int(found["entries"])

    def _query(self, query: str, start: float, end: float) -> list[Entry]:
        script = (
            f"printf 'user = operator:%s' \"$(cat {PASSWORD_FILE})\" |"
            " curl -sS --fail-with-body --max-time 50 --config -"
            ' --cacert /etc/tandem/tls/ca.pem --data-urlencode "query=$1" -d "start=$2" -d "end=$3" "$4"'
        )
        url = f"https://{self.host}:{PORT}/select/logsql/query"
        done = self.lab.run(self.host, ["sh", "-c", script, "sh", query, f"{start:.3f}", f"{end:.3f}", url])
        if done.returncode:
            raise LogStoreError(f"{self.host}: {query}: {done.stdout}{done.stderr}")
        return [json.loads(line) for line in done.stdout.splitlines()]


def service_of(entry: Entry) -> str:
    """Return the service that wrote an entry: its journal namespace, or its identifier in the system's journal."""
    return entry.get("_NAMESPACE") or entry.get("SYSLOG_IDENTIFIER", "")
