"""Plays a container engine with namespaces and chroot, for the programs of the build. Needs root.

As with Docker, each run has a new root directory, VOLUME makes a new anonymous volume, and an empty
named volume is filled from its mount point in the image.
"""

import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field, replace
from pathlib import Path

from support.namespaces import unshare
from support.server import Server
from support.waiting import WAIT_SECONDS, wait_for

PACKAGING = Path(__file__).resolve().parents[3] / "scripts/packaging"
sys.path.append(str(PACKAGING))

import oci_archive  # noqa: E402


@dataclass(frozen=True)
class Image:
    program: str
    user: str = "0:0"
    working_dir: str = "/"
    variables: tuple = ()
    directories: tuple = ()  # lines like those of mount_points.txt
    volumes: tuple = ()


def our_image(program, tag="latest"):
    """The host's /usr stands in for the compat image's tools."""
    settings = oci_archive.settings_of(f"localhost/quorate:{tag}")
    lines = (PACKAGING / "mount_points.txt").read_text().splitlines()
    return Image(program, settings["User"], settings["WorkingDir"], settings["Env"],
                 [line for line in lines if not line.startswith("#")], settings["Volumes"])


@dataclass(frozen=True)
class Service:
    """A volume is NAME:PATH[:ro]. As in a compose file, ./NAME is a bind mount."""

    volumes: tuple = ()
    variables: tuple = ()
    command: tuple = ()
    overrides: dict = field(default_factory=dict)  # user, working_dir
    dropped_capabilities: tuple = ()
    entry_point: tuple = ("/server",)

    def as_user(self, user):
        return replace(self, overrides=self.overrides | {"user": user})


class Container(Server):
    """Has a network of its own. The volumes are in `folder`, and outlive the container."""

    cpus = None  # it cannot see the library for that

    def __init__(self, folder, image, service):
        self.root = Path(tempfile.mkdtemp(dir=folder))
        super().__init__(image.program, folder, self.root.name, ports=(2379, 2380))
        self.image, self.service = replace(image, **service.overrides), service
        self._make_root()
        self.mounts = [(path, path, "ro") for path in ("/usr", "/dev", "/proc")]
        self.mounts.append((image.program, "/server", "ro"))
        named = [each.split(":") for each in service.volumes]
        anonymous = [(f"{self.name}.volume", path) for path in image.volumes
                     if path not in [each[1] for each in named]]
        for volume in anonymous + named:
            self._add_volume(*volume)

    def _make_root(self):
        self.root.chmod(0o755)
        for name in ("lib", "lib64"):
            (self.root / name).symlink_to(f"usr/{name}")
        for name in ("etc", self.image.working_dir.lstrip("/")):
            (self.root / name).mkdir(parents=True, exist_ok=True)
        (self.root / "etc/hosts").write_text("127.0.0.1 localhost etcd\n")
        (self.root / "etc/nsswitch.conf").write_text("hosts: files\n")
        for mode, user, group, path in map(str.split, self.image.directories):
            (self.root / path).mkdir(parents=True, exist_ok=True)
            (self.root / path).chmod(int(mode, 8))
            os.chown(self.root / path, int(user), int(group))

    def _add_volume(self, name, path, access="rw"):
        source, point = self.root.parent / name, self.root / path.lstrip("/")
        if not source.exists():
            source.mkdir()
        if not name.startswith("./") and point.exists() and not any(source.iterdir()):
            subprocess.run(["cp", "-aT", point, source], check=True)
        self.mounts.append((str(source), path, access))

    def command(self):
        lines = [["ip", "link", "set", "lo", "up"]]
        for source, path, access in self.mounts:
            point = f"{self.root}{path}"
            if os.path.isfile(source):
                lines.append(["install", "-D", "/dev/null", point])
            lines.append(["mount", "--mkdir", "--rbind", "-o", access, source, point])
        dropping = [f"--bounding-set=-{',-'.join(self.service.dropped_capabilities)}"]
        lines.append(["exec", "setpriv", *(dropping if self.service.dropped_capabilities else []),
                      shutil.which("chroot"), f"--userspec={self.image.user}", "--groups=",
                      str(self.root), "/usr/bin/env", "-i", f"--chdir={self.image.working_dir}",
                      "GCOV_ERROR_FILE=/dev/null",  # a coverage build cannot write its counters
                      *self.image.variables, *self.service.variables,
                      *self.service.entry_point, *self.service.command])
        return unshare("--mount", "--net", script="\n".join(map(shlex.join, lines)))

    def comes_up(self):
        """Starts the server. Returns False if it exits."""
        self.spawn()
        wait_for("the server serves or exits", lambda: self.process.poll() is not None
                 or "ready to serve client requests" in self.log())
        return self.process.poll() is None

    def run(self, *words):
        """Runs a program of the host in the container's network."""
        return subprocess.run(["nsenter", f"--net=/proc/{self.process.pid}/ns/net", *words],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=WAIT_SECONDS, check=False)
