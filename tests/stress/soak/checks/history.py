"""The changes of v3 in the order of their revisions. The first watcher that gets a revision records
it, and all others must get the same. The other checks compare responses with this history."""

import bisect
import threading
import time
import zlib
from typing import Any, NamedTuple

from stress.soak.violation import Violation

Changes = tuple[tuple[str, str | None], ...]  # keys with fingerprints; None is a deletion


def fingerprint(value: bytes) -> str:
    return f"{value[:12].decode(errors='replace')}/{len(value)}/{zlib.crc32(value):x}"


class Version(NamedTuple):
    """The state of a key. The default is that of a missing key."""

    revision: int = 0
    value: str | None = None

    @staticmethod
    def of(pair: dict[str, Any]) -> "Version":
        return Version(pair["mod_revision"], fingerprint(pair.get("value", b"")))


class History:
    def __init__(self, first_key: bytes = b"\0") -> None:
        self.keys = {"key": first_key, "range_end": b"\0"}  # the range that it covers
        self._has_all_keys = first_key == b"\0"
        self.head = 1   # the newest revision that a watcher has got
        self.floor = 1  # the newest revision that any client has seen
        self.changes: dict[int, Changes] = {}
        self.seen_at: dict[int, float] = {}
        self._versions: dict[str, list[Version]] = {}
        self._holes: list[range] = []  # compacted before any watcher got them
        self._floors = [(0.0, 1)]
        self._lock = threading.RLock()

    def add(self, source: str, revision: int, changes: Changes) -> None:
        with self._lock:
            if revision <= self.head:
                if changes != (known := self.changes.get(revision)) and not self.lacks(revision):
                    raise Violation("watches", f"revision {revision} was {known}, but {source} "
                                    f"sends {changes}")
                return
            self.changes[revision], self.seen_at[revision] = changes, time.monotonic()
            for key, value in changes:
                self._versions.setdefault(key, []).append(Version(revision, value))
            self.head = revision
            self.raise_floor(revision)

    def lacks(self, revision: int) -> bool:
        return any(revision in hole for hole in self._holes)

    def may_follow(self, earlier: int, later: int) -> bool:
        """Whether a watcher may get these two revisions in a row."""
        if self._has_all_keys:
            return later == earlier + 1
        return later > earlier and self.changes.keys().isdisjoint(range(earlier + 1, later))

    def give_up_before(self, revision: int) -> None:
        with self._lock:
            if revision > self.head + 1:
                self._holes.append(range(self.head + 1, revision))
                self.head = revision - 1

    def raise_floor(self, revision: int) -> None:
        with self._lock:
            if revision > self.floor:
                self.floor = revision
                self._floors.append((time.monotonic(), revision))

    def floor_at(self, moment: float) -> int:
        with self._lock:
            return self._floors[max(bisect.bisect(self._floors, (moment, 0)) - 1, 0)][1]

    def last_change(self, key: str, revision: int) -> Version | None:
        """The last put or deletion up to this revision. None if a hole may hide a later one."""
        with self._lock:
            versions = self._versions.get(key, [])
            at = bisect.bisect(versions, revision, key=lambda version: version.revision)
            last = versions[at - 1] if at else Version()
            is_hidden = any(last.revision < hole.start <= revision for hole in self._holes)
            return None if is_hidden else last

    def version(self, key: str, revision: int) -> Version | None:
        """The result of a read at this revision, or None if it is unknown."""
        last = self.last_change(key, revision)
        return Version() if last is not None and last.value is None else last

    def difference(self, state: dict[str, Version], revision: int) -> str | None:
        """Compares all keys at a revision up to the head."""
        with self._lock:
            keys = self._versions.keys() | state.keys()
        for key in keys:
            expected, found = self.version(key, revision), state.get(key, Version())
            if expected not in (None, found):
                return f"{key} is {found} at revision {revision}, but should be {expected}"
        return None
