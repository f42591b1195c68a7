"""--auto-repair: a corrupt member takes a fresh copy, and no acknowledged write is lost."""

import contextlib
import glob
import http.client
import json
import os
import shutil
import subprocess

from support.cases.member_case import MemberCase, main, stop
from support.clients.cluster_clients import PREFIX, Crowd
from support.cluster import lead, start_all
from support.cluster_member import await_same_hash
from support.ctl import ctl_output, run_ctl
from support.encoding import b64, revisions_of
from support.etcd import ETCD
from support.waiting import WAIT_SECONDS, Wrong, wait_for

REPAIR = "--auto-repair"
UNCHECKED = "--feature-gates=InitialCorruptCheck=false"
OFTEN = "--compact-hash-check-time=200ms"
LONG_VALUE = "0123456789abcdef" * 4096  # takes a chain of overflow pages


def ask(member, path, request):
    """On a new connection, because a member may have started again by itself."""
    return member.another_connection().ask(path, request)


def listed(member):
    return {each.get("name"): each for each in ask(member, "cluster/member/list", {})["members"]}


def alarms(member):
    found = ask(member, "maintenance/alarm", {"action": "GET"}).get("alarms", [])
    return {(each["alarm"], each["memberID"]) for each in found}


def eventually(what, is_so):
    """Requests may fail while the leader changes."""
    def attempt():
        with contextlib.suppress(Wrong, OSError, http.client.HTTPException):
            return is_so()
        return False
    wait_for(what, attempt)


def inside(member, *names):
    return os.path.join(member.directory, "member", *names)


def content(path):
    with open(path, "rb") as file:
        return file.read()


def overwrite(path, offset, data):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(data)


def corrupt_wal(member, directory=None, offset=600):
    segment = min(glob.glob(os.path.join(directory or inside(member, "wal"), "*.wal")))
    overwrite(segment, offset, b"damaged by the test")
    return segment


def stop_and_checkpoint(member):
    stop(member)
    member.sqlite("PRAGMA wal_checkpoint(TRUNCATE)")


def await_in_backend(member, key):
    wait_for("the backend has the key", lambda: member.sqlite(
        f"SELECT count(*) FROM latest WHERE CAST(key AS TEXT) = '{key}'") == "1")


def edit_value(member):
    """The stopped member's data differs afterwards, but still verifies."""
    member.edit("UPDATE revisions SET value = x'00', checksum = NULL "
                "WHERE CAST(key AS TEXT) = 'colour'")


def compact(member):
    """Afterwards the leader compares the members."""
    ask(member, "kv/compaction", {"revision": member.another_connection().put("compacted", "now")})


def cut_long_value(member):
    """Ends the chain of overflow pages early. The member's start does not notice it."""
    page_bytes = int(member.sqlite("PRAGMA page_size"))
    page = int(member.sqlite("SELECT min(pageno) FROM dbstat WHERE pagetype = 'overflow'"))
    overwrite(member.backend, (page - 1) * page_bytes, bytes(4))


class RepairCase(MemberCase):
    def filled(self, *flags, names="abc"):
        members = self.cluster(names, *flags)
        self.fill(members)
        return members

    def fill(self, members):
        eventually("a write", lambda: members[0].another_connection().put("colour", "green"))
        self.ids = {name: each["ID"] for name, each in listed(members[0]).items()}
        for member in members:
            await_in_backend(member, "colour")

    def await_repaired(self, member, members):
        """The member votes under a new id, and the cluster has no other new member."""
        other = next(each for each in members if each is not member)

        def votes():
            own = listed(other).get(member.name)
            return own and own["ID"] != self.ids[member.name] and not own.get("isLearner")

        eventually(f"{member.name} votes under a new id",
                   lambda: member.process.poll() is not None or votes())
        member.check_alive()
        self.assertEqual(len(listed(other)), len(members))
        eventually("it has the value", lambda: member.another_connection().get("colour") == "green")
        self.assertEqual(glob.glob(inside(member, "repair*")), [])
        self.assertEqual(sorted(os.listdir(inside(member, "snap"))), ["db", "db-wal"])
        self.assertEqual(os.lstat(inside(member, "snap/db")).st_ino, os.stat(member.backend).st_ino)

    @contextlib.contextmanager
    def load(self, members):
        crowd = Crowd(members, seed=1, pause=0.05)
        crowd.await_writes(10)
        yield
        crowd.await_writes(10)

        def stored():
            await_same_hash([member.another_connection() for member in members])
            found = ask(members[0], "kv/range",
                        {"key": b64(PREFIX), "range_end": b64(PREFIX[:-1] + "0")})
            return revisions_of(found)

        crowd.finish(stored)

    def check_untouched(self, member):
        self.assertEqual(glob.glob(inside(member, "kept-*")) + glob.glob(inside(member, "repair*")),
                         [])


class AtTheStart(RepairCase):
    def test_a_corrupt_log(self):
        members = self.filled()
        broken = members[2]
        with self.load(members):
            stop(broken)
            segment = corrupt_wal(broken)
            before = content(segment)
            self.assertIn("--auto-repair", self.refusal(broken))
            self.check_untouched(broken)
            broken.spawn(REPAIR)
            self.await_repaired(broken, members)
        kept = inside(broken, "kept-damaged-1")
        self.assertEqual(content(os.path.join(kept, "wal", os.path.basename(segment))), before)
        report = json.loads(content(os.path.join(kept, "report.json")))
        self.assertEqual(int(report["member_id"], 16), int(self.ids["c"]))
        self.assertIn("is corrupt at offset", report["finding"])

    def test_a_member_that_ended_before_its_backend_had_an_entry_of_a_leader(self):
        members = self.filled()
        broken = members[2]
        stop(broken)
        broken.sqlite("UPDATE meta SET value = 1 WHERE key = 'term'")
        corrupt_wal(broken)
        broken.spawn(REPAIR)
        self.await_repaired(broken, members)

    def test_a_backend_and_a_log_apart_that_tell_nothing(self):
        members = [self.member(name, REPAIR, f"--wal-dir={self.path(name + '.wal')}")
                   for name in "abc"]
        for member in members:
            member.forms(members)
        start_all(members)
        self.fill(members)
        broken = members[2]
        stop_and_checkpoint(broken)
        overwrite(broken.backend, 0, b"no database any more")
        corrupt_wal(broken, self.path("c.wal"), offset=10)
        broken.spawn()
        self.await_repaired(broken, members)
        self.assertTrue(content(inside(broken, "kept-damaged-1", "table.db")).startswith(b"no dat"))
        self.assertIn(b"damaged by", content(self.path("c.wal", "kept-damaged-1", "00000001.wal")))

    def test_a_history_that_differs(self):
        members = self.filled(REPAIR)
        stop(members[2])
        edit_value(members[2])
        members[2].spawn()
        self.await_repaired(members[2], members)
        members[2].await_line("found data inconsistency with peers")

    def test_a_kill_during_the_repair_and_a_start_without_the_flag(self):
        members = self.filled()
        broken = members[2]
        stop_and_checkpoint(broken)
        os.truncate(broken.backend, os.path.getsize(broken.backend) // 2)
        # It watches its former identity for five election timeouts, and gets no further.
        broken.spawn(REPAIR, "--election-timeout=50000")
        broken.await_line("moved the corrupt files aside")
        for member in reversed(members):
            member.kill()
        if ETCD:  # started by mistake, it must create no database through the dangling link
            done = subprocess.run([ETCD, *broken.command()[1:]], capture_output=True, check=False,
                                  timeout=WAIT_SECONDS)
            self.assertIn(b"snapshot directory", done.stderr)
            self.assertFalse(os.path.exists(broken.backend))
        # Alone and with the flags of an initial member, it must found nothing.
        self.assertIn("is being repaired", self.refusal(broken, "--force-new-cluster"))
        broken.spawn()
        broken.await_line("has no leader")
        self.assertEqual(glob.glob(inside(broken, "wal", "*.wal")), [])
        start_all(members[:2])
        broken.await_line("starting local member")
        broken.kill()
        broken.spawn()
        self.await_repaired(broken, members)

    def test_a_member_that_has_joined(self):
        first = self.single(REPAIR)
        members = [first] + [self.member(name, REPAIR, f"--join={first.url}") for name in "bc"]
        for member in members[1:]:
            member.advertises(member.peer_url)
            member.spawn()
        eventually("three voters", lambda: sum(
            bool(name) and not each.get("isLearner") for name, each in listed(first).items()) == 3)
        self.fill(members)
        broken = members[2]
        stop_and_checkpoint(broken)
        overwrite(broken.backend, 0, b"no database any more")
        corrupt_wal(broken, offset=10)
        broken.spawn()
        self.await_repaired(broken, members)

    def test_with_authentication_a_member_says_early_that_repair_needs_a_login(self):
        members = self.filled(REPAIR, "--bcrypt-cost=4")
        first, broken = members[0], members[2]
        ask(first, "auth/user/add", {"name": "root", "password": "secret"})
        ask(first, "auth/user/grant", {"user": "root", "role": "root"})
        ask(first, "auth/enable", {})
        broken.await_line("could not repair this member")
        stop(broken)
        corrupt_wal(broken)
        broken.spawn()
        wait_for("it waits for a login", lambda: any(
            "the repair is waiting" in line and "--join-user" in line
            for line in broken.log().splitlines()))
        stop(broken)
        self.check_untouched(broken)
        broken.spawn("--join-user=root:secret")
        broken.await_line("is repaired")
        get = [f"--endpoints={broken.url}", "--user=root:secret", "get", "colour"]
        wait_for("it votes, and has the value",
                 lambda: run_ctl(*get).stdout.split() == ["colour", "green"])


class WhileRunning(RepairCase):
    def check_hash(self, is_leader):
        members = self.filled(REPAIR, OFTEN)
        sound, other, broken = members
        stop(broken)
        edit_value(broken)
        broken.start(UNCHECKED)
        lead(broken if is_leader else other, members)
        compact(sound)
        # An alarm that no hash confirms repairs nothing, and stays.
        eventually("an alarm", lambda: ask(sound, "maintenance/alarm", {
            "action": "ACTIVATE", "alarm": "CORRUPT", "memberID": self.ids[sound.name]}))
        self.await_repaired(broken, members)
        broken.await_line("differs from that of a majority")
        eventually("only the alarm of the former member goes",
                   lambda: alarms(sound) == {("CORRUPT", self.ids[sound.name])})
        sound.await_line("the CORRUPT alarm names this member")
        self.check_untouched(sound)

    def test_the_hash_of_a_follower_differs(self):
        self.check_hash(is_leader=False)

    def test_the_hash_of_the_leader_differs(self):
        self.check_hash(is_leader=True)

    def with_unreadable_value(self, members):
        broken = members[-1]
        members[0].put("long", LONG_VALUE)
        await_in_backend(broken, "long")
        stop_and_checkpoint(broken)
        cut_long_value(broken)
        return broken

    def read_unreadable(self, member):
        with self.assertRaisesRegex(Wrong, "malformed"):
            member.ask("kv/range", {"key": b64("long"), "serializable": True})

    def test_a_read_fails_and_the_member_stays_until_the_others_can_do_without_it(self):
        members = self.filled(REPAIR)
        broken = self.with_unreadable_value(members)
        stop(members[1])
        broken.start_corrupt(UNCHECKED)
        with self.load(members):
            self.read_unreadable(broken)
            broken.await_line("the repair is postponed")
            eventually("a write", lambda: broken.another_connection().put("still", "a quorum"))
            self.assertNotIn("shutting down for a repair", broken.log())
            members[1].spawn()
            self.await_repaired(broken, members)
        self.assertEqual(broken.another_connection().get("long"), LONG_VALUE)

    def test_a_write_fails(self):
        members = self.filled(REPAIR)
        broken = members[2]
        stop_and_checkpoint(broken)
        # The header names a list of free pages that lies outside the file.
        overwrite(broken.backend, 32, (1 << 20).to_bytes(4, "big") + (1).to_bytes(4, "big"))
        stop(members[1])  # or the background check would start the repair
        broken.start_corrupt(UNCHECKED)
        eventually("a write", lambda: members[0].another_connection().put("long", LONG_VALUE))
        broken.await_line("writes to it have stopped")
        members[1].spawn()
        self.await_repaired(broken, members)

    def test_a_single_member_goes_on_serving(self):
        single = self.with_unreadable_value(self.filled(REPAIR, names="a"))
        self.read_unreadable(single.start_corrupt(UNCHECKED))
        single.await_line("the only member of its cluster")
        self.assertEqual(single.get("colour"), "green")
        self.check_untouched(single)


class LeftAlone(RepairCase):
    def test_a_single_member(self):
        single = self.filled(REPAIR, names="a")[0]
        stop(single)
        corrupt_wal(single)
        self.assertIn("the only member of its cluster", self.refusal(single))
        self.check_untouched(single)

    def test_a_member_whose_data_verifies_and_that_copies_of_one_another_outvote(self):
        first, odd = self.filled(REPAIR, OFTEN, UNCHECKED, names="ab")
        lead(first, [first, odd])
        copy = self.member("c", REPAIR, OFTEN, f"--join={first.url}")
        copy.advertises(copy.peer_url)
        copy.start()
        eventually("three voters", lambda: not listed(first)["c"].get("isLearner"))
        stop(odd)
        edit_value(odd)
        odd.start()
        compact(first)
        odd.await_line("theirs may be copies of one another")
        self.assertEqual(alarms(first), {("CORRUPT", self.ids["b"])})
        stop(odd)
        odd.flags.remove(UNCHECKED)
        self.assertIn("found data inconsistency with peers", self.refusal(odd))
        self.check_untouched(odd)

    def test_two_of_three_and_all_three(self):
        members = self.filled(REPAIR)
        for count in (2, 3):
            for member in members[:count]:
                stop(member)
            for member in members[:count]:
                corrupt_wal(member)
                open(member.log_file, "wb").close()
                member.spawn()
            for member in members[:count]:
                member.await_line("--force-new-cluster or restore")
                self.check_untouched(member)

    def test_errors_that_are_no_corruption(self):
        members = self.filled(REPAIR)
        member, other = members[2], self.single(name="other")
        stop(member)
        member.start()  # only a start notes the cluster in the backend, which a snapshot replaces
        stop_and_checkpoint(member)
        stop_and_checkpoint(other)
        self.assertIn("Check --wal-dir", self.refusal(member, f"--wal-dir={self.path('empty')}"))
        self.assertIn("belongs to cluster",
                      self.refusal(member, f"--wal-dir={inside(other, 'wal')}"))
        member.sqlite("PRAGMA user_version = 99")
        self.assertIn("has format 99", self.refusal(member))
        self.assertNotIn(REPAIR, member.log().splitlines()[-1])
        self.check_untouched(member)
        # The corrupt directory of another cluster.
        shutil.rmtree(member.directory)
        shutil.copytree(other.directory, member.directory)
        corrupt_wal(member)
        member.spawn()
        member.await_line("does not belong to that cluster")
        self.check_untouched(member)

    def test_the_fourth_repair(self):
        broken = self.filled(REPAIR)[2]
        stop(broken)
        corrupt_wal(broken)
        for number in (1, 2, 5):
            os.makedirs(inside(broken, f"kept-damaged-{number}", "wal"))
        self.assertIn("repaired 3 times already", self.refusal(broken))

    def test_a_member_that_was_restored_from_another_snapshot(self):
        members = [self.member(name, REPAIR) for name in "abc"]
        for member in members:
            member.forms(members)
        everybody = ",".join(f"{each.name}={each.peer_url}" for each in members)
        for colour, restored in (("green", members[:2]), ("red", members[2:])):
            source = self.single(name=colour)
            source.put("colour", colour)
            file = self.path(f"{colour}.db")
            commands = [[f"--endpoints={source.url}", "snapshot", "save", file]] + [
                ["snapshot", "restore", file, f"--data-dir={each.directory}", f"--name={each.name}",
                 f"--initial-cluster={everybody}", f"--initial-advertise-peer-urls={each.peer_url}"]
                for each in restored]
            for command in commands:
                ctl_output(*command, timeout=WAIT_SECONDS)
            source.kill()
        start_all(members[:2])
        for _ in range(2):  # at the second start its log looks like any other
            self.assertIn("not restored from the same snapshot", self.refusal(members[2]))
        self.check_untouched(members[2])


if __name__ == "__main__":
    main(side_by_side=True)
