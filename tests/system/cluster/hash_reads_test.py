"""Hash and HashKV take their rows from the map of the backend, and give the same values as from
the row cache and from a snapshot."""

import json
import os
import pathlib

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import ctl_output, endpoints
from support.encoding import b64
from support.member import MEGABYTE
from support.waiting import wait_for

KEYS, BATCH = 12_000, 120
VALUE_BYTES = (0, 300, 3000)  # a hash copies only short values


def key(number):
    return f"key/{number * 7919 % KEYS:05}"  # the keys' order is not that of the rows


def bytes_read(member):
    """With system calls, as SQLite reads."""
    counts = pathlib.Path(f"/proc/{member.process.pid}/io").read_text(encoding="ascii").split()
    return int(counts[counts.index("rchar:") + 1])


def fill(member, numbers):
    for first in range(0, len(numbers), BATCH):
        member.ask("kv/txn", {"success": [
            {"request_put": {"key": b64(key(each)), "value": b64("v" * VALUE_BYTES[each % 3])}}
            for each in numbers[first:first + BATCH]]})


class HashReadsTest(ClusterCase):
    def hash_of_snapshot(self, member):
        file, utility = self.path("x.db"), self.path("etcdutl")
        os.symlink(self.quoratectl, utility)
        ctl_output(endpoints(member), "snapshot", "save", file)
        return json.loads(ctl_output("hashkv", file, "-w", "json", program=utility))["hash"]

    def check(self, member):
        expected = self.hash_of_snapshot(member)
        self.assertEqual(member.ask("maintenance/hashkv", {})["hash"], expected)
        member.stop()
        member.start()  # with an empty row cache

        def reads_little(call):
            before = bytes_read(member)
            self.assertEqual(member.ask(call, {})["hash"], expected)
            return bytes_read(member) - before < 3 * MEGABYTE

        # The member also verifies its backend after the start.
        for call in ("maintenance/hashkv", "maintenance/hash"):
            wait_for(f"{call} reads at most a slice through SQLite",
                     lambda call=call: reads_little(call))

    def test_a_whole_history(self):
        member = self.single()
        fill(member, range(KEYS))
        for number in range(5):
            member.put(f"large/{number}", "v" * MEGABYTE)
        self.check(member)

    def test_a_history_with_gaps(self):
        member = self.single()
        fill(member, range(KEYS))
        fill(member, range(0, KEYS, 5))
        member.ask("kv/deleterange", {"key": b64("key/01"), "range_end": b64("key/02")})
        member.ask("kv/compaction", {"revision": member.put("last"), "physical": True})
        fill(member, range(0, KEYS, 7))
        self.check(member)


if __name__ == "__main__":
    main()
