"""A cluster grows and shrinks while it runs: members join with the settings that the command line
prints, as voters and as learners, move, and leave."""

import shutil
import sys
import tempfile

from support.cluster import kept_in_sight, leader_of, start_all
from support.cluster_member import (ClusterMember, await_same_hash, change_members,
                                    check_everywhere, make_members)
from support.ctl import run_ctl
from support.ports import free_port
from support.program import arguments
from support.waiting import Wrong, paused, wait_for

# More entries than a leader keeps in its log, so that a new member gets a snapshot.
ENTRIES = 1500


class Admin:
    """The command line, asking one member."""

    def __init__(self, member):
        self._endpoint = f"--endpoints={member.url}"

    def run(self, *words):
        return run_ctl(self._endpoint, *words)

    def __call__(self, *words):
        done = self.run(*words)
        if done.returncode != 0:
            raise Wrong(f"{' '.join(words)} failed: {done.stderr}")
        return done.stdout

    def refuses(self, reason, *words):
        done = self.run(*words)
        if done.returncode == 0 or reason not in done.stderr:
            raise Wrong(f"{' '.join(words)} did not fail with {reason!r}: {done}")

    def id_of(self, name):
        """Finds the id in a line of the member list: "1a2b, started, c, http://.."."""
        lines = [line.split(", ") for line in self("member", "list").splitlines()]
        return next(fields[0] for fields in lines if fields[2] == name)

    def add(self, member, *flags):
        member.joins(self("member", "add", member.name, f"--peer-urls={member.peer_url}", *flags))


def hex_id(member):
    return f"{member.id():x}"


def check_growth(admin, members, pairs):
    """From one member to three, the last one as a learner first."""
    first, second, third = members
    start_all([first])
    written = [(f"key {number % 40}", str(number)) for number in range(ENTRIES)]
    first.put_many(written)
    pairs.update(written)
    admin.add(second)
    second.start()
    check_everywhere([first, second], pairs)

    admin.add(third, "--learner")
    third.spawn()
    # A learner serves few requests, so watch its log. Any member forwards a promotion to the
    # leader.
    third.await_line("applied snapshot")
    leader = leader_of([first, second])
    follower = second if leader is first else first
    through_follower = Admin(follower)
    learner = through_follower.id_of(third.name)
    through_follower.refuses("can only promote a learner member", "member", "promote",
                             hex_id(first))
    wait_for("the learner is promoted",
             lambda: through_follower.run("member", "promote", learner).returncode == 0)
    third.await_ready()
    check_everywhere(members, pairs)
    await_same_hash(members)


def check_leases(members):
    """Every member reports a lease's remaining TTL and its attached keys."""
    lease = members[0].ask("lease/grant", {"TTL": 600})["ID"]
    members[1].ask("kv/put", {"key": "bGVhc2Vk", "lease": lease})
    for member in members:
        left = member.ask("lease/timetolive", {"ID": lease, "keys": True})
        if not 500 < int(left["TTL"]) <= 600 or left["grantedTTL"] != "600":
            raise Wrong(f"{member.name} says of a lease: {left}")
        if left["keys"] != ["bGVhc2Vk"]:
            raise Wrong(f"{member.name} does not know the lease's key: {left}")


def check_move(admin, members, pairs):
    """A member gets a new peer URL."""
    moving = members[2]
    number = hex_id(moving)
    moving.kill()
    moving.peer_url = f"http://127.0.0.1:{free_port()}"
    admin("member", "update", number, f"--peer-urls={moving.peer_url}")
    moving.start()
    pairs["after"] = "the move"
    members[0].put("after", "the move")
    check_everywhere(members, pairs)


def check_removal(admin, members, pairs):
    """A removed member stops, and cannot come back; its place is taken by a new one."""
    removed, rest = members[1], [members[0], members[2]]
    admin("member", "remove", hex_id(removed))
    for _ in range(2):
        if removed.process.wait(timeout=60) != 0:
            raise Wrong("a removed member did not end with status 0")
        if "the member has been permanently removed from the cluster" not in removed.log():
            raise Wrong("a removed member does not say why it ends")
        removed.spawn()
    removed.process.wait(timeout=60)
    check_everywhere(rest, pairs)

    shutil.rmtree(removed.directory)
    admin.add(removed)
    removed.start()
    check_everywhere(members, pairs)
    await_same_hash(members)


def check_refusals(admin, members, directory):
    """A member that does not match the cluster exits with the reason, and the cluster goes on."""
    def is_refused(member, *messages):
        member.spawn()
        if member.process.wait(timeout=60) != 1 or not all(m in member.log() for m in messages):
            raise Wrong(f"{member.name} did not end with {messages}")

    program = members[0].command()[0]
    existing = "--initial-cluster-state=existing"
    uninvited = ClusterMember(program, directory, "uninvited")
    uninvited.forms([*members, uninvited], existing)
    is_refused(uninvited, "error validating peerURLs", "member count is unequal", "`member add`")
    lonely = ClusterMember(program, directory, "lonely")
    nobody = ClusterMember(program, directory, "nobody")
    lonely.forms([lonely, nobody], existing)
    is_refused(lonely, "no other member of --initial-cluster has sent its member list")
    other = ClusterMember(program, directory, "other")
    other.forms([*members[:2], other], existing)
    is_refused(other, "error validating peerURLs", "is not listed")

    wiped = members[1]
    wiped.kill()
    shutil.rmtree(wiped.directory)
    is_refused(wiped, "has already been bootstrapped")
    admin("member", "remove", admin.id_of(wiped.name))
    admin.add(wiped)
    wiped.start()


def check_lagging_member(program, directory):
    """A new member starts although the first member that responds has missed `member add`."""
    a, b, lagging = members = make_members(program, directory, "abc",
                                           "--strict-reconfig-check=false")
    new = ClusterMember(program, directory, "d")
    with kept_in_sight([*members, new]):
        start_all(members)
        lagging.kill()
        leader_of([a, b])
        change_members(a, "add", {"peerURLs": [new.peer_url], "isLearner": True})
        new.forms([*members, new], "--initial-cluster-state=existing")
        with paused(a.process, b.process):
            lagging.spawn()
            lagging.await_line("serving peer traffic", times=2)
            new.spawn()
            wait_for("d asks all members",
                     lambda: new.check_alive() or "asking all members" in new.log())
        new.await_line("ready to serve client requests")


def run(admin, members, directory):
    pairs = {}
    check_growth(admin, members, pairs)
    check_leases(members)
    check_move(admin, members, pairs)
    check_removal(admin, members, pairs)
    check_refusals(admin, members, directory)
    check_everywhere(members, pairs)
    await_same_hash(members)


def main():
    args = arguments("ctl")
    with tempfile.TemporaryDirectory(prefix="quorate-members-") as directory:
        members = [*make_members(args.server, directory, "a"),
                   *(ClusterMember(args.server, directory, name) for name in "bc")]
        with kept_in_sight(members):
            run(Admin(members[0]), members, directory)
    with tempfile.TemporaryDirectory(prefix="quorate-members-") as directory:
        check_lagging_member(args.server, directory)
    print("members came and went, and nothing was lost")


if __name__ == "__main__":
    sys.exit(main())
