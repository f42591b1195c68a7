"""List, Usage and History, compared with a model that looks at every change."""

import collections
import random
import sys

from support.cases.inspect_case import InspectCase
from support.cases.member_case import main, stop
from support.clients.access_client import CHEAP_HASHES
from support.encoding import b64
from support.member import MEGABYTE
from support.seed import announced_seed

SEED = announced_seed()
LETTERS = [b"a", b"b", b"/", b"/", b"0", b"\x00", b"\xff"]
PREFIXES = [b"", b"a", b"a/", b"/", b"\x00", b"\xff", b"\xff\xff", b"a\xff", b"none"]
SEPARATORS = [b"/", b"//", b"\xff", b"\x00"]
SPACE = ("keys", "bytes", "history_revisions", "history_bytes")

Change = collections.namedtuple("Change", "revision key value")  # the value None: a deletion


def name_of(key, prefix, separator, depth=1):
    """The name of the key's entry, and whether that is a folder."""
    parts = key[len(prefix):].split(separator) if separator else []
    if len(parts) <= depth:
        return key, False
    return prefix + separator.join(parts[:depth]) + separator, True


class Model:
    def __init__(self):
        self.changes = []

    def fill(self, caller, chance, count):
        for _ in range(count):
            live = self.live()
            key = b"".join(chance.choices(LETTERS, k=chance.randint(1, 4)))
            if self.changes and chance.random() < 0.4:
                key = chance.choice(self.changes).key
            value = None if key in live and chance.random() < 0.6 else b"v" * chance.randrange(9000)
            revision = caller.delete(key) if value is None else caller.put(key, value)
            self.changes.append(Change(revision, key, value))

    def live(self, at=sys.maxsize):
        newest = {change.key: change for change in self.changes if change.revision <= at}
        return {key: change for key, change in newest.items() if change.value is not None}

    def compact(self, at):
        seen = self.live(at).values()
        self.changes = [each for each in self.changes if each.revision >= at or each in seen]

    def listing(self, may_read, prefix, separator, contains, at):
        entries = {}
        for key, change in sorted(self.live(at).items()):
            if not (key.startswith(prefix) and contains in key and may_read(key)):
                continue
            name, is_folder = name_of(key, prefix, separator)
            if is_folder:
                entries.setdefault(name, {"key": name, "folder": True, "keys": 0})["keys"] += 1
            else:
                size = {"value_size": len(change.value)} if change.value else {}
                entries[name] = {"key": name, "mod_revision": change.revision, **size}
        return list(entries.values())

    def usage(self, may_read, prefix, separator, depth):
        live = set(self.live().values())
        spaces = collections.defaultdict(lambda: [0, 0, 0, 0])
        for change in self.changes:
            if change.key.startswith(prefix) and may_read(change.key):
                space = spaces[name_of(change.key, prefix, separator, depth)]
                at = 0 if change in live else 2
                space[at] += 1
                space[at + 1] += len(change.key) + len(change.value or b"")
        return sorted(spaces.items(), key=lambda each: (-each[1][1] - each[1][3], each[0]))


def numbers_of(space):
    return [space.get(name, 0) for name in SPACE]


def pages_of(caller, **request):
    pages = [caller.call("Inspect/List", **request)]
    while "next" in pages[-1]:
        rest = {"start": pages[-1]["next"], "revision": pages[-1]["revision"]}
        pages.append(caller.call("Inspect/List", **{**request, **rest}))
    return pages


def entries_of(pages):
    """Without the times, which times_test.py checks."""
    return [{name: value for name, value in entry.items() if name != "mod_time"}
            for page in pages for entry in page.get("entries", [])]


def history_of(caller, key, limit=0):
    changes, before = [], 0
    while True:
        page = caller.call("Inspect/History", key=key, limit=limit, before_revision=before)
        for event in page.get("events", []):
            value = None if event.get("type") == "DELETE" else event["kv"].get("value", b"")
            changes.append(Change(event["kv"]["mod_revision"], event["kv"]["key"], value))
        if not page.get("more"):
            return changes
        before = changes[-1].revision


class KeysTest(InspectCase):
    def setUp(self):
        super().setUp()
        self.server = self.single(CHEAP_HASHES, "--max-txn-ops=20000")
        self.anybody = self.caller(self.server)
        self.chance = random.Random(SEED)

    def check(self, model, caller, may_read=lambda key: True):
        newest = model.changes[-1].revision
        for prefix in PREFIXES:
            for separator in SEPARATORS:
                depth, limit = self.chance.randint(1, 2), self.chance.choice([3, 1000])
                found = caller.call("Inspect/Usage", prefix=prefix, separator=separator,
                                    depth=depth, limit=limit)
                expected = model.usage(may_read, prefix, separator, depth)
                self.assertEqual([((each["key"], "folder" in each), numbers_of(each))
                                  for each in found.get("entries", [])], expected[:limit])
                self.assertEqual(numbers_of(found["total"]),
                                 [sum(each[1][i] for each in expected) for i in range(4)])
            for separator in [b"", *SEPARATORS]:
                at = self.chance.choice([newest, newest, newest - 40])
                contains = self.chance.choice([b"", b"", b"\x00", b"a/"])
                limit = self.chance.choice([4, 30])
                pages = pages_of(caller, prefix=prefix, separator=separator, contains=contains,
                                 revision=at, limit=limit, details=True)
                expected = model.listing(may_read, prefix, separator, contains, at)
                self.assertEqual(entries_of(pages), expected, (prefix, separator, contains, at))
                # `next` names an entry, and so nothing that the caller may not see.
                self.assertEqual([page["next"] for page in pages[:-1]],
                                 [entry["key"] for entry in expected[limit::limit]])
        for key in {change.key for change in model.changes[::5]}:
            if may_read(key):
                self.assertEqual(history_of(caller, key, limit=2),
                                 [each for each in model.changes[::-1] if each.key == key])
            else:
                self.assertEqual(caller.refusal("Inspect/History", key=key), "permission denied")

    def test_any_bytes_before_and_after_a_compaction_and_a_restart(self):
        model = Model()
        model.fill(self.anybody, self.chance, 250)
        self.check(model, self.anybody)
        self.anybody.call("KV/Compact", revision=150)
        model.compact(150)
        self.check(model, self.anybody)
        stop(self.server)
        self.server.start()
        self.check(model, self.anybody)
        self.assertEqual(self.anybody.call("Inspect/History", key=b"a")["compact_revision"], 150)
        self.assertIn("compacted", self.anybody.refusal("Inspect/List", revision=149))

    def test_a_user_sees_exactly_the_keys_that_it_may_read(self):
        model = Model()
        model.fill(self.anybody, self.chance, 250)
        self.anybody.add_user("ann", ("READ", b"a/", b"a0"), ("READWRITE", b"/a", b"/b"),
                              ("READ", b"/\x00", b"/\x01"), ("READ", b"b", b""),
                              ("READ", b"\xff0", b"\x00"), ("WRITE", b"0", b"1"))
        self.anybody.add_user("bob")
        self.check(model, self.anybody.enable_auth())
        self.check(model, self.anybody.login("ann"), lambda key: (
            key.startswith((b"a/", b"/a", b"/\x00")) or key == b"b" or key >= b"\xff0"))
        self.check(model, self.anybody.login("bob"), lambda key: False)
        for method in ("List", "Usage", "Times", "RevisionAt", "Overview", "Activity"):
            self.assertEqual(self.anybody.refusal(f"Inspect/{method}"), "user name is empty")
        self.assertEqual(self.anybody.refusal("Inspect/History", key=b"a"), "user name is empty")

    def test_many_keys_while_others_write_and_compact(self):
        keys = [b"big/%d/%05d" % (number % 3, number) for number in range(18000)]
        self.anybody.put_all(keys, b"old")
        self.anybody.put_all(keys, b"newer")
        first = self.anybody.call("Inspect/List", prefix=b"big/", separator=b"/", limit=1)
        self.anybody.put(b"big/1/later")
        rest = pages_of(self.anybody, prefix=b"big/", separator=b"/", start=first["next"],
                        revision=first["revision"])
        self.assertEqual([entry["keys"] for entry in entries_of([first, *rest])], [6000] * 3)
        self.assertEqual(entries_of(pages_of(self.anybody, contains=b"17999"))[0]["key"], keys[-1])
        self.assertEqual(len(self.anybody.call("Inspect/List")["entries"]), 1000)
        self.assertEqual(len(self.anybody.call("Inspect/List", limit=99999)["entries"]), 10000)

        live = [18000, 18000 * (len(keys[0]) + len(b"newer"))]
        deleted = self.anybody.delete(b"big/1/later")
        calls = [self.anybody.begin("Inspect/Usage") for _ in range(8)]
        for call in calls[::2]:
            call.cancel()
        self.anybody.call("KV/Compact", revision=deleted)
        calls.append(self.anybody.begin("Inspect/Usage"))
        totals = [numbers_of(call.result()["total"]) for call in calls[1::2] + calls[-1:]]
        compacted = [*live, 1, len(b"big/1/later")]
        for total in totals:
            self.assertIn(total, ([*live, 18002, 18000 * 14 + 22], compacted))
        self.assertEqual(totals[-1], compacted)

    def test_pages_of_large_keys_and_values_are_small_enough_for_grpc(self):
        value = b"v" * MEGABYTE
        for number in range(5):
            self.anybody.put(b"large", value)
            self.anybody.put(b"long/%d" % number + value)
        self.assertEqual([len(each.value) for each in history_of(self.anybody, b"large")],
                         [MEGABYTE] * 5)
        self.assertEqual(len(entries_of(pages_of(self.anybody, prefix=b"long/"))), 5)
        usage = self.anybody.call("Inspect/Usage", prefix=b"long/")
        self.assertEqual((usage["entries"][0]["key"][:6], usage["total"]["keys"]), (b"long/0", 5))

    def test_wrong_requests(self):
        for method, fields, words in (("List", {"limit": -1}, "limit must not be negative"),
                                      ("List", {"revision": 9}, "future revision"),
                                      ("Usage", {"depth": -1}, "depth must not be negative"),
                                      ("History", {}, "key is not provided")):
            self.assertIn(words, self.anybody.refusal(f"Inspect/{method}", **fields))

    def test_as_json(self):
        self.anybody.call("Lease/LeaseGrant", ID=7, TTL=600)
        self.anybody.put(b"k", b"four", lease=7)
        self.assertEqual(entries_of([self.server.ask("inspect/list", {"details": True})]), [
            {"key": b64("k"), "mod_revision": "2", "value_size": "4", "lease": "7"}])
        self.assertEqual(self.server.ask("inspect/usage", {})["total"], {"keys": "1", "bytes": "5"})
        history = self.server.ask("inspect/history", {"key": b64("k")})
        self.assertEqual(history["events"][0]["kv"]["value"], b64("four"))
        self.assertEqual(self.server.ask("inspect/overview", {})["leases"], "1")
        self.assertIn(0.001, self.server.ask("inspect/activity", {})["latency_bounds"])


if __name__ == "__main__":
    main()
