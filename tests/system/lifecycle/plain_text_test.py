"""Where values are on the disk, and how to be rid of old ones (docs/kubernetes.md)."""

import os
import pathlib
import random
import re
import shutil
import subprocess

from support.cases.member_case import MemberCase, main
from support.cluster_member import await_same_hash, change_members, write_again
from support.ctl import CTL, ctl_output, endpoints, run_ctl
from support.encoding import b64

SECRET = "hunter2."
MANUAL = (pathlib.Path(__file__).parents[3] / "docs/kubernetes.md").read_text()
RECIPE, PROOF = re.search(r"(?s)To remove the plain text:.*?```sh(.*?)```.*?logs `(.*?)`",
                          MANUAL).groups()


def files_with_secret(directory):
    def has_secret(path):
        try:
            return path.is_file() and SECRET.encode() in path.read_bytes()
        except FileNotFoundError:  # a segment was recycled
            return False
    return {path.name for path in pathlib.Path(directory).rglob("*") if has_secret(path)}


def put_together(member, pairs):
    return member.ask("kv/txn", {"success": [
        {"request_put": {"key": b64(key), "value": b64(value)}} for key, value in pairs]})


def compact(member):
    member.ask("kv/compaction", {"revision": member.status()["header"]["revision"],
                                 "physical": True})


class PlainTextTest(MemberCase):
    def member_with_secrets_in_merged_pages(self):
        """SQLite leaves the bytes of moved rows behind. The gaps are below 2% of the store."""
        member, rng = self.single(), random.Random(1)
        for first in range(0, 12000, 60):
            put_together(member, [(f"pod/{first + each:05}", "p" * 1900) for each in range(60)])
        for number in range(400):
            put_together(member, [
                (f"secret/{number}", SECRET * rng.randrange(5, 75)),
                (f"map/{number}", "m" * rng.randrange(100, 900)),
                *[(f"lease/{each}", "l" * rng.randrange(300, 600))
                  for each in range(rng.randrange(2, 20))]])
        compact(member)
        for first in range(0, 400, 100):
            put_together(member, [(f"secret/{first + each}", "c" * 300) for each in range(100)])
        return member

    def check_backend_is_clean(self, member, log):
        self.assertEqual({name for name in files_with_secret(member.directory)
                          if not name.endswith(".wal")}, set())
        self.assertIn(PROOF, log)

    def test_the_recipe_cleans_merged_pages(self):
        member = self.member_with_secrets_in_merged_pages()
        subprocess.run(["sh", "-ec", 'quoratectl() { "$0" "$ENDPOINTS" "$@"; }' + RECIPE, CTL],
                       env={**os.environ, "ENDPOINTS": endpoints(member)}, check=True)
        member.await_line("finished defragment")
        self.check_backend_is_clean(member, member.log())

    def test_defrag_of_a_stopped_member_cleans_merged_pages(self):
        member = self.member_with_secrets_in_merged_pages()
        compact(member)
        member.stop()
        done = run_ctl("defrag", f"--data-dir={member.directory}", status=0)
        self.check_backend_is_clean(member, done.stderr)

    def overwrite_secrets(self, members):
        for text in (SECRET, "cipher.."):
            for repeats in (1, 100, 2000):  # within a page, and in overflow pages
                revision = members[0].put(f"secret/{repeats}", text * repeats)
        ctl_output(endpoints(members[0]), "compact", "--physical", str(revision))
        await_same_hash(members)
        ctl_output(endpoints(members[0]), "defrag", "--cluster", "--command-timeout=60s")
        for member in members:
            self.assertEqual(files_with_secret(member.directory), {"00000001.wal"})

    def test_a_restored_snapshot_has_no_compacted_values(self):
        old = self.single()
        self.overwrite_secrets([old])
        ctl_output(endpoints(old), "snapshot", "save", self.path("clean.db"))
        old.stop()
        shutil.rmtree(old.directory)
        ctl_output("snapshot", "restore", self.path("clean.db"), f"--data-dir={old.directory}")
        self.assertEqual(files_with_secret(self.directory), set())

    def test_replaced_members_have_no_compacted_values(self):
        members = self.cluster("abc")
        self.overwrite_secrets(members)
        for name in "def":
            old = members.pop(0)
            change_members(members[0], "remove", {"ID": old.id()})
            old.stop_if_running()
            shutil.rmtree(old.directory)
            write_again(members)
            members.append(self.member(name))
            change_members(members[0], "add", {"peerURLs": [members[-1].peer_url]})
            members[-1].forms(members, "--initial-cluster-state=existing")
            members[-1].start()
            await_same_hash(members)
        self.assertEqual(members[0].get("secret/1"), "cipher..")
        self.assertEqual(files_with_secret(self.directory), set())

    def test_the_file_snap_says_where_the_values_are(self):
        member = self.single()
        snap = pathlib.Path(member.directory, "member", "snap")
        member.stop()
        shutil.rmtree(snap)
        snap.touch()  # a directory of an earlier release keeps this file
        member.start()
        text = snap.read_text()
        self.assertRegex(text, r"(?s)table\.db.*quoratectl snapshot save")
        of_earlier_releases = (
            "This is a data directory of Quorate. This file keeps etcd from starting in it.\n"
            "To go back to etcd, run: quoratectl migrate to-etcd --data-dir DIR\n")
        for found, left in ((of_earlier_releases, text), (text, text), ("a note", "a note")):
            member.stop()
            snap.write_text(found)
            member.start()
            self.assertEqual(snap.read_text(), left)


if __name__ == "__main__":
    main()
