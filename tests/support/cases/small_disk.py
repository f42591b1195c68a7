"""A member on a small file system of its own, in a private mount namespace."""

import contextlib
import errno
import os
import shutil
import subprocess

from support.cases import member_case
from support.member import MEGABYTE
from support.namespaces import enter_namespaces
from support.program import skip
from support.waiting import Wrong, wait_for


def takes_puts(member):
    with contextlib.suppress(Wrong):
        return member.put("after", "1")
    return False


def await_reserve(member):
    reserve = os.path.join(member.directory, "member", "reserve")
    wait_for("it keeps space for a start",
             lambda: os.path.exists(reserve) and os.path.getsize(reserve) == MEGABYTE)


@contextlib.contextmanager
def until_full():
    try:
        yield
    except OSError as error:
        if error.errno != errno.ENOSPC:
            raise


def take_space(member, leave):
    """Another program takes all but `leave` bytes of the member's disk. It measures again if the
    member has taken some of that space meanwhile."""
    def attempt():
        with open(os.path.join(member.directory, "others"), "ab") as file, until_full():
            if (excess := shutil.disk_usage(member.directory).free - leave) > 0:
                os.posix_fallocate(file.fileno(), file.tell(), excess)
            return True
        return False
    wait_for("another program takes the space", attempt)


def fill(member):
    """Another program takes the last block. A sync frees what the file system has set aside."""
    take_space(member, leave=4 * MEGABYTE)
    with open(os.path.join(member.directory, "others"), "ab", buffering=0) as file:
        for _ in range(3):
            subprocess.run(["sync", "--file-system", member.directory], check=True)
            with until_full():
                while file.write(b"x" * 4096):
                    pass


def give_space_back(member):
    os.remove(os.path.join(member.directory, "others"))


class SmallDiskCase(member_case.MemberCase):
    file_system = "tmpfs"

    def on_disk(self, name, megabytes, *flags):
        """A member that is not started yet. XFS needs at least 300 MB."""
        member = self.member(name, *flags)
        os.mkdir(member.directory)
        if self.file_system == "tmpfs":
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={megabytes}m", "tmpfs",
                            member.directory], check=True)
        else:
            self._mount_image(member.directory, megabytes)
        self.addCleanup(subprocess.run, ["umount", "--lazy", member.directory], check=True)
        os.chmod(member.directory, 0o700)
        return member

    def _mount_image(self, directory, megabytes):
        image, mkfs = directory + ".image", f"mkfs.{self.file_system}"
        if not shutil.which(mkfs):
            self.skipTest(f"{mkfs} is missing")
        with open(image, "wb") as file:
            file.truncate(megabytes * MEGABYTE)
        options = ["-b", "4096"] if self.file_system == "ext4" else []
        subprocess.run([mkfs, "-q", *options, image], check=True)
        if subprocess.run(["mount", "-o", "loop", image, directory], check=False).returncode != 0:
            self.skipTest(f"needs root, a loop device and a kernel with {self.file_system}")


def main():
    if not (enter_namespaces("--mount", keeps_user=True) or enter_namespaces("--mount")):
        skip("this system allows no mount namespaces")
    member_case.main(side_by_side=True)
