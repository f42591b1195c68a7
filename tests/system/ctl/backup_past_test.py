"""The past of a key comes from a --backup-dir or a snapshot, without a server."""

import pathlib

from past_case import PastCases
from support.cases.member_case import MemberCase, main
from support.ctl import ctl_output, endpoints, run_ctl


class DirectoryTest(PastCases, MemberCase):
    read_flags = ()

    def setUp(self):
        super().setUp()
        self.source = self.path("backups")
        self.flags = (f"--backup-dir={self.source}", "--backup-continuous")

    def test_a_corrupt_archive_is_a_gap(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        for value in ("first", "second", "third"):
            self.await_backup(member.put("k", value))
        member.stop()
        for segment in pathlib.Path(self.source).glob("archive-*/*.changes"):
            segment.write_bytes(segment.read_bytes().replace(b"second", b"sec0nd"))
        done = self.history()
        self.assertRegex(done.stdout, r"^revision 2: created, .*\n  first\n$")
        self.assertIn("changes after revision 2 may be missing", done.stderr)

    def test_a_snapshot_has_the_changes_since_its_compaction(self):
        member = self.single()
        compacted = self.write_and_compact(member, "one", "two")
        member.put("k", "three")
        self.source = self.path("s.db")
        ctl_output(endpoints(member), "snapshot", "save", self.source)
        member.stop()
        done = self.history()
        self.assertEqual(done.stdout, "revision 5: changed, time unknown\n  three\n"
                                      "revision 3: changed, time unknown\n  two\n")
        self.assertIn("compacted", done.stderr)
        self.assertEqual(self.get("k", f"--revision={compacted}", "--raw").stdout, "two")
        for revision in (compacted - 1, 6):
            self.assertIn("has the revisions 4 to 5",
                          self.get("k", f"--revision={revision}", status=1).stderr)
        self.assertIn("--backup-dir", self.get("k", "--time=1h", status=128).stderr)
        self.assertIn("needs --from-file",
                      run_ctl("history", "k", "--history=a", status=128).stderr)


if __name__ == "__main__":
    main()
