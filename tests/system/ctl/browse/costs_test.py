"""The bytes, transactions and round trips of a command follow its work, not the store's size."""

import json
import os
import select
import subprocess

from browse_case import WAIT_SECONDS, BrowseCase
from support.cases.shared_server import main
from support.ctl import run_ctl
from support.encoding import b64
from support.relay import Relay
from support.waiting import wait_for

VALUE = "v" * 500


class CountingRelay(Relay):
    """Counts the bytes of the responses."""

    bytes = 0

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source):
                self.bytes += len(chunk)
            yield chunk


class TurnRelay(Relay):
    """Counts round trips. It holds each response back while more arrive, as a slow network would.
    A busy machine can split a round trip, but cannot join two."""

    turns = 0

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source):
                while select.select([source], [], [], 0.02)[0] and (more := source.recv(65536)):
                    chunk += more
                self.turns += 1
            yield chunk


class Costs(BrowseCase):
    def through(self, relay, *words):
        return run_ctl("--endpoints=" + relay.url, "--command-timeout=60s", *words, status=0,
                       env=self.environment, timeout=WAIT_SECONDS).stdout

    def received(self, *words):
        """Returns the command's JSON, and the bytes that it has received."""
        relay = CountingRelay(self.server.client_port)
        return json.loads(self.through(relay, *words, "-w=json")), relay.bytes

    def test_diff_and_undo_fetch_only_the_changed_values(self):
        keys = [f"a/{n // 100:03}/{n}" for n in range(10_000)]
        before = self.put_all(keys, VALUE)
        # etcd lists the names at both revisions. The values have 10 MB.
        bytes_max = 50_000 if self.options.server else 800_000
        for change in (lambda: self.put(keys[5], "new"), lambda: self.delete(keys[7777]),
                       lambda: self.put("a/new")):
            change()
            found, size = self.received("diff", "a/", f"--from-revision={before}")
            self.assertEqual(len(found["changes"]), 1)
            self.assertLess(size, bytes_max)
            found, size = self.received("undo", "a/", f"--to-revision={before}", "--yes")
            self.assertEqual(found["done"], 1)
            self.assertLess(size, bytes_max)
            before = self.revision()

    def test_the_search_for_changes_misses_none(self):
        def any_key():
            return b"k" + bytes(self.random.choices(b"\0\1/a\xfe\xff", k=self.random.randrange(9)))

        keys = sorted({any_key() for _ in range(5000)})
        revisions = [self.put_all(keys)]
        for count in (1, 2, 5, 30, 900):
            # As many creations as deletions leave the number of keys as it was.
            for key in self.random.sample(keys, min(count, 30)):
                self.delete(key)
            self.put_all({any_key() + b"new" for _ in range(min(count, 30))})
            written = self.random.sample(keys, count)
            revisions.append(self.put_all(written, self.random.choice("vw")))
        states = {revision: self.stored(revision) for revision in revisions}
        for old, new in [*zip(revisions, revisions[1:]), (revisions[3], revisions[0])]:
            expected = [key for key in sorted(states[old] | states[new])
                        if states[old].get(key) != states[new].get(key)]
            for prefix in ("", "k"):
                shown = self.lines("diff", prefix, f"--from-revision={old}", f"--to-revision={new}",
                                   "--keys-only", "--hex")
                names = [line.split()[1].replace("\\x", "") for line in shown]
                self.assertEqual(list(map(bytes.fromhex, names)), expected)

    def test_log_begins_with_its_limit(self):
        self.put_all([f"a/{n}" for n in range(4000)], VALUE)
        self.put("a/last")
        found, size = self.received("log", "a/", "--limit=1")
        self.assertEqual(([each["key"] for each in found["changes"]], found["more"]),
                         (["a/last"], True))
        self.assertLess(size, 100_000)

    def test_a_mirror_copies_in_transactions(self):
        objects = [f"/registry/pods/{n}" for n in range(40)]
        self.put_all([*objects, *(f"a/{n}" for n in range(900))], VALUE)
        self.put("large", "v" * 19_000)
        small = ["--max-txn-ops=50", "--max-request-bytes=20000"]
        for flags, revisions_max in (([], 55), (small, 90)):
            destination = self.start_server(flags)
            with subprocess.Popen(self.command("make-mirror", destination.url),
                                  stderr=subprocess.DEVNULL) as mirror:
                try:
                    wait_for("the last key is copied",
                             lambda: destination.ask("kv/range", {"key": b64("large")}).get("kvs"))
                finally:
                    mirror.terminate()
            found = destination.ask("kv/range", {"key": b64("\0"), "range_end": b64("\0")})
            self.assertEqual(len(found["kvs"]), 941)
            self.assertLess(int(found["header"]["revision"]), revisions_max)
            revisions = [kv["mod_revision"] for kv in found["kvs"]]
            self.assertEqual([revisions.count(each) for each in revisions[:40]], [1] * 40)

    def test_lease_calls_are_pipelined(self):
        count = 500
        file = os.path.join(self.scratch, "keys.json")
        with open(file, "w") as out:
            json.dump([{"key": f"a/{n:03}", "value": "v", "ttl": 5000 * (n + 1)}
                       for n in range(count)], out)

        def check(*words):
            relay = TurnRelay(self.server.client_port)
            output = self.through(relay, *words)
            self.assertLess(relay.turns, count / 2, words)
            return output

        def check_ttls(records):
            self.assertEqual([(each["ttl"] - 1) // 5000 for each in records], list(range(count)))

        check("import", file)
        check_ttls(map(json.loads, check("export", "a/").splitlines()))
        check_ttls(json.loads(check("ls", "-l", "a/", "-w=json"))["entries"])
        full = self.revision()
        self.clear()
        check("undo", "a/", f"--to-revision={full}", "--yes")
        self.assertEqual(self.stored(), self.stored(full))


if __name__ == "__main__":
    main()
