"""Where values are on the disk, and how to be rid of old ones (docs/kubernetes.md)."""

import datetime
import os
import pathlib
import random
import re
import shutil
import subprocess

from support.cases.member_case import MemberCase, main
from support.cluster import lead, leader_of, start_all
from support.cluster_member import await_same_hash, change_members, write_again
from support.ctl import CTL, ctl_output, endpoints, findings_at, run_ctl
from support.encoding import b64
from support.waiting import wait_for

SECRET = "hunter2."
ERASED = "defragment removed the old entries of the WAL"
LATER = "defragment will remove the old entries of the WAL later"
LEFT = "defragment left old entries in the WAL, so bytes of compacted values may remain"
SENT = "sending database snapshot"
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


def marker_of(member):
    return pathlib.Path(member.directory, "member", "erasing")


def time_of(member, message):
    return datetime.datetime.fromisoformat(member.lines(message)[0]["ts"])


def put_together(member, pairs):
    return member.ask("kv/txn", {"success": [
        {"request_put": {"key": b64(key), "value": b64(value)}} for key, value in pairs]})


def compact(member):
    member.ask("kv/compaction", {"revision": member.status()["header"]["revision"],
                                 "physical": True})


def defrag(*members):
    ctl_output(endpoints(*members), "defrag", "--command-timeout=60s")


def write_secrets(members, megabytes=0):
    """Overwrites and compacts them. Ends when all members have applied that, and are idle."""
    for number in range(4 * megabytes):
        members[0].put("large", SECRET * 32_768 + str(number))
    for text in (SECRET, "cipher.."):
        for key, repeats in (("secret/1", 1), ("secret/100", 100), ("large", 2000)):
            members[0].put(key, text * repeats)
    compact(members[0])
    for member in members:
        member.get("secret/1")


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

    def check_is_clean(self, member, log):
        self.assertEqual(files_with_secret(member.directory), set())
        self.assertIn(PROOF, log)
        self.assertIn(ERASED, log)

    def test_the_recipe_cleans_merged_pages(self):
        member = self.member_with_secrets_in_merged_pages()
        subprocess.run(["sh", "-ec", 'quoratectl() { "$0" "$ENDPOINTS" "$@"; }' + RECIPE, CTL],
                       env={**os.environ, "ENDPOINTS": endpoints(member)}, check=True)
        member.await_line(ERASED)
        self.check_is_clean(member, member.log())

    def test_defrag_of_a_stopped_member_cleans_merged_pages(self):
        member = self.member_with_secrets_in_merged_pages()
        compact(member)
        member.stop()
        done = run_ctl("defrag", f"--data-dir={member.directory}", status=0)
        self.check_is_clean(member, done.stderr)
        self.assertEqual(member.start().get("secret/0"), "c" * 300)

    def overwrite_secrets(self, members):
        write_secrets(members)
        defrag(*members)
        for member in members:
            member.await_line(ERASED)  # after an election, it comes later than the response
            self.assertEqual(files_with_secret(member.directory), set())

    def test_defrag_cleans_recycled_segments_and_keeps_the_term(self):
        member = self.single(f"--wal-dir={self.path('wal')}", "--wal-segment-bytes=1048576")
        write_secrets([member], megabytes=6)
        wait_for("a recycled segment has the secret", lambda: any(
            name.startswith("spare-") for name in files_with_secret(self.path("wal"))))
        term = int(member.status()["raftTerm"])
        defrag(member)
        self.assertEqual(files_with_secret(self.directory), set())
        member.kill()
        self.assertEqual(member.start().get("secret/1"), "cipher..")
        self.assertGreater(int(member.status()["raftTerm"]), term)

    def test_a_member_that_takes_writes_cleans_its_wal_too(self):
        member = self.single()
        write_secrets([member])
        with subprocess.Popen([CTL, endpoints(member), "defrag", "--command-timeout=60s"],
                              stdout=subprocess.DEVNULL) as run:
            wait_for(ERASED, lambda: member.put("colour", "blue") and ERASED in member.log())
        self.assertEqual((run.returncode, files_with_secret(member.directory)), (0, set()))
        member.put("colour", "green")
        member.kill()
        self.assertEqual(member.start().get("colour"), "green")

    def test_an_absent_member_neither_holds_defrag_up_nor_needs_a_snapshot(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        absent, follower = (each for each in members if each is not leader)
        absent.stop()
        sent = leader.log().count(SENT)
        write_secrets([leader, follower])
        defrag(leader, follower)
        leader.await_line(ERASED)
        follower.await_line(ERASED)
        self.assertEqual(files_with_secret(self.directory), set())
        self.assertEqual(absent.start().get("secret/1"), "cipher..")
        self.assertEqual(leader.log().count(SENT), sent)

    def test_a_leader_that_restarts_after_defrag_sends_no_snapshot(self):
        members = self.cluster("abc")
        leader, follower, other = members
        lead(leader, members)
        write_secrets(members)
        defrag(leader)
        for member in (other, follower):
            member.stop()
        leader.kill()
        sent = leader.log().count(SENT)
        follower.flags.append("--election-timeout=50000")
        start_all([leader, follower])
        self.assertIs(leader_of([leader, follower]), leader)
        self.assertEqual(follower.get("secret/1"), "cipher..")
        self.assertEqual(leader.log().count(SENT), sent)

    def test_a_cleaned_directory_still_rescues_its_cluster(self):
        members = self.cluster("abc")
        self.overwrite_secrets(members)
        for member in members:
            member.kill()
        self.assertEqual(ctl_output("snapshot", "get", members[0].directory, "secret/1"),
                         "secret/1\ncipher..\n")
        ctl_output("migrate", "to-etcd", f"--data-dir={members[1].directory}")
        for member in members[1:]:
            self.assertEqual(member.start("--force-new-cluster").get("secret/1"), "cipher..")
            member.stop()

    def member_that_cannot_archive(self):
        pathlib.Path(self.path("backups")).touch()  # so the directory cannot be made
        member = self.single(f"--backup-dir={self.path('backups')}", "--backup-continuous")
        write_secrets([member])
        return member

    def test_a_restart_resumes_the_erasure_once(self):
        member = self.member_that_cannot_archive()
        defrag(member)
        member.kill()
        self.assertEqual(files_with_secret(member.directory), {"00000001.wal"})
        os.remove(self.path("backups"))
        member.start().await_line(ERASED)
        self.assertEqual(files_with_secret(member.directory), set())
        wait_for("the marker is gone", lambda: not marker_of(member).exists())

    def test_a_failed_erasure_is_a_warning_until_one_succeeds(self):
        member = self.member_that_cannot_archive()
        marker_of(member).mkdir()  # so the marker cannot be written
        defrag(member)
        member.await_line(LEFT)
        self.assertEqual([line["level"] for line in member.lines(LEFT)], ["warn"])
        self.assertIn(("warning", "erasure"), findings_at(member))
        os.remove(self.path("backups"))
        member.await_line(ERASED)
        self.assertNotIn(("warning", "erasure"), findings_at(member))

    def test_defrag_keeps_entries_until_they_are_archived(self):
        member = self.member_that_cannot_archive()
        defrag(member)
        member.await_line("they are not archived yet")
        waited = time_of(member, LATER) - time_of(member, "finished defragment")
        self.assertLess(waited.total_seconds(), 5)
        self.assertEqual(files_with_secret(self.directory), {"00000001.wal"})
        os.remove(self.path("backups"))
        member.await_line(ERASED)
        self.assertEqual(files_with_secret(member.directory), set())
        self.assertIn("00000001.changes", files_with_secret(self.path("backups")))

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


if __name__ == "__main__":
    main()
