"""A machine of the soak: its addresses, its hardware, and a supervisor that restarts its server."""

import contextlib
import math
import os
import re
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from stress.soak.hardware import Hardware
from stress.soak.switch import Switch
from stress.soak.timeline import Timeline
from stress.soak.violation import Violation
from support import cluster_network

NETWORKS = {"others": 1, "clients": 2}
PEER_PORTS = (2380, 2381)
PLAIN_PORT = 2378  # for the crowd, which speaks no TLS
DISK_BYTES = 256 << 20
BY_TIME = ("--auto-compaction-retention=20s",)
RESTART_SECONDS = 1
STOP_SECONDS = 20  # then SIGKILL follows SIGTERM, as under systemd
SIGNS_OF_BUGS = ("broken invariant", "terminate called", "Sanitizer")
CRASHES = (-signal.SIGSEGV, -signal.SIGBUS, -signal.SIGFPE, -signal.SIGILL, -signal.SIGABRT)
FAILED_WRITE = re.compile(r'"fatal".*(Input/output error|disk I/O error)')
WAKING_SECONDS = 3  # after a pause, until all threads have surely run again


def by_size(quota: int) -> tuple[str, ...]:
    return "--auto-compaction-mode=size", f"--quota-backend-bytes={quota}"


@dataclass(eq=False)
class Life:
    """One run of the server."""

    process: subprocess.Popen[bytes]
    log_offset: int
    has_data: bool  # at its start
    program: str
    is_told_to_end: bool = False
    ended: float | None = None
    begun: float = field(default_factory=time.monotonic)
    last_running: float = 0  # when it was last seen alive and not paused
    paused_until: float = 0

    def was_cut_short(self) -> bool:
        return self.process.poll() not in (None, 0, -signal.SIGTERM)


class Machine(cluster_network.Machine):
    host: str

    def __init__(self, program: str, directory: Path, name: str, hardware: Hardware,
                 switch: Switch | None, timeline: Timeline, disk_bytes: int) -> None:
        self._switch, self.disk_bytes = switch, disk_bytes
        super().__init__(program, str(directory), name)
        self.hardware, self._timeline = hardware, timeline
        self.number = int(self.host.rpartition(".")[2])  # the last byte of both addresses
        self.host = f"{name}.test"
        self.url = f"https://{self.host}:2379"
        self.use_peer_port(PEER_PORTS[0])
        self.audit_log = Path(self._disk, "audit.jsonl")
        self.backup_dir = directory / f"{name}.backups"
        self.etcd_command: list[str] = []  # if it runs etcd: the program, and flags of its own
        self.compaction_flags: tuple[str, ...] = BY_TIME
        self.is_replica = False
        self.is_leaving = False  # the operator has taken it out of the clients' endpoints
        self.is_in_service = False
        self.is_established = False  # it was a member in the last calm, and has no reason to leave
        self.life: Life | None = None
        self.disk_errors_until = 0.0
        self.full_times: list[list[float]] = []  # from when until when the disk was full
        self._excuses: set[object] = set()
        self._holds = 0
        self._lock = threading.RLock()
        self.take_address(self.number)

    def use(self, program: str) -> None:
        with self._lock:  # a life must name the program that it was started with
            super().use(program)

    def command(self) -> list[str]:
        own = self.etcd_command or [
            self.program, f"--audit-log={self.audit_log}", *self.compaction_flags,
            f"--backup-dir={self.backup_dir}",
            "--read-replica" if self.is_replica else "--bootstrap-expect=3", *self.flags]
        return [*self._inside, *own, f"--name={self.name}", f"--data-dir={self.directory}",
                f"--listen-client-urls=https://0.0.0.0:2379,http://0.0.0.0:{PLAIN_PORT}",
                f"--advertise-client-urls={self.url}",
                f"--listen-peer-urls=https://0.0.0.0:{self.peer_port}",
                f"--initial-advertise-peer-urls={self.peer_url}"]

    # ---- The network

    def _plug_in(self, network: str, address: str) -> None:
        if network == "others" and self._switch:
            cluster_network.ip("link", "set", self._switch.add_port(self.name), "netns",
                               str(self._holder.pid), "name", network, "up")
        else:
            super()._plug_in(network, address)

    def use_peer_port(self, port: int) -> None:
        self.peer_port, self.peer_url = port, f"https://{self.name}.peer.test:{port}"

    def address(self, network: str) -> str:
        return f"10.9.{NETWORKS[network]}.{self.number}"

    def ip(self, commands: list[str], check: bool = True) -> None:
        subprocess.run([*self._inside, "ip", "-force", "-batch", "-"], check=check, text=True,
                       input="\n".join(commands) + "\n", capture_output=True)

    def take_address(self, number: int) -> None:
        """The MAC address follows the IP address, so that no ARP cache is stale."""
        self.number = number
        self.ip([command for network, subnet in NETWORKS.items() for command in (
            f"address flush dev {network}",
            f"link set {network} address 02:00:00:00:{subnet:02x}:{number:02x}",
            f"address add {self.address(network)}/24 dev {network}")])

    # ---- The process

    def supervise(self) -> None:
        """Notices an exit, and starts the server if it should run."""
        with self._lock:
            life, now = self.life, time.monotonic()
            if life and life.ended is None:
                if life.process.poll() is None:
                    if now > life.paused_until:
                        life.last_running = now
                    return
                life.ended = now
                self._judge_exit(life)
            rest = now - life.ended if life and life.ended else math.inf
            if self.is_in_service and not self._holds and rest >= RESTART_SECONDS:
                offset = os.path.getsize(self.log_file) if life else 0
                has_data, program = os.path.exists(self.backend), self.program
                self.spawn(start_new_session=True)  # Linux shares the CPUs among sessions
                self.life = Life(self.process, offset, has_data, program)

    def _judge_exit(self, life: Life) -> None:
        with open(self.log_file, "rb") as file:
            file.seek(life.log_offset)
            log = file.read().decode(errors="replace")
        status = life.process.returncode
        is_documented = (status == -signal.SIGABRT and FAILED_WRITE.search(log) is not None
                         and life.begun < self.disk_errors_until
                         and life.last_running < self.disk_errors_until + STOP_SECONDS)
        is_bug = status in CRASHES and not is_documented
        is_bug = is_bug or any(sign in log for sign in SIGNS_OF_BUGS)
        if not life.is_told_to_end:
            self._timeline.note(f"{self.name} exits with status {status}")
        cannot_begin = not life.has_data and "No space left on device" in log[-300:]
        if is_bug or not (life.is_told_to_end or self._excuses or cannot_begin):
            raise Violation("exits", f"{self.name} exits with status {status}:\n{log[-1500:]}")

    def signal(self, number: int) -> None:
        if life := self.life:
            if number == signal.SIGSTOP:
                life.paused_until = math.inf
            elif number == signal.SIGCONT:
                life.paused_until = time.monotonic() + WAKING_SECONDS
            life.process.send_signal(number)

    @contextlib.contextmanager
    def down(self, with_signal: int) -> Iterator[None]:
        with self._lock:
            self.supervise()
            self._holds += 1
            if life := self.life:
                life.is_told_to_end = True
        if life and life.ended is None:
            with self._timeline.disturbance():  # for the requests in flight
                self._end(life.process, with_signal)
        try:
            yield
        finally:
            with self._lock:
                self._holds -= 1

    def _end(self, process: subprocess.Popen[bytes], with_signal: int) -> None:
        process.send_signal(with_signal)
        try:
            process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._timeline.note(f"{self.name} does not stop, and is killed")
            process.kill()
            process.wait()

    @contextlib.contextmanager
    def may_exit(self) -> Iterator[None]:
        """Any other exit that the driver has not asked for fails the run. The member may also
        leave the cluster: it is removed, or it repairs itself."""
        self.is_established = False
        excuse = object()
        self._excuses.add(excuse)
        yield
        self._excuses.remove(excuse)

    # ---- The disk

    def fill_disk(self) -> None:
        """Allocating most of the space takes less CPU time than writing it."""
        with open(Path(self._disk, "ballast"), "wb") as file, contextlib.suppress(OSError):
            os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(self._disk).free - (8 << 20))
        super().fill_disk()

    def free_disk(self) -> None:
        os.remove(Path(self._disk, "ballast"))
        super().free_disk()

    def wipe(self) -> None:
        self.is_established = False
        with self.down(signal.SIGKILL):
            shutil.rmtree(self.directory, ignore_errors=True)

    def keep_disk(self, target: Path) -> None:
        """Copies the disk, which ends with the namespaces."""
        if not self.disk_bytes:
            return os.rename(self._disk, target)
        shutil.copytree(self._disk, target, symlinks=True,
                        ignore=shutil.ignore_patterns("others", "ballast"))
