"""A restore names its exact point and all that it leaves out, from a directory, a bucket or a copy.
"""

import json
import os
import pathlib
import re
import shutil
import urllib.request

from support.cases.bucket_case import BucketCase, main, run
from support.cases.member_case import stop
from support.ctl import run_ctl
from support.waiting import wait_for


def v2(member, key, value=None):
    request = urllib.request.Request(f"{member.url}/v2/keys/{key}",
                                     value and f"value={value}".encode(),
                                     method="PUT" if value else "GET")
    with urllib.request.urlopen(request) as response:
        return json.load(response)["node"]


class PointCase(BucketCase):
    def archiving(self, *flags):
        """An archive may begin with a gap. Waits until a further snapshot has closed it."""
        live = self.single(*self.flags, *flags)
        wait_for("the bucket is current",
                 lambda: live.metric("quorate_backup_bucket_age_seconds") == 0)
        return live

    def trial(self, source, *flags):
        return json.loads(self.succeeds("snapshot", "restore", source, self.identity, "--dry-run",
                                        "-w", "json", *flags))

    def left_out(self, source, *flags):
        return "\n".join(self.trial(source, *flags)["warnings"])

    def listed(self, source):
        return json.loads(self.succeeds("snapshot", "ls", source, "-w", "json"))

    def await_all(self, live, *sources):
        """Requires that the last log entry changed something. Returns the sources' points."""
        def points():
            found = [history["spans"][-1]["point"] for source in sources
                     for history in self.listed(source)["histories"]]
            indexes = [int(point.split("-")[-1]) for point in found]
            return indexes == [int(live.status()["raftIndex"])] * len(sources) and found

        wait_for("the backups have every entry", points, pause=0.3)
        return points()

    def copy(self):
        """As `aws s3 sync` makes it."""
        for key in self.keys():
            path = pathlib.Path(self.path("copy", key))
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(self.read(key))
        return self.path("copy", "prod")


class PointTest(PointCase):
    def test_a_point_has_the_changes_after_the_last_put_while_the_backups_grow(self):
        sources = (self.url, self.path("backups"))
        live = self.archiving(f"--backup-dir={sources[1]}")
        live.await_line("made a backup")
        revision = live.put("colour", "blue")
        node = v2(live, "leader", "one")
        live.ask("lease/grant", {"ID": 7, "TTL": 3600})
        live.ask("auth/role/add", {"name": "early"})
        points = self.await_all(live, *sources)
        for source, point in zip(sources, points):
            self.assertEqual(self.trial(source)["point"], point)
            self.assertEqual(self.left_out(source), "")
            self.assertIn(point, self.succeeds("snapshot", "ls", source))
            self.assertIn(f"Restore point: {point}\n",
                          self.succeeds("snapshot", "restore", source, self.identity, "--dry-run"))
            cut = self.trial(source, f"--revision={revision}")
            again = self.trial(source, f"--point={cut['point']}")
            # The warning names the archive's end time, which advances while the server runs.
            for trial in (cut, again):
                warning, = trial.pop("warnings")
                self.assertIn("may have changed authentication", warning)
            self.assertEqual(again, cut)

        live.ask("auth/role/add", {"name": "late"})
        v2(live, "leader", "two")
        quiet = live.put("colour", "green")
        self.await_all(live, *sources)
        last = live.put("colour", "red")
        live.ask("auth/role/add", {"name": "last"})
        self.await_all(live, *sources)
        stop(live)
        for source, point in (*zip(sources, points), (self.copy(), points[0])):
            self.assertIn(f"continues to revision {last} ",
                          self.left_out(source, f"--point={point}"))
            for flag, warns in ((f"--revision={revision}", True), (f"--revision={quiet}", False),
                                (f"--point={point}", False)):
                self.assertEqual("changed authentication" in self.left_out(source, flag), warns,
                                 (source, flag))
            back = self.restored(f"--point={point}", source=source)
            self.assertEqual(back.get("colour"), "blue")
            self.assertEqual(v2(back, "leader"), node)
            self.assertEqual(back.ask("auth/role/list", {})["roles"], ["early"])
            self.assertEqual(back.ask("lease/leases", {})["leases"], [{"ID": "7"}])
            back.kill()
            history, base, _ = point.split("-")
            for flags, words in (((f"--point={history}-{base}-999",), "another point"),
                                 ((f"--point={history}-998-999",), "lacks its snapshot"),
                                 (("--point=",), "expected a restore point"),
                                 ((f"--history={point}",), "give it to --point"),
                                 ((f"--point={point}", "--ignore-gap"), "omit")):
                self.assertIn(words, self.fails("snapshot", "restore", source, self.identity,
                                                "--dry-run", *flags))


class LeftOutTest(PointCase):
    def test_newer_files_and_histories_are_named(self):
        folder = self.path("backups")
        flags = (f"--backup-url={self.url}", f"--backup-recipients={self.recipient}",
                 f"--backup-dir={folder}")
        live = self.single(*flags)
        self.await_uploaded(1)
        live.await_line("made a backup")
        v2(live, "leader", "one")
        save = ("snapshot", "save", f"--endpoints={live.url}")
        os.mkdir(f"{folder}/manual")
        for source in (self.url, folder):
            names = [f"{source}/{name}" for name in ("a.db", "b.zst", "manual/c.db")]
            encrypts = [f"--recipients={self.recipient}"] * (source == self.url)
            for name in names:
                self.succeeds(*save, name, *encrypts, *["--compress"] * name.endswith(".zst"))
            warnings = self.left_out(source)
            for name in names:
                self.assertIn(f"{name} of ", warnings)
        os.utime(f"{folder}/b.zst", (1, 1))
        self.assertNotIn("b.zst", self.left_out(folder))

        own = self.keys("snapshots/")[0].split("/")[1]
        unknown = f"prod/{own}/changes/of-a-later-release"
        self.store.ask("PUT", f"/{self.bucket}/{unknown}", body=b"x")
        self.store.ask("PUT", f"/{self.bucket}/prod/v1-1-aaaaaaaaaaaa/changes/0000000000000009-5-"
                       "20260102T150405.000000000Z-1-0000000000000001.changes.zst", body=b"x")
        for source in (self.url, self.copy()):
            self.assertIn(unknown, self.left_out(source))
            self.assertIn("history aaaaaaaaaaaa of cluster 1 has changes", self.left_out(source))

        stop(live)
        shutil.rmtree(live.directory)
        live.start()
        for source in (self.url, folder):
            wait_for("a second history", lambda at=source: len(self.listed(at)["histories"]) == 2)
            old, new = (each["history"] for each in self.listed(source)["histories"])
            self.assertRegex(self.left_out(source, f"--history={old}"), f"{new} .* is left out")
            self.assertNotIn(old + " of", self.left_out(source, f"--history={new}"))

    def test_a_copy_is_checked_like_the_bucket_and_a_state_behind_a_gap_is_named(self):
        live = self.archiving()
        for colour in ("blue", "red"):
            self.await_uploaded(last := live.put("colour", colour))
        stop(live)
        copy = self.copy()
        for words in (("ls",), ("status", self.identity)):
            self.assertEqual(self.succeeds("snapshot", *words, copy),
                             self.succeeds("snapshot", *words, self.url))
        self.assertEqual(self.trial(copy), self.trial(self.url))
        self.assertIn("copied bucket", self.fails("snapshot", "ls", self.path("copy")))

        own = self.keys("snapshots/")[0].split("/")[1]
        for prefix in (self.url, os.path.realpath(copy)):
            for part in (own, f"{own}/snapshots/"):
                self.assertIn(f"name {prefix} instead, and for a restore add --history={own[-12:]}",
                              self.fails("snapshot", "restore", f"{prefix}/{part}", "--dry-run"))

        end = pathlib.Path(self.path("copy", self.keys("changes/")[-1]))
        for name in (f"{end.name}.4fa3bc12.partial", f"{end.name[:-17]}.4fa3bc12.partial",
                     f".{end.name}.Ab3xYz", f"{end.name}.6eF3b01A"):
            leftover = end.rename(end.with_name(name))
            for words in (("status",), ("restore", "--dry-run")):
                self.assertIn("run the copy again",
                              self.fails("snapshot", *words, copy, self.identity))
            self.assertNotIn("as the source", self.left_out(copy, "--ignore-gap"))
            shutil.copy(leftover, end)
            self.assertIn("no restore uses it",
                          self.succeeds("snapshot", "status", copy, self.identity))
            leftover.unlink()

        first = pathlib.Path(self.path("copy", self.keys("changes/")[0]))
        os.truncate(first, 20)
        self.assertIn(f"{first} cannot be read",
                      self.fails("snapshot", "status", copy, self.identity))
        first.unlink()
        self.assertIn("--ignore-gap",
                      self.fails("snapshot", "restore", copy, self.identity, "--dry-run"))
        self.assertIn(f"continues to revision {last} ", self.left_out(copy, "--ignore-gap"))

    def test_a_snapshot_hides_no_copy_of_the_bucket(self):
        backups = pathlib.Path(self.path("backups"))
        live = self.archiving(f"--backup-dir={backups}")
        live.await_line("made a backup")
        self.await_uploaded(last := live.put("colour", "blue"))
        stop(live)
        copy = pathlib.Path(self.copy())
        packed = max(copy.glob("*/snapshots/*"))
        snapshot = run("zstd", "-d", given=run("age", "-d", "-i", self.key_file, packed))
        history = f"--history={packed.parents[1].name[-12:]}"
        restore = ("snapshot", "restore", self.identity, "--dry-run")
        for folder in packed.parents[:4]:
            (folder / "snapshot.db").write_bytes(snapshot)
            self.assertEqual(self.trial(copy), self.trial(self.url))
            if folder != copy:
                self.assertIn(history, self.fails(*restore, folder))
        self.assertEqual(self.listed(copy)["histories"][0]["spans"][-1]["to"]["revision"], last)

        (copy / "snapshot.db").unlink()
        shutil.copy(next(backups.glob("*.db")), copy)
        choices = re.findall(r"--history=\w+", self.fails(*restore, copy))
        self.assertEqual([self.trial(copy, each)["revision"] for each in choices], [last, 1])

    def test_a_copy_of_the_bucket_hides_no_newer_snapshot(self):
        live = self.single(f"--backup-url={self.url}", "--backup-interval=1s")
        self.await_uploaded(1)
        self.await_uploaded(last := live.put("colour", "blue"))
        stop(live)
        copy = pathlib.Path(self.copy())
        newest = max(copy.glob("*/snapshots/*"))
        run("zstd", "-d", "--rm", newest)
        self.assertIn(f".db has revision {last}",
                      self.fails("snapshot", "restore", copy, "--dry-run"))
        newest.with_suffix("").rename(copy / "snapshot.db")
        self.assertEqual(self.trial(copy)["revision"], last)


class PlainTest(PointCase):
    def test_the_restore_of_an_encrypted_source_names_the_flag(self):
        live = self.single(*self.flags)
        self.await_uploaded(1)
        plain = self.path("plain.db")
        self.succeeds("snapshot", "save", f"--endpoints={live.url}", plain)
        key = self.keys("snapshots/")[0]
        for source in (self.url, self.copy(), f"s3://{self.bucket}/{key}", self.path("copy", key),
                       plain):
            done = run_ctl("snapshot", "restore", source, self.identity, "--dry-run")
            self.assertEqual((done.returncode, "--backup-recipients" in done.stderr),
                             (0, source != plain), done.stderr)

    def test_a_plain_save_is_refused_or_gets_a_warning_if_encryption_seems_meant(self):
        live = self.single(*self.flags)
        save = ("snapshot", "save", f"--endpoints={live.url}")
        file = self.path("saved", "a.db")
        os.mkdir(self.path("saved"))
        for target, variables in ((file + ".age", {}), (self.url + "/a.db.age", {}),
                                  (f"{file} --recipients={self.recipient}", {}),
                                  (file, {"ETCDCTL_RECIPIENTS": self.key_file}),
                                  (file, {"ETCDCTL_AGE": self.recipient})):
            self.assertIn("would not be encrypted", self.fails(*save, target, **variables))
        self.assertEqual(os.listdir(self.path("saved")) + self.keys("a.db"), [])

        self.await_uploaded(1)
        self.assertIn("another folder", self.fails(*save, self.url + "/plain.db"))
        self.assertEqual([key for key in self.keys() if "plain.db" in key], [])
        encrypt = f"--recipients={self.recipient}"
        manual = f"s3://{self.bucket}/manual"
        for words, variables, warns in (
                ((file,), {"ETCD_BACKUP_RECIPIENTS": self.recipient}, True),
                ((file,), {"SOPS_AGE_RECIPIENTS": self.recipient}, False),
                ((self.url + "/a.db.age", encrypt), {}, False),
                ((manual + "/a.db",), {}, False), ((manual, encrypt), {}, False),
                ((manual + "/b.db",), {}, True)):
            done = run_ctl(*save, *words, variables=variables)
            self.assertEqual((done.returncode, "not encrypted" in done.stderr), (0, warns), words)

    def test_a_restore_with_an_identity_warns_of_plain_backups(self):
        self.single(f"--backup-url={self.url}")
        self.await_uploaded(1)
        self.assertIn("not encrypted", self.left_out(self.url))


if __name__ == "__main__":
    main(side_by_side=True)
