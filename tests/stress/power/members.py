"""Members inside the machine and beside it."""

import http.client
import shlex
import signal
from pathlib import Path

from file_calls import TRACED
from support.server import Server
from support.vm.machine import SLOW_SECONDS, Machine
from support.vm.network import GUEST, HOST
from support.waiting import expect, wait_for

# Small segments, so that the WAL often begins a new one and releases an old one.
_SEGMENTS = "--wal-segment-bytes=262144"


class HostMember(Server):
    """Runs beside the machine, and never loses power."""
    host = HOST


class _Connection(http.client.HTTPConnection):
    """Fails at once when the power goes."""

    def __init__(self, machine: Machine, port: int) -> None:
        super().__init__(GUEST, port)
        self._machine = machine

    def connect(self) -> None:
        self.sock = self._machine.connect(self.port)


class GuestMember(Server):
    """Runs in the machine, on /data/m. Its server log is outside, in `directory`."""
    host = GUEST

    def __init__(self, machine: Machine, directory: Path, *flags: str) -> None:
        super().__init__("quorate", directory, "m", _SEGMENTS, *flags, ports=(2379, 2380))
        self.directory = "/data/m"
        self._machine = machine
        self._log_start = 0

    def launch(self) -> None:
        """Starts the process without waiting."""
        log = open(self.log_file, "ab")
        self._log_start = log.tell()
        self.process = self._machine.spawn(
            f"echo $$ >/run/pid; exec {TRACED} {shlex.join(self.command())}", log)

    def run(self) -> None:
        """Starts the process, and waits until it is healthy."""
        self.launch()
        self.await_logged("ready to serve client requests")
        wait_for("the member is healthy", self.is_ready, SLOW_SECONDS)

    def check_link(self) -> None:
        """member/snap/db is a hard link to the backend, and no outdated backend was kept. The
        link lags for a moment when the server replaces the backend."""
        def is_linked() -> bool:
            inodes = self._machine.run("cd /data/m/member; ls -i table.db snap/db").split()[::2]
            return bool(inodes[0] == inodes[1])
        wait_for("member/snap/db is the backend", is_linked, SLOW_SECONDS)
        expect("an outdated copy", "differs from table.db" in self.log_of_this_start(), False)

    def shut_down(self) -> None:
        assert self.process
        self._machine.run("kill $(cat /run/pid)")
        expect("the status", self.process.wait(SLOW_SECONDS), 128 + signal.SIGTERM)

    def log_of_this_start(self) -> str:
        with open(self.log_file, "rb") as log:
            log.seek(self._log_start)
            return log.read().decode(errors="replace")

    def await_logged(self, words: str, times: int = 1) -> None:
        def has_logged() -> bool:
            self.check_alive()
            return self.log_of_this_start().count(words) >= times
        wait_for(f'the member logs "{words}"', has_logged, SLOW_SECONDS, pause=0.02)

    def new_connection(self, timeout: float = SLOW_SECONDS) -> http.client.HTTPConnection:
        return _Connection(self._machine, self.port)
