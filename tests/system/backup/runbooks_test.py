"""Restore recipes that were written for etcd move and delete member/ at will."""

import fcntl
import os
import pathlib
import shutil
import subprocess

from support.cases.member_case import main
from support.cases.small_disk import await_reserve
from support.cases.snapshot_case import SnapshotCase
from support.cluster import await_silent, leader_of
from support.cluster_member import await_same_hash
from support.ctl import CTL, run_ctl
from support.namespaces import can_unshare, unshare
from support.waiting import WAIT_SECONDS, paused, wait_for


MOVED = "the data directory was moved"
SERVICE_USER = 65534


def state_of(*directories):
    """A directory's time of change also shows a file that has come and gone."""
    paths = [path for each in map(pathlib.Path, directories) for path in (each, *each.rglob("*"))]
    return {path: (path.stat().st_mtime_ns, path.is_file() and path.read_bytes()) for path in paths}


class SwapTest(SnapshotCase):
    def with_restored_copy(self, name, has_log_apart=False, flags=()):
        """A running member, and the pairs of its directories and those of an earlier state."""
        pairs = [(self.path(name, "member"), self.path(f"{name}-new", "member"))]
        logs = []
        if has_log_apart:
            logs = [self.path(f"{name}-wal"), self.path(f"{name}-new-wal")]
            pairs.append(tuple(logs))
        member = self.single("--wal-segment-bytes=1048576", *flags,
                             *(f"--wal-dir={each}" for each in logs[:1]), name=name)
        member.put("colour", "blue")
        self.save(member)
        self.restore("s.db", member, f"--data-dir={name}-new",
                     *(f"--wal-dir={each}" for each in logs[1:]))
        member.put("colour", "green")
        return member, pairs

    def test_a_server_goes_on_in_its_moved_directories(self):
        for name, has_log_apart in (("a", False), ("b", True)):
            with self.subTest(name):
                backups = (f"--backup-dir={self.path(f'{name}-backups')}", "--backup-continuous",
                           "--backup-interval=1s")
                member, pairs = self.with_restored_copy(name, has_log_apart, backups)
                for own, restored in pairs:
                    os.rename(own, own + ".old")
                    os.rename(restored, own)
                before = state_of(*(own for own, _ in pairs))
                member.await_line(MOVED)
                revision = member.put_megabytes(3)
                member.ask("kv/compaction", {"revision": revision, "physical": True})
                member.ask("maintenance/defragment", {})
                member.ask("maintenance/hashkv", {})
                self.save(member)
                self.assertEqual(self.ctl("snapshot", "get", "s.db", "colour"), b"colour\ngreen\n")
                member.await_line("made a backup", len(member.lines("made a backup")) + 1)
                member.put("colour", "red")
                self.assertEqual(member.stop(), -15)
                self.assertEqual(state_of(*(own for own, _ in pairs)), before)
                self.assertNotIn('"level":"error"', member.log())

                self.assertEqual(member.start().get("colour"), "blue")
                member.stop()
                for own, _ in pairs:
                    shutil.rmtree(own)
                    os.rename(own + ".old", own)
                self.assertEqual(member.start().get("colour"), "red")

    def check_status_warns(self, member, do, undo):
        def status():
            return self.run_ctl(f"--endpoints={member.url}", "--command-timeout=30s", "status")
        self.assertEqual(status().returncode, 0)
        subprocess.run(do, check=True)
        member.await_line(MOVED)
        done = status()
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"moved or mounted over", done.stdout)
        subprocess.run(undo, check=True)
        wait_for("the warning clears", lambda: status().returncode == 0)

    def test_status_warns_while_a_directory_is_moved(self):
        for name, moved in (("a", "a"), ("b", "b/member"), ("c", "c-wal")):
            with self.subTest(moved):
                member = self.single(f"--wal-dir={self.path(name + '-wal')}", name=name)
                own, away = self.path(moved), self.path("away")
                self.check_status_warns(member, ["mv", own, away], ["mv", away, own])

    def test_status_warns_while_the_directory_is_mounted_over(self):
        options = ["--map-root-user", "--mount"]
        if not can_unshare(*options):
            self.skipTest("this system allows no user namespaces")
        member = self.single()
        member.stop()
        member.start(through=unshare(*options))
        inside = ["nsenter", f"--target={member.process.pid}", "--user", "--mount",
                  "--preserve-credentials"]
        self.check_status_warns(member, [*inside, "mount", "-t", "tmpfs", "none", member.directory],
                                [*inside, "umount", "--lazy", member.directory])

    def test_a_backup_directory_that_moved_with_the_data_is_not_made_again(self):
        member = self.single(f"--backup-dir={self.path('a', 'backups')}", "--backup-interval=1s")
        member.await_line("made a backup")
        os.rename(member.directory, self.path("old"))
        member.await_line("does not reopen --backup-dir")
        self.assertFalse(os.path.exists(member.directory))
        count = len(member.lines("made a backup"))
        os.rename(self.path("old"), member.directory)
        member.await_line("made a backup", count + 1)

    def test_a_snapshot_from_the_leader_goes_into_the_moved_directory(self):
        members = self.cluster("abc", "--snapshot-catchup-entries=10")
        leader = leader_of(members)
        away, other = (each for each in members if each is not leader)
        away.stop()
        leader.put_many((f"k{number % 50}", str(number)) for number in range(2500))
        await_silent(leader, away)
        shutil.copytree(away.directory, self.path("copy"))
        with paused(leader.process), paused(other.process):
            away.spawn()
            away.await_line("serving peer traffic", 2)
            os.rename(away.directory, self.path("old"))
            os.rename(self.path("copy"), away.directory)
            before = state_of(away.directory)
        away.await_line("applied snapshot")
        away.await_ready()
        await_same_hash(members)
        away.stop()
        self.assertEqual(state_of(away.directory), before)
        self.assertEqual(os.listdir(self.path("old")), ["member"])
        self.assertEqual(self.ctl("snapshot", "get", "old", "k49"), b"k49\n2499\n")

    def test_a_server_exits_if_its_files_are_deleted_or_replaced(self):
        def delete(own, restored):
            shutil.rmtree(own)
            os.rename(restored, own)

        def replace_content(own, restored):
            os.mkdir(own + ".old")
            for source, target in ((own, own + ".old"), (restored, own)):
                for name in os.listdir(source):
                    os.rename(os.path.join(source, name), os.path.join(target, name))

        for name, swap, has_log_apart in (("a", delete, False), ("b", replace_content, False),
                                          ("c", replace_content, True)):
            with self.subTest(name):
                member, pairs = self.with_restored_copy(name, has_log_apart)
                with paused(member.process):
                    for pair in pairs:
                        swap(*pair)
                    before = state_of(*(own for own, _ in pairs))
                self.assertNotEqual(member.process.wait(WAIT_SECONDS), 0)
                self.assertIn("was deleted or replaced while the server was running", member.log())
                self.assertEqual(state_of(*(own for own, _ in pairs)), before)
                self.assertNotIn("LOCK", os.listdir(member.directory))
                self.assertEqual(member.start().get("colour"), "blue")


class LockTest(SnapshotCase):
    def test_only_member_is_left_after_a_stop_a_refusal_or_a_command(self):
        member = self.single()
        member.kill()
        member.start()
        # Earlier releases look at nothing else before they change the files.
        with open(self.path("a", "LOCK"), "rb") as lock:
            self.assertRaises(BlockingIOError, fcntl.flock, lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        member.stop()
        self.assertEqual(os.listdir(member.directory), ["member"])
        self.assertEqual(defragment(member).returncode, 0)
        self.assertEqual(os.listdir(member.directory), ["member"])
        self.write("a/member/table.db", b"x" * 8192)
        self.refusal(member)
        self.assertEqual(os.listdir(member.directory), ["member"])

    def test_a_signal_during_the_start_leaves_no_lock(self):
        member = self.member("a", "--bootstrap-expect=2")
        member.advertises(member.peer_url)
        member.spawn(f"--join={member.peer_url},{self.member('b').peer_url}")
        member.await_line("waiting for the other machines")
        self.assertIn("LOCK", os.listdir(member.directory))
        self.assertEqual(member.stop(), -15)
        self.assertEqual(os.listdir(member.directory), ["member"])

    def test_readers_and_writers_exclude_each_other_without_the_outer_lock(self):
        member = self.single()
        os.remove(self.path("a", "LOCK"))
        self.assertIn("running server", self.refused("snapshot", "status", "a"))
        member.stop()
        with open(self.path("a", "member", "wal", "LOCK"), "rb") as reader:
            fcntl.flock(reader, fcntl.LOCK_SH)
            self.assertIn("is locked", self.refusal(member))
            self.assertIn("is locked", defragment(member).stderr)

    def test_a_cleaner_of_empty_files_finds_none(self):
        member = self.single()
        member.kill()
        for lock in ("a/LOCK", "a/member/wal/LOCK"):
            self.write(lock, b"")  # as earlier releases leave them
        member.start().put("colour", "blue")
        member.ask("maintenance/defragment", {})
        wait_for("table.db-wal is truncated", lambda: os.path.getsize(member.backend + "-wal") < 32)
        await_reserve(member)  # it is empty for a moment, and harmless to delete then
        cleaner = ["find", member.directory, "-empty", "-print", "-delete"]
        self.assertEqual(subprocess.check_output(cleaner), b"")
        member.put("colour", "green")
        member.kill()
        self.assertEqual(member.start().get("colour"), "green")

    def run_as_root_for_a_service(self):
        """The running member's directory belongs to SERVICE_USER."""
        member = self.single("--wal-segment-bytes=1048576")
        member.stop()
        if subprocess.run(["chown", "-R", str(SERVICE_USER), self.directory],
                          check=False).returncode != 0:
            self.skipTest("needs root")
        member.use(shutil.copy(self.program, self.directory))  # the user may not reach the build
        member.start().put("colour", "blue")
        return member

    def test_a_killed_run_as_root_leaves_its_files_to_the_service(self):
        member = self.run_as_root_for_a_service()
        member.put_megabytes(3)
        member.kill()
        self.assertEqual([path for path in pathlib.Path(member.directory).rglob("*")
                          if path.stat().st_uid != SERVICE_USER and path.stat().st_size], [])
        self.assertEqual(member.start(user=SERVICE_USER).get("colour"), "blue")

    def test_a_lock_that_belongs_to_root_is_replaced_once_its_server_is_gone(self):
        member = self.run_as_root_for_a_service()
        os.chown(self.path("a", "LOCK"), 0, 0)  # as in release 0.4.0
        second = self.member("b")
        second.directory, second.program = member.directory, member.program
        second.spawn(user=SERVICE_USER)
        self.assertEqual(second.process.wait(WAIT_SECONDS), 1)
        self.assertIn("is locked", second.log())
        self.assertEqual(os.stat(self.path("a", "LOCK")).st_uid, 0)
        member.kill()
        self.assertEqual(member.start(user=SERVICE_USER).get("colour"), "blue")


def defragment(member):
    return run_ctl("defrag", f"--data-dir={member.directory}", program="etcdutl", executable=CTL)


if __name__ == "__main__":
    main(side_by_side=True)
