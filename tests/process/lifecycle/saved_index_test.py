#!/usr/bin/python3 -B
"""A large store starts from the index that its last stop has saved, but only if that is right."""

import os
import shutil

from member import text, wait_for
from member_case import MemberCase, lines_of, main, stop

CHANGED = "table.db has another size or time than at the stop"
EVERYTHING = {"key": text("k"), "range_end": text("l")}


class SavedIndex(MemberCase):
    def restart(self, member):
        """Returns None if the member has used the saved index, or else why it has not."""
        open(member.log_file, "wb").close()
        member.start()
        reasons = lines_of(member, "reading all rows, because the saved index cannot be used")
        self.assertEqual(len(reasons) + len(lines_of(member, "loaded the saved index")), 1)
        return reasons[0]["reason"] if reasons else None

    def test_a_small_store_saves_no_index(self):
        member = self.single()
        member.put("key", "value")
        stop(member)
        self.assertFalse(os.path.exists(member.backend + "-index"))

    def test_the_saved_index_is_used_only_with_the_table_that_it_describes(self):
        member = self.single("--max-request-bytes=10000000")
        index = member.backend + "-index"
        for number in range(8):
            member.put(f"filler/{number}", "v" * 9_000_000)
        wait_for("the table is large",
                 lambda: int(member.ask("maintenance/status", {})["dbSizeInUse"]) > 70_000_000)
        lease = member.ask("lease/grant", {"TTL": 3600})["ID"]
        member.ask("kv/put", {"key": text("k/leased"), "lease": lease})
        member.put("k/deleted", "1")
        old = member.put("k/changed", "1")
        member.ask("kv/deleterange", {"key": text("k/deleted")})
        newest = member.put("k/changed", "2")

        def state():
            responses = [member.ask("kv/range", {**EVERYTHING, "revision": at}) for at in (old, 0)]
            return [(each["header"]["revision"], each["kvs"]) for each in responses]

        before = state()
        stop(member)  # at once: the last put may still wait for its transaction
        self.assertEqual(os.stat(index).st_mode & 0o777, 0o600)
        shutil.copy2(index, self.path("earlier"))
        self.assertIsNone(self.restart(member))
        self.assertEqual(state(), before)
        self.assertEqual(member.put("k/changed", "3"), newest + 1)
        self.assertEqual(member.ask("kv/range", {"key": text("k/changed")})["kvs"][0]["version"],
                         "3")
        member.ask("lease/revoke", {"ID": lease})
        self.assertIsNone(member.get("k/leased"))

        member.kill()
        self.assertEqual(self.restart(member), "there is no table.db-index")

        stop(member)
        shutil.copy2(self.path("earlier"), index)
        self.assertEqual(self.restart(member), CHANGED)

        stop(member)
        with open(index, "r+b") as file:
            content = file.read()
            file.seek(content.index(b"changed"))
            file.write(b"b")
        self.assertEqual(self.restart(member), "it is damaged or incomplete")
        self.assertEqual(member.get("k/changed"), "3")

        stop(member)
        member.sqlite("UPDATE revisions SET key = CAST('k/renamed' AS BLOB)"
                      " WHERE key = CAST('k/changed' AS BLOB)")
        self.assertEqual(self.restart(member), CHANGED)
        self.assertEqual(member.get("k/renamed"), "3")


if __name__ == "__main__":
    main()
