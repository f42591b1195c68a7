"""Members that see a memory limit. Nothing enforces it, so the test compares their memory to it."""

import resource
import shlex
import signal
import subprocess
from pathlib import Path

from support.namespaces import enter_namespaces, unshare
from support.program import skip
from support.server import Server

DESCRIPTORS_MIN = 12_000
# The kernel's TCP memory is shared with other tests. Each paused client could take 4 MiB of it.
SEND_BUFFER_BYTES = 256 << 10


def _cgroup_mounts() -> list[str]:
    lines = Path("/proc/self/mountinfo").read_text().splitlines()
    return [line.split()[4] for line in lines if " - cgroup" in line]


def allow_descriptors() -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    if most < DESCRIPTORS_MIN:
        skip(f"needs {DESCRIPTORS_MIN} file descriptors")
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def isolate() -> None:
    """The test gets a network of its own, and no child outlives it."""
    allow_descriptors()
    if not _cgroup_mounts():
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
        """Covers the cgroups with plain files, in a mount namespace of the member's own."""
        script = "".join(f"mount -t tmpfs none {point}; echo {self._limit or 'max'} | "
                         f"tee {point}/memory.max >{point}/memory.limit_in_bytes; "
                         for point in map(shlex.quote, _cgroup_mounts()))
        return [*unshare("--mount", script=script + 'exec "$@"'), *super().command()]
