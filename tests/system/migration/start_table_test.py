"""A start loses no file and hides no data, whatever table.db, the WAL and member/snap/db are.

Each cell of the table starts the real server. It must serve the expected colour, or refuse with a
remedy, which the test then follows. The test prints each cell's outcome, so two releases can be
compared with diff.
"""

import itertools
import os
import subprocess
from pathlib import Path

from support.cases.member_case import main
from support.cases.snapshot_case import SnapshotCase
from support.cluster import start_all
from support.encoding import key_value
from support.waiting import wait_for

DB, TABLE = "a/member/snap/db", "a/member/table.db"
# Each of these shell lines changes a copy of the stopped member.
TABLES = {
    "intact": "",
    "missing": f"rm {TABLE}*",
    "empty": f"rm {TABLE}*; : >{TABLE}",
    "symbolic link": f"mkdir a/far; mv {TABLE}* a/far; ln -s ../far/table.db {TABLE}",
}
WALS = {"present": "", "missing": "rm -r a/member/wal"}
SNAPS = {
    "hard link": f"rm {DB}; ln {TABLE} {DB}",
    "symbolic link": f"ln -sf ../table.db {DB}",
    "missing": f"rm {DB}",
    "empty": f"rm {DB}; : >{DB}",
    "equal copy": f"rm {DB}; cp {TABLE} {DB}",
    "older copy": f"rm {DB}; cp older.db {DB}",
    "other life": f"rm {DB}; cp other.db {DB}",
    "snapshot": f"rm {DB}; cp s.db {DB}",
}
# The colour in each file that has data. The member's own state is green.
COLOURS = {"hard link": "green", "equal copy": "green", "older copy": "blue", "other life": "red",
           "snapshot": "grey"}
REFUSES = "a refusal"


def expected_outcome(table, wal, snap, flag):
    if snap == "snapshot":
        return REFUSES
    if wal == "present":  # it begins at the first entry, so it can continue any earlier state
        return "green"
    if table != "missing":
        return REFUSES
    if flag == "force" and snap in COLOURS:
        return REFUSES
    return "green" if flag == "join" else None  # the member was wiped


class Table(SnapshotCase):
    flag = "none"

    def shell(self, *lines):
        subprocess.run(["sh", "-ec", "\n".join(lines)], cwd=self.directory, check=True)

    def live(self, members, colour):
        start_all(members[:2])  # a latecomer gets a snapshot, so its WAL lacks the first entries
        start_all(members[2:])
        members[0].put("colour", colour)
        self.assertEqual(members[0].get("colour"), colour)

    def end(self, members):
        for member in members:
            member.stop()

    def prepare(self):
        """Returns stopped members, of which the first is `a`. Their files are in `original`."""
        members = self.cluster("abc" if self.flag == "join" else "a")
        names = " ".join(member.name for member in members)
        members[0].put("colour", "grey")
        self.save(members[0])
        members[0].ask("kv/txn", {"success": [{"request_put": key_value("colour", "red")},
                                              {"request_put": key_value("other life", "saved")}]})
        self.end(members)
        self.shell(f"cp {TABLE} other.db; rm -r {names}")  # the same flags give the same IDs
        self.live(members, "yellow")
        members[0].put("colour", "blue")
        self.end(members)
        self.shell(f"cp {TABLE} older.db")
        self.live(members, "green")
        self.end(members)
        self.shell(f"mkdir original; mv {names} original")
        return members

    def contents(self):
        return {path.read_bytes() for path in Path(self.path("a")).rglob("*") if path.is_file()}

    def outcome(self, member):
        """Returns the colour that the member serves, or REFUSES."""
        open(member.log_file, "wb").close()
        member.spawn()
        wait_for("the member ends or serves",
                 lambda: member.process.poll() is not None or "ready to serve" in member.log())
        if member.process.poll() is None:
            member.await_ready()
            wait_for("the member votes", lambda: not member.status().get("isLearner"))
            return member.get("colour")
        self.assertEqual(member.process.returncode, 1, member.log_tail())
        return REFUSES

    def follow_remedy(self, member, table, wal, snap):
        refusal = member.log().splitlines()[-1]
        if "the history of this member differs" in refusal:
            self.assertIn("data directory away, and start it with --join", refusal)
            self.shell("rm -r a")
            self.assertEqual(self.outcome(member), "green")
            return
        source, flags, colour = DB, ["--skip-hash-check"], COLOURS.get(snap)
        if snap == "snapshot":
            self.assertIn("run `quoratectl snapshot restore` on it", refusal)
            flags = []
        elif table == "missing" and wal == "missing":
            self.assertIn("run `quoratectl snapshot restore --skip-hash-check` on it", refusal)
        else:
            self.assertRegex(refusal, "restore a snapshot, or .* table.db with --skip-hash-check")
            source = TABLE
            if table in ("intact", "symbolic link"):
                colour = "green"
            elif colour is None:
                source, flags, colour = "s.db", [], COLOURS["snapshot"]
        self.restore(source, self.restored, "--initial-cluster-token=restored", *flags)
        self.assertEqual(self.restored.start().get("colour"), colour)

    def check_cell(self, members, table, wal, snap):
        member, *others = members
        self.shell("rm -rf a b c restored; cp -a original/. .", SNAPS[snap], TABLES[table],
                   WALS[wal])
        saved = self.read(DB) if snap in COLOURS else None
        start_all(others)
        outcome = self.outcome(member)
        print(f"table.db {table}, WAL {wal}, snap/db {snap}, flag {self.flag}: {outcome}",
              flush=True)
        # A link or an exact copy may go only if the member has its data.
        if saved and not (COLOURS[snap] == "green" and outcome == "green" and wal == "present"):
            self.assertTrue(saved in self.contents(), "the data of snap/db is lost")
        expected = [expected_outcome(table, wal, snap, self.flag)]
        if table in ("missing", "empty") and wal == "present" and snap == "other life":
            # The backup takes the backend's place. Elections decide whether its term fits the WAL.
            expected.append(REFUSES)
            self.assertTrue(outcome == REFUSES or member.get("other life") == "saved")
        self.assertIn(outcome, expected, member.log_tail())
        if outcome == REFUSES:
            self.follow_remedy(member, table, wal, snap)
        else:
            self.assertTrue(os.path.samefile(self.path(DB), self.path(TABLE)))

    def check(self, table):
        members = self.prepare()
        if self.flag == "force":
            members[0].flags.append("--force-new-cluster")
        if self.flag == "join":
            members[0].flags.remove(members[0].cluster_flags(members)[1])
            members[0].flags.append(f"--join={members[1].url}")
        self.restored = self.member("restored")
        self.restored.forms([self.restored])
        for wal, snap in itertools.product(WALS, SNAPS):
            with self.subTest(wal=wal, snap=snap):
                self.check_cell(members, table, wal, snap)
            for member in (*members, self.restored):
                member.kill()

    def test_an_intact_backend(self):
        self.check("intact")

    def test_a_missing_backend(self):
        self.check("missing")

    def test_an_empty_backend(self):
        self.check("empty")

    def test_a_backend_that_is_a_symbolic_link(self):
        self.check("symbolic link")


class Forced(Table):
    flag = "force"


class Joining(Table):
    flag = "join"


if __name__ == "__main__":
    main(side_by_side=True)
