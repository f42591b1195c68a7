"""--backup-dir on a mounted cloud drive, which uploads a file only after it is closed."""

import os
import subprocess
from pathlib import Path

from support.cases.member_case import MemberCase, main
from support.ctl import run_ctl
from support.waiting import wait_for

RCLONE = os.path.join(os.environ.get("QUORATE_RCLONE", ""), "rclone")


class CloudDriveTest(MemberCase):
    def mount(self):
        """The folder `cloud` stands for the remote side of the mount `drive`."""
        if not os.access(RCLONE, os.X_OK) or not os.access("/dev/fuse", os.R_OK | os.W_OK):
            self.skipTest("needs rclone and /dev/fuse")
        for name in ("cloud", "drive"):
            os.mkdir(self.path(name))
        rclone = subprocess.Popen([RCLONE, "mount", "--config=/dev/null", "--vfs-cache-mode=writes",
                                   "--vfs-write-back=1s", f"--cache-dir={self.path('cache')}",
                                   self.path("cloud"), self.path("drive")])
        self.addCleanup(rclone.wait)
        self.addCleanup(rclone.terminate)
        wait_for("rclone has mounted the drive, or has failed",
                 lambda: os.path.ismount(self.path("drive")) or rclone.poll() is not None)
        if rclone.poll() is not None:
            self.skipTest("needs permission to mount FUSE")

    def cloud_has(self, value):
        done = run_ctl("get", "colour", "--print-value-only", "--from-file", self.path("cloud"))
        return done.stdout == value + "\n"

    def test_the_cloud_gets_each_change_while_the_server_runs(self):
        self.mount()
        member = self.single(f"--backup-dir={self.path('drive')}", "--backup-continuous")
        member.await_line("made a backup")
        for colour in ("blue", "green"):
            member.put("colour", colour)
            wait_for(f"the cloud has {colour}", lambda: self.cloud_has(colour), pause=0.3)
        member.put("colour", "red")
        wait_for("the cloud has red, although the writes never pause",
                 lambda: member.put("other", "") and self.cloud_has("red"), pause=0.3)
        self.assertNotIn('"level":"error"', member.log())

    def test_an_idle_member_keeps_its_file(self):
        self.mount()
        member = self.single(f"--backup-dir={self.path('drive')}", "--backup-continuous")
        member.await_line("made a backup")
        member.put("colour", "blue")
        wait_for("the cloud has the change", lambda: self.cloud_has("blue"), pause=0.3)
        sizes = set()

        def has_grown():
            newest = max(Path(self.path("drive")).glob("archive-*/*.changes"))
            sizes.add((newest, newest.stat().st_size))
            return sum(path == newest and size > 24 for path, size in sizes) >= 2
        wait_for("one file gets several empty blocks", has_grown, pause=0.3)


if __name__ == "__main__":
    main(side_by_side=True)
