"""Runs qemu. A boot takes many seconds, so a test can save the machine once and resume it often."""

import contextlib
import json
import shlex
import socket
import subprocess
import threading
import time
import weakref
from collections.abc import Sequence
from pathlib import Path
from typing import Any, BinaryIO

from support.vm.image import READY, Image
from support.vm.network import GUEST, GUEST_MAC, TAP
from support.vm.process import SHELL_PORT, GuestProcess
from support.waiting import WAIT_SECONDS, Wrong, wait_for

SLOW_SECONDS = 300  # the timeout of any step: emulation on a busy host is slow

# Without address randomization, qemu translates a program's code once for all of its processes.
_KERNEL_OPTIONS = "console=ttyS0 quiet panic=-1 mitigations=off norandmaps cryptomgr.notests"


class Machine:
    """`options` are further arguments of qemu. Disks among them become /dev/vdb, /dev/vdc and so
    on. As a context manager the machine is killed at the end of the block."""

    def __init__(self, image: Image, directory: Path, options: Sequence[str] = (), *,
                 cpus: int = 1, megabytes: int = 512) -> None:
        self.is_on = False
        self.console = directory / "console.log"
        self._memory = directory / "memory"
        self._devices = directory / "devices"
        self._megabytes = megabytes
        self._qemu: subprocess.Popen[bytes] | None = None
        self._lock = threading.Lock()  # any thread may kill the machine, or connect to it
        self._connections: weakref.WeakSet[socket.socket] = weakref.WeakSet()
        self._command = [
            "qemu-system-x86_64", "-nodefaults", "-display", "none", "-no-reboot", "-qmp", "stdio",
            "-machine", "pc,memory-backend=memory", "-accel", "tcg", "-cpu", "Nehalem",
            "-smp", str(cpus), "-kernel", str(image.kernel), "-initrd", str(image.initrd),
            "-append", _KERNEL_OPTIONS,
            "-chardev", f"file,id=console,path={self.console},append=on",
            "-serial", "chardev:console",
            "-device", "vmgenid",  # the kernel reseeds its random numbers at each resume
            "-netdev", f"tap,id=net,ifname={TAP},script=no,downscript=no",
            "-device", f"virtio-net-pci,netdev=net,mac={GUEST_MAC},romfile=",
            "-drive", f"id=root,if=none,format=raw,file={image.root_disk}",
            "-device", "virtio-blk-pci,drive=root", *options]

    def __enter__(self) -> "Machine":
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    # ---- Power

    def boot(self) -> None:
        self.console.write_text("")
        qemu = self._start("share=on")
        wait_for("the machine boots", lambda: qemu.poll() is not None or self._is_ready(),
                 SLOW_SECONDS)
        if not self._is_ready():
            raise Wrong(f"the machine does not boot; see {self.console}")

    def save(self) -> None:
        """Saves the state of a booted machine, and kills it. Requires: no disk is mounted for
        writing, because the disks are not part of the state."""
        self._ask_qemu("stop")
        self._migrate("migrate", f"exec:cat >{shlex.quote(str(self._devices))}")
        self.kill()

    def resume(self) -> None:
        """Starts from the saved state, with the host's time. The state stays as it was saved."""
        self._start("share=off", "-incoming", "defer")
        self._migrate("migrate-incoming", f"exec:cat {shlex.quote(str(self._devices))}")
        self._ask_qemu("cont")
        self.run(f"date -s @{time.time():.0f}")

    def kill(self) -> None:
        """Cuts the power. Connections to the machine end, so that no thread waits for it."""
        with self._lock:
            self.is_on = False
            if self._qemu:
                with self._qemu:
                    self._qemu.kill()
                self._qemu = None
            for connection in list(self._connections):
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)

    # ---- Commands

    def connect(self, port: int, timeout: float = SLOW_SECONDS) -> socket.socket:
        connection = socket.socket()
        try:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with self._lock:
                if not self.is_on:
                    raise ConnectionError("the machine is off")
                self._connections.add(connection)
                connection.setblocking(False)
                connection.connect_ex((GUEST, port))  # from here on, kill() can end it
            connection.settimeout(timeout)
            connection.send(b"")  # waits until it is established
        except OSError:
            connection.close()
            raise
        return connection

    def spawn(self, script: str, log: BinaryIO | None = None) -> GuestProcess:
        return GuestProcess(self.connect(SHELL_PORT), script, log)

    def run(self, script: str) -> bytes:
        """Returns the output of a shell script, all of whose commands must succeed."""
        process = self.spawn(f"set -e; {script}")
        if status := process.wait(SLOW_SECONDS):
            said = process.output[-2000:].decode(errors="replace")
            raise Wrong(f"`{script}` exits with {status}: {said}")
        return process.output

    def describe_threads(self, program: str) -> str:
        """Tells a program that hangs from a machine that hangs. Requires: the machine is on."""
        script = (f"for pid in $(pidof {program}); do cd /proc/$pid/task; "
                  "head */comm */syscall */stack; done")
        try:
            process = GuestProcess(self.connect(SHELL_PORT, WAIT_SECONDS), script)
            process.wait(WAIT_SECONDS)
        except (OSError, subprocess.TimeoutExpired):
            return "The machine itself does not respond."
        return f"The machine responds. The threads of {program}:\n{process.output.decode()}"

    # ---- qemu

    def _is_ready(self) -> bool:
        return READY in self.console.read_text(errors="replace")

    def _start(self, sharing: str, *options: str) -> "subprocess.Popen[bytes]":
        memory = (f"memory-backend-file,id=memory,size={self._megabytes}M,"
                  f"mem-path={self._memory},{sharing}")
        self._qemu = subprocess.Popen([*self._command, "-object", memory, *options],
                                      stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.is_on = True
        self._ask_qemu("qmp_capabilities")
        return self._qemu

    def _migrate(self, command: str, uri: str) -> None:
        """Moves only the state of the devices. The memory stays in its file, which a resumed
        machine maps copy-on-write."""
        self._ask_qemu("migrate-set-capabilities",
                       capabilities=[{"capability": "x-ignore-shared", "state": True}])
        self._ask_qemu(command, uri=uri)
        wait_for(f"qemu completes {command}",
                 lambda: self._ask_qemu("query-migrate").get("status") == "completed",
                 SLOW_SECONDS, pause=0.01)

    def _ask_qemu(self, command: str, **arguments: object) -> Any:
        assert self._qemu and self._qemu.stdin and self._qemu.stdout
        self._qemu.stdin.write(json.dumps({"execute": command, "arguments": arguments}).encode())
        self._qemu.stdin.flush()
        for line in self._qemu.stdout:
            message = json.loads(line)
            if "error" in message:
                raise Wrong(f"qemu refuses {command}: {message['error']}")
            if "return" in message:
                return message["return"]
        raise Wrong(f"qemu exits during {command}")
