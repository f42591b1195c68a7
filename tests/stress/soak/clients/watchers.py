"""Clients that watch all keys of the history, and resume on another member every few seconds. A
watcher must skip no revision."""

import base64
import itertools
import json
import time
from collections.abc import Iterator

from stress.soak.checks.history import Changes, fingerprint
from stress.soak.clients.client import Client
from stress.soak.clients.connections import Connection, Http
from stress.soak.violation import Violation

STAY_SECONDS = 3


class Watcher(Client):
    pause_seconds = 0
    leaving_chance = 1
    revision = 1  # of the last event

    def work(self, connection: Connection) -> None:
        deadline = time.monotonic() + STAY_SECONDS
        for revision, changes in self.revisions(connection):
            if not self.checks.history.may_follow(self.revision, revision):
                raise Violation("watches", f"{connection} sends revision {revision} after "
                                f"{self.revision}")
            self.checks.history.add(str(connection), revision, changes)
            self.revision = revision
            self.successes += 1
            self.count("watched revisions")
            if time.monotonic() > deadline:
                return

    def revisions(self, connection: Connection) -> Iterator[tuple[int, Changes]]:
        request = self.checks.history.keys | {"start_revision": self.revision + 1}
        for response in connection.stream("Watch/Watch", {"create_request": request}):
            if compacted := response.get("compact_revision"):
                self._skip_to(connection, compacted)
            if response.get("canceled"):
                return
            for revision, events in itertools.groupby(
                    response.get("events", []), lambda event: int(event["kv"]["mod_revision"])):
                yield revision, tuple(
                    (event["kv"]["key"].decode(), None if event.get("type") == "DELETE"
                     else fingerprint(event["kv"].get("value", b""))) for event in events)

    def _skip_to(self, connection: Connection, compacted: int) -> None:
        if compacted <= self.revision + 1:
            raise Violation("watches", f"{connection} refuses a watch from {self.revision + 1}, "
                            f"but is compacted only at {compacted}")
        self.count("watches behind a compaction")
        self.checks.history.give_up_before(compacted)
        self.revision = compacted - 1


class PlainWatcher(Watcher):
    """Reads the server-sent events under /kv/."""

    def revisions(self, connection: Connection) -> Iterator[tuple[int, Changes]]:
        assert isinstance(connection, Http)
        response = connection.begin("GET", f"/kv/?watch&after={self.revision}")
        if response.status == 410:
            self.count("watches behind a compaction")
            self.revision = self.checks.history.head
        if response.status != 200:
            return
        fields: dict[bytes, bytes] = {}
        changes: list[tuple[str, str | None]] = []
        for line in connection.lines(response):
            if line != b"\n":
                name, _, fields[name] = line.rstrip().partition(b": ")
                continue
            if fields.get(b"event") in (b"put", b"delete"):
                pair = json.loads(fields[b"data"])
                value = pair.get("value", "").encode() or base64.b64decode(
                    pair.get("value_base64", ""))
                is_put = fields[b"event"] == b"put"
                changes.append((pair["key"], fingerprint(value) if is_put else None))
                if b"." not in fields[b"id"]:
                    yield pair["mod_revision"], tuple(changes)
                    changes = []
            fields = {}
