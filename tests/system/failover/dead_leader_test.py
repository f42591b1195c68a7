"""The leader exits or is removed, and the others elect a successor without an election timeout."""

import contextlib
import signal
import sys
import tempfile

from patient_cluster import (ELECTION_SECONDS, FLAGS, SOONER_SECONDS, await_successor, expect,
                             finish, grow, others_than, term_of)
from support.clients.cluster_clients import Crowd
from support.cluster import kept_in_sight, leader_of
from support.cluster_member import ClusterMember, change_members
from support.program import arguments
from support.waiting import paused, wait_for

LEASE_SECONDS = 600


def await_stream(reader, writer):
    wanted = ("established TCP streaming connection", "stream-reader-type", f"{writer.id():x}")
    wait_for(f"{reader.name} reads a stream of {writer.name}", lambda: any(
        all(words in line for words in wanted) for line in reader.log().splitlines()))


def check_restart_at_once(members):
    """No dial is refused: the followers run again only when the new process listens."""
    leader = leader_of(members)
    followers, term = others_than(leader, members), term_of(leader)
    for follower in followers:
        await_stream(follower, leader)
    with paused(*(follower.process for follower in followers)):
        leader.kill()
        leader.spawn()
        leader.await_line("serving peer traffic", times=2)
    await_successor(followers, term)
    leader.await_ready()


def check_kills(members, dead_count, times):
    crowd = Crowd(members, seed=1, pause=0.005)
    for _ in range(times):
        crowd.await_writes()
        leader = leader_of(members)
        term = term_of(leader)
        lease = leader.ask("lease/grant", {"TTL": LEASE_SECONDS})["ID"]
        dead = [*others_than(leader, members)[:dead_count - 1], leader]
        for member in dead:
            member.kill()
        successor = await_successor([member for member in members if member not in dead], term)
        crowd.await_writes()
        # The old leader might live, and renew leases for two election timeouts.
        left = int(successor.ask("lease/timetolive", {"ID": lease})["TTL"])
        expect("the lease has gained time", left > LEASE_SECONDS + 2 * ELECTION_SECONDS, True)
        for member in dead:
            member.start()
    finish(crowd, members)


def check_planned_stop(members):
    """The leader hands over to the follower that has all entries, whichever connected first."""
    for turn in range(2):
        leader = leader_of(members)
        term = term_of(leader)
        lagging, heir = others_than(leader, members)[::-1 if turn else 1]
        with paused(lagging.process):
            leader.put("missed by", lagging.name)
            leader.process.terminate()
            expect("the leader's status", leader.process.wait(SOONER_SECONDS), -signal.SIGTERM)
            await_successor([heir], term)
        leader.start()


def check_removals(members):
    """Under writes, appends of the removed leader still arrive after its removal."""
    crowd = Crowd(members, seed=1, pause=0.005)
    while len(members) > 1:
        crowd.await_writes()
        leader = leader_of(members)
        term = term_of(leader)
        members = others_than(leader, members)
        change_members(members[0], "remove", {"ID": leader.id()})
        await_successor(members, term)
    finish(crowd, members)


def main():
    args = arguments()

    @contextlib.contextmanager
    def cluster(names, *flags):
        with tempfile.TemporaryDirectory(prefix="quorate-failover-") as directory:
            members = [ClusterMember(args.server, directory, n, *FLAGS, *flags) for n in names]
            with kept_in_sight(members):
                grow(members)
                yield members

    with cluster("abc") as members:
        check_restart_at_once(members)
        check_planned_stop(members)
        check_kills(members, dead_count=1, times=2)
    with cluster("abcde", "--pre-vote=false") as members:
        check_kills(members, dead_count=2, times=1)
    with cluster("abcde") as members:
        check_removals(members)
    print("each successor was elected in one round")


if __name__ == "__main__":
    sys.exit(main())
