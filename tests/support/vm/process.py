"""A command inside a virtual machine. The machine gives each connection to SHELL_PORT a shell."""

import contextlib
import re
import shlex
import socket
import subprocess
import threading
from typing import BinaryIO

SHELL_PORT = 23
KILLED = -9  # the status of a command whose machine was killed

_STATUS = re.compile(rb"\nexit status (\d+)\n\Z")


class GuestProcess:
    """Works like subprocess.Popen. It appends both streams of `script` to `log` as they come,
    and closes `log` and `shell` at the end."""

    def __init__(self, shell: socket.socket, script: str, log: BinaryIO | None = None) -> None:
        self.returncode: int | None = None
        self.output = b""  # complete once there is a returncode
        self._script = script
        shell.sendall(f"sh -c {shlex.quote(script)} </dev/null 2>&1; "
                      "printf '\\nexit status %d\\n' $?; exit\n".encode())
        shell.settimeout(None)
        self._reader = threading.Thread(target=self._read, args=(shell, log), daemon=True)
        self._reader.start()

    def _read(self, shell: socket.socket, log: BinaryIO | None) -> None:
        output = bytearray()
        with shell, log or contextlib.nullcontext(), contextlib.suppress(OSError):
            while chunk := shell.recv(1 << 16):
                output += chunk
                if log:
                    log.write(chunk)
                    log.flush()
        status = _STATUS.search(output[-32:])
        self.output = bytes(output[:-len(status[0])] if status else output)
        self.returncode = int(status[1]) if status else KILLED

    def poll(self) -> int | None:
        return self.returncode

    def wait(self, timeout: float) -> int:
        self._reader.join(timeout)
        if self.returncode is None:
            raise subprocess.TimeoutExpired(self._script, timeout)
        return self.returncode
