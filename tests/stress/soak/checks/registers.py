"""Linearizability of v3. The revisions claim an order, so no search is needed. It is right if

- it respects real time: a response has no older revision than one that a client had seen before the
  request began, and a write has a newer one;
- each response is the one that the history gives at its revision; and
- each change in the history is one request, applied once, whole, and with its condition true.

Values are unique, so a change names its request. A request without a result may be in the history
or not."""

import collections
from collections.abc import Callable
from dataclasses import dataclass

from stress.soak.checks.history import Changes, History, Version
from stress.soak.timeline import Timeline
from stress.soak.violation import Violation

PREFIX = "register/"


@dataclass
class Write:
    source: str
    key: str
    value: str
    deleted: str | None      # another key, which the same transaction deletes
    if_revision: int | None  # the condition on the key's last change
    floor: int               # when the request began
    is_refused: bool = False
    applied_at: int | None = None


def require(is_true: bool, message: str) -> None:
    if not is_true:
        raise Violation("linearizability", message)


class RegisterCheck:
    def __init__(self, history: History, timeline: Timeline) -> None:
        self._history, self._count = history, timeline.count
        self._writes: dict[str | None, Write] = {}
        # Each check waits until the history has its revision.
        self._waiting: collections.deque[tuple[int, Callable[[], None]]] = collections.deque()
        self._verified = 1

    def request(self, write: Write) -> None:
        self._writes[write.value] = write

    def read(self, source: str, key: str, floor: int, revision: int, found: Version) -> None:
        def check() -> None:
            expected = self._history.version(key, revision)
            require(expected in (None, found), f"{source} reads {found} in {key} at revision "
                    f"{revision}, but the history has {expected}")
            self._count("reads")
        require(revision >= floor, f"{source} reads at revision {revision}, after {floor} was seen")
        self._defer(revision, check)

    def compare(self, source: str, key: str, floor: int, revision: int, if_revision: int,
                has_held: bool) -> None:
        """A transaction has only compared the key's last change with `if_revision`."""
        def check() -> None:
            found = self._history.version(key, revision)
            require(found is None or has_held == (found.revision == if_revision),
                    f"{source} gets {has_held} for {key} = {if_revision} at revision {revision}, "
                    f"but the history has {found}")
            self._count("comparisons")
        require(revision >= floor, f"{source} compares at revision {revision}, after {floor}")
        self._defer(revision, check)

    def acknowledge(self, write: Write, revision: int) -> None:
        def check() -> None:
            require(write.applied_at == revision or self._history.lacks(revision),
                    f"{write} was acknowledged at revision {revision}, but that revision is "
                    f"{self._history.changes.get(revision)}")
            self._count("writes")
        require(revision > write.floor, f"{write} gets the old revision {revision}")
        self._defer(revision, check)

    def refuse(self, write: Write, revision: int) -> None:
        """The condition was false: at this revision, or at an unknown one if that is 0."""
        def check() -> None:
            require(write.applied_at is None, f"{write} was refused, but is applied")
            found = self._history.version(write.key, revision) if revision else None
            require(found is None or found.revision != write.if_revision,
                    f"{write} was refused at revision {revision}, where its condition holds")
            self._count("refused transactions")
        require(not 0 < revision < write.floor, f"{write} is refused at the old {revision}")
        write.is_refused = True
        self._defer(revision, check)

    def _defer(self, revision: int, check: Callable[[], None]) -> None:
        self._history.raise_floor(revision)
        self._waiting.append((revision, check))

    def verify(self) -> None:
        """Goes as far as the history does. Only one thread may call this."""
        while self._verified < self._history.head:
            self._verified += 1
            changes = self._history.changes.get(self._verified, ())
            if any(key.startswith(PREFIX) for key, _ in changes):
                self._verify_changes(self._verified, changes)
        while self._waiting and self._waiting[0][0] <= self._verified:
            self._waiting.popleft()[1]()

    def is_verified(self, revision: int) -> bool:
        return self._verified >= revision

    def _verify_changes(self, revision: int, changes: Changes) -> None:
        write = self._writes.get(changes[0][1])
        if write is None:
            raise Violation("linearizability", f"no client has asked for {revision}: {changes}")
        where = f"revision {revision} applies {write}"
        require(write.applied_at is None, f"{where} again")
        require(not write.is_refused, f"{where}, which was refused")
        require(revision > write.floor, f"{where} before it began")
        write.applied_at = revision
        before = self._history.version(write.key, revision - 1)
        require(before is None or write.if_revision in (None, before.revision),
                f"{where}, although the key was {before}")
        put: Changes = ((write.key, write.value),)
        allowed = [put]
        if write.deleted is not None:
            victim = self._history.version(write.deleted, revision - 1)
            both = (*put, (write.deleted, None))
            allowed = [put, both] if victim is None else [both if victim.revision else put]
        require(changes in allowed, f"{where} as {changes}")
