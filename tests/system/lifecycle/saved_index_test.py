"""A large store starts from its saved index, but only if that fits the backend."""

import contextlib
import http.client
import json
import os
import random
import shutil
import threading

from support.cases.member_case import MemberCase, lines_of, main, stop
from support.encoding import b64
from support.seed import announced_seed
from support.waiting import WAIT_SECONDS, Wrong, wait_for

CHANGED = "it does not match the rows of table.db"
LEASES = [1, 2, 3]
EVERYTHING = {"key": b64("k"), "range_end": b64("l")}


# What the disk does to the row of each key. In this order, no row misleads the search for another.
CORRUPTIONS = {
    "d/earlier": "UPDATE revisions SET main = 2",
    "d/key": "UPDATE revisions SET key = CAST('e/key' AS BLOB)",
    "d/version": "UPDATE revisions SET version = 0",
    "d/created": "UPDATE revisions SET create_revision = 2",
    "d/deleted": "UPDATE revisions SET deleted = 1",
    "d/missing": "DELETE FROM revisions",
    "d/later": "UPDATE revisions SET main = main + 64",
}


@contextlib.contextmanager
def response_to(member, method, path, request=None):
    connection = http.client.HTTPConnection(member.host, member.port, timeout=WAIT_SECONDS)
    with contextlib.closing(connection):
        connection.request(method, path, request and json.dumps(request))
        yield connection.getresponse()


def status_of(member, path):
    with response_to(member, "GET", path) as response:
        return response.status


def first_message(member, key, revision):
    """What a watch of the key gets after its confirmation."""
    watch = {"key": b64(key), "start_revision": revision}
    with response_to(member, "POST", "/v3/watch", {"create_request": watch}) as response:
        return next(line.decode() for line in response if b'"created"' not in line)


def change_until_killed(member, keys, chance):
    def change(key):
        if chance.random() < 0.3:
            return {"request_delete_range": {"key": key}}
        return {"request_put": {"key": key, "lease": chance.choice([0, *LEASES])}}

    with contextlib.suppress(OSError, http.client.HTTPException):
        while True:
            member.ask("kv/txn", {"success": [change(key) for key in chance.sample(keys, 20)]})


def everything_in(member):
    leased = [member.ask("lease/timetolive", {"ID": lease, "keys": True}) for lease in LEASES]
    pairs = member.ask("kv/range", EVERYTHING)["kvs"]
    return pairs, [sorted(each.get("keys", [])) for each in leased]


class SavedIndex(MemberCase):
    def restart(self, member):
        """Returns None if the member has used the saved index, or else why it has not."""
        open(member.log_file, "wb").close()
        member.start()
        member.await_line("ready to serve client requests")  # a thread writes the log later
        reasons = lines_of(member, "reading all rows, because the saved index cannot be used")
        self.assertEqual(len(reasons) + len(lines_of(member, "loaded the saved index")), 1)
        return reasons[0]["reason"] if reasons else None

    def large(self):
        member = self.single("--max-request-bytes=10000000")
        for number in range(8):
            member.put(f"filler/{number}", "v" * 9_000_000)
        wait_for("the table is large",
                 lambda: int(member.ask("maintenance/status", {})["dbSizeInUse"]) > 70_000_000)
        return member

    def test_a_small_store_saves_no_index(self):
        member = self.single()
        member.put("key", "value")
        stop(member)
        self.assertFalse(os.path.exists(member.backend + "-index"))

    def test_the_saved_index_shrinks_with_the_store(self):
        member = self.large()
        index = member.backend + "-index"

        def drop(folder):
            member.ask("kv/deleterange", {"key": b64(folder), "range_end": b64(folder + "0")})
            member.ask("kv/compaction", {"revision": member.put("other", "1"), "physical": True})

        member.ask("kv/txn", {"success": [{"request_put": {"key": b64(f"k/{number:<5000}")}}
                                          for number in range(100)]})
        stop(member)
        self.assertGreater(os.path.getsize(index), 400_000)
        member.start()
        drop("k")
        wait_for("the saved index is small", lambda: os.path.getsize(index) < 1000)
        member.kill()
        self.assertIsNone(self.restart(member))
        drop("filler")
        wait_for("the saved index is deleted", lambda: not os.path.exists(index))

    def test_the_saved_index_is_used_only_with_the_table_that_it_describes(self):
        member = self.large()
        index = member.backend + "-index"
        lease = member.ask("lease/grant", {"TTL": 3600})["ID"]
        member.put("k/leased", lease=lease)
        member.put("k/deleted", "1")
        old = member.put("k/changed", "1")
        member.ask("kv/deleterange", {"key": b64("k/deleted")})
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
        self.assertEqual(member.ask("kv/range", {"key": b64("k/changed")})["kvs"][0]["version"],
                         "3")
        member.ask("lease/revoke", {"ID": lease})
        self.assertIsNone(member.get("k/leased"))

        before = state()
        member.kill()
        self.assertIsNone(self.restart(member))
        self.assertEqual(state(), before)

        # The earlier index has a key whose put and deletion the backend has both dropped.
        member.ask("kv/compaction", {"revision": member.put("other", "1"), "physical": True})
        stop(member)
        shutil.copy2(self.path("earlier"), index)
        self.assertEqual(self.restart(member), CHANGED)
        self.assertIsNone(member.get("k/leased"))

        stop(member)
        with open(index, "r+b") as file:
            content = file.read()
            file.seek(content.index(b"changed"))
            file.write(b"b")
        self.assertEqual(self.restart(member), "it is corrupt or incomplete")
        self.assertEqual(member.get("k/changed"), "3")

        stop(member)
        member.sqlite("UPDATE revisions SET key = CAST('renamed' AS BLOB), checksum = NULL"
                      " WHERE key = CAST('other' AS BLOB)")
        self.assertEqual(self.restart(member), CHANGED)
        self.assertEqual(member.get("renamed"), "1")

    def test_a_start_after_a_kill_has_the_same_keys_with_and_without_the_saved_index(self):
        chance = random.Random(announced_seed())
        member = self.large()
        keys = [b64(f"k/{chance.getrandbits(800):x}") for _ in range(5000)]  # several slices
        for lease in LEASES:
            member.ask("lease/grant", {"ID": lease, "TTL": 3600})
        for at in range(0, len(keys), 100):
            member.ask("kv/txn", {"success": [{"request_put": {"key": key}}
                                              for key in keys[at:at + 100]]})
        for _ in range(3):
            writer = threading.Thread(target=change_until_killed, args=(
                member.another_connection(), keys, random.Random(chance.random())))
            writer.start()
            for is_physical in (True, True, chance.random() < 0.5):
                revision = member.put("compacted", "now")
                member.ask("kv/compaction", {"revision": revision, "physical": is_physical})
            member.kill()
            writer.join()
            self.assertIsNone(self.restart(member))
            with_index = everything_in(member)
            stop(member)
            os.remove(member.backend + "-index")
            self.assertEqual(self.restart(member), "table.db-index is missing")
            self.assertEqual(everything_in(member), with_index)

    def test_no_read_serves_a_row_that_contradicts_the_saved_index(self):
        member = self.large()
        revisions = {}
        for key in CORRUPTIONS:
            revisions[key] = member.put(key, "1")
            member.put("sound", "1")
            member.put("sound", "2")
        old = member.put("old", "1")
        member.put("old", "2")
        for part in range(4):  # a list of so many rows goes to a reader thread
            puts = [{"request_put": {"key": b64(f"list/{part}{n:02}")}} for n in range(100)]
            last = member.ask("kv/txn", {"success": puts})["header"]["revision"]
        stop(member)
        member.sqlite("UPDATE revisions SET checksum = NULL WHERE length(value) < 10")
        for key, sql in CORRUPTIONS.items():
            member.sqlite(f"{sql} WHERE key = CAST('{key}' AS BLOB)")
        member.sqlite(f"UPDATE revisions SET key = CAST('odd' AS BLOB) WHERE main = {old}")
        member.sqlite("UPDATE revisions SET key = CAST('list/101' AS BLOB)"
                      " WHERE key = CAST('list/100' AS BLOB)")
        self.assertIsNone(self.restart(member))

        def check_refused(path, request):
            with self.subTest(path=path, request=request):
                self.assertRaisesRegex(Wrong, '"code":15', member.ask, path, request)  # DATA_LOSS

        self.assertIn('"events"', first_message(member, "list/399", last))
        self.assertEqual(status_of(member, "/health"), 200)
        for key, revision in revisions.items():
            check_refused("kv/range", {"key": b64(key)})
            check_refused("kv/txn", {"success": [{"request_range": {"key": b64(key)}}]})
            for start in (revision - 1, revision):
                with self.subTest(watch=key, start=start):  # revision 2 is in row 1
                    self.assertIn(f"row {revision - 1} ", first_message(member, key, start))
        check_refused("kv/range", {"key": b64("old"), "revision": old})
        check_refused("kv/range", {"key": b64("list/"), "range_end": b64("list0")})
        check_refused("kv/put", {"key": b64("d/later"), "prev_kv": True})
        self.assertEqual(member.get("old"), "2")
        self.assertEqual(len(lines_of(member, "this member is damaged")), 1)
        self.assertIn("damaged", member.status()["errors"][0])
        probes = {"/health": 503, "/readyz": 503, "/livez": 200, "/health?serializable=true": 200}
        self.assertEqual({path: status_of(member, path) for path in probes}, probes)

        stop(member)  # a start that read all rows would believe them
        self.assertIsNone(self.restart(member))
        check_refused("kv/range", {"key": b64("d/key")})

        stop(member)  # more snapshots would push the intact ones out
        backups = self.path("backups")
        member.start(f"--backup-dir={backups}", "--backup-interval=1s", "--backup-keep=1")
        check_refused("kv/range", {"key": b64("d/key")})
        member.await_line("takes no more snapshots")
        kept = sorted(os.listdir(backups))
        member.await_line("takes no more snapshots", times=3)
        self.assertEqual(sorted(os.listdir(backups)), kept)


if __name__ == "__main__":
    main()
