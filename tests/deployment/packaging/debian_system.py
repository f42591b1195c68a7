"""A separate Debian 12 in a directory, which boots as a container with systemd."""

import os
import shutil
import subprocess
import time
from pathlib import Path

WAIT_SECONDS = 60
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LC_ALL": "C.UTF-8",
               "DEBIAN_FRONTEND": "noninteractive", "APT_CONFIG": "/root/apt.conf"}
NEEDS = ("debootstrap", "systemd-nspawn", "nsenter")


class CommandFailed(Exception):
    """A command line and what it printed."""


def make_debian(root, packages):
    """Installs Debian into `root`, from the mirror that this machine uses."""
    site = subprocess.run(["apt-get", "indextargets", "--format", "$(SITE)",
                           "Created-By: Packages"], capture_output=True, text=True, check=True)
    included = ",".join(("dbus", "systemd-sysv", *packages))
    subprocess.run(["debootstrap", "--variant=minbase", "--include=" + included, "bookworm", root,
                    site.stdout.split()[0]], check=True, stdout=subprocess.DEVNULL)
    (root / "root/apt.conf").write_text(
        'APT::Get::Assume-Yes "true";\nAPT::Install-Recommends "false";\n'
        'APT::Keep-Downloaded-Packages "true";\nDpkg::Use-Pty "false";\n'
        'Binary::apt::APT::Keep-Downloaded-Packages "true";\n'
        'DPkg::Options:: "--force-unsafe-io";\n')
    shutil.copy("/etc/resolv.conf", root / "etc/resolv.conf")
    # Debian's installer writes this one; debootstrap does not.
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n::1 localhost\n")


class DebianSystem:
    def __init__(self, root):
        self.root = root
        self._container = None

    def boot(self):
        """Boots with only a private loopback interface, so all ports are free."""
        command = ["systemd-nspawn", "--boot", "--private-network", "--directory", self.root]
        if not os.path.exists("/run/systemd/system"):  # no systemd to register with
            command += ["--register=no", "--keep-unit"]
        self._container = subprocess.Popen(command, stdin=subprocess.DEVNULL,
                                           stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        deadline = time.monotonic() + WAIT_SECONDS
        while True:
            try:
                return self.run("systemctl is-system-running --wait | grep -E 'running|degraded'")
            except CommandFailed:
                if self._container.poll() is not None or time.monotonic() > deadline:
                    raise
                time.sleep(0.1)

    def shut_down(self):
        if not self._container:
            return
        self._container.terminate()  # systemd-nspawn powers off on SIGTERM
        self._container.wait()
        self._container = None

    def _first_process(self):
        """Returns the id of the container's first process, or None if it has not started yet."""
        container = self._container.pid
        children = Path(f"/proc/{container}/task/{container}/children").read_text().split()
        return children[0] if children else None

    def run(self, command):
        """Runs a command line as root and returns its output."""
        enter = ["chroot", self.root]
        if self._container:
            enter = ["nsenter", "--all", "--target", self._first_process() or "-"]
        done = subprocess.run([*enter, "bash", "-c", "cd /root; " + command], env=ENVIRONMENT,
                              text=True, check=False, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode != 0:
            raise CommandFailed(f"{command}\n{done.stdout}")
        return done.stdout
