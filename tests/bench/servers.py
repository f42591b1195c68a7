"""The servers under test: a program, one of its processes, and a cluster of them on loopback."""

import contextlib
import http.client
import json
import os
import shutil
import ssl
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import page_cache
from support import waiting
from support.certificates import make_certificates
from support.ports import free_port
from support.server import Server

TIMEOUT = 1800  # seconds, for anything that should end by itself
PROBE = {"key": "cHJvYmU="}  # a request for a key that no load uses

Failure = waiting.Wrong  # a measurement went wrong, and gives no figure


def wait_for(what: str, attempt: Callable[[], Any], pause: float = 0.005) -> Any:
    return waiting.wait_for(what, attempt, TIMEOUT, pause)


@dataclass(frozen=True)
class Contender:
    name: str
    version: str
    server: str
    client: str    # saves snapshots
    restorer: str  # restores them
    has_v2: bool
    built_client: str = ""  # the client of scripts/run, if it is not `client`


class Member(Server):
    """One server process. All flags have their defaults, but for the quota and the log level."""

    cpus = None

    def __init__(self, contender: Contender, directory: Path, name: str,
                 has_tls: bool = False) -> None:
        super().__init__(contender.server, directory, name, f"--quota-backend-bytes={10**11}",
                         "--log-level=error")
        self.contender, self.data = contender, directory / name
        self.endpoint = f"127.0.0.1:{self.port}"
        self.control_group: Path | None = None  # for the next spawn_in()
        self.relay: subprocess.Popen | None = None
        self.backend = self.data / ("member/snap/db" if contender.name == "etcd"
                                    else "member/table.db")
        self._cached = contextlib.ExitStack()
        if has_tls:
            self._use_tls(directory)

    def _use_tls(self, directory: Path) -> None:
        """For clients and peers. Only the peers show certificates to each other."""
        self.url, self.peer_url = (url.replace("http:", "https:")
                                   for url in (self.url, self.peer_url))
        self.endpoint = self.url
        self.tls = ssl.create_default_context(cafile=directory / "ca.crt")
        for side in ("", "peer-"):
            self.flags += [f"--{side}cert-file={directory}/server.crt",
                           f"--{side}key-file={directory}/server.key"]
        self.flags += [f"--peer-trusted-ca-file={directory}/ca.crt", "--peer-client-cert-auth"]

    def move_away(self, relay: str, round_trip_ms: int) -> None:
        """Call before the start. The other members then reach this one through a relay."""
        port = free_port()
        self.relay = subprocess.Popen([relay, str(port), str(self.peer_port),
                                       str(round_trip_ms * 1000 // 2)])
        self.flags.append(f"--listen-peer-urls={self.peer_url}")  # overrides the advertised URL
        self.peer_url = self.peer_url.replace(f":{self.peer_port}", f":{port}")

    def spawn_in(self, members: list["Member"], *flags: str) -> None:
        enter = (["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', str(self.control_group)]
                 if self.control_group else [])
        self.spawn(*self.cluster_flags(members), *flags, through=enter)

    def stop(self) -> None:
        super().stop(seconds=TIMEOUT)

    def keep_cached(self, await_cached: Callable[[int], object] = lambda end: None) -> None:
        """Keeps the backend in the page cache, until release_cache(). See page_cache.py."""
        with self._cached:  # ends the former map only when the new one is complete
            kept = contextlib.ExitStack()
            kept.enter_context(page_cache.mapped(self.backend, await_cached))
        self._cached = kept

    def release_cache(self) -> None:
        self._cached.close()

    def call(self, path: str, request: dict[str, Any], timeout: float = 10) -> Any:
        """Returns the response of the JSON gateway, or None if the request fails."""
        connection = self.new_connection(timeout)
        with (contextlib.closing(connection),
              contextlib.suppress(OSError, http.client.HTTPException)):
            connection.request("POST", f"/v3/{path}", json.dumps(request))
            response = connection.getresponse()
            if response.status == 200:
                return json.loads(response.read())
        return None

    def await_ready(self) -> None:
        """Waits until the member serves a linearizable read."""
        def attempt() -> Any:
            self.check_alive()
            # A short timeout: a read that arrives before the first leader may never be served.
            return self.call("kv/range", PROBE, timeout=1 if self.relay else 0.25)
        wait_for(f"member {self.name} to serve a read", attempt)

    def leads(self) -> bool:
        status = self.call("maintenance/status", {})
        return bool(status) and status.get("leader") == status["header"]["member_id"]

    def cpu_seconds(self) -> float:
        # The id of another process's CPU clock, as clock_getcpuclockid(3) makes it on Linux.
        return time.clock_gettime(~self.process.pid << 3 | 2)

    def file_bytes(self) -> int:
        """The disk space of the data directory."""
        sizes = {}  # by inode, so that a hard link counts once
        for directory, _, names in os.walk(self.data):
            for name in names:
                with contextlib.suppress(FileNotFoundError):  # the member has just removed it
                    file = Path(directory, name).lstat()
                    sizes[file.st_ino] = file.st_blocks * 512
        return sum(sizes.values())

    def threads(self) -> dict[str, float]:
        """The CPU seconds of the threads, by their names. "main" is the first thread."""
        seconds: dict[str, float] = {}
        for task in Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(OSError):  # the thread has ended
                name = (task / "comm").read_text(encoding="utf-8").strip()
                name = "main" if task.name == str(self.process.pid) else name
                running = int((task / "schedstat").read_text(encoding="ascii").split()[0]) / 1e9
                seconds[name] = seconds.get(name, 0) + running
        return seconds

    def megabytes(self, name: str = "RssAnon") -> float:
        """Anonymous memory by default. VmRSS would also count the mapped parts of the database,
        which are page cache."""
        return self.memory(name) / 1e6


class Cluster:
    """One or more members in a directory, which close() removes."""

    def __init__(self, contender: Contender, directory: Path, size: int,
                 has_tls: bool = False) -> None:
        self.contender, self.directory = contender, directory
        shutil.rmtree(directory, ignore_errors=True)
        directory.mkdir(parents=True)
        if has_tls:
            make_certificates(directory)
        self.members = [Member(contender, directory, name, has_tls) for name in "abc"[:size]]

    def start(self, *flags: str) -> None:
        for member in self.members:
            member.spawn_in(self.members, *flags)
        for member in self.members:
            member.await_ready()

    def restart(self, *flags: str) -> float:
        """Returns the seconds from the start of the processes until they serve reads."""
        for member in self.members:
            member.stop()
        begun = time.monotonic()
        self.start(*flags)
        return time.monotonic() - begun

    def close(self) -> None:
        for member in self.members:
            member.kill()
            member.release_cache()
            if member.relay:
                member.relay.kill()
                member.relay.wait()
        shutil.rmtree(self.directory, ignore_errors=True)

    def leader(self) -> Member:
        return wait_for("a leader", lambda: next((m for m in self.members if m.leads()), None))

    def cpu_seconds(self) -> float:
        return sum(member.cpu_seconds() for member in self.members)

    def settle(self) -> None:
        """Lets background work end, so that the next measurement does not pay for it."""
        for _ in range(50):
            before = self.cpu_seconds()
            time.sleep(0.1)
            if self.cpu_seconds() - before < 0.015:
                break
        self._sync()

    def _sync(self) -> None:
        subprocess.run(["sync", "--file-system", self.directory], check=True, timeout=TIMEOUT)

    def device_bytes(self) -> int:
        """All bytes that anybody has written to the block device, with the file system's journal.
        `write_bytes` of /proc/PID/io would count a whole large folio for a small write."""
        self._sync()
        device = self.directory.stat().st_dev
        counts = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
        if not counts.exists():
            raise Failure(f"{self.directory} has no block device: give --dir on ext4 or XFS")
        return int(counts.read_text(encoding="ascii").split()[6]) * 512
