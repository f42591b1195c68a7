"""Gaps in the backend's pages give way: to `defrag`, and by themselves near the quota."""

import json
import os
import random

from support.cases.small_disk import SmallDiskCase, main
from support.ctl import endpoints, findings_at, run_ctl
from support.encoding import b64
from support.member import MEGABYTE
from support.waiting import WAIT_SECONDS, wait_for

QUOTA = 8 * MEGABYTE
REWROTE = "rewrote the backend"
VALUE = b64("v" * 360)  # ten rows fill a page
KEYS_PER_MEGABYTE = 2560


def write(member, numbers):
    """Puts the keys, and compacts."""
    for first in range(0, len(numbers), 128):
        response = member.ask("kv/txn", {"success": [
            {"request_put": {"key": b64(f"{number:06}"), "value": VALUE}}
            for number in numbers[first:first + 128]]})
    member.ask("kv/compaction", {"revision": response["header"]["revision"], "physical": True})


def leave_gaps(member, megabytes):
    """Writes this much live data, and a tenth as much of gaps."""
    write(member, range(megabytes * KEYS_PER_MEGABYTE))
    write(member, range(0, megabytes * KEYS_PER_MEGABYTE, 10))


def in_use(member):
    return int(member.status()["dbSizeInUse"])


def gaps(member):
    return int(member.ask("inspect/overview", {}).get("db_gap_bytes", 0))


def defrag(member, status):
    return run_ctl(endpoints(member), "defrag", f"--command-timeout={WAIT_SECONDS}s", status=status)


class RepackTest(SmallDiskCase):
    def check_defrag_frees_the_gaps(self, member):
        before = in_use(member)
        defrag(member, status=0)
        self.assertLess(in_use(member), before * 0.93)
        self.assertEqual(os.path.getsize(member.backend), in_use(member))

    def test_defrag_repacks_for_a_tenth_and_only_once(self):
        member = self.single()
        leave_gaps(member, 4)
        member.stop()
        self.assertAlmostEqual(gaps(member.start()) / MEGABYTE, 0.4, delta=0.05)
        self.check_defrag_frees_the_gaps(member)
        member.stop()
        defrag(member.start(), status=0)
        self.assertEqual(member.log().count(REWROTE), 1)

    def test_defrag_and_status_name_an_open_shell_until_it_exits(self):
        member = self.single()
        leave_gaps(member, 4)
        with member.open_shell("SELECT count(*) FROM revisions;") as shell:
            reason = f"another program has the file open: sqlite3 (process {shell.pid})"
            self.assertIn(reason, defrag(member, status=1).stderr)
            report = json.loads(run_ctl(endpoints(member), "status", "-w", "json", status=0).stdout)
            self.assertIn(reason, report["findings"][0]["problem"])
        member.await_line(REWROTE)
        wait_for("the finding is gone", lambda: not findings_at(member))

    def test_status_warns_if_a_repack_is_prevented_near_the_quota(self):
        member = self.single(f"--quota-backend-bytes={QUOTA}")
        with member.open_shell("BEGIN; SELECT count(*) FROM revisions;"):
            write(member, range(6 * KEYS_PER_MEGABYTE))
            write(member, range(0, 6 * KEYS_PER_MEGABYTE, 5))
            wait_for("status warns", lambda: ("warning", "repack") in findings_at(member))
        wait_for("the gaps are gone", lambda: in_use(member) < QUOTA * 0.8)

    def test_a_small_disk_needs_only_the_space_for_the_copy(self):
        member = self.on_disk("a", 64, f"--wal-segment-bytes={MEGABYTE}")
        member.forms([member])
        leave_gaps(member.start(), 16)
        filler = os.path.join(member.directory, "filler")
        wait_for("the WAL is released", lambda: member.bytes_of() < 26 * MEGABYTE)
        with open(filler, "wb") as file:
            file.write(bytes(32 * MEGABYTE))
        self.assertIn("the disk has no space for a copy", defrag(member, status=1).stderr)
        os.remove(filler)
        defrag(member, status=0)
        self.assertLess(in_use(member), 16.5 * MEGABYTE)

    def test_updates_go_on_beside_much_live_data_with_a_client_that_compacts(self):
        member = self.single(f"--quota-backend-bytes={QUOTA}")
        keys, rng = range(7 * KEYS_PER_MEGABYTE), random.Random(1)
        for first in range(0, len(keys), 1280):
            write(member, keys[first:first + 1280])
        for _ in range(30):
            write(member, rng.sample(keys, len(keys) // 50))
            wait_for("there is space for more", lambda: in_use(member) < QUOTA * 0.96)
        self.assertLessEqual(member.log().count(REWROTE), 10)


if __name__ == "__main__":
    main()
