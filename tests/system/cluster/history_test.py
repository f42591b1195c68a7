"""A member whose history is not the cluster's never serves it."""

import shutil

from support.cases.member_case import MemberCase, main, stop
from support.cluster import leader_of, start_all
from support.cluster_member import await_same_hash, check_everywhere
from support.ctl import ctl_output, endpoints, run_ctl
from support.ports import free_port

DIFFERS = "found data inconsistency with peers"


class HistoryTest(MemberCase):
    def snapshot(self, *colours):
        """A snapshot in which the key "colour" had these values, one after the other."""
        name = "-".join(colours)
        source = self.single(name=name)
        for colour in colours:
            source.put("colour", colour)
        ctl_output(endpoints(source), "snapshot", "save", self.path(f"{name}.db"))
        source.kill()
        return self.path(f"{name}.db")

    def initial_members(self, *flags):
        members = [self.member(name, *flags) for name in "abc"]
        for member in members:
            member.forms(members)
        return members

    def restore(self, snapshot, member, members):
        everybody = ",".join(f"{each.name}={each.peer_url}" for each in members)
        ctl_output("snapshot", "restore", snapshot, f"--name={member.name}",
                   f"--initial-cluster={everybody}",
                   f"--initial-advertise-peer-urls={member.peer_url}",
                   f"--data-dir={member.directory}")

    def test_empty_initial_members_get_a_copy_from_the_restored_one(self):
        # The empty members must hear from the restored one before their first election.
        members = self.initial_members("--election-timeout=2000")
        self.restore(self.snapshot("green"), members[0], members)
        members[0].spawn()
        members[0].await_line("serving peer traffic")
        start_all(members[1:])
        members[0].await_ready()
        check_everywhere(members, {"colour": "green"})
        members[1].kill()
        members[1].start()
        check_everywhere(members, {"colour": "green"})

    def test_an_empty_member_hears_of_the_restored_one_if_a_sync_takes_several_heartbeats(self):
        members = self.initial_members("--election-timeout=50000")
        self.restore(self.snapshot("green"), members[0], members)
        members[0].spawn()
        members[0].await_line("serving peer traffic")
        members[1].spawn("--heartbeat-interval=1")
        members[1].await_line("another member holds data; this empty member waits for a copy")
        self.assertNotIn("ready to serve client requests", members[1].log())

    def test_an_empty_member_that_awaits_its_copy_elects_no_other_empty_one(self):
        restored, waiting, unaware = members = self.initial_members()
        self.restore(self.snapshot("green"), restored, members)
        restored.spawn()
        restored.await_line("serving peer traffic")
        # Nobody can dial this member, so it gets no copy. It still votes.
        waiting.spawn(f"--listen-peer-urls=http://127.0.0.1:{free_port()}")
        waiting.await_line("another member holds data")
        restored.kill()
        unaware.spawn()
        unaware.await_line("serving peer traffic")
        put = run_ctl(endpoints(unaware), "--command-timeout=10s", "put", "colour", "none")
        self.assertNotEqual(put.returncode, 0)
        self.assertNotIn("became leader", unaware.log() + waiting.log())
        for member in (unaware, waiting):
            member.kill()
        restored.spawn()
        restored.await_line("serving peer traffic", times=2)
        start_all([waiting, unaware])
        restored.await_ready()
        check_everywhere(members, {"colour": "green"})

    def test_an_empty_initial_member_that_comes_late_gets_a_copy(self):
        members = self.initial_members()
        snapshot = self.snapshot("green")
        for member in members[:2]:
            self.restore(snapshot, member, members)
        start_all(members[:2])
        members[0].put("later", "too")
        members[2].start()
        check_everywhere(members, {"colour": "green", "later": "too"})
        await_same_hash(members)

    def test_a_restored_initial_member_that_comes_late_to_an_empty_cluster_stops(self):
        members = self.initial_members()
        self.restore(self.snapshot("green"), members[2], members)
        start_all(members[:2])
        self.assertIn(DIFFERS, self.refusal(members[2]))

    def check_restored_from_another_snapshot(self, theirs, own):
        members = self.initial_members()
        for member, snapshot in zip(members, (theirs, theirs, own)):
            self.restore(snapshot, member, members)
        start_all(members[:2])
        for _ in range(2):
            self.assertIn(DIFFERS, self.refusal(members[2]))
        self.assertNotIn("ready to serve client requests", members[2].log())

    def test_a_member_from_another_snapshot_with_the_same_revision_stops(self):
        self.check_restored_from_another_snapshot(self.snapshot("green"), self.snapshot("red"))

    def test_a_member_from_an_older_snapshot_stops(self):
        self.check_restored_from_another_snapshot(self.snapshot("green", "red"),
                                                  self.snapshot("green"))

    def test_a_member_with_a_changed_value_stops_unless_the_check_is_off(self):
        members = self.cluster("abc")
        members[0].put("colour", "green")
        members[0].ask("kv/compaction", {"revision": members[0].put("k", "v"), "physical": True})
        changed = members[2]
        check_everywhere([changed], {"k": "v"})
        stop(changed)
        changed.start()  # a restart forgets the compaction's hash; the others still have it
        stop(changed)  # flushes its log
        self.assertEqual(changed.log().count("initial corruption checking passed"), 2)
        changed.sqlite("update revisions set value = 'red', checksum = NULL "
                       "where cast(key as text) = 'colour'")
        for flags in ([], ["--experimental-initial-corrupt-check"],
                      ["--feature-gates=InitialCorruptCheck=true"]):
            self.assertIn(DIFFERS, self.refusal(changed, *flags))
        changed.start("--experimental-initial-corrupt-check=false")
        self.assertEqual(changed.get("colour"), "red")

    def test_a_member_that_is_restored_beside_two_that_run_stops(self):
        members = self.cluster("abc")
        ctl_output(endpoints(members[0]), "snapshot", "save", self.path("backup.db"))
        members[2].kill()
        shutil.rmtree(members[2].directory)
        self.restore(self.path("backup.db"), members[2], members)
        self.assertIn("other members still run the old cluster", self.refusal(members[2]))

    def test_a_member_restored_as_a_cluster_of_one_stops_beside_its_running_peers(self):
        members = self.cluster("abc")
        restored = members[2]
        ctl_output(endpoints(members[0]), "snapshot", "save", self.path("backup.db"))
        restored.kill()
        shutil.rmtree(restored.directory)
        ctl_output("snapshot", "restore", self.path("backup.db"),
                   f"--data-dir={restored.directory}")
        self.assertIn("was restored from a snapshot, but", self.refusal(restored))
        leader_of(members[:2]).get("any")
        joiner = self.member("c", f"--join={members[0].url},{members[1].url}")
        joiner.peer_url = restored.peer_url
        self.assertIn("was restored from a snapshot, but", self.refusal(joiner))
        members[1].kill()  # the old cluster has lost its majority
        restored.start()

    def test_old_data_does_not_overwrite_two_members_that_were_restored(self):
        for restarts in (0, 2):  # each restart raises the old member's term
            with self.subTest(restarts=restarts):
                self.setUp()
                members = self.cluster("abc")
                ctl_output(endpoints(members[0]), "snapshot", "save", self.path("backup.db"))
                for restart in range(restarts + 1):
                    if restart > 0:
                        start_all(members)
                    for number in range(20):
                        members[2].put("k", f"old {number}")
                    for member in members:
                        stop(member)
                for member in members[:2]:
                    shutil.rmtree(member.directory)
                    self.restore(self.path("backup.db"), member, members)
                start_all(members[:2])
                members[0].put("k", "new")
                self.assertIn("contradicts entries", self.refusal(members[2]))
                leader_of(members[:2])
                check_everywhere(members[:2], {"k": "new"})

    def test_an_old_member_that_starts_before_the_first_election_does_not_undo_the_restore(self):
        *restored, old = members = self.cluster("abc")
        old.put("k", "saved")
        ctl_output(endpoints(old), "snapshot", "save", self.path("backup.db"))
        old.put("k", "unwanted")
        for member in members:
            member.kill()
        for member in restored:
            shutil.rmtree(member.directory)
            self.restore(self.path("backup.db"), member, members)
            member.spawn("--election-timeout=4000")  # the old member stands for election first
        for member in restored:
            member.await_line("serving peer traffic", times=2)
        self.assertIn("contradicts entries", self.refusal(old))
        check_everywhere([member.await_ready() for member in restored], {"k": "saved"})

    def test_a_restored_member_that_comes_late_gives_the_others_a_majority_again(self):
        survivor, lost, late = members = self.initial_members()
        snapshot = self.snapshot("green")
        for member in members:
            self.restore(snapshot, member, members)
        start_all([survivor, lost])
        survivor.put("later", "too")
        lost.kill()
        survivor.kill()
        start_all([survivor, late])
        check_everywhere([late], {"colour": "green", "later": "too"})

    def test_a_member_that_starts_on_an_old_copy_of_its_disk_stops_or_repairs_itself(self):
        members = self.cluster("abc", "--election-timeout=2000")
        leader = leader_of(members)
        follower, third = (member for member in members if member is not leader)
        follower.kill()
        shutil.copytree(follower.directory, self.path("copy"))
        follower.start()
        third.kill()
        leader.put("acknowledged by", "the follower")
        third.start()
        follower.kill()
        shutil.rmtree(follower.directory)
        shutil.move(self.path("copy"), follower.directory)
        self.assertIn("lacks Raft log entries that it has acknowledged", self.refusal(follower))
        follower.spawn("--auto-repair")
        follower.await_line("this member is repaired")


if __name__ == "__main__":
    main(side_by_side=True)
