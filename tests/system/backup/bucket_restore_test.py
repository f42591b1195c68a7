"""A restore from continuous backups gives back the store that was there, without the rows that were
compacted. Its disk space and memory do not follow the archive. Each case reads a directory too."""

import collections
import datetime
import itertools
import json
import os
import random
import subprocess
import sys
import urllib.parse
import urllib.request

from support.cases.bucket_case import BucketCase, main, revision_of, run
from support.cases.small_disk import SmallDiskCase
from support.ctl import CTL, ctl_output, endpoints
from support.encoding import b64
from support.member import MEGABYTE
from support.namespaces import enter_namespaces
from support.program import skip
from support.seed import announced_seed
from support.waiting import wait_for

ROWS = "SELECT main, sub, key, value, create_revision, version, lease, deleted FROM revisions"
PRINT_PEAK_BYTES = """import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024)"""
V2_INDEX = "SELECT number FROM v2_state WHERE name = 'index'"
_numbers = itertools.count()


def v2(member, method, path):
    request = urllib.request.Request(f"{member.url}/v2/keys/{path}", method=method)
    with urllib.request.urlopen(request) as response:
        return response.headers["X-Etcd-Index"], json.load(response)


def compact(member, revision):
    member.ask("kv/compaction", {"revision": revision, "physical": True})


def rows_of(member):
    """With the v2 index, which must be compared before a start advances it."""
    wait_for("the backend has all rows",
             lambda: member.sqlite("SELECT max(main) FROM revisions") == str(revision_of(member)))
    return [*member.sqlite(ROWS).splitlines(), v2(member, "GET", "")[0]]


def state_of(member):
    hashed = member.ask("maintenance/hashkv", {})
    leases = sorted(each["ID"] for each in member.ask("lease/leases", {}).get("leases", []))
    return (revision_of(member), hashed["hash"], hashed.get("compact_revision"), leases,
            v2(member, "GET", "?recursive=true&sorted=true")[1])


class RestoreTest(BucketCase, SmallDiskCase):
    def setUp(self):
        super().setUp()
        self.sources = (self.path("backups"), self.url)
        self.random = random.Random(SEED)

    def begin_backups(self, live):
        live.stop()
        live.start(*self.flags, f"--backup-dir={self.sources[0]}")
        live.await_line("made a backup")
        live.await_line("uploaded a snapshot")

    def restore_words(self, source, member):
        member.forms([member])
        return ("snapshot", "restore", source, self.identity, f"--data-dir={member.directory}",
                f"--name={member.name}", *member.cluster_flags([member]))

    def churn(self, live):
        """Updates and deletes keys, leases and v2 keys. Ends with the deletion of two keys."""
        for _ in range(10):
            lease = live.ask("lease/grant", {"TTL": 3600})["ID"]
            for each in (lease, 0, 0):
                live.put(f"key{self.random.randrange(20)}", str(self.random.random()), lease=each)
            if self.random.random() < 0.7:
                live.ask("lease/revoke", {"ID": lease})
        for name in ("a/b/c", "a.", "a0"):
            v2(live, "PUT", f"all/{name}?value={self.random.random()}")
        v2(live, "DELETE", "all/a?recursive=true")
        live.put("pair1")
        live.put("pair2")
        live.ask("kv/deleterange", {"key": b64("pair"), "range_end": b64("pais")})
        return revision_of(live)

    def point_at(self, source, revision):
        def end():
            listed = json.loads(self.succeeds("snapshot", "ls", source, "-w", "json"))
            return listed["histories"][0]["spans"][-1]
        wait_for("the backups have the revision", lambda: end()["to"]["revision"] == revision,
                 pause=0.3)
        return end()["point"]

    def overlap_objects(self):
        """Joins each object with the next one, as if two members had uploaded."""
        header_bytes = 24
        plain = {key: run("zstd", "-d", given=run("age", "-d", self.identity, given=self.read(key)))
                 for key in self.keys("/changes/")}
        for first, second in itertools.pairwise(plain):
            key = f"{second.rpartition('-')[0]}-{first.rpartition('-')[2]}"
            joined = run("zstd", given=plain[first] + plain[second][header_bytes:])
            self.store.ask("PUT", f"/{self.bucket}/{key}",
                           body=run("age", "-r", self.recipient, given=joined))
            self.store.ask("DELETE", f"/{self.bucket}/{second}")

    def test_each_moment_has_the_rows_of_the_original(self):
        live = self.single()
        within_snapshot = self.churn(live)
        self.churn(live)
        self.begin_backups(live)
        self.await_uploaded(within_archive := self.churn(live))
        compact(live, within_snapshot)
        early = self.churn(live)
        early_state = rows_of(live), state_of(live)
        compact(live, within_archive)  # after the revision `early`, so not a part of its state
        middle = self.churn(live)
        middle_state = rows_of(live), state_of(live)
        points = [self.point_at(source, middle) for source in self.sources]
        moment = datetime.datetime.now(datetime.timezone.utc).isoformat()
        compact(live, self.churn(live))
        v2(live, "DELETE", "all?recursive=true")
        last_state = rows_of(live), state_of(live)
        live.stop()
        self.overlap_objects()

        for source, point in zip(self.sources, points):
            for flags, (rows, state) in (
                    ([f"--revision={early}"], early_state), ([f"--point={point}"], middle_state),
                    ([f"--time={moment}"], middle_state), ([], last_state)):
                with self.subTest(source=source, flags=flags):
                    member = self.member(f"copy{next(_numbers)}")
                    self.succeeds(*self.restore_words(source, member), *flags)
                    self.assertEqual(member.sqlite(f"{ROWS}; {V2_INDEX}").splitlines(), rows)
                    self.assertEqual(state_of(member.start()), state)
                    member.kill()

    def test_an_archive_of_many_quotas_is_restored_on_a_small_disk(self):
        limits = (f"--quota-backend-bytes={8 * MEGABYTE}", f"--wal-segment-bytes={MEGABYTE}")
        live = self.single(*limits)
        self.begin_backups(live)
        live.put("first", "kept")
        value = self.random.randbytes(MEGABYTE)  # longer than zstd's window, so incompressible
        for _ in range(50):
            for _ in range(3):
                ctl_output(endpoints(live), "put", "large", input=value, text=False)
            compact(live, revision_of(live))
        self.await_uploaded(last := live.put("last", "kept"))
        live.stop()

        for source in self.sources:
            with self.subTest(source=source):
                member = self.on_disk(f"copy{next(_numbers)}", 3, *limits)
                words = self.restore_words(source, member)
                for reading in ((*words, "--dry-run"), ("snapshot", "status", source),
                                ("snapshot", "get", source, "first"),
                                ("history", "first", "--from-file", source)):
                    self.succeeds(*reading, self.identity, TMPDIR=member.directory)
                self.proxy.requests.clear()
                peak = ctl_output("-c", PRINT_PEAK_BYTES, CTL, *words, "--mark-compacted",
                                  "--bump-revision=1000", program=sys.executable,
                                  variables={"TMPDIR": member.directory})
                self.assertLess(int(peak), 120 * MEGABYTE)
                subprocess.run(["mount", "-o", "remount,size=100m", member.directory], check=True)
                self.assertEqual(member.start().put("new"), last + 1001)
                self.assertEqual((member.get("first"), member.get("last")), ("kept", "kept"))

        # An object without a kept row is not downloaded a third time.
        changes = self.keys("/changes/")
        middle = f"/{self.bucket}/{changes[len(changes) // 2]}"
        asked = collections.Counter(urllib.parse.unquote(path) for _, path in self.proxy.requests)
        self.assertIn(asked[middle], (1, 2))

        # Retention deletes the objects between two passes.
        self.proxy.requests.clear()
        self.proxy.fault = lambda method, path: ("/changes/" in path and self.proxy.requests.count(
            (method, path)) > 1 and (404, "NoSuchKey"))
        self.assertIn("the archive changed while it was read", self.fails(
            "snapshot", "restore", self.url, self.identity, f"--data-dir={self.path('none')}"))
        self.assertFalse(os.path.exists(self.path("none")))


if __name__ == "__main__":
    if not enter_namespaces("--mount"):
        skip("this system allows no mount namespaces")
    SEED = announced_seed()
    main()
