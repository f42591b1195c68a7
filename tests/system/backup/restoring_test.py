"""A restore handles realistic sources and destinations, and warns about surprising results."""

import gzip
import json
import os
import shutil
import subprocess
import unittest

from support.cases.member_case import lines_of, main, stop
from support.cases.snapshot_case import SnapshotCase
from support.cluster import start_all
from support.cluster_member import await_same_hash
from support.ctl import CTL, ctl_output
from support.encoding import b64
from support.waiting import wait_for

SERVICE_USER = 1001


def files_below(directory):
    """The content and the time of change of each file, by its path."""
    found = {}
    for folder, _, names in os.walk(directory):
        for path in (os.path.join(folder, name) for name in names):
            with open(path, "rb") as file:
                found[path] = (file.read(), os.stat(path).st_mtime_ns)
    return found


class RestoringTest(SnapshotCase):
    def single(self, *flags, name="a"):
        return super().single("--wal-segment-bytes=1048576", *flags, name=name)

    def planned(self, names, *flags):
        members = [self.member(name, "--wal-segment-bytes=1048576", *flags) for name in names]
        for member in members:
            member.forms(members)
        return members

    def snapshot_with_key(self):
        member = self.single()
        member.put("colour", "blue")
        self.save(member)
        stop(member)
        return member

    def test_revision_one_is_the_empty_store(self):
        self.snapshot_with_key()
        [member] = self.planned("r")
        self.restore("s.db", member, "--revision=1")
        member.start()
        self.assertIsNone(member.get("colour"))
        self.assertEqual(member.put("first", "key"), 2)

    # ---- Leases

    def snapshot_after_revoke(self):
        """At the revision that this returns, `leased` has lease 7, which the snapshot lacks."""
        member = self.single()
        member.ask("lease/grant", {"ID": 7, "TTL": 600})
        for key in ("leased", "freed"):
            member.put(key, "v", lease=7)
        revision = member.put("freed", "for good")
        member.ask("lease/revoke", {"ID": 7})
        self.ctl("--v2", f"--endpoints={member.url}", "set", "/old", "1")
        self.save(member)
        stop(member)
        return revision

    def test_keys_of_an_earlier_revision_get_their_lease_back(self):
        revision = self.snapshot_after_revoke()
        [member] = self.planned("r")
        said = self.restore("s.db", member, f"--revision={revision}")
        self.assertIn("granted again", said)
        self.assertIn("does not apply to v2", said)
        member.start()
        lease = member.ask("lease/timetolive", {"ID": 7, "keys": True})
        self.assertEqual((lease.get("grantedTTL"), lease.get("keys")), ("60", [b64("leased")]))
        member.ask("lease/revoke", {"ID": 7})
        self.assertEqual((member.get("leased"), member.get("freed")), (None, "for good"))

    def test_a_cluster_deletes_keys_whose_lease_is_missing(self):
        revision = self.snapshot_after_revoke()
        members = self.planned("xyz")
        for member in members:
            self.restore("s.db", member, f"--revision={revision}", cluster=members)
            member.edit("DELETE FROM lease")  # as earlier releases restored it
        start_all(members)
        wait_for("the key is deleted", lambda: members[0].get("leased") is None)
        self.assertEqual(members[1].get("freed"), "for good")
        await_same_hash(members)

    # ---- Flags and data

    def test_a_cluster_of_one_by_mistake_is_reported_by_both_programs(self):
        old = self.cluster("ab")
        self.save(old[0])
        members = self.planned("xyz")
        self.assertNotIn("a single-member cluster", self.restore("s.db", members[0], "--dry-run"))
        self.assertIn("a single-member cluster", self.restore("s.db", members[0]))
        members[0].start()
        members[0].await_line("--initial-cluster is ignored")
        stop(old[0])
        old[0].start()
        self.assertNotIn("is ignored", old[0].log())

    def test_another_token_and_other_peer_urls_are_reported(self):
        original = self.snapshot_with_key()
        members = self.planned("xy", "--initial-cluster-token=other")
        self.restore("s.db", members[0], cluster=members)
        members[0].spawn()
        members[0].await_line("--initial-cluster-token is ignored")
        original.start(f"--initial-advertise-peer-urls={members[1].peer_url}")
        original.await_line("--initial-advertise-peer-urls is ignored")

    # ---- Destinations

    def test_a_volume_is_used_again_after_its_member_was_deleted(self):
        member = self.snapshot_with_key()
        os.mkdir(self.path("a", "lost+found"))
        shutil.rmtree(self.path("a", "member"))
        self.restore("s.db", member)
        member.start()
        self.assertEqual(member.get("colour"), "blue")

    def test_the_log_may_lie_in_the_data_directory_or_on_a_volume(self):
        self.snapshot_with_key()
        os.makedirs(self.path("volume", "lost+found"))
        os.mkdir(self.path("q"))
        for name, log in (("p", "p/wal"), ("q", "q/deep/wal"), ("r", "volume")):
            with self.subTest(log):
                [member] = self.planned(name, f"--wal-dir={self.path(log)}")
                self.restore("s.db", member, f"--wal-dir={log}")
                member.start()
                self.assertEqual(member.get("colour"), "blue")

    def test_directories_of_the_user_that_end_in_part_stay(self):
        self.snapshot_with_key()
        names = ("r.part/file", "log.part/file", "copy.part/file")
        for name in names:
            self.write(name, b"mine")
        self.ctl("snapshot", "restore", "s.db", "--data-dir=r", "--wal-dir=log")
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=copy")
        self.assertEqual([self.read(name) for name in names], [b"mine"] * len(names))

    def test_a_copy_goes_onto_a_volume_and_never_lacks_its_log(self):
        self.snapshot_with_key()
        os.makedirs(self.path("copy", "lost+found"))
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=copy")
        self.assertEqual(self.ctl("snapshot", "ls", "copy"), b"colour\n")
        os.rename(self.path("a", "member", "wal"), self.path("log"))
        self.assertIn("--wal-dir", self.refused("--v2", "backup", "--data-dir=a", "--backup-dir=b"))

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_root_gives_the_files_to_the_owner_of_the_destination(self):
        self.snapshot_with_key()
        for name in ("volume", "home"):
            os.mkdir(self.path(name))
            os.chown(self.path(name), SERVICE_USER, SERVICE_USER)
        self.ctl("snapshot", "restore", "s.db", "--data-dir=volume")
        ctl_output("defrag", "--data-dir=volume", program="etcdutl", executable=CTL,
                   cwd=self.directory)
        self.ctl("snapshot", "restore", "s.db", "--data-dir=home/deep/r", "--wal-dir=home/log")
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=home/copy")
        others = subprocess.check_output(
            ["find", "volume", "home", "!", "-uid", str(SERVICE_USER)], cwd=self.directory)
        self.assertEqual(others, b"")

    # ---- A member's directory as the source

    def test_a_killed_member_is_read_with_the_writes_of_its_log(self):
        member = self.single()
        endpoint = f"--endpoints={member.url}"
        member.put("kept", "first")
        stop(member)
        shutil.copy(member.backend, self.path("table-before"))
        member.start()
        member.ask("lease/grant", {"ID": 7, "TTL": 600})
        member.put("kept", ignore_value=True, lease=7)
        self.ctl(endpoint, "user", "add", "eva:secret")
        self.ctl("--v2", endpoint, "set", "/old", "1")
        revision = member.put("last", "write")
        expected = member.ask("maintenance/hashkv", {"revision": revision})["hash"]
        self.assertIn("running server", self.refused("snapshot", "status", "a"))
        member.kill()
        # The backend is written after the log. Make it lag as far as it can.
        for ending in ("-wal", "-shm"):
            os.remove(member.backend + ending)
        shutil.copy(self.path("table-before"), member.backend)

        before = files_below(member.directory)
        for source in ("a", "a/member", "a/member/table.db"):
            self.assertEqual(self.ctl("snapshot", "ls", source), b"kept\nlast\n")
        self.assertEqual(self.ctl("snapshot", "get", "a", "kept"), b"kept\nfirst\n")
        status = json.loads(self.ctl("snapshot", "status", "a", "-w", "json"))
        self.assertEqual(status["revision"], revision)
        [copy] = self.planned("r")
        self.restore("a", copy)
        self.assertTrue(files_below(member.directory) == before, "the source was changed")

        copy.start()
        self.assertEqual(copy.ask("maintenance/hashkv", {"revision": revision})["hash"], expected)
        self.assertEqual(copy.ask("lease/timetolive", {"ID": 7})["grantedTTL"], "600")
        self.assertEqual(self.ctl(f"--endpoints={copy.url}", "user", "list"), b"eva\n")
        self.assertEqual(self.ctl("--v2", f"--endpoints={copy.url}", "get", "/old"), b"1\n")
        self.assertEqual(lines_of(copy, "deleting keys whose lease no longer exists"), [])

    def test_a_member_is_not_read_without_its_log(self):
        member = self.single(f"--wal-dir={self.path('log')}")
        member.put("colour", "blue")
        member.kill()
        self.assertIn("--source-wal-dir", self.refused("snapshot", "ls", "a"))
        self.assertEqual(self.ctl("snapshot", "ls", "a", "--source-wal-dir=log"), b"colour\n")
        self.assertIn("name a/member/table.db and add --skip-hash-check",
                      self.refused("snapshot", "ls", "a", "--skip-hash-check"))

    # ---- The last resort: a member's table

    def killed_with_write_ahead(self):
        """table.db has the key `old` at revision 2. `new` is in table.db-wal, at revision 3."""
        member = self.single()
        member.put("old", "1")
        stop(member)
        shutil.copytree(self.path("a/member/wal"), self.path("log-before"))
        member.start()
        # A reader of the old state keeps checkpoints from changing table.db.
        reader = member.open_shell("BEGIN; SELECT count(*) FROM revisions;")
        member.put("new", "2")
        wait_for("the table has the write", lambda: member.sqlite(
            "SELECT max(main) FROM revisions") == "3")
        member.kill()
        reader.kill()
        reader.communicate()
        return member

    def check_rescue(self, source, revision, keys):
        """Returns the messages of the restore."""
        [copy] = self.planned([f"from-{source.replace('/', '-')}"])
        folder = self.path(source.split("/")[0])
        before = files_below(folder)
        said = self.restore(source, copy, "--skip-hash-check")
        self.assertTrue(files_below(folder) == before, "the source was changed")
        self.assertIn(f"holds revision {revision}.", said)
        copy.start()
        self.assertEqual([key for key in ("old", "new") if copy.get(key)], keys)
        self.assertEqual(copy.put("next", "write"), revision + 1)
        return said

    def test_a_table_is_restored_with_or_without_its_write_ahead_file(self):
        self.killed_with_write_ahead()
        table = self.read("a/member/table.db")
        self.write("alone/fetched", table)
        self.write("packed/db.gz", gzip.compress(table))
        self.write("both/table.db", table)
        self.write("both/table.db-wal", self.read("a/member/table.db-wal"))
        self.assertIn("whole data directory, or add --skip-hash-check",
                      self.refused("snapshot", "restore", "alone/fetched"))
        self.assertIn("without table.db-wal", self.check_rescue("alone/fetched", 2, ["old"]))
        self.check_rescue("packed/db.gz", 2, ["old"])
        self.assertNotIn("without table.db-wal",
                         self.check_rescue("both/table.db", 3, ["old", "new"]))
        self.assertEqual(self.ctl("snapshot", "ls", "-", "--skip-hash-check", stdin=table),
                         b"old\n")

    def test_a_copy_whose_log_is_older_than_its_table_is_restored_from_the_table(self):
        self.killed_with_write_ahead()
        shutil.rmtree(self.path("a/member/wal"))
        os.rename(self.path("log-before"), self.path("a/member/wal"))
        self.assertIn("name a/member/table.db and add --skip-hash-check",
                      self.refused("snapshot", "restore", "a"))
        for source in ("a/member/table.db", "a/member/snap/db"):
            self.assertIn("WAL cannot be used", self.check_rescue(source, 3, ["old", "new"]))

    def test_a_table_is_read_with_the_log_beside_it_and_not_while_its_server_runs(self):
        member = self.killed_with_write_ahead()
        shutil.copytree(self.path("a/member"), self.path("renamed"))
        os.remove(self.path("renamed/table.db-wal"))
        for source in ("renamed", "renamed/table.db", "renamed/snap/db"):
            self.assertEqual(self.ctl("snapshot", "ls", source, "--skip-hash-check"), b"new\nold\n")
        member.start()
        self.assertIn("running server",
                      self.refused("snapshot", "ls", member.backend, "--skip-hash-check"))

    def test_a_copy_that_has_missed_a_checkpoint_is_restored_with_its_leases(self):
        member = self.single()
        member.ask("lease/grant", {"ID": 1, "TTL": 5000})
        stop(member)
        early = self.read("a/member/table.db")
        member.start()
        member.ask("kv/lease/revoke", {"ID": 1})
        member.ask("lease/grant", {"ID": 2, "TTL": 5000})
        stop(member)
        member.start()
        reader = member.open_shell("BEGIN; SELECT count(*) FROM revisions;")
        member.put("new", "2")
        wait_for("the table has the write", lambda: member.sqlite(
            "SELECT max(main) FROM revisions") == "2")
        member.kill()
        reader.kill()
        reader.communicate()
        self.write("a/member/table.db", early)
        [copy] = self.planned(["copy"])
        self.restore("a", copy)
        copy.start()
        self.assertEqual(copy.get("new"), "2")
        self.assertEqual(copy.ask("lease/leases", {})["leases"], [{"ID": "2"}])

        self.write("both/table.db", early)
        self.write("both/table.db-wal", self.read("a/member/table.db-wal"))
        self.assertIn("inconsistent",
                      self.refused("snapshot", "restore", "both/table.db", "--skip-hash-check"))
        self.write("torn/table.db", early)
        subprocess.run(["sqlite3", self.path("torn/table.db"), "DELETE FROM lease"], check=True)
        self.assertIn("mixes different moments", self.check_rescue("torn/table.db", 1, []))

    def test_a_backend_that_is_not_intact_is_refused(self):
        member = self.single()
        for number in range(20):
            member.put(f"key {number}", "v" * 1000)
        stop(member)
        table = self.read("a/member/table.db")
        self.write("cut", table[:-4096])
        self.write("torn", table[:-4096] + bytes(4096))
        changes = {"gap": "DELETE FROM revisions WHERE main = 7",
                   "new": "DELETE FROM revisions; DELETE FROM meta",
                   "foreign": "PRAGMA application_id = 7; DROP TRIGGER void_on_batch",
                   "later": "PRAGMA user_version = 99"}
        for name, sql in changes.items():
            self.write(name, table)
            subprocess.run(["sqlite3", self.path(name), sql], check=True)
        for name, words in (("cut", "is corrupt"), ("torn", "is corrupt"),
                            ("gap", "is corrupt: rows are missing"),
                            ("new", "holds no data yet"), ("later", "has format 99"),
                            ("foreign", "is an SQLite file of another program")):
            said = self.refused("snapshot", "restore", name, "--skip-hash-check", "--data-dir=r")
            self.assertIn(f"{name} {words}", said)
            self.assertFalse(os.path.exists(self.path("r")))
        shutil.copy(self.path("gap"), member.backend)
        self.assertIn("rows are missing", self.refused("snapshot", "ls", "a"))


if __name__ == "__main__":
    main()
