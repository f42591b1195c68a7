"""What a virtual machine boots from: Debian's kernel, an initrd, and a root disk with busybox."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path

from support.program import skip
from support.vm.network import GUEST, HOST
from support.vm.process import SHELL_PORT

# need_virtual_machine in scripts/setup.sh unpacks the kernel and busybox here.
PACKAGES = Path(__file__).resolve().parents[3] / "build" / "vm"
READY = "the machine is ready"  # on the console
# Go's garbage collector and its signals are slow under emulation.
GO_SETTINGS = "GOGC=400 GODEBUG=asyncpreemptoff=1"
PREPARE_FOR_CONTAINERS = f"""mount -o remount,rw,noinit_itable /
mount -t cgroup2 none /sys/fs/cgroup
mkdir /dev/pts && mount -t devpts none /dev/pts
mount --make-rshared /
ip route add default via {HOST}"""

_TOOLS = ("qemu-system-x86_64", "cpio", "modprobe", "mke2fs", "ip")
_MODULES = ("virtio_pci", "virtio_blk", "virtio_net", "crc32c_generic", "ext4")

_INITRD_INIT = """#!/busybox sh
set -e
for module in /modules/*; do /busybox insmod $module || true; done
/busybox mount -t devtmpfs dev /dev
/busybox mount -t ext4 -o ro /dev/vda /root
exec /busybox switch_root /root /init
"""

_INIT = f"""#!/bin/sh
set -e
export PATH=/usr/bin:/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
mount -t tmpfs run /run
mount -t tmpfs tmp /tmp
head -c 1 /dev/random >/dev/null  # gathers entropy now, and not after each resume
ip link set lo up
ip address add {GUEST}/24 dev eth0
ip link set eth0 up
nc -ll -p {SHELL_PORT} -e sh &
until netstat -ltn | grep -q ':{SHELL_PORT} '; do sleep 0.1; done
echo {READY}
wait
"""


def require_tools(*more: str) -> None:
    """Skips the test unless it can build and run a machine."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    missing = [tool for tool in (*_TOOLS, *more) if not shutil.which(tool)]
    if not PACKAGES.is_dir():
        missing.append(f"a kernel in {PACKAGES}")
    if missing:
        skip(f"needs {', '.join(missing)}; see need_virtual_machine in scripts/setup.sh")


def libraries_of(program: str | Path) -> list[str]:
    # ldd fails for a static program.
    needed = subprocess.run(["ldd", program], capture_output=True, text=True, check=False)
    return re.findall(r"(/\S+) \(0x", needed.stdout)


def _output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def _write_script(path: Path, text: str) -> None:
    path.write_text(text)
    path.chmod(0o755)


class Image:
    """Fill `tree`, then call build(). The kernel loads `modules` at its start."""

    def __init__(self, directory: Path, modules: Iterable[str] = ()) -> None:
        self.kernel = next(PACKAGES.glob("boot/vmlinuz-*"))
        self.initrd = directory / "initrd"
        self.root_disk = directory / "root.img"
        self.tree = directory / "root"
        self._modules = [*_MODULES, *modules]
        self._busybox = next(PACKAGES.glob("**/bin/busybox"))
        for folder in ("bin", "dev", "etc", "proc", "run", "sys", "tmp"):
            (self.tree / folder).mkdir(parents=True)
        self.add_file(self._busybox, "/bin/busybox")
        for applet in set(_output(self._busybox, "--list").split()) - {"busybox"}:
            (self.tree / "bin" / applet).symlink_to("busybox")
        (self.tree / "etc/hosts").write_text("127.0.0.1 localhost\n")
        (self.tree / "etc/passwd").write_text("root:x:0:0::/:/bin/sh\n")
        _write_script(self.tree / "init", _INIT)

    def add_file(self, source: str | Path, path: str) -> None:
        target = self.tree / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)

    def add_program(self, source: str | Path, name: str) -> None:
        """Adds /usr/bin/NAME and its shared libraries."""
        self.add_file(source, f"/usr/bin/{name}")
        for library in libraries_of(source):
            self.add_file(library, library)

    def build(self, root_megabytes: int = 512) -> None:
        """The machine mounts the root disk read-only, until a test remounts it."""
        _output("mke2fs", "-q", "-t", "ext4", "-d", self.tree, self.root_disk, f"{root_megabytes}M")
        shutil.rmtree(self.tree)
        self._build_initrd(self.initrd.with_suffix(".tree"))

    def _build_initrd(self, tree: Path) -> None:
        for folder in ("dev", "modules", "root"):
            (tree / folder).mkdir(parents=True)
        shutil.copy(self._busybox, tree)
        _write_script(tree / "init", _INITRD_INIT)
        plan = _output("modprobe", "--dirname", PACKAGES, "--show-depends", "--all",
                       "--set-version", self.kernel.name.removeprefix("vmlinuz-"), *self._modules)
        for order, module in enumerate(dict.fromkeys(re.findall(r"^insmod (\S+)", plan, re.M))):
            shutil.copy(module, tree / "modules" / f"{order:03}-{Path(module).name}")
        names = "\n".join(str(path.relative_to(tree)) for path in sorted(tree.rglob("*")))
        with self.initrd.open("wb") as initrd:
            subprocess.run(["cpio", "--quiet", "--create", "--format=newc"], cwd=tree, check=True,
                           input=names.encode(), stdout=initrd)
        shutil.rmtree(tree)
