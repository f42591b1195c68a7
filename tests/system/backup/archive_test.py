"""--backup-continuous loses seconds at most, and a restore can stop at any revision or time."""

import contextlib
import datetime
import glob
import http.client
import json
import os
import random
import re
import shutil
import subprocess
import threading
import urllib.error
import urllib.request

from support.cases.member_case import MemberCase, lines_of, main, stop
from support.cluster import leader_of
from support.ctl import endpoints, run_ctl
from support.encoding import b64
from support.namespaces import enter_namespaces, is_in_namespaces
from support.seed import announced_seed
from support.waiting import Wrong, wait_for

KILLS = int(os.environ.get("KILLS", "5"))


def v2(member, method, key, body=None):
    """The value of the key, or None."""
    request = urllib.request.Request(f"{member.url}/v2/keys/{key}", body and body.encode(),
                                     method=method)
    with contextlib.suppress(urllib.error.HTTPError), urllib.request.urlopen(request) as response:
        return json.load(response)["node"].get("value")
    return None


def hash_of(member, revision):
    response = member.ask("maintenance/hashkv", {"revision": revision})
    return response["hash"], response.get("compact_revision")


def now():
    return datetime.datetime.now(datetime.timezone.utc).isoformat()


class ArchiveCase(MemberCase):
    def setUp(self):
        super().setUp()
        self.folder = self.path("disk", "backups")
        self.flags = (f"--backup-dir={self.folder}", "--backup-continuous")
        self.restores = 0

    def archiving(self, names, *flags):
        members = self.cluster(names, *self.flags, *flags)
        for member in members:
            member.await_line("made a backup")
        return members

    def spans(self, name="a"):
        """Of the newest history of that member."""
        listed = run_ctl("snapshot", "ls", self.folder, "-w", "json")
        self.assertEqual(listed.returncode, 0, listed.stderr)
        return [each for each in json.loads(listed.stdout)["histories"]
                if each["member"] == name][-1]["spans"]

    def await_archived(self, revision, name="a"):
        wait_for(f"the archive of {name} has revision {revision}",
                 lambda: self.spans(name)[-1]["to"]["revision"] >= revision)

    def try_restore(self, *flags):
        self.restores += 1
        member = self.member(f"restored{self.restores}")
        member.forms([member])
        done = run_ctl("snapshot", "restore", self.folder, f"--data-dir={member.directory}",
                       f"--name={member.name}",
                       f"--initial-cluster={member.name}={member.peer_url}",
                       f"--initial-advertise-peer-urls={member.peer_url}", *flags)
        return member, done

    def restored(self, *flags):
        member, done = self.try_restore(*flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        member.start()
        return member

    def refused(self, *flags):
        member, done = self.try_restore(*flags)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertFalse(os.path.exists(member.directory))
        return done.stderr


class PointInTimeTest(ArchiveCase):
    def test_an_earlier_state_has_the_leases_users_and_v2_of_then(self):
        (live,) = self.archiving("a", "--bcrypt-cost=4")
        live.ask("lease/grant", {"ID": 7, "TTL": 3600})
        live.ask("auth/user/add", {"name": "ann", "password": "secret"})
        v2(live, "PUT", "app/colour", "value=blue")
        revision = live.put("k", lease=7)
        self.await_archived(revision)
        moment = now()
        expected = hash_of(live, revision)

        live.ask("auth/user/delete", {"name": "ann"})
        live.ask("auth/user/add", {"name": "bob", "password": "secret"})
        v2(live, "DELETE", "app?recursive=true")
        live.ask("lease/revoke", {"ID": 7})
        live.ask("kv/compaction", {"revision": live.put("later", "too"), "physical": True})
        last = live.put("after", "the compaction")
        newest = hash_of(live, last)
        stop(live)

        for flag in (f"--revision={revision}", f"--time={moment}"):
            then = self.restored(flag)
            self.assertEqual(int(then.status()["header"]["revision"]), revision)
            self.assertEqual(hash_of(then, revision), expected)
            self.assertEqual(then.ask("lease/timetolive", {"ID": 7, "keys": True})["keys"],
                             [b64("k")])
            self.assertEqual(then.ask("auth/user/list", {})["users"], ["ann"])
            self.assertEqual(v2(then, "GET", "app/colour"), "blue")
        end = self.restored()
        wait_for("the restored member has compacted", lambda: hash_of(end, last) == newest)
        self.assertEqual(end.ask("auth/user/list", {})["users"], ["bob"])
        self.assertNotIn("leases", end.ask("lease/leases", {}))
        self.assertIsNone(v2(end, "GET", "app/colour"))
        bumped = self.restored("--bump-revision=100", "--mark-compacted")
        self.assertEqual(bumped.put("next", "one"), last + 101)

        self.assertIn("the backups do not reach it", self.refused(f"--revision={last + 1}"))
        self.assertIn("the backups do not reach it", self.refused("--time=2100-01-01 00:00"))
        self.assertIn("begin with revision", self.refused("--time=2020-01-01 00:00"))

    def test_the_times_that_ls_prints_restore_both_ends_of_the_archive(self):
        (live,) = self.archiving("a")
        last = live.put("colour", "blue")
        self.await_archived(last)
        stop(live)
        listed = run_ctl("snapshot", "ls", self.folder).stdout
        begin, end = re.search(r"^ +(\S+ \S+ \S+) to (\S+ \S+ \S+) +revisions", listed,
                               re.MULTILINE).groups()
        for moment, least in ((begin, 1), (end, last)):
            done = run_ctl("snapshot", "restore", self.folder, "--dry-run", "-w=json", "--time",
                           moment)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertGreaterEqual(json.loads(done.stdout)["revision"], least)

    def test_a_restore_can_stop_at_a_revision_inside_a_batch(self):
        # The backend gets a batch with each heartbeat.
        (live,) = self.archiving("a", "--heartbeat-interval=1000", "--election-timeout=5000")
        revisions = []
        for number in range(6):
            live.ask("auth/role/add", {"name": f"role{number}"})
            v2(live, "PUT", "count", f"value={number}")
            revisions.append(live.put("count", str(number)))
        stop(live)
        for number in (1, 4):
            then = self.restored(f"--revision={revisions[number]}")
            self.assertEqual(len(then.ask("auth/role/list", {})["roles"]), number + 1)
            self.assertEqual(v2(then, "GET", "count"), str(number))

    def test_a_lost_disk_begins_a_history_that_is_not_restored_by_mistake(self):
        (live,) = self.archiving("a", "--backup-keep=1")
        live.put("precious", "data")
        stop(live)
        history = lines_of(live, "opened the backup directory")[0]["history"]
        shutil.rmtree(live.directory)
        live.start()
        live.await_line("made a backup", 2)
        for flags in ((), ("--revision=2",), (f"--time={now()}", "--ignore-gap")):
            self.assertIn("different histories", self.refused(*flags))
        self.assertEqual(self.restored(f"--history={history}").get("precious"), "data")

    def test_a_corrupt_snapshot_is_replaced_by_an_older_one_and_the_archive(self):
        (live,) = self.archiving("a", "--backup-interval=1s")
        live.put("colour", "blue" * 5000)
        live.await_line("made a backup", live.log().count("made a backup") + 2)
        self.await_archived(live.put("later", "too"))
        stop(live)
        self.assertEqual(run_ctl("snapshot", "status", self.folder).returncode, 0)
        *_, older, newest = sorted(glob.glob(f"{self.folder}/*.db"))
        with open(newest, "r+b") as file:
            file.seek(file.read().index(b"blueblue"))
            file.write(b"red!")
        self.assertIn(newest, run_ctl("snapshot", "status", self.folder).stderr)
        os.truncate(older, 4000)
        self.assertEqual(self.restored().get("colour"), "blue" * 5000)

    def test_the_server_replaces_files_that_were_deleted(self):
        (live,) = self.archiving("a")
        for pattern in ("*.db", "archive-*/*.changes"):
            made = live.log().count("made a backup")
            self.await_archived(live.put("deleted", pattern))
            stop(live)
            live.start()
            self.await_archived(live.put("and", "more"))
            stop(live)
            os.remove(sorted(glob.glob(f"{self.folder}/{pattern}"))[-2:][0])
            live.start()
            live.await_line("made a backup", made + 1)
            self.assertEqual(self.restored().get("deleted"), pattern)

    def test_a_compressed_segment_is_not_passed_over(self):
        (live,) = self.archiving("a")
        live.put("colour", "blue")
        stop(live)
        subprocess.run(["gzip", max(glob.glob(f"{self.folder}/archive-*/*.changes"))], check=True)
        self.assertIn(".changes.gz cannot be read", self.refused())

    def test_links_to_the_files_serve_as_well(self):
        (live,) = self.archiving("a")
        live.put("colour", "blue")
        stop(live)
        subprocess.run(["cp", "-rs", self.folder, self.path("links")], check=True)
        self.folder = self.path("links")
        self.assertEqual(self.restored().get("colour"), "blue")

    def test_corruption_in_the_archive_is_named_and_stops_the_restore(self):
        (live,) = self.archiving("a")
        self.await_archived(live.put("colour", "blue"))
        live.put("colour", "green")
        stop(live)
        with open(max(glob.glob(f"{self.folder}/archive-*/*.changes")), "r+b") as file:
            file.seek(file.read().index(b"green"))
            file.write(b"X")
        self.assertIn("checksum", self.spans()[0]["gap"])
        self.assertIn("checksum", self.refused())
        self.assertEqual(self.restored("--ignore-gap").get("colour"), "blue")

    def test_a_time_without_the_archive_is_a_reported_gap(self):
        (live,) = self.archiving("a")
        stop(live)
        live.start("--backup-continuous=false")
        missed = live.put("colour", "blue")
        live.put("colour", "green")
        run_ctl(endpoints(live), "snapshot", "save", self.path("written.db"))
        stop(live)
        live.start()
        live.await_line("made a backup", 2)
        self.assertEqual(live.metric("quorate_backup_archive_gaps_total"), 1)
        self.await_archived(live.put("colour", "red"))
        self.assertIn("lacks Raft log entries", self.spans()[0]["gap"])
        self.assertIn("lacks Raft log entries", self.refused(f"--revision={missed}"))
        self.assertEqual(self.restored().get("colour"), "red")
        stop(live)
        os.remove(max(glob.glob(f"{self.folder}/*.db"), key=os.path.getmtime))
        self.assertRegex(run_ctl("snapshot", "status", self.folder, status=1).stderr,
                         r'cannot be restored: the archive lacks .* history \w+ of member "a"')

    def test_changes_wait_while_the_backup_disk_is_full(self):
        if not is_in_namespaces():
            self.skipTest("no mount namespace")
        os.mkdir(self.path("disk"))
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2m", "none", self.path("disk")],
                       check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.path("disk")], check=True)
        (live,) = self.archiving("a")
        with contextlib.suppress(OSError), open(self.path("disk", "filler"), "wb") as filler:
            filler.write(bytes(2 << 20))
        live.put("colour", "blue" * 5000)
        live.await_line("the archive cannot be written")
        revision = live.put("colour", "green")
        wait_for("the archive is old",
                 lambda: live.metric("quorate_backup_archive_age_seconds") > 1.5)
        os.remove(self.path("disk", "filler"))
        self.await_archived(revision)
        self.assertEqual(len(self.spans()), 1)
        self.assertEqual(hash_of(self.restored(), revision), hash_of(live, revision))


class KillTest(ArchiveCase):
    def load(self, members, rng, is_over):
        """Puts, deletes and leases at random members. Some requests fail."""
        while not is_over.is_set():
            with contextlib.suppress(OSError, Wrong, http.client.HTTPException):
                member = rng.choice(members).another_connection()
                for _ in range(20):
                    key, lease = b64(f"k{rng.randrange(50)}"), rng.randrange(1, 1 << 60)
                    member.ask("kv/put", {"key": key, "value": b64(str(lease))})
                    self.writes += 1
                member.ask("kv/deleterange", {"key": b64("k1"), "range_end": b64("k2")})
                member.ask("lease/grant", {"ID": lease, "TTL": 3600})
                member.ask("kv/put", {"key": key, "lease": lease})
                if lease % 2:
                    member.ask("lease/revoke", {"ID": lease})

    def test_killed_members_leave_archives_without_gaps(self):
        seed = announced_seed()
        rng = random.Random(seed)
        members = self.archiving("abc", "--backup-interval=4s", "--backup-keep=1000")
        self.writes = 0
        is_over = threading.Event()
        self.addCleanup(is_over.set)
        load = threading.Thread(target=self.load, args=(members, random.Random(seed), is_over))
        load.start()
        for _ in range(KILLS):
            goal = self.writes + rng.randrange(20, 150)
            wait_for("clients write", lambda goal=goal: self.writes >= goal)
            victim = rng.choice([*members, leader_of(members)])
            victim.kill()
            victim.start()
        is_over.set()
        load.join()

        last = members[0].put("last", "one")
        leases = members[0].ask("lease/leases", {}).get("leases")
        for member in members:
            self.await_archived(last, member.name)
            self.assertEqual([span.get("gap") for span in self.spans(member.name)], [None])
            history = lines_of(member, "opened the backup directory")[0]["history"]
            revision = rng.randrange(2, last)
            then = self.restored(f"--history={history}", f"--revision={revision}")
            self.assertEqual(hash_of(then, revision), hash_of(member, revision))
            then.kill()
        expected = hash_of(members[0], last)
        # Without the later snapshots, the restore must read the whole archive.
        for member in members:
            member.kill()
            for later in sorted(glob.glob(f"{self.folder}/{member.name}-*.db"))[1:]:
                os.remove(later)
        newest = self.restored()
        self.assertEqual(hash_of(newest, last), expected)
        self.assertCountEqual(newest.ask("lease/leases", {}).get("leases") or [], leases or [])


def main_in_namespace():
    enter_namespaces("--mount")  # where that fails, the cases with mounts are skipped
    main(side_by_side=True)


if __name__ == "__main__":
    main_in_namespace()
