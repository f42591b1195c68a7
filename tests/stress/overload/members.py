"""Members that see a memory limit. Nothing enforces it, so the test compares their memory to it."""

import resource
import signal
import subprocess
from pathlib import Path

from support.namespaces import cgroup_mounts, enter_namespaces, showing_memory_limit
from support.program import skip
from support.server import Server

DESCRIPTORS_MIN = 12_000
# The kernel's TCP memory is shared with other tests. Each paused client could take 4 MiB of it.
SEND_BUFFER_BYTES = 256 << 10


def allow_descriptors() -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    if most < DESCRIPTORS_MIN:
        skip(f"needs {DESCRIPTORS_MIN} file descriptors")
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def isolate() -> None:
    """The test gets a network of its own, and no child outlives it."""
    allow_descriptors()
    if not cgroup_mounts():
        skip("needs a mounted cgroup file system")
    if not enter_namespaces("--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
                            probe=("ip", "link", "set", "lo", "up")):
        skip("needs iproute2, and networks in namespaces")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    Path("/proc/sys/net/ipv4/tcp_wmem").write_text(f"4096 16384 {SEND_BUFFER_BYTES}")


class LimitedMember(Server):
    def __init__(self, program: str, directory: Path, name: str, limit: int | None) -> None:
        super().__init__(program, directory, name)
        self._limit = limit

    def command(self) -> list[str]:
        return [*showing_memory_limit(self._limit), *super().command()]
