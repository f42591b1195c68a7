#!/usr/bin/python3 -B
"""Backups leave the disk of the data directory to the clients. The disk is a small tmpfs in a
private mount namespace.

    bucket_disk_test.py --server PROGRAM --ctl PROGRAM
"""

import os
import pathlib
import subprocess

from bucket_case import BucketCase, hash_of, main
from member import wait_for
from support.program import enter_namespaces, skip

DISK_BYTES = 400 << 20
RESERVE_BYTES = DISK_BYTES // 4
SNAPSHOT_MEGABYTES = 20  # compressed


class DiskTest(BucketCase):
    def setUp(self):
        super().setUp()
        self.live = self.member("a")
        self.disk = pathlib.Path(self.live.directory)
        self.disk.mkdir(exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"mode=700,size={DISK_BYTES}", "tmpfs",
                        self.disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.disk], check=True)
        self.live.forms([self.live])
        self.live.start()
        for number in range(2 * SNAPSHOT_MEGABYTES):
            self.last = self.live.put(f"key{number}", os.urandom(500_000).hex())
        self.live.stop()

    def leave_free(self, megabytes):
        disk = os.statvfs(self.disk)
        with open(self.disk / "filler", "wb") as file:
            os.posix_fallocate(file.fileno(), 0,
                               disk.f_bavail * disk.f_frsize - RESERVE_BYTES - (megabytes << 20))

    def spooled_megabytes(self):
        sizes = subprocess.run(["du", "-sm", self.disk / "member" / "backup-spool"], check=False,
                               capture_output=True, text=True).stdout
        return int(sizes.split()[0])

    def test_a_waiting_snapshot_gives_up_its_space_and_goes_straight_to_the_bucket(self):
        self.proxy.fault = lambda method, _: (507, "XMinioStorageFull") if method == "PUT" else None
        self.live.start(*self.flags)
        self.live.await_line("the backup to the bucket failed")
        self.assertGreaterEqual(self.spooled_megabytes(), SNAPSHOT_MEGABYTES - 1)
        self.leave_free(5)
        wait_for("the spool is empty", lambda: self.spooled_megabytes() <= 1)
        self.proxy.fault = lambda *_: None
        self.await_uploaded(self.last)
        self.assertEqual(hash_of(self.restored(), self.last), hash_of(self.live, self.last))

    def test_a_snapshot_in_a_directory_does_not_take_the_reserve(self):
        self.leave_free(SNAPSHOT_MEGABYTES)
        self.live.start(f"--backup-dir={self.disk / 'saved'}")
        self.live.await_line("move --backup-dir to another disk")
        self.live.put("clients", "go on")


if __name__ == "__main__":
    if not enter_namespaces("--mount"):
        skip("this system allows no mount namespaces")
    main()
