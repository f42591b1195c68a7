"""Voters come back with an older state, while another member runs on with the writes that they
have lost. That member never serves a linearizable read of its own history."""

import json
import shutil
import signal

from joining import wipe
from read_replica_test import FORCE, ReplicaCase, await_end, run
from support.cases.member_case import main
from support.clients.grpc_calls import failure_of
from support.cluster import lead, start_all
from support.etcd import ETCD, needs_etcd
from support.waiting import wait_for

CONTRADICTS = "the leader's Raft log contradicts entries"


def copy_disks(voters):
    for voter in voters:
        voter.kill()
    for voter in voters:
        shutil.copytree(voter.directory, voter.directory + ".copy")
    start_all(voters)


def roll_back(voters):
    for voter in voters:
        wipe(voter)
    for voter in voters:
        shutil.move(voter.directory + ".copy", voter.directory)
    start_all(voters)


def write(member, colour, count):
    for _ in range(count):
        member.put("colour", colour)


class RolledBack(ReplicaCase):
    def lose_writes(self, *voters):
        """Returns a standby that holds writes from after the copy of the voters' disks."""
        standby = self.replica("s", at=voters)
        copy_disks(voters)
        write(voters[0], "lost", 5)
        self.assertEqual(standby.get("colour"), "lost")
        return standby

    def check_stops(self, member):
        await_end(member)
        self.assertIn(CONTRADICTS, member.log())

    def check_not_healthy(self, *members):
        endpoints = ",".join(member.url for member in members)
        report = json.loads(run(members[0], f"--endpoints={endpoints}", "status", "-w=json").stdout)
        self.assertNotEqual(report["health"], "healthy", report)

    def check_serves_only_old_data(self, standby):
        client = self.client_of(standby)
        request = {"key": b"colour"}
        self.assertIsNotNone(failure_of(lambda: client.call("KV/Range", request, timeout=1)))
        self.assertIn("kvs", client.call("KV/Range", {**request, "serializable": True}))

    def test_a_standby_stops_and_can_take_over_with_the_lost_writes(self):
        voter = self.single()
        standby = self.lose_writes(voter)
        roll_back([voter])
        write(voter, "new", 10)
        self.check_stops(standby)
        self.assertIn(FORCE, standby.log())
        self.check_not_healthy(voter, standby)
        voter.stop()
        self.assertEqual(standby.start(FORCE).get("colour"), "lost")

    def test_a_standby_stops_whichever_voter_leads(self):
        voters = self.cluster("abc")
        standby = self.lose_writes(*voters)
        roll_back(voters)
        write(voters[0], "new", 10)
        self.check_stops(standby)

    def check_a_standby_that_has_missed_the_reused_term(self, voter):
        standby = self.lose_writes(voter)
        standby.process.send_signal(signal.SIGSTOP)
        roll_back([voter])
        write(voter, "new", 10)
        voter.kill()
        voter.start()
        standby.process.send_signal(signal.SIGCONT)
        self.check_stops(standby)

    def test_a_standby_that_has_missed_the_reused_term_stops(self):
        self.check_a_standby_that_has_missed_the_reused_term(self.single())

    @needs_etcd
    def test_a_standby_stops_beside_a_voter_of_etcd(self):
        voter = self.member("a")
        voter.use(ETCD)
        voter.forms([voter])
        self.check_a_standby_that_has_missed_the_reused_term(voter.start())

    def test_a_follower_that_was_not_rolled_back_stops(self):
        *others, follower = self.cluster("abc")
        lead(others[0], [*others, follower])
        follower.process.send_signal(signal.SIGSTOP)
        copy_disks(others)
        follower.process.send_signal(signal.SIGCONT)
        write(others[0], "lost", 5)
        self.assertEqual(follower.get("colour"), "lost")
        follower.process.send_signal(signal.SIGSTOP)
        roll_back(others)
        write(others[0], "new", 10)
        follower.process.send_signal(signal.SIGCONT)
        # If the follower has the newer term, it may win an election. Then the others stop.
        members = [*others, follower]
        wait_for("a member stops", lambda: any(each.process.poll() for each in members))
        self.assertIn(CONTRADICTS, "".join(member.log() for member in members))

    def test_a_standby_confirms_no_read_with_a_voter_from_before_its_join(self):
        voter = self.single()
        copy_disks([voter])
        standby = self.replica("s", at=[voter])
        standby.put("colour", "lost")
        roll_back([voter])
        self.check_serves_only_old_data(standby)
        self.check_not_healthy(standby)

    def test_a_standby_confirms_no_read_with_a_voter_that_has_returned_empty(self):
        voter = self.single()
        standby = self.replica("s", at=[voter])
        standby.put("colour", "lost")
        wipe(voter)
        voter.start()
        self.check_serves_only_old_data(standby)
        self.check_not_healthy(standby)


if __name__ == "__main__":
    main(side_by_side=True)
