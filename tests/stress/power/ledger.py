"""Writes to a store, and checks later that every acknowledged write is there."""

import base64
import itertools
import random
import re
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from support.encoding import b64
from support.server import Server
from support.waiting import Wrong, wait_for

_CLIENTS = 3
_KEYS_PER_CLIENT = 12
_VALUE_BYTES = (8, 8, 100, 100, 100, 1000, 1000, 5000, 5000, 20_000)
_LARGE_VALUE_BYTES = 100_000


def is_transient(refusal: Wrong) -> bool:
    """True for the errors of an election or of a busy host."""
    return bool(re.search(r"gets 50\d .*(timed out|leader)", str(refusal)))


def ask_patiently(member: Server, path: str, request: dict[str, Any]) -> dict[str, Any]:
    def attempt() -> Any:
        try:
            return member.another_connection().ask(path, request)
        except Wrong as refusal:
            if not is_transient(refusal):
                raise
        return None
    return dict(wait_for(f"{member.name} responds to {path}", attempt))


@dataclass(frozen=True)
class State:
    """Of one key."""
    value: str | None = None  # in base64; None: deleted
    revision: int | None = None  # None: unknown, because the write got no response

    def allows(self, found: "State") -> bool:
        return self.value == found.value and self.revision in (None, found.revision)

    def __str__(self) -> str:
        return f"{self.value:.12}.. of revision {self.revision}" if self.value else "nothing"


def _read_all(member: Server) -> tuple[dict[str, State], int]:
    """Returns the ledger's keys by a linearizable read, and the revision."""
    response = ask_patiently(member, "kv/range", {"key": b64(b"k"), "range_end": b64(b"l")})
    found = {base64.b64decode(each["key"]).decode(): State(each["value"], int(each["mod_revision"]))
             for each in response.get("kvs", [])}
    return found, int(response["header"]["revision"])


class Ledger:
    """Each key has one client. It may be in its last acknowledged state, or in that of a later
    write without a response."""

    def __init__(self, rng: random.Random) -> None:
        self._rng = rng
        self._allowed: dict[str, list[State]] = {}
        self._revisions = [0] * _CLIENTS  # the newest that each client has seen

    def write(self, member: Server, count: int) -> None:
        """Makes about `count` writes from several clients at once."""
        with ThreadPoolExecutor(_CLIENTS) as pool:
            clients = [pool.submit(self._write, member, client, range(count // _CLIENTS),
                                   random.Random(self._rng.random())) for client in range(_CLIENTS)]
        for client in clients:
            client.result()

    def write_until(self, member: Server, is_done: Callable[[], bool]) -> None:
        """Writes from one client, and calls `is_done` before each write."""
        self._write(member, 0, itertools.takewhile(lambda _: not is_done(), itertools.count()),
                    random.Random(self._rng.random()))

    def compact(self, member: Server) -> None:
        response = ask_patiently(member, "kv/put", {"key": b64(b"compacted")})
        ask_patiently(member, "kv/compaction", {"revision": response["header"]["revision"]})

    def check(self, member: Server) -> None:
        found, revision = _read_all(member)
        for key in sorted(found.keys() | self._allowed.keys()):
            state, allowed = found.get(key, State()), self._allowed.get(key, [State()])
            if not any(each.allows(state) for each in allowed):
                raise Wrong(f"an acknowledged write is lost: {key} has {state}, not {allowed[0]}")
        if revision < max(self._revisions):
            raise Wrong(f"the revision went back from {max(self._revisions)} to {revision}")
        # A client has seen this state now, so it must last too.
        self._allowed = {key: [state] for key, state in found.items()}
        self._revisions[0] = revision

    def _write(self, member: Server, client: int, turns: Iterable[int], rng: random.Random) -> None:
        connection = member.another_connection()
        for _ in turns:
            key = f"k/{client}/{rng.randrange(_KEYS_PER_CLIENT)}"
            size = _LARGE_VALUE_BYTES if rng.random() < 0.02 else rng.choice(_VALUE_BYTES)
            value = None if rng.random() < 0.1 else b64(rng.randbytes(size))
            self._allowed.setdefault(key, [State()]).append(State(value))
            path, request = ("kv/put", {"value": value}) if value else ("kv/deleterange", {})
            try:
                response = connection.ask(path, {"key": b64(key.encode()), **request})
            except Wrong as refusal:
                if is_transient(refusal):
                    continue
                raise
            self._revisions[client] = revision = int(response["header"]["revision"])
            self._allowed[key] = [State(value, revision if value else None)]
