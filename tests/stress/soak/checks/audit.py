"""Each acknowledged write has a line in the audit log of the member that took it, or a `lines_lost`
line counts it. A server that was killed or had a full disk cannot count its last lines; then a
later `start` line must admit the gap. A removed member never starts again, so its log must lack
the `stop` line instead. The check also rotates the logs."""

import collections
import json
import os
import re
import time
from dataclasses import dataclass
from typing import BinaryIO, NamedTuple

from stress.soak.clients.connections import Connection
from stress.soak.deployment import Deployment, Json
from stress.soak.machine import Life, Machine
from stress.soak.violation import Violation, await_no_problem

LAST_SECONDS = 3  # the manual says milliseconds
WAIT_SECONDS = 30
ROTATION_BYTES = 200_000
LINES_OF_LOAD = re.compile(rb'(?m)^.*"key":"0.*\n')  # of the heavy profile


class Line(NamedTuple):
    """What identifies a write in the audit log."""

    operation: str
    key: str = ""
    number: int = 0  # the revision, v2's index, or the lease

    @staticmethod
    def of(fields: Json) -> "Line | None":
        """None for a line that no client expects."""
        operation, within = fields["operation"], fields.get("within")
        if fields["result"] != "ok":
            return None
        if operation in ("lease_grant", "lease_revoke", "lock", "campaign"):
            return Line(operation, number=int(fields["lease"], 16))
        if operation == "delete" and within in ("unlock", "resign"):
            return Line(within, fields["key"])
        if operation in ("put", "delete") and within in (None, "txn"):
            return Line(operation, fields["key"], fields.get("revision", fields.get("index", 0)))
        return None


@dataclass(frozen=True)
class Expected:
    machine: Machine
    life: Life
    line: Line
    acknowledged: float


class AuditCheck:
    def __init__(self, deployment: Deployment) -> None:
        self._deployment = deployment
        self._new: collections.deque[Expected] = collections.deque()
        self._last_write: dict[Life, float] = {}
        self._lines: set[tuple[str, Line]] = set()
        self._lost: collections.Counter[str] = collections.Counter()
        # When this check found the latest admission of a gap at an exit, by member.
        self._marked: dict[str, float] = {}
        self._last_operation: dict[str, str] = {}
        self._files: dict[tuple[str, int], BinaryIO] = {}  # by member and inode

    def expect(self, connection: Connection, line: Line) -> None:
        life, now = connection.life, time.monotonic()
        if life and life is connection.machine.life:  # else it is unknown which process took it
            self._last_write[life] = now
            self._new.append(Expected(connection.machine, life, line, now))

    def verify(self) -> None:
        """Checks the writes so far. Requires that no fault is under way."""
        missing = [self._new.popleft() for _ in range(len(self._new))]

        def problem() -> str | None:
            for machine in self._deployment.machines:
                self._read(machine)
            missing[:] = [write for write in missing if not self._is_accounted_for(write)]
            if not missing:
                return None
            first = missing[0]
            return (f"{len(missing)} acknowledged writes have no line; the first is {first.line} "
                    f"on {first.machine.name}")
        await_no_problem("audit", self._deployment.timeline, problem, WAIT_SECONDS)

    def _is_accounted_for(self, write: Expected) -> bool:
        name, life, count = write.machine.name, write.life, self._deployment.timeline.count
        if (name, write.line) in self._lines:
            self._lines.remove((name, write.line))
            count("audit lines")
        elif (life.ended and self._was_unwritten_at_exit(write)
              and self._marked.get(name, 0) > life.ended):
            count("audit lines lost at a marked exit")
        elif self._lost[name] > 0 and self._full_until(write):
            self._lost[name] -= 1
            count("audit lines in marked gaps")
        else:
            return False
        return True

    def _full_until(self, write: Expected) -> float:
        """The end of the time in which the write found a full disk, or 0."""
        return max((end for begin, end in write.machine.full_times
                    if begin - LAST_SECONDS < write.acknowledged < end + LAST_SECONDS), default=0)

    def _was_unwritten_at_exit(self, write: Expected) -> bool:
        """A gap gets its count only together with a later line."""
        life = write.life
        return (life.was_cut_short() and write.acknowledged > life.last_running - LAST_SECONDS
                or self._full_until(write) > self._last_write[life] - LAST_SECONDS)

    def _read(self, machine: Machine) -> None:
        """Copies the new lines to the run's directory. Deletes a large log, as logrotate would."""
        is_gone = not machine.is_in_service and machine.life and machine.life.ended
        path = machine.audit_log
        inode = path.stat().st_ino if path.exists() else None
        if inode and (machine.name, inode) not in self._files:
            self._files[machine.name, inode] = path.open("rb")
        for (name, number), file in list(self._files.items()):
            if name != machine.name:
                continue
            data = file.read()
            whole = data[:data.rfind(b"\n") + 1]
            file.seek(len(whole) - len(data), os.SEEK_CUR)
            self._take(name, LINES_OF_LOAD.sub(b"", whole))
            if inode not in (None, number):  # the server has moved on to the next file
                self._files.pop((name, number)).close()
            elif inode and file.tell() > ROTATION_BYTES:
                path.rename(path.with_suffix(".1"))
        if is_gone and self._last_operation.get(machine.name) != "stop":
            self._marked[machine.name] = time.monotonic()

    def _take(self, name: str, data: bytes) -> None:
        with (self._deployment.directory / f"{name}.audit").open("ab") as copy:
            copy.write(data)
        for text in data.splitlines():
            try:
                line = json.loads(text)
            except ValueError:  # a full disk or a kill has cut it
                self._deployment.timeline.count("torn audit lines")
                continue
            if line["operation"] == "lines_lost":
                self._lost[name] += line["lost"]
            elif line["operation"] == "start":
                self._note_start(name, line["previous_run"])
            elif write := Line.of(line):
                self._lines.add((name, write))
            self._last_operation[name] = line["operation"]

    def _note_start(self, name: str, previous_run: str) -> None:
        if previous_run != "complete":
            self._marked[name] = time.monotonic()
        elif self._last_operation.get(name) != "stop":
            raise Violation("audit", f"{name} calls a run complete that has no `stop` line")
