"""The machine with the programs under test, its two disks, and the switch that cuts its power."""

import contextlib
import random
import re
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import file_calls
from cached_disk import CachedDisk
from disk_server import DiskServer
from support.vm.image import Image
from support.vm.machine import Machine
from support.waiting import Wrong
from trigger import Timing, Trigger

# Each is a file system of its own, so that a sync on one cannot hide a missing sync on the other.
DISKS = {"data": "/dev/vdb", "other": "/dev/vdc"}


@dataclass(frozen=True)
class Programs:
    server: str
    ctl: str


class Rig:
    """Boots the machine once, and saves it before it has mounted a disk. Each power_on() resumes
    from there, so the kernel knows nothing of the disks' content."""

    def __init__(self, programs: Programs, directory: Path) -> None:
        self.programs = programs
        self.dropped_syncs = ""  # a regular expression for file calls
        self.calls: list[str] = []  # since the power came on
        self._trigger = Trigger()
        self._switch = threading.RLock()  # keeps the trigger in place while it fires
        self._mounts: list[str] = []
        image = Image(directory, modules=["xfs"])
        image.add_program(programs.server, "quorate")
        image.add_program(programs.ctl, "quoratectl")
        file_calls.add_preload(image)
        for name in DISKS:
            (image.tree / name).mkdir()
        image.build()
        self._servers = {name: DiskServer(directory / f"{name}.socket", self._on_disk_request)
                         for name in DISKS}
        self.machine = Machine(image, directory, [option for server in self._servers.values()
                                                  for option in server.qemu_options])
        file_calls.listen(self._on_call)
        with self.machine:
            self.machine.boot()
            self.machine.run("cat /usr/bin/* /lib/*/* >/dev/null")  # into the page cache
            self.machine.save()

    def format_disks(self, names: tuple[str, ...], file_system: str, directory: Path) -> None:
        """Gives the machine new disks, which it mounts at /NAME."""
        self._mounts = [f"mount -t {file_system} {DISKS[name]} /{name}" for name in names]
        for name, server in self._servers.items():
            with server.idle:
                server.disk = CachedDisk(directory / f"{name}.img",
                                         file_system if name in names else None)

    def power_on(self) -> None:
        self.calls = []
        self.machine.resume()
        self.machine.run("; ".join(self._mounts))

    def power_off(self, rng: random.Random) -> str:
        """Cuts the power unless a trigger has done so. Returns what the disks' caches lost."""
        self.machine.kill()
        share_kept = rng.choice((0, 0, 0.5, 0.9, 1))
        losses = []
        for server in self._servers.values():
            with server.idle:
                losses.append(server.disk.lose_power(share_kept, random.Random(rng.random())))
        lost, cached = map(sum, zip(*losses))
        return f"{lost} of {cached} cached blocks lost"

    @contextlib.contextmanager
    def armed(self, trigger: Trigger) -> Iterator[None]:
        """The trigger may cut the power during the block. The errors that follow end the block."""
        self._trigger = trigger
        try:
            yield
        except Exception:
            if self.machine.is_on:
                raise
        finally:
            with self._switch:
                self._trigger = Trigger()

    def _on_call(self, call: str) -> bool:
        self.calls.append(call)
        trigger = self._trigger
        timing = trigger.on_call(call)
        if timing is Timing.AFTER_OTHER_SYNC:
            with contextlib.suppress(Wrong, OSError):  # the work may end meanwhile
                self.machine.run("date >/data/unrelated; sync /data/unrelated")
        if timing in (Timing.BEFORE, Timing.AFTER_OTHER_SYNC):
            self._fire(trigger)
        return not (self.dropped_syncs and re.search(self.dropped_syncs, call))

    def _on_disk_request(self) -> bool:
        trigger = self._trigger
        if trigger.on_disk_request():
            self._fire(trigger)
        return self.machine.is_on

    def _fire(self, trigger: Trigger) -> None:
        with self._switch:
            if trigger is self._trigger:
                self.machine.kill()
