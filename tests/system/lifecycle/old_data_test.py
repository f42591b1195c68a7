"""Data directories and backups of releases open with all their data.

release_data.py has made releases/. format2/ has the only backend of format 2, which no release
wrote: some keys, a lease and a user. Its process was killed, so the last entries are only in the
WAL.
"""

import contextlib
import json
import os
import shutil
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from release_data import COMPACTED, EVERYTHING, PASSWORDS, RELEASES, content_of, store_variables, v2
from support import object_store
from support.cases import member_case
from support.ctl import ctl_output, endpoints, run_ctl
from support.member import Member
from support.waiting import Wrong


class OldDataCase(member_case.MemberCase):
    def releases(self, part="data"):
        """Unpacks each release into a directory of its own. Returns those that have `part`."""
        for packed in RELEASES.glob("*.tar.xz"):
            with tarfile.open(packed) as files:
                files.extractall(self.path(packed.name.removesuffix(".tar.xz")))
        folders = sorted(each.parent for each in Path(self.directory).glob(f"*/{part}"))
        self.assertGreaterEqual(len(folders), 5)
        return folders

    def assert_content(self, member, release):
        expected = json.loads((release / "content.json").read_text())
        self.assertEqual(content_of(member, expected["revision"]), expected)
        self.assertEqual([member.get(key) for key in ("colour", "greeting")], ["green", None])
        with self.assertRaisesRegex(Wrong, "compacted"):
            member.ask("kv/range", {"revision": COMPACTED - 1, **EVERYTHING})

    def assert_logins(self, member):
        member.ask("auth/enable", {})
        ann = endpoints(member), f"--user=ann:{PASSWORDS['ann']}", "--command-timeout=60s"
        self.assertEqual(ctl_output(*ann, "get", "colour"), "colour\ngreen\n")
        self.assertIn("permission denied", run_ctl(*ann, "get", "large").stderr)

    @contextlib.contextmanager
    def restored(self, source, *flags):
        with tempfile.TemporaryDirectory() as folder:
            ctl_output("snapshot", "restore", source, f"--data-dir={folder}/data", *flags)
            with Member(self.program, folder) as member:
                yield member

    def assert_restores(self, source, release):
        ctl_output("snapshot", "status", source)
        self.assertEqual(ctl_output("get", "colour", "--from-file", source), "colour\ngreen\n")
        with self.restored(source) as member:
            self.assert_content(member, release)
            self.assert_logins(member)


class Directories(OldDataCase):
    def assert_last_entries(self, member):
        self.assertEqual(member.get("last"), "word")
        self.assertEqual(v2(member, "/keys/last")["node"]["value"], "word")

    def test_a_server_starts_on_the_directory_of_each_release(self):
        for release in self.releases():
            with self.subTest(release.name), Member(self.program, release) as member:
                self.assert_content(member, release)
                self.assert_last_entries(member)
                self.assertTrue(os.path.samestat(os.lstat(release / "data/member/snap/db"),
                                                 os.lstat(member.backend)))
                member.put("new", "key")
                member.kill()
                self.assertEqual(member.start().get("new"), "key")
                self.assert_content(member, release)
                self.assert_logins(member)
                member.stop()
                ctl_output("snapshot", "status", member.directory)

    def test_the_directory_of_each_release_restores_without_a_start(self):
        for release in self.releases():
            with self.subTest(release.name), self.restored(release / "data") as member:
                self.assert_content(member, release)
                self.assert_last_entries(member)

    def test_a_backend_of_format_2_is_upgraded_and_gains_a_v2_store(self):
        def v2_index():
            with contextlib.closing(member.new_connection()) as connection:
                connection.request("GET", "/v2/keys/a")
                return int(connection.getresponse().headers["X-Etcd-Index"])

        shutil.copytree(Path(__file__).with_name("format2"), self.path("data"))
        member = self.enterContext(Member(self.program, self.directory, "--name=old"))
        self.assertEqual(member.sqlite("PRAGMA user_version"), "3")
        for _ in range(2):
            self.assertEqual([member.get(key) for key in ("colour", "greeting", "last")],
                             ["green", None, "word"])
            self.assertEqual(len(member.ask("lease/leases", {})["leases"]), 1)
            self.assertEqual(member.ask("auth/user/list", {})["users"], ["root"])
            self.assertEqual([each["name"] for each in v2(member, "/members")["members"]], ["old"])
            v2(member, "/keys/a", "PUT", "value=1")
            index = v2_index()
            member.kill()
            self.assertEqual(v2(member.start(), "/keys/a")["node"]["value"], "1")
            self.assertGreater(v2_index(), index)


class Backups(OldDataCase):
    def test_the_snapshot_of_each_release_restores(self):
        for release in self.releases():
            with self.subTest(release.name):
                self.assert_restores(release / "snapshot.db", release)

    def test_the_archive_of_each_release_restores_to_its_end_and_to_a_revision(self):
        for release in self.releases():
            with self.subTest(release.name):
                self.assert_restores(release / "archive", release)
                before = json.loads((release / "content.json").read_text())["revision"] - 1
                with self.restored(release / "archive", f"--revision={before}") as member:
                    self.assertEqual([member.get("colour"), member.get("greeting")], ["blue", None])

    @unittest.skipUnless(object_store.IS_INSTALLED, "needs MinIO")
    def test_the_bucket_of_each_release_restores(self):
        store = self.enterContext(contextlib.closing(object_store.Store()))
        self.enterContext(mock.patch.dict(os.environ, store_variables(store), NO_PROXY="*"))
        for release in self.releases("bucket"):
            with self.subTest(release.name):
                bucket = "release-" + release.name.replace(".", "-")
                store.ask("PUT", f"/{bucket}")
                for file in (release / "bucket").rglob("*.zst"):
                    key = file.relative_to(release / "bucket")
                    store.ask("PUT", f"/{bucket}/{key}", body=file.read_bytes())
                self.assert_restores(f"s3://{bucket}/prod", release)


if __name__ == "__main__":
    member_case.main()
