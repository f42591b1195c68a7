"""The cluster as the manual recommends it for production, with its DNS and its object storage."""

import contextlib
import json
import random
import shutil
import signal
import subprocess
import threading
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path
from typing import Any

from stress.overload import wire
from stress.soak.checks.history import History
from stress.soak.hardware import SOURCE, Hardware
from stress.soak.machine import DISK_BYTES, Machine
from stress.soak.pki import SERVICE, Pki
from stress.soak.switch import Switch
from stress.soak.timeline import Timeline
from support.cluster_network import SMALL_LOG, make_networks
from support.container_hosts import Hosts
from support.ctl import endpoints, run_ctl
from support.object_store import KEY_ID, SECRET, Proxy, Store
from support.preload import build_library

Json = dict[str, Any]

NAMES = "abcdefg"  # three voters, a read replica, and machines for replacements and scaling
PASSWORDS = {"root": wire.PASSWORD, "app": "app-password"}
BUCKET = "s3://backups/soak"
SLOW_BACKUPS = "a"  # this machine's --backup-dir is on a disk that is slow in each storm
DRIVER = "10.9.2.254"
# Short periods and small limits, so that a run of minutes has all kinds of background work.
PACE = ("--compact-hash-check-time=10s", "--backup-interval=45s", "--backup-keep=3",
        "--snapshot-catchup-entries=100", "--bcrypt-cost=4")
CPUS = (2, 3, 8, 8)  # a machine has no connection threads, one, or four
HEAVY_QUOTA = 400_000_000
HEAVY_PACE = ("--compact-hash-check-time=10s", "--backup-interval=5m", "--backup-keep=2",
              "--bcrypt-cost=4")
CHECKED_KEYS = b":"  # in the heavy profile, the keys before this one belong to the load


class StoreProxy(Proxy):
    """Listens where the machines reach it."""

    def server_bind(self) -> None:
        self.server_address = (DRIVER, 9000)
        super().server_bind()


class Deployment:
    def __init__(self, directory: Path, server: str, old_server: str | None, ctl: str,
                 kinds: Sequence[str], timeline: Timeline, seed: int, is_heavy: bool) -> None:
        self.directory, self.timeline = directory, timeline
        self.kinds = kinds  # the faults, operations and optional checks of this run
        self.is_heavy = is_heavy  # the members use the real disk, and no bucket
        self.history = History(CHECKED_KEYS) if is_heavy else History()
        self.read_bursts: set[object] = set()
        self.is_stormy = False  # a fault may keep a member from working
        self.server, self.old_server, self._ctl = server, old_server, ctl
        self.long_lived: Machine | None = None  # no fault restarts it, so that a leak can show
        self.dns_lock = threading.RLock()
        self._published: dict[str, tuple[str, str]] = {}
        make_networks()
        self._hosts = Hosts(directory)
        self.switch = Switch(directory) if "delay" in kinds else None
        library = build_library(SOURCE, directory)
        self.pki = Pki(directory / "tls", NAMES, Hardware(library, "ca"))
        self.store = Store()
        self.store.ask("PUT", "/backups")
        self.proxy = StoreProxy(self.store)
        self.identity = directory / "age-key.txt"
        subprocess.run(["age-keygen", "-o", self.identity], check=True, capture_output=True)
        (directory / "root-password").write_text(PASSWORDS["root"])
        self.machines = [Machine(old_server or server, directory, name, Hardware(library, name),
                                 self.switch, timeline, 0 if is_heavy else DISK_BYTES)
                         for name in NAMES]
        if self.switch:
            self.switch.start()
        for machine in self.machines:
            machine.cpus = random.Random(f"{seed} cpus {machine.name}").choice(CPUS)
            self._configure(machine)

    def _configure(self, machine: Machine) -> None:
        recipient = self.identity.read_text().partition("public key: ")[2].split()[0]
        machine.flags += [
            f"--join={SERVICE}", "--initial-cluster-token=soak", "--auto-repair",
            f"--root-password-file={self.directory}/root-password", "--backup-continuous",
            *self.tls_flags(machine)]
        if self.is_heavy:
            machine.flags.remove(SMALL_LOG)
            machine.flags += HEAVY_PACE
            machine.compaction_flags = (f"--quota-backend-bytes={HEAVY_QUOTA}",)
        else:
            machine.flags += [*PACE, f"--backup-url={BUCKET}", f"--backup-recipients={recipient}"]
        machine.hardware.give_second_disk(machine.backup_dir)
        machine.environment = machine.hardware.environment | self._variables(f"{DRIVER}:9000")

    def tls_flags(self, machine: Machine) -> list[str]:
        certificate, key = self.pki.files(machine.name)
        return [port + flag for port in ("--", "--peer-") for flag in (
            f"cert-file={certificate}", f"key-file={key}", f"trusted-ca-file={self.pki.trusted}",
            "client-cert-auth")]

    def _variables(self, store: str) -> dict[str, str]:
        return {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET,
                "AWS_ENDPOINT_URL": f"http://{store}", "HOME": str(self.directory),
                "RESOLV_MULTI": "on"}

    # ---- The machines

    def members(self) -> list[Machine]:
        """Those that run Quorate."""
        return [each for each in self.machines if each.is_in_service and not each.etcd_command]

    def endpoints(self) -> list[Machine]:
        """What a client lists: also etcd, and machines that are down or wait to join."""
        return [each for each in self.machines if each.is_in_service and not each.is_leaving]

    def voters(self) -> list[Machine]:
        return [machine for machine in self.members() if not machine.is_replica]

    def unused(self, rng: random.Random) -> Machine:
        return rng.choice([machine for machine in self.machines if not machine.is_in_service])

    def put_in_service(self, *machines: Machine) -> None:
        """The supervisor starts them."""
        for machine in machines:
            self.publish(machine)
        for machine in machines:
            machine.is_in_service = True

    def retire(self, machine: Machine) -> None:
        with self.dns_lock:
            machine.is_in_service = False
            self._withdraw(machine)
        machine.wipe()
        machine.is_leaving, machine.etcd_command = False, []

    def supervise(self) -> None:
        for machine in self.machines:
            machine.supervise()

    def processes(self) -> list[int]:
        """The IDs of those on which a request depends."""
        processes = [life.process for machine in self.machines if (life := machine.life)]
        processes += [self.switch.process] if self.switch else []
        return [process.pid for process in processes if process.returncode is None]

    @contextlib.contextmanager
    def read_burst(self) -> Iterator[None]:
        burst = object()
        self.read_bursts.add(burst)
        yield
        self.read_bursts.remove(burst)

    # ---- The DNS

    def publish(self, machine: Machine) -> None:
        with self.dns_lock:
            old = self._published.get(machine.name, ())
            new = self._published[machine.name] = (machine.address("clients"),
                                                   machine.address("others"))
            self._hosts.set(new[0], [machine.host, SERVICE])
            self._hosts.set(new[1], [f"{machine.name}.peer.test"])
            for address in set(old) - set(new):
                self._hosts.set(address, [])

    def _withdraw(self, machine: Machine) -> None:
        for address in self._published.pop(machine.name):
            self._hosts.set(address, [])

    def free_number(self, rng: random.Random) -> int:
        """For an address that no machine and no DNS record has. Requires dns_lock."""
        taken = {machine.number for machine in self.machines}
        taken |= {int(both[0].rpartition(".")[2]) for both in self._published.values()}
        return rng.choice([number for number in range(1, 2 * len(NAMES) + 2)
                           if number not in taken])

    # ---- quoratectl

    def ctl(self, *words: str, seconds: int = 60,
            at: Machine | None = None) -> subprocess.CompletedProcess[str]:
        """Runs as root. It reaches the object storage directly, without the proxy's faults."""
        certificate, key = self.pki.steady_files("root")
        try:
            done: subprocess.CompletedProcess[str] = run_ctl(
                endpoints(*([at] if at else self.members())), f"--cacert={self.pki.trusted}",
                f"--cert={certificate}", f"--key={key}", *words, program=self._ctl, timeout=seconds,
                variables=self._variables(f"127.0.0.1:{self.store.port}"))
            return done
        except subprocess.TimeoutExpired:
            return subprocess.CompletedProcess(words, -1, "", f"interrupted after {seconds} s")

    def status(self, passing: Collection[str] = ()) -> Json:
        """Findings of the kinds in `passing` do not count."""
        done = self.ctl("status", "-w", "json", "--command-timeout=5s")  # for a busy machine
        status: Json = json.loads(done.stdout) if done.stdout else {
            "health": "failing", "members": [], "findings": [{"problem": done.stderr}]}
        # The warning of lost audit lines outlasts a full disk by half an hour.
        kinds = {each.get("kind") for each in status["findings"] if each.get("level") != "remark"}
        if kinds and kinds <= {"audit", *passing}:
            status["health"] = "healthy"
        return status

    def remove(self) -> None:
        """Ends all processes, and deletes all files."""
        for machine in self.machines:
            machine.is_in_service = False
            with machine.down(signal.SIGKILL):
                machine.stop_if_running()
        self.store.close()
        shutil.rmtree(self.directory, ignore_errors=True)
