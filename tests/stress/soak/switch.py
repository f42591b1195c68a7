"""The peers' network, as switch.c carries it. The clients' network has no delay."""

import fcntl
import os
import struct
import subprocess
from pathlib import Path

from support.cluster_network import ip

TUN = "/dev/net/tun"
_TUNSETIFF, _IFF_TAP, _IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
_MTU = "9000"  # fewer frames take less CPU time


def is_possible() -> bool:
    return os.access(TUN, os.R_OK | os.W_OK)


class Switch:
    def __init__(self, directory: Path) -> None:
        self._program = directory / "switch"
        subprocess.run(["cc", "-O1", Path(__file__).with_name("switch.c"), "-o", self._program],
                       check=True)
        self._ports: dict[str, int] = {}
        ip("link", "set", self.add_port("driver"), "master", "others", "up")

    def add_port(self, name: str) -> str:
        """Returns the name of a new network device."""
        device = f"others-{name}"
        self._ports[name] = os.open(TUN, os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(self._ports[name], _TUNSETIFF,
                    struct.pack("16sH22x", device.encode(), _IFF_TAP | _IFF_NO_PI))
        ip("link", "set", device, "mtu", _MTU)
        return device

    def start(self) -> None:
        files = list(self._ports.values())
        self.process = subprocess.Popen([self._program, *map(str, files)], pass_fds=files,
                                        stdin=subprocess.PIPE, bufsize=0, start_new_session=True)

    def delay(self, milliseconds: dict[str, int]) -> None:
        """Delays what these machines send. A round trip takes the sum of two delays."""
        assert self.process.stdin
        self.process.stdin.write(bytes(milliseconds.get(name, 0) for name in self._ports))
