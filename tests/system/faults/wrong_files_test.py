"""A data directory that a person or a disk has changed is refused with the next step."""

import glob
import os
import shutil

from support.cases.member_case import MemberCase, main, stop
from support.waiting import Wrong, wait_for

NEXT_STEP = "restore a snapshot"
EDITS = {
    """UPDATE meta SET value = '{"voters":[1,1]}' WHERE key = 'confState'""": "repeated",
    "DELETE FROM meta WHERE key = 'confState'": "has no voter",
    """UPDATE meta SET value = '{"voters":[7]}' WHERE key = 'confState'""": "has no voter",
    "DELETE FROM members": "has no voter",
    "DELETE FROM meta WHERE key != 'quorate_moment'": "applied index is missing",
    "DELETE FROM meta": "manifest is missing",
    "UPDATE meta SET value = 99 WHERE key = 'term'": "has it with term 99",
    "UPDATE revisions SET row = row + (1 << 62)": "out of range",
    "UPDATE revisions SET main = 9223372036854775807": "out of range",
    "INSERT INTO lease SELECT CAST(key AS TEXT), value FROM lease": "a duplicate lease",
    "DROP TABLE alarm": "no such table",
}


class WrongFiles(MemberCase):
    def used(self, name="a"):
        member = self.single(name=name)
        member.ask("lease/grant", {"ID": 0x4142434445464748, "TTL": 600})
        member.put("key", "value")
        wait_for("the backend has the key", lambda: member.sqlite("SELECT key FROM latest"))
        stop(member)
        member.sqlite("PRAGMA wal_checkpoint(TRUNCATE)")
        return member

    def check_refused(self, member, words):
        message = self.refusal(member)
        self.assertIn(words, message)
        self.assertIn(NEXT_STEP, message)

    def put_backend(self, source, member):
        for file in glob.glob(member.backend + "*"):
            os.remove(file)
        shutil.copy(source, member.backend)

    def test_an_edited_or_truncated_backend(self):
        member = self.used()
        shutil.copy(member.backend, self.path("sound.db"))
        for sql, words in EDITS.items():
            with self.subTest(sql):
                self.put_backend(self.path("sound.db"), member)
                member.edit(sql)
                self.check_refused(member, words)
        self.put_backend(self.path("sound.db"), member)
        os.truncate(member.backend, os.path.getsize(member.backend) // 2)
        self.check_refused(member, "malformed")

    def test_a_deleted_key_with_a_lease_does_not_break_the_revocation(self):
        member = self.used()
        member.sqlite("UPDATE revisions SET deleted = 1, lease = 0x4142434445464748, "
                      "checksum = NULL")
        member.start()
        member.ask("lease/revoke", {"ID": 0x4142434445464748})

    def test_a_put_on_a_key_whose_lease_is_gone_does_not_end_the_server(self):
        member = self.used()
        member.sqlite("UPDATE revisions SET lease = 77, checksum = NULL")
        member.start()
        try:
            member.put("key", "new", ignore_lease=True)
        except Wrong as refusal:
            # The leader deletes such a key, and may have been first.
            self.assertIn("key not found", str(refusal))
        else:
            self.assertEqual(member.get("key"), "new")

    def test_the_backend_of_another_cluster_with_the_same_indexes(self):
        member, other = self.used("a"), self.used("b")
        self.put_backend(other.backend, member)
        self.check_refused(member, "belongs to cluster")
        member.sqlite("DROP VIEW owner")  # older versions did not note the cluster
        self.check_refused(member, "does not know that member")

    def test_a_log_that_is_older_than_the_backend_or_missing(self):
        member = self.used()
        log = os.path.join(member.directory, "member", "wal")
        shutil.copytree(log, self.path("old"))
        member.start()
        member.put("later", "value")
        wait_for("the backend has it", lambda: member.sqlite("SELECT count(*) FROM latest") == "2")
        stop(member)
        shutil.rmtree(log)
        self.check_refused(member, "Check --wal-dir")
        shutil.copytree(self.path("old"), log)
        self.check_refused(member, "ends at entry")

    def test_zeros_over_the_last_bytes_of_the_log(self):
        member = self.used()
        with open(os.path.join(member.directory, "member", "wal", "00000001.wal"), "r+b") as file:
            file.seek(len(file.read().rstrip(b"\0")) - 24)
            file.write(bytes(24))
        self.check_refused(member, "00000001.wal is corrupt at offset")

    def test_a_copy_of_another_members_directory(self):
        first, second = self.cluster("ab")
        first.put("key", "value")
        wait_for("the backend has the key", lambda: first.sqlite("SELECT key FROM latest"))
        first.kill()
        second.kill()
        shutil.rmtree(second.directory)
        shutil.copytree(first.directory, second.directory)
        self.assertIn("Use that member's own directory", self.refusal(second))


if __name__ == "__main__":
    main()
