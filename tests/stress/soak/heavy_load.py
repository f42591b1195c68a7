"""The load of the heavy profile: quorate-load keeps each member busy with small puts, reads and
lists. No check follows these requests. Their keys are digits, and so come before CHECKED_KEYS."""

import contextlib
import functools
import subprocess
import threading
import time

from stress.soak.clients.connections import Failed, Grpc
from stress.soak.deployment import PASSWORDS, Deployment
from stress.soak.machine import PLAIN_PORT, Machine

KEYS = ("--keys=450000", "--value-bytes=256")  # about 150 MB in the backend
STREAMS = {"put": 64, "get": 16, "list": 1}  # the requests in flight at each member
RETRY_SECONDS = 0.2


class HeavyLoad:
    def __init__(self, deployment: Deployment, program: str) -> None:
        self._deployment, self._program = deployment, program
        self._processes: list[subprocess.Popen[bytes]] = []
        self._is_stopped = False
        self._lock = threading.Lock()

    def start(self) -> None:
        """Fills the store first."""
        machines = self._deployment.members()
        subprocess.run(self._command(machines[0], "fill", "--ops=100", "--streams=8"), check=True,
                       stdout=subprocess.DEVNULL)
        for machine in machines:
            for kind in STREAMS:
                self._deployment.timeline.repeat(functools.partial(self._run, machine, kind),
                                                 RETRY_SECONDS)

    def stop(self) -> None:
        with self._lock:
            self._is_stopped = True
            for process in self._processes:
                process.kill()

    def _command(self, machine: Machine, *words: str) -> list[str]:
        with contextlib.closing(Grpc(machine, self._deployment.pki)) as connection:
            login = connection.call("Auth/Authenticate", {"name": "app",
                                                          "password": PASSWORDS["app"]})
        return [self._program, f"--endpoint={machine.address('clients')}:{PLAIN_PORT}", *words,
                *KEYS, "--connections=1", f"--token={login['token']}"]

    def _run(self, machine: Machine, kind: str) -> None:
        """The program exits at the first failed request."""
        try:
            command = self._command(machine, "kv", kind, f"--streams={STREAMS[kind]}",
                                    "--seconds=86400")
        except Failed:
            return time.sleep(RETRY_SECONDS)
        with self._lock, open(self._deployment.directory / "load.log", "ab") as log:
            if self._is_stopped:
                return
            process = subprocess.Popen(command, stdout=log, stderr=log)
            self._processes.append(process)
        process.wait()
