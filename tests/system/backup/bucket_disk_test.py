"""Backups leave the disk of the data directory to the clients. The disk is a small tmpfs in a
private mount namespace."""

import os
import pathlib
import subprocess

from support.cases.bucket_case import BucketCase, hash_of, main
from support.namespaces import enter_namespaces
from support.program import skip
from support.waiting import wait_for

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
        excess = disk.f_bavail * disk.f_frsize - RESERVE_BYTES - (megabytes << 20)
        if excess > 0:
            with open(self.disk / "filler", "ab") as file:
                os.posix_fallocate(file.fileno(), file.tell(), excess)

    def fill_until(self, what, megabytes, condition):
        """The server may free space meanwhile, such as old WAL segments."""
        wait_for(what, lambda: self.leave_free(megabytes) or condition())

    def spooled_megabytes(self):
        sizes = subprocess.run(["du", "-sm", self.disk / "member" / "backup-spool"], check=False,
                               capture_output=True, text=True).stdout
        return int(sizes.split()[0])

    def test_a_waiting_snapshot_gives_up_its_space_and_goes_straight_to_the_bucket(self):
        self.proxy.fault = lambda method, _: (507, "XMinioStorageFull") if method == "PUT" else None
        self.live.start(*self.flags)
        self.live.await_line("the backup to the bucket failed")
        self.assertGreaterEqual(self.spooled_megabytes(), SNAPSHOT_MEGABYTES - 1)
        self.fill_until("the spool is empty", 5, lambda: self.spooled_megabytes() <= 1)
        self.proxy.fault = lambda *_: None
        self.await_uploaded(self.last)
        self.assertEqual(hash_of(self.restored(), self.last), hash_of(self.live, self.last))

    def test_a_snapshot_in_a_directory_stops_at_the_reserve(self):
        self.live.start(f"--backup-dir={self.disk / 'saved'}", "--backup-interval=1s")
        self.live.await_line("made a backup")
        self.fill_until("a backup is refused", SNAPSHOT_MEGABYTES,
                        lambda: "move --backup-dir to another disk" in self.live.log())


if __name__ == "__main__":
    if not enter_namespaces("--mount"):
        skip("this system allows no mount namespaces")
    main()
