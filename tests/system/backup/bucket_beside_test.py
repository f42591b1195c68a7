"""With --backup-dir beside --backup-url, a slow or full disk costs the other backup nothing."""

import os
import signal
import subprocess

from support.cases.both_backups_case import BothBackupsCase
from support.cases.bucket_case import main
from support.namespaces import enter_namespaces, is_in_namespaces
from support.waiting import wait_for

FOREVER = 10**9


class BesideTest(BothBackupsCase):
    def start_with_second_disk(self, *path):
        self.hardware.give_second_disk(self.path(*path))
        self.start()
        self.await_in(self.sources, self.live.put("k", "first"))

    def check_whole(self, sources, last):
        self.await_in(sources, last)
        for source in sources:
            self.assertEqual([(span["from"]["revision"], span.get("gap"))
                              for span in self.spans(source)], [(1, None)], source)
            self.dry_run(source, f"--revision={last - 1}")

    def check_stall(self, other):
        self.hardware.set("place_milliseconds", FOREVER)
        for value in "abc":
            last = self.live.put("k", value)
            self.await_in([other], last)
        self.hardware.set("place_milliseconds", 0)
        self.check_whole(self.sources, last)
        self.assertEqual(self.live.metric("quorate_backup_archive_gaps_total"), 0)

    def test_a_stalled_directory_leaves_no_gap(self):
        self.start_with_second_disk("backups")
        self.check_stall(other=self.url)

    def test_a_stalled_spool_leaves_no_gap(self):
        self.start_with_second_disk("a", "member", "backup-spool")
        self.check_stall(other=self.folder)

    def check_overflow(self, setting, *path, other):
        """The memory budget of an archive is 128 MiB at most."""
        self.start_with_second_disk(*path)
        self.hardware.set(setting, FOREVER)
        for _ in range(5):
            for _ in range(28):
                last = self.live.put("k", "v" * 1_000_000)
            self.await_in([other], last)
        self.live.await_line("the archive is too far behind")
        self.check_whole([other], last)

    def test_a_directory_that_drops_changes_costs_the_bucket_none(self):
        self.check_overflow("place_milliseconds", "backups", other=self.url)

    def test_a_full_spool_that_drops_changes_costs_the_directory_none(self):
        self.check_overflow("place_fails", "a", "member", "backup-spool", other=self.folder)

    def test_the_last_upload_does_not_wait_for_the_directory(self):
        self.start_with_second_disk("backups")
        self.hardware.set("place_milliseconds", FOREVER)
        last = self.live.put("k", "last")
        self.live.process.send_signal(signal.SIGTERM)
        self.await_in([self.url], last)
        self.hardware.set("place_milliseconds", 0)
        self.assertEqual(self.live.process.wait(), -signal.SIGTERM)
        self.check_whole(self.sources, last)

    def test_batches_that_wait_for_a_small_and_slow_data_disk_leave_no_gap(self):
        if not is_in_namespaces():
            self.skipTest("no mount namespace")
        os.makedirs(self.live.directory, exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=700,size=150m", "tmpfs",
                        self.live.directory], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.live.directory], check=True)
        self.start_with_second_disk("a", "member", "table.db")
        self.hardware.set("place_milliseconds", FOREVER)
        self.await_in([self.folder], self.live.put("k", "v" * 1_400_000))
        self.live.put("k", "held back")
        wait_for("the archive waits, or has a gap",
                 lambda: self.live.metric("quorate_backup_archive_age_seconds") > 2.5)
        self.hardware.set("place_milliseconds", 0)
        self.check_whole(self.sources, self.live.put("k", "last"))


if __name__ == "__main__":
    enter_namespaces("--mount")  # where that fails, the case with a mount is skipped
    main(side_by_side=True)
