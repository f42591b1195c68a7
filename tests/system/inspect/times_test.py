"""Members remember when revisions were made."""

import email.utils
import time

from support.cases.inspect_case import InspectCase
from support.cases.member_case import main, stop
from support.clients.plain_client import request
from support.cluster import leader_of
from support.waiting import paused, wait_for


def now():
    return int(time.time())


def await_second(second):
    wait_for("the clock has gone on", lambda: now() >= second)


def times_at(member, revisions):
    return [int(each) for each in member.ask("inspect/times", {"revisions": revisions})["times"]]


class TimesCase(InspectCase):
    def setUp(self):
        super().setUp()
        self.made = {}  # for each revision, the clock before and after its put

    def put(self, member, key):
        before = now()
        revision = member.put(key, "value")
        self.made[revision] = (before, now())
        return revision

    def check(self, revision, second):
        before, after = self.made[revision]
        self.assertTrue(before <= second <= after, (revision, second, before, after))

    def check_all_known(self, member):
        wait_for("the member has all times", lambda: all(times_at(member, list(self.made))))
        for revision, second in zip(self.made, times_at(member, list(self.made))):
            self.check(revision, second)


class OneMemberTest(TimesCase):
    def test_the_times_show_everywhere_and_outlast_a_restart_and_a_compaction(self):
        member = self.single()
        old, replaced = self.put(member, "old"), self.put(member, "busy")
        between = now()
        await_second(between + 1)
        newest = self.put(member, "busy")
        stop(member)
        member.start()
        caller = self.caller(member)
        history = caller.call("Inspect/History", key=b"busy")
        for event, second in zip(history["events"], history["times"], strict=True):
            self.check(event["kv"]["mod_revision"], second)
        found = caller.call("Inspect/RevisionAt", time=between)
        self.assertEqual((found["earliest"], found["latest"]), (replaced, replaced))

        caller.call("KV/Compact", revision=newest, physical=True)
        caller.call("Maintenance/Defragment")
        for entry in caller.call("Inspect/List")["entries"]:
            self.check(entry["mod_revision"], entry["mod_time"])
        modified = request(member, "GET", "/kv/old").headers["last-modified"]
        self.check(old, email.utils.parsedate_to_datetime(modified).timestamp())
        found = caller.call("Inspect/RevisionAt", time=between)
        self.assertLess(found["latest"], found["compact_revision"])

    def test_a_compaction_deletes_the_times_that_no_value_needs(self):
        member = self.single()
        for key in ("busy", "old", "busy", "busy"):
            member.put(key, "value")
        stop(member)
        member.edit("""DELETE FROM revision_times; INSERT INTO revision_times
            VALUES (2, 2, 1002), (3, 3, 1003), (4, 4, 1004), (5, 5, 1005)""")
        member.start()
        member.ask("kv/compaction", {"revision": 5})
        wait_for("the times are gone", lambda: times_at(member, [2, 3, 4, 5]) == [0, 1003, 0, 1005])
        stop(member)
        self.assertEqual(member.sqlite("SELECT first FROM revision_times").split(), ["3", "5"])

    def test_a_replayed_revision_has_the_time_of_its_entry(self):
        member = self.single()
        stop(member)
        with open(member.backend, "rb") as file:
            empty = file.read()
        member.start()
        self.put(member, "key")
        stop(member)
        with open(member.backend, "wb") as file:  # as if a power cut had lost the backend's write
            file.write(empty)
        await_second(now() + 1)
        member.start()
        self.check_all_known(member)

    def test_the_time_before_the_first_change_has_a_revision_although_the_old_ones_have_none(self):
        member = self.single()
        old = self.put(member, "key")
        stop(member)
        member.edit("DROP TABLE revision_times")  # as after an earlier release, or a restore
        member.start()
        started = now()
        self.assertEqual(times_at(member, [old]), [0])
        reply = request(member, "GET", "/kv/key")
        self.assertEqual((reply.body, reply.headers["last-modified"]), (b"value", None))
        await_second(started + 1)
        self.put(member, "key")
        for _ in range(2):
            found = self.caller(member).call("Inspect/RevisionAt", time=started)
            self.assertEqual((found["earliest"], found["latest"]), (old, old))
            stop(member)
            member.start()


class ClusterTest(TimesCase):
    def test_late_members_learn_the_true_times(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        down, frozen = (member for member in members if member is not leader)
        self.put(leader, "seen by all")
        down.kill()
        self.put(leader, "missed")
        await_second(now() + 1)
        down.start()
        self.check_all_known(down)

        with paused(frozen.process):
            self.put(leader_of([leader, down]), "waits in a socket")
            await_second(now() + 3)
        self.check_all_known(frozen)

        stop(down)
        down.edit("DROP TABLE revision_times")  # as after an earlier release
        down.start()
        self.check_all_known(down)

    def test_a_snapshot_from_the_leader_brings_the_times(self):
        first = self.single("--snapshot-catchup-entries=1", "--snapshot-count=1")
        for number in range(20):
            self.put(first, f"key {number}")
        second = self.member("b", f"--join={first.url}")
        second.advertises(second.peer_url)
        second.start()
        second.await_line("receiving database snapshot")
        wait_for("the new member votes", lambda: not second.status().get("isLearner"))
        self.check_all_known(second)


if __name__ == "__main__":
    main()
