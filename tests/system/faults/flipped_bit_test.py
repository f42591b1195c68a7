"""A value in which the disk has flipped a bit is never served, sent to a member or backed up.
Neither is a backend that lacks rows."""

import contextlib
import glob
import json
import os
import pathlib
import subprocess

from support.cases.member_case import MemberCase, main
from support.cluster import lead, leader_of
from support.cluster_member import check_everywhere
from support.ctl import run_ctl
from support.encoding import b64
from support.waiting import Wrong, wait_for

PAIRS = {"short": "a short value", "long": "x" * 9000 + "a long value", "sound": "another one"}
DATA_LOSS = '"code":15'
MISMATCH = "does not match its checksum"
MISSING = "rows are missing"
ACCEPT = "UPDATE meta SET value = 'accept' WHERE key = 'quorate_moment'"


def ctl(*words, api="3"):
    return run_ctl(*words, variables={"ETCDCTL_API": api})


def flip_in_place(member, words):
    """Flips a bit of the last letter, an e, of these words in the backend."""
    with open(member.backend, "r+b", buffering=0) as file:
        def place():
            file.seek(0)
            return file.read().rfind(words.encode()) + 1
        file.seek(wait_for("the backend has the value", place) + len(words) - 2)
        file.write(b"d")


def flip(member, words):
    wait_for("the backend has all keys",
             lambda: int(member.sqlite("SELECT count(*) FROM latest")) >= len(PAIRS))
    member.stop()
    flip_in_place(member, words)


def delete_under_release_02(member, rows):
    """Compacts, and leaves the backend as release 0.2 would, but without these rows."""
    member.ask("kv/compaction", {"revision": member.put("last", "x"), "physical": True})
    member.stop()
    manifest = member.sqlite("SELECT value FROM meta WHERE key = 'quorate_moment'")
    member.sqlite("DROP TRIGGER void_on_batch; DROP TRIGGER void_on_update; "
                  f"DELETE FROM revisions WHERE {rows}; "
                  f"UPDATE meta SET value = '{' '.join(manifest.split()[:3])}' "
                  "WHERE key = 'quorate_moment'")


def await_vote(member):
    wait_for(f"{member.name} votes", lambda: not member.status().get("isLearner"))


class FlippedBit(MemberCase):
    def filled(self, names, *flags):
        members = self.cluster(names, *flags)
        for key, value in PAIRS.items():
            members[0].put(key, value)
        return members

    def test_a_single_server_finds_it_and_recovers_once_the_key_is_replaced(self):
        for key in ("short", "long"):
            with self.subTest(key):
                [member] = self.filled([key])
                flip(member, f"a {key} value")
                for source in (member.backend, member.directory):
                    restore = ctl("snapshot", "restore", source, "--data-dir", self.path("new"))
                    self.assertIn(MISMATCH, restore.stderr)
                    self.assertNotEqual(restore.returncode, 0)
                member.start_corrupt()
                self.assertRaisesRegex(Wrong, DATA_LOSS, member.get, key)
                self.assertRaisesRegex(Wrong, DATA_LOSS, member.ask, "kv/range",
                                       {"key": b64("a"), "range_end": b64("z")})
                self.assertEqual(member.get("sound"), PAIRS["sound"])
                save = [f"--endpoints={member.url}", "snapshot", "save", self.path("backup.db")]
                self.assertIn(MISMATCH, ctl(*save).stderr)

                revision = member.put(key, "new")
                member.ask("kv/compaction", {"revision": revision, "physical": True})
                # The member reports corruption until it restarts.
                self.assertEqual(ctl(*save).returncode, 10)
                self.assertEqual(ctl("snapshot", "status", save[-1]).returncode, 0)

    def test_a_member_of_a_small_cluster_refuses_to_start_or_repairs_itself(self):
        members = self.filled("abc")
        flip(members[2], "a long value")
        self.assertIn(MISMATCH, self.refusal(members[2]))
        members[2].start("--auto-repair")
        members[2].await_line("this member is repaired")
        await_vote(members[2])
        check_everywhere(members, PAIRS)

    def test_a_start_does_not_act_on_a_corrupt_lease_or_key(self):
        def corrupt(member, change):
            wait_for("the backend has all keys",
                     lambda: int(member.sqlite("SELECT count(*) FROM latest")) >= len(PAIRS))
            member.stop()
            member.sqlite(f"UPDATE revisions SET {change} WHERE CAST(key AS TEXT) = 'short'")

        [single] = self.filled("s")
        corrupt(single, "lease = 4")
        single.start_corrupt()
        single.put("later", "than the deletion of keys without a lease")
        found = single.ask("kv/range", {"key": b64("short"), "count_only": True})
        self.assertEqual(found.get("count"), "1")
        changes = ("lease = 4", "deleted = 1", "key = CAST('shord' AS BLOB)")
        for member, change in zip(self.filled("abc"), changes):
            corrupt(member, change)
            said = self.refusal(member, "--experimental-initial-corrupt-check=false")
            self.assertIn(MISMATCH, said)

    def test_a_corrupt_leader_gives_way_so_that_a_new_member_gets_intact_data(self):
        a, b = self.filled("ab")
        lead(a, [a, b])
        flip_in_place(a, "a long value")
        c = self.member("c", f"--join={a.url},{b.url}")
        c.advertises(c.peer_url)
        c.start()
        self.assertIsNot(leader_of([a, b, c]), a)
        await_vote(c)
        check_everywhere([b, c], PAIRS)

    def test_a_leader_finds_out_when_a_receiver_rejects_its_snapshot(self):
        a, b = self.filled("ab")
        lead(a, [a, b])
        wait_for("a checkpoint", lambda: b"a long value" in pathlib.Path(a.backend).read_bytes())
        # Only SQLite's check of the structure reads the pointer map, which is page 2. It has five
        # bytes for each page from 3 on.
        page = int(a.sqlite("SELECT min(pageno) FROM dbstat WHERE pagetype = 'overflow'"))
        with open(a.backend, "r+b", buffering=0) as file:
            file.seek(int(a.sqlite("PRAGMA page_size")) + 5 * (page - 3))
            file.write(b"\x05")
        c = self.member("c", f"--join={a.url},{b.url}")
        c.advertises(c.peer_url)
        c.start()
        a.await_line("this member is damaged")
        await_vote(c)
        check_everywhere([b, c], PAIRS)

    def test_missing_rows_reach_no_backup_until_the_operator_accepts_them(self):
        [member] = self.filled("a")
        wait_for("the backend has all keys",
                 lambda: member.sqlite("SELECT count(*) FROM latest") == str(len(PAIRS)))
        member.sqlite("PRAGMA busy_timeout = 30000; DELETE FROM revisions WHERE row = 2")
        save = [f"--endpoints={member.url}", "snapshot", "save", self.path("backup.db")]
        copy = ["backup", "--data-dir", member.directory, "--backup-dir", self.path("copy")]
        self.assertIn(MISSING, ctl(*save).stderr)
        member.await_line("this member is damaged")
        self.assertIn(MISSING, ctl(*copy, api="2").stderr)
        member.stop()
        self.assertIn(MISSING, ctl(*copy, api="2").stderr)
        self.assertEqual(glob.glob(self.path("backup.db*")) + glob.glob(self.path("copy/*")), [])
        self.assertIn(MISSING, self.refusal(member))

        member.sqlite(ACCEPT)
        member.start()
        member.await_line("accepted without verification")
        self.assertEqual((member.get("long"), member.get("short")), (None, PAIRS["short"]))
        self.assertEqual(ctl(*save).returncode, 0)

    def test_an_accepted_server_stays_healthy(self):
        def lose_cells(member):
            page, size = member.sqlite("SELECT pageno, pgsize FROM dbstat WHERE name = 'revisions' "
                                       "AND pagetype = 'leaf' LIMIT 1").split("|")
            with open(member.backend, "r+b") as file:
                file.seek((int(page) - 1) * int(size) + 3)  # the count of the page's cells
                file.write((5).to_bytes(2, "big"))

        def sql(statement):
            return lambda member: member.sqlite(statement)

        faults = {"cells": lose_cells,
                  "first": sql("DELETE FROM revisions WHERE row < 3"),
                  "middle": sql("DELETE FROM revisions WHERE row BETWEEN 7 AND 9"),
                  "key": sql("UPDATE revisions SET key = CAST('x' AS BLOB) WHERE row = 7"),
                  "last": sql("UPDATE revisions SET value = x'00' WHERE row = 30")}
        for name, fault in faults.items():
            with self.subTest(name):
                member = self.single(name=name)
                for number in range(30):
                    last = member.put(f"k{number}", "v" * 300)
                member.stop()
                fault(member)
                member.sqlite(ACCEPT)
                for revision in (last + 1, last + 2):
                    member.start()
                    self.assertEqual(member.put("after", "the start"), revision)
                    self.assertEqual((member.get("k28"), member.get("x")), ("v" * 300, None))
                    at = f"--endpoints={member.url}"
                    self.assertIn("compacted", ctl(at, "get", "k0", "--rev=2").stderr)
                    save = ctl(at, "snapshot", "save", self.path(f"{name}{revision}.db"))
                    self.assertEqual(save.returncode, 0, save.stderr)
                    self.assertTrue(member.is_ready())
                    member.stop()
                    self.assertEqual(member.sqlite("PRAGMA integrity_check"), "ok")
                self.assertNotIn("this member is damaged", member.log())

    def test_an_accepted_server_names_the_keys_that_it_has_lost(self):
        member = self.single()
        revisions = [member.put(key, "v") for key in ("rewritten", "lost", "intact", "rewritten")]
        member.put_many((f"many/{number}", "v") for number in range(510))
        wait_for("the backend has all rows",
                 lambda: member.sqlite("SELECT count(*) FROM revisions") == "514")
        member.stop()
        member.sqlite("UPDATE revisions SET value = x'00' WHERE row NOT IN (3, 4); " + ACCEPT)
        member.start()
        member.await_line("has lost rows")
        line = next(json.loads(each) for each in member.log().splitlines() if "keys lose" in each)
        self.assertEqual((len(line["keys"]), line["further-corrupt-rows"]), (500, 11))
        self.assertEqual([key for key in line["keys"] if "many/" not in key],
                         [f'"lost" at revision {revisions[1]}'])

    def test_a_member_of_a_cluster_may_not_accept_its_data(self):
        member = self.filled("ab")[1]
        wait_for("the backend has a key", lambda: member.sqlite("SELECT key FROM latest"))
        member.stop()
        member.sqlite(ACCEPT)
        self.assertIn("only the last copy", self.refusal(member))

    @contextlib.contextmanager
    def failing_reads(self, member):
        with subprocess.Popen(["strace", "-f", "-o", os.devnull, "-p", str(member.process.pid),
                               "-P", member.backend, "-e", "trace=pread64",
                               "-e", "inject=pread64:error=EIO"],
                              stderr=subprocess.PIPE, text=True) as failing:
            try:
                if "attached" not in failing.stderr.readline():
                    self.skipTest("strace cannot attach")
                yield
            finally:
                failing.terminate()

    def test_a_member_is_not_healthy_while_its_reads_fail(self):
        member = self.single()
        member.put_megabytes(6)
        member.stop()
        member.start()
        status = ("--endpoints", member.url, "status")
        with self.failing_reads(member):
            self.assertRaisesRegex(Wrong, "disk I/O error", member.ask, "maintenance/hashkv", {})
            self.assertFalse(member.is_ready())
            self.assertTrue(member.ask("inspect/overview", {})["members"][0]["read_errors"])
            self.assertRegex(ctl(*status).stdout, r"(?s)cannot read its disk.*member\s+replace")
        wait_for("it is ready", member.is_ready)
        self.assertIn("is healthy", ctl(*status).stdout)

    def test_a_leader_whose_reads_fail_gives_way_and_keeps_its_files(self):
        members = self.cluster("abc", "--auto-repair")
        broken = members[0]
        broken.put_megabytes(6)
        broken.stop()
        broken.start()
        lead(broken, members)
        with self.failing_reads(broken):
            self.assertRaisesRegex(Wrong, "disk I/O error", broken.ask, "maintenance/hashkv", {})
            broken.await_line("the backend cannot be read; transferring leadership")
        wait_for("it is ready", broken.is_ready)
        self.assertNotRegex(broken.log(), "damaged|is corrupt")

    def test_a_server_outlasts_read_errors(self):
        member = self.single()
        revision = member.put_megabytes(6)  # more than the writer's cache holds
        member.stop()
        member.start()
        with self.failing_reads(member):
            member.ask("kv/compaction", {"revision": revision})
            member.await_line("cannot be read; writes to it wait")
        member.await_line("is writable again")
        wait_for("it is ready", member.is_ready)
        self.assertNotRegex(member.log(), "damaged|is corrupt")

    def test_the_rows_of_an_earlier_release_get_checksums_in_the_background(self):
        [member] = self.filled("a")
        wait_for("the backend has all keys",
                 lambda: member.sqlite("SELECT count(*) FROM latest") == str(len(PAIRS)))
        member.stop()
        member.sqlite("ALTER TABLE revisions DROP COLUMN checksum; DROP TABLE row_sum")
        member.start()
        check_everywhere([member], PAIRS)
        member.await_line("all rows have checksums now")
        flip(member, "a short value")
        self.assertRaisesRegex(Wrong, DATA_LOSS, member.start_corrupt().get, "short")

    def test_a_single_server_warns_of_a_sum_that_an_earlier_release_may_have_left_stale(self):
        [member] = self.filled("a")
        delete_under_release_02(member, "row = 2")
        member.start()
        member.await_line("the checksum that an earlier release stored")
        save = ctl(f"--endpoints={member.url}", "snapshot", "save", self.path("backup.db"))
        self.assertEqual(save.returncode, 0, save.stderr)
        self.assertTrue(member.is_ready())

    def test_a_cluster_finds_the_rows_that_a_member_has_lost_under_an_earlier_release(self):
        member = self.filled("abc")[2]
        delete_under_release_02(member, "row = 2")
        self.assertIn("found data inconsistency with peers", self.refusal(member))


if __name__ == "__main__":
    main(side_by_side=True)
