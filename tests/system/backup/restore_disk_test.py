"""A restore onto a disk that is too small reports that and leaves no files. An empty file system
can be the data directory itself. Each disk is a small tmpfs in a private mount namespace."""

import os
import subprocess
import sys
import tempfile

from support.ctl import ctl_output, run_ctl
from support.member import MEGABYTE, Member
from support.namespaces import enter_namespaces
from support.program import arguments, skip
from support.waiting import Wrong


def save_snapshot(options, directory):
    """Saves a snapshot of about 20 MB, and returns its path."""
    with Member(options.server, directory) as member:
        for number in range(20):
            member.put(f"k{number}", "v" * MEGABYTE)
        file = os.path.join(directory, "snapshot.db")
        ctl_output(f"--endpoints=127.0.0.1:{member.port}", "snapshot", "save", file)
        return file


def restore(file, place):
    return run_ctl("snapshot", "restore", file, f"--data-dir={place}")


def check(options, directory):
    file = save_snapshot(options, directory)
    disk = os.path.join(directory, "disk")
    os.mkdir(disk)
    for megabytes in (10, 100):
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"mode=700,size={megabytes}m", "tmpfs",
                        disk], check=True)
        for place in (os.path.join(disk, "new"), disk):
            result = restore(file, place)
            if megabytes == 10 and (result.returncode != 1 or os.listdir(disk)
                                    or "disk is full" not in result.stderr):
                raise Wrong(f"on a full disk: {result}, and it leaves {os.listdir(disk)}")
            if megabytes == 100 and result.returncode != 0:
                raise Wrong(f"into {place}: {result.stderr}")
            subprocess.run(["find", disk, "-mindepth", "1", "-delete"], check=True)
        subprocess.run(["umount", disk], check=True)


def main():
    options = arguments("ctl")
    if not enter_namespaces("--mount"):
        skip("this system allows no mount namespaces")
    with tempfile.TemporaryDirectory() as directory:
        check(options, directory)
    return 0


if __name__ == "__main__":
    sys.exit(main())
