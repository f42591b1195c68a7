"""The server and `snapshot status` notice what others do to the files of a backup directory."""

import glob
import os
import pathlib
import shutil
import signal
import subprocess

from archive_test import ArchiveCase, main_in_namespace
from support.cases.member_case import lines_of, stop
from support.cluster import leader_of
from support.ctl import endpoints, run_ctl
from support.namespaces import is_in_namespaces
from support.waiting import wait_for


class FilesCase(ArchiveCase):
    def segments(self):
        return sorted(glob.glob(f"{self.folder}/archive-*/*.changes"))

    def with_segments(self, colours):
        """A stopped member. Each colour was put in a start, and so in a segment, of its own."""
        (live,) = self.archiving("a")
        for colour in colours:
            if live.process.poll() is not None:
                live.start()
            self.await_archived(live.put("colour", colour))
            stop(live)
        return live


class ChangedDirectoryTest(FilesCase):
    def mount(self, source):
        if not is_in_namespaces():
            self.skipTest("no mount namespace")
        for path in (source, self.folder):
            os.makedirs(path, exist_ok=True)
        subprocess.run(["mount", "--bind", source, self.folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.folder], capture_output=True)

    def unmount(self):
        subprocess.run(["umount", "--lazy", self.folder], check=True)

    def status(self, live):
        return run_ctl(endpoints(live), "status", "--command-timeout=60s")

    def recovers_from(self, change, live):
        """The server counts the change, and its backups then lead to the present again."""
        made = live.log().count("made a backup")
        change()
        live.put("colour", "green")
        wait_for("a failure is counted", lambda: live.metric("quorate_backup_failures_total") > 0)
        live.await_line("made a backup", made + 1)
        self.await_archived(live.put("colour", "red"))
        wait_for("the archive is young",
                 lambda: live.metric("quorate_backup_archive_age_seconds") < 30)
        self.assertEqual(live.metric("quorate_backup_archive_gaps_total"), 1)
        self.assertEqual(self.restored().get("colour"), "red")

    def test_a_disk_that_is_mounted_late_keeps_its_files(self):
        self.mount(self.path("real"))
        live = self.with_segments(["black", "white"])
        # Retention may delete a segment from before the first snapshot.
        before = {path: path.read_bytes() for path in map(pathlib.Path, self.segments())
                  if b"colour" in path.read_bytes()}
        self.unmount()
        live.start("--backup-interval=2s", "--backup-keep=1000")
        live.await_line("made a backup", 2)
        self.await_archived(live.put("colour", "blue"))
        self.recovers_from(lambda: self.mount(self.path("real")), live)
        self.assertEqual({path: path.read_bytes() for path in before}, before)
        self.assertEqual(self.restored("--revision=2").get("colour"), "black")
        self.assertEqual(self.status(live).returncode, 0)

    def test_status_warns_until_an_unmounted_disk_is_back(self):
        self.mount(self.path("real"))
        (live,) = self.archiving("a")
        self.await_archived(live.put("colour", "blue"))
        self.recovers_from(self.unmount, live)
        said = self.status(live)
        self.assertEqual(said.returncode, 1)
        self.assertIn("earlier snapshots are missing", " ".join(said.stdout.split()))
        self.mount(self.path("real"))
        live.await_line("made a backup", 3)
        wait_for("all is well", lambda: self.status(live).returncode == 0)

    def test_status_warns_of_a_start_without_the_disk(self):
        self.mount(self.path("real"))
        live = self.with_segments(["black"])
        self.unmount()
        live.start()
        live.await_line("is its disk mounted?")
        self.assertIn("earlier snapshots are missing", " ".join(self.status(live).stdout.split()))

    def test_a_truncated_segment_is_followed_by_a_snapshot(self):
        (live,) = self.archiving("a")
        self.await_archived(live.put("colour", "blue"))
        self.recovers_from(lambda: os.truncate(self.segments()[-1], 30), live)

    def test_nothing_says_that_all_is_well_while_the_directory_is_unusable(self):
        (live,) = self.archiving("a")
        self.await_archived(live.put("colour", "blue"))
        os.symlink(self.path("moved"), self.path("way back"))
        live.process.send_signal(signal.SIGSTOP)
        os.rename(self.folder, self.path("moved"))
        pathlib.Path(self.folder).touch()
        live.process.send_signal(signal.SIGCONT)
        wait_for("no backup is claimed",
                 lambda: live.metric("quorate_backup_last_success_timestamp_seconds") == 0)
        self.assertGreater(live.metric("quorate_backup_archive_age_seconds"), 30)
        self.assertEqual(self.status(live).returncode, 1)
        os.rename(self.path("way back"), self.folder)
        wait_for("all is well", lambda: self.status(live).returncode == 0)

    def test_a_server_without_an_archive_notices_a_renamed_directory(self):
        live = self.single(f"--backup-dir={self.folder}")
        live.await_line("made a backup")
        os.rename(self.folder, self.path("moved"))
        live.await_line("made a backup", 2)
        self.assertEqual(len(glob.glob(f"{self.folder}/*.db")), 1)
        self.assertEqual(self.status(live).returncode, 1)

    def test_an_earlier_copy_that_ran_without_backups_begins_a_history(self):
        live = self.with_segments(["blue"])
        shutil.copytree(live.directory, self.path("copy"))
        live.start()
        self.await_archived(live.put("colour", "abandoned"))
        stop(live)
        shutil.rmtree(live.directory)
        os.rename(self.path("copy"), live.directory)
        live.start("--backup-dir=", "--backup-continuous=false")
        for _ in range(10):
            live.put("colour", "green")
        stop(live)
        live.start()
        live.await_line("opened the backup directory", 3)
        first, second, third = (line["history"]
                                for line in lines_of(live, "opened the backup directory"))
        self.assertEqual(first, second)
        self.assertNotEqual(second, third)
        live.await_line("made a backup", 2)
        self.assertIn("different histories", self.refused("--revision=3"))


class CopyTest(FilesCase):
    def check(self, status):
        done = run_ctl("snapshot", "status", self.folder)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_status_fails_for_a_corrupt_segment_that_a_snapshot_follows(self):
        live = self.with_segments(["black", "white"])
        live.start("--backup-interval=1s", "--backup-keep=1000")
        live.await_line("made a backup", 2)
        stop(live)
        self.check(0)
        path, = (path for path in map(pathlib.Path, self.segments())
                 if b"black" in path.read_bytes())
        sound = path.read_bytes()
        for corrupted in (sound.replace(b"black", b"block"), sound[:sound.index(b"black")], b""):
            path.write_bytes(corrupted)
            self.assertIn(f"{path} cannot be read", self.check(1))

    def test_a_copy_without_the_archive_gets_a_warning(self):
        self.with_segments(["blue"])
        shutil.rmtree(os.path.dirname(self.segments()[0]))
        self.assertIn("only the snapshots can be restored", self.check(0))
        _, done = self.try_restore()
        self.assertEqual(done.returncode, 0)
        self.assertIn("only the snapshots can be restored", done.stderr)
        self.assertIn("only the snapshots can be restored", self.refused("--revision=2"))

    def test_an_archive_without_a_snapshot_is_a_fault_only_while_it_may_be_newer(self):
        stays, *others = self.archiving("abc")
        self.await_archived(stays.put("colour", "blue"))
        stop(stays)
        wait_for("there is a leader", lambda: leader_of(others))
        self.await_archived(others[0].put("colour", "green"), "b")
        for member in others:
            stop(member)
        for path in glob.glob(f"{self.folder}/[bc]-*.db"):
            os.remove(path)
        self.assertIn("no snapshot belongs to this archive", self.check(1))
        self.assertIn("may be newer", self.refused())

        others[1].spawn("--backup-dir=", "--backup-continuous=false")
        stays.start()
        self.await_archived(stays.put("colour", "red"))
        self.assertEqual(self.check(0).count("no snapshot belongs to this archive"), 2)
        self.assertEqual(self.restored().get("colour"), "red")

    def test_a_leftover_of_rsync_is_a_fault_only_until_its_file_is_complete(self):
        self.with_segments(["blue"])
        last = pathlib.Path(self.segments()[-1])
        leftover = last.rename(last.with_name(f".{last.name}.Ab3xYz"))
        self.assertIn("run the copy again", self.check(1))
        self.assertIn("run the copy again", self.refused())
        shutil.copy(leftover, last)
        pathlib.Path(self.folder, ".a-20260102T150405Z.db.Ab3xYz").write_bytes(b"half")
        shutil.copy(last, f"{last}.4fa3bc12.partial")
        self.assertEqual(self.check(0).count("leftover of an interrupted copy"), 3)
        self.assertEqual(self.restored().get("colour"), "blue")


if __name__ == "__main__":
    main_in_namespace()
