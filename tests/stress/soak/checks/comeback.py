"""A member that has caught up serves within seconds, and its backend stays near the quota, whatever
the others write or compact. This check also measures when each member takes writes."""

import contextlib
import datetime
import functools
import itertools
import json
import os
import time

from stress.soak.checks.status import write_problem
from stress.soak.deployment import HEAVY_QUOTA, Deployment
from stress.soak.machine import Life, Machine
from stress.soak.violation import Violation, await_no_problem

CAUGHT_UP = b"published local member"  # it has applied an entry that it proposed after its start
SERVING = b"ready to serve client requests"
WAIT_SECONDS_MAX = 30  # by the wall clock, because the load starves the machine on purpose
FILE_BYTES_MAX = HEAVY_QUOTA * 5 // 4


def _time_of(message: bytes, log: bytes) -> float | None:
    """Of the first whole line with this message."""
    line = next((each for each in log.split(b"\n")[:-1] if message in each), None)
    return datetime.datetime.fromisoformat(json.loads(line)["ts"]).timestamp() if line else None


class ComebackCheck:
    def __init__(self, deployment: Deployment) -> None:
        self._deployment = deployment
        self.waits: dict[Life, float] = {}  # from catching up to serving
        self.file_bytes: dict[str, int] = {}  # the peak of each member
        self._writes: dict[Machine, list[float]] = {}

    def start(self) -> None:
        for machine in self._deployment.members():
            self._writes[machine] = [0]
            self._deployment.timeline.repeat(functools.partial(self._write, machine), 0.2)
            self._deployment.timeline.repeat(functools.partial(self._verify, machine), 1)

    def _write(self, machine: Machine) -> None:
        if write_problem(self._deployment, machine) is None:
            self._writes[machine].append(time.monotonic())

    def _verify(self, machine: Machine) -> None:
        with contextlib.suppress(FileNotFoundError):
            size = os.path.getsize(machine.backend)
            self.file_bytes[machine.name] = max(size, self.file_bytes.get(machine.name, 0))
            if size > FILE_BYTES_MAX:
                raise Violation("comeback", f"the backend of {machine.name} has grown too far; "
                                f"the peaks in bytes are {self.file_bytes}")
        life = machine.life
        if life is None or life.ended or life in self.waits:
            return
        with open(machine.log_file, "rb") as file:
            file.seek(life.log_offset)
            log = file.read()
        if (caught_up := _time_of(CAUGHT_UP, log)) is None:
            return
        serving = _time_of(SERVING, log)
        if (wait := (serving or time.time()) - caught_up) > WAIT_SECONDS_MAX:
            raise Violation("comeback", f"{machine.name} has served nobody for {wait:.0f} s after "
                            "it had caught up")
        if serving:
            self.waits[life] = wait

    def longest_pause(self, since: float) -> float:
        """Between two writes that any members have acknowledged."""
        times = sorted(each for each in itertools.chain(*self._writes.values()) if each > since)
        return max(b - a for a, b in itertools.pairwise([since, *times, time.monotonic()]))

    def await_write(self, machine: Machine, since: float) -> float:
        """Returns the seconds until the member's first write since then."""
        writes = self._writes[machine]
        await_no_problem("comeback", self._deployment.timeline,
                         lambda: None if writes[-1] > since else f"{machine.name} takes no write",
                         WAIT_SECONDS_MAX)
        return next(each - since for each in writes if each > since)
