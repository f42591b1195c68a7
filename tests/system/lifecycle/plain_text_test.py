"""Where values are on the disk, and how to be rid of old ones (docs/kubernetes.md)."""

import pathlib
import shutil

from support.cases.member_case import MemberCase, main
from support.cluster_member import await_same_hash, change_members, write_again
from support.ctl import ctl_output, endpoints

SECRET = "hunter2."


def files_with_secret(directory):
    def has_secret(path):
        try:
            return path.is_file() and SECRET.encode() in path.read_bytes()
        except FileNotFoundError:  # a segment was recycled
            return False
    return {path.name for path in pathlib.Path(directory).rglob("*") if has_secret(path)}


class PlainTextTest(MemberCase):
    def overwrite_secrets(self, members):
        for text in (SECRET, "cipher.."):
            for repeats in (1, 100, 2000):  # within a page, and in overflow pages
                revision = members[0].put(f"secret/{repeats}", text * repeats)
        ctl_output(endpoints(members[0]), "compact", "--physical", str(revision))
        await_same_hash(members)
        ctl_output(endpoints(members[0]), "defrag", "--cluster", "--command-timeout=60s")
        for member in members:
            self.assertEqual(files_with_secret(member.directory), {"00000001.wal"})

    def test_a_restored_snapshot_has_no_compacted_values(self):
        old = self.single()
        self.overwrite_secrets([old])
        ctl_output(endpoints(old), "snapshot", "save", self.path("clean.db"))
        old.stop()
        shutil.rmtree(old.directory)
        ctl_output("snapshot", "restore", self.path("clean.db"), f"--data-dir={old.directory}")
        self.assertEqual(files_with_secret(self.directory), set())

    def test_replaced_members_have_no_compacted_values(self):
        members = self.cluster("abc")
        self.overwrite_secrets(members)
        for name in "def":
            old = members.pop(0)
            change_members(members[0], "remove", {"ID": old.id()})
            old.stop_if_running()
            shutil.rmtree(old.directory)
            write_again(members)
            members.append(self.member(name))
            change_members(members[0], "add", {"peerURLs": [members[-1].peer_url]})
            members[-1].forms(members, "--initial-cluster-state=existing")
            members[-1].start()
            await_same_hash(members)
        self.assertEqual(members[0].get("secret/1"), "cipher..")
        self.assertEqual(files_with_secret(self.directory), set())

    def test_the_file_snap_says_where_the_values_are(self):
        member = self.single()
        snap = pathlib.Path(member.directory, "member", "snap")
        member.stop()
        shutil.rmtree(snap)
        snap.touch()  # a directory of an earlier release keeps this file
        member.start()
        text = snap.read_text()
        self.assertRegex(text, r"(?s)table\.db.*quoratectl snapshot save")
        of_earlier_releases = (
            "This is a data directory of Quorate. This file keeps etcd from starting in it.\n"
            "To go back to etcd, run: quoratectl migrate to-etcd --data-dir DIR\n")
        for found, left in ((of_earlier_releases, text), (text, text), ("a note", "a note")):
            member.stop()
            snap.write_text(found)
            member.start()
            self.assertEqual(snap.read_text(), left)


if __name__ == "__main__":
    main()
