"""Tests of `snapshot save --keep` and `status --max-age` that hold for a directory and a bucket.

The test case adds `folder`, without its slash, and names(), content(), store_file() and remove().
"""

import json
import os
import time

from support.ctl import endpoints, run_ctl

STALE = 10  # the exit status


def dated(hours_ago):
    return time.strftime("snapshot-%Y%m%dT%H%M%SZ", time.gmtime(time.time() - hours_ago * 3600))


def cluster_of(member):
    return f"{int(member.status()['header']['cluster_id']):x}"


class NightlyCase:
    def save(self, member, *flags, status=0):
        return run_ctl(endpoints(member), "snapshot", "save", self.folder + "/", *flags,
                       status=status)

    def saved(self, member, *flags):
        """Returns the name of the new file."""
        done = self.save(member, *flags)
        self.assertEqual(done.stderr, "")
        return os.path.basename(done.stdout.splitlines()[0])

    def check(self, *flags, status=0):
        return run_ctl("snapshot", "status", self.folder, "--max-age=26h", *flags, status=status)

    def test_keep_deletes_only_its_own_oldest_files(self):
        member = self.single()
        member.put("k", "v")
        cluster = cluster_of(member)
        # A clock was far ahead when the first file was saved.
        own = [f"{dated(-9999)}-{cluster}-r1.db", f"{dated(9999)}-{cluster}-r2.db.zst",
               f"{dated(48)}-{cluster}-r2.db", f"{dated(24)}-{cluster}-r2.db.zst.age"]
        others = {f"{dated(72)}.db", f"{dated(72)}-r99.db", f"{dated(72)}-{cluster}-r99.db.stale",
                  f"{dated(72)}-{cluster}-r1.db.bak", f"{dated(72)}-{cluster}-r01.db",
                  f"copy-{own[0]}", "a-20260102T150405Z.db"}
        for name in (*own, *others):
            self.store_file(name, b"data")
        done = self.save(member, "--keep=3", "--compress")
        [new] = set(self.names()) - {*own, *others}
        self.assertRegex(new, rf"^snapshot-\d{{8}}T\d{{6}}Z-{cluster}-r2\.db\.zst$")
        self.assertEqual(set(self.names()), {new, *own[2:], *others})
        self.assertIn(f"Deleted {self.folder}/{own[0]}\n", done.stdout)
        self.assertIn(new, self.check().stdout)
        self.remove(own[3])  # in a bucket, an encrypted neighbour causes a warning
        self.assertEqual({self.saved(member, "--keep=1", "--compress"), *others}, set(self.names()))

    def test_a_wiped_or_foreign_cluster_displaces_no_backup(self):
        member = self.single()
        oldest = f"{dated(48)}-{cluster_of(member)}-r1.db"
        self.store_file(oldest, b"data")
        for state, words in ((f"{cluster_of(member)}-r2", "a higher revision"),
                             ("abc-r1", "another cluster ID")):
            self.store_file(name := f"{dated(24)}-{state}.db", b"data")
            before = set(self.names())
            self.assertRegex(self.save(member, "--keep=1", status=1).stderr,
                             f"{name} has {words}.*move the earlier files away")
            self.assertGreater(set(self.names()), before)
            self.remove(name)
        self.assertEqual([self.saved(member, "--keep=1")], self.names())

    def test_a_stale_snapshot_never_counts(self):
        member = self.single()
        self.store_file(old := f"{dated(48)}-{cluster_of(member)}-r1.db", b"data")
        member.ask("maintenance/alarm",
                   {"action": "ACTIVATE", "memberID": member.id(), "alarm": "CORRUPT"})
        for flags in (["--keep=1"], ["--compress"]):
            self.assertIn(".stale.", self.save(member, *flags, status=STALE).stderr)
        self.assertEqual([name for name in self.names() if not name.endswith(".stale")], [old])
        self.assertIn(f"{old}, was saved 2 days ago", self.check(status=1).stderr)

    def test_the_check_judges_the_newest_file_by_its_name_and_content(self):
        self.check(status=1)
        member = self.single()
        member.put("k", "v")
        whole = self.content(name := self.saved(member, "--compress"))
        report = json.loads(self.check("-w=json").stdout)
        self.assertEqual((report["file"], report["verified"], report["revision"]),
                         (f"{self.folder}/{name}", True, 2))
        self.remove(name)
        self.store_file(f"{dated(27)}.db.zst", whole)
        self.assertIn("27 hours ago", self.check(status=1).stderr)
        self.check("--max-age=2d")
        self.store_file(f"{dated(25)}.db.zst", whole)
        self.assertIn("25 hours old, verified", self.check().stdout)
        for name, content, words in ((f"{dated(1)}.db.zst", whole[:-9], "corrupt|truncated"),
                                     (f"{dated(1)}.db.zst.age", b"", "is empty"),
                                     (f"{dated(-1)}.db.zst", whole, "in the future"),
                                     ("snapshot-99990101T000000Z.db", whole, "in the future")):
            self.store_file(name, content)
            self.assertRegex(self.check(status=1).stderr, f"{name}.*({words})")
            self.remove(name)
