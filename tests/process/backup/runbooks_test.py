#!/usr/bin/python3 -B
"""Restore recipes that were written for etcd move and delete member/ at will."""

import fcntl
import os
import subprocess

from member_case import main
from snapshot_case import CTL, SnapshotCase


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


def defragment(member):
    return subprocess.run(["etcdutl", "defrag", f"--data-dir={member.directory}"], executable=CTL,
                          capture_output=True, text=True, check=False)


if __name__ == "__main__":
    main(side_by_side=True)
