"""The overload test with real limits: each member runs in a cgroup of a virtual machine.

The kernel counts the socket buffers too, and kills a member that exceeds its limit.
"""

import shlex
import sys
import tempfile
import time
from pathlib import Path

from stress.overload.members import DESCRIPTORS_MIN, allow_descriptors
from stress.overload.run import parse_arguments, run_seeds
from support.server import Server
from support.vm.image import Image, require_tools
from support.vm.machine import SLOW_SECONDS, Machine
from support.vm.network import GUEST, enter_network
from support.waiting import Wrong

SAMPLE_SECONDS = 3  # a command in the machine is slow


class GuestMember(Server):
    host = GUEST

    def __init__(self, machine: Machine, directory: Path, name: str, limit: int | None) -> None:
        super().__init__("quorate", directory, name)
        self.directory = f"/data/{name}"
        self._machine, self._limit = machine, limit
        self._cgroup = f"/sys/fs/cgroup/{name}-{self.port}"
        self._sampled, self._bytes = 0.0, 0

    def spawn(self) -> None:
        self._machine.run(f"rm -rf {self.directory}; mkdir {self._cgroup}; "
                          f"echo {self._limit or 'max'} >{self._cgroup}/memory.max")
        self.process = self._machine.spawn(
            f"echo $$ >{self._cgroup}/cgroup.procs && ulimit -n {DESCRIPTORS_MIN} && "
            f"exec {shlex.join(self.command())}", open(self.log_file, "ab"))

    def kill(self) -> None:
        if self.process is not None:
            self._machine.run(f"echo 1 >{self._cgroup}/cgroup.kill")
            self.process.wait(SLOW_SECONDS)

    def check_alive(self) -> None:
        if self.process.poll() is not None and self._counts("memory.events")["oom_kill"]:
            raise Wrong(f"the kernel kills {self.name}: out of memory")
        super().check_alive()

    def memory(self) -> int:
        self.check_alive()
        if time.monotonic() > self._sampled + SAMPLE_SECONDS:
            counts = self._counts("memory.stat")
            self._sampled, self._bytes = time.monotonic(), counts["anon"] + counts["sock"]
        return self._bytes

    def _counts(self, file: str) -> dict[str, int]:
        lines = self._machine.run(f"cat {self._cgroup}/{file}").decode().splitlines()
        return {name: int(count) for name, count in map(str.split, lines)}


def main() -> int:
    options = parse_arguments()
    require_tools()
    allow_descriptors()
    enter_network()
    with tempfile.TemporaryDirectory(prefix="quorate-overload-") as name:
        image = Image(Path(name))
        image.add_program(options.server, "quorate")
        image.build(root_megabytes=4096)
        with Machine(image, Path(name), cpus=2, megabytes=3072) as machine:
            machine.boot()
            machine.run("mount -o remount,rw /; mount -t cgroup2 none /sys/fs/cgroup; "
                        "echo +memory >/sys/fs/cgroup/cgroup.subtree_control")
            return int(run_seeds(options, lambda plan, directory: [
                GuestMember(machine, directory, each, plan.memory_bytes) for each in "abc"]))


if __name__ == "__main__":
    sys.exit(main())
