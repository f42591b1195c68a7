"""--backup-dir on a mounted cloud drive, which uploads a file only after it is closed."""

import os
import re
import subprocess
from pathlib import Path

from support.cases.member_case import MemberCase, main
from support.ctl import run_ctl
from support.slow_disk import is_strace_allowed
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

    def test_the_check_of_an_idle_member_does_not_grow_with_the_archive(self):
        if not is_strace_allowed():
            self.skipTest("needs strace")
        self.mount()
        member = self.single(f"--backup-dir={self.path('drive')}", "--backup-continuous")
        member.await_line("made a backup")
        for number in range(8):  # each start begins a file
            member.put("colour", str(number))
            member.stop()
            member.start()
        files = sorted(Path(self.path("drive")).glob("archive-*/*.changes"))
        self.assertGreaterEqual(len(files), 8)
        thread = wait_for("the thread runs", lambda: next(
            (each.parent.name for each in Path(f"/proc/{member.process.pid}/task").glob("*/comm")
             if each.read_text().strip().endswith("backup")), None))
        trace = Path(self.path("trace"))
        trace.touch()
        tracer = subprocess.Popen(["strace", "-q", "-o", trace, "-p", thread])
        self.addCleanup(tracer.wait)
        self.addCleanup(tracer.terminate)
        # Each check begins with statfs. The first check after a start lists the archive.
        wait_for("a later check is over", lambda: trace.read_text().count("statfs(") >= 3,
                 seconds=120, pause=0.3)
        check = trace.read_text().split("statfs(")[-2]
        self.assertIn(len(set(re.findall(r"\d+\.changes", check))), range(1, 5), check)
        self.assertNotIn("getdents", check)
        self.assertNotIn('"level":"error"', member.log())
        for file in files[:-1]:
            file.unlink()
        member.await_line("lacks changes after the newest snapshot")


if __name__ == "__main__":
    main(side_by_side=True)
