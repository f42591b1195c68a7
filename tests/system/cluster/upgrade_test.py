"""A cluster of the previous release gets a rolling upgrade while clients write, read and watch.
Half way, members of both releases lead, send each other snapshots and change the members.

    scripts/test tests/system/cluster/upgrade_test.py [--old PROGRAM] [--seed N]

Without --old, the release is built from the repository's history, in build/releases.
"""

import re
import sys
import time

from cluster_faults_test import stored_keys
from release import previous
from release.trees import SERVER, release_tree
from support.clients.cluster_clients import Crowd
from support.cluster import SILENT_SECONDS, lead, start_all
from support.cluster_member import await_same_hash, change_members, temporary_cluster
from support.program import arguments
from support.waiting import Wrong, wait_for

DECIDED = r'"cluster-version":"(3\.[5-9])'
RAISE_VERSION = 1000  # the action of `migrate finish`


def restart(member, program, crowd, writes_missed=50):
    member.stop()
    crowd.await_writes(writes_missed)
    member.use(program)
    member.start()
    crowd.await_writes()


def add_and_remove_learner(member):
    change_members(member, "add", {"peerURLs": ["http://127.0.0.1:1"], "isLearner": True})
    listed = member.ask("cluster/member/list", {})["members"]
    change_members(member, "remove", {"ID": next(m["ID"] for m in listed if m.get("isLearner"))})


def kill_as_leader(member, members, crowd):
    lead(member, members)
    member.kill()
    crowd.await_writes()
    member.start()


def catch_up_by_snapshot(member, program, leader, members, crowd):
    lead(leader, members)
    before = member.log().count("applied snapshot")
    member.kill()
    # See await_silent(). The clients go on writing meanwhile.
    silent_from = time.monotonic() + SILENT_SECONDS
    while time.monotonic() < silent_from:
        crowd.await_writes(100)
    for _ in range(6):
        crowd.await_writes(500)
    member.use(program)
    member.start()
    if member.log().count("applied snapshot") == before:
        raise Wrong(f"{member.name} has caught up without a snapshot")


def run(members, old, new, seed):
    start_all(members)
    wait_for("the cluster has its version",
             lambda: all(re.search(DECIDED, member.log()) for member in members))
    version = re.search(DECIDED, members[0].log())[1] + ".0"
    crowd = Crowd(members, seed)
    crowd.await_writes()
    first, second, third = members
    restart(first, new, crowd)
    catch_up_by_snapshot(second, old, first, members, crowd)
    catch_up_by_snapshot(first, new, second, members, crowd)
    for member in (first, second):
        add_and_remove_learner(member)
        kill_as_leader(member, members, crowd)
    lead(second, members)
    restart(second, new, crowd)
    kill_as_leader(third, members, crowd)
    lead(third, members)
    restart(third, new, crowd)
    lead(first, members)
    restart(third, old, crowd)  # a rollback is still possible
    restart(third, new, crowd)
    raised = first.another_connection().ask("maintenance/downgrade", {"action": RAISE_VERSION})
    if raised["version"] != version:
        raise Wrong(f"the cluster version rose by itself to {raised['version']}")
    crowd.await_writes()
    count = crowd.finish(lambda: stored_keys(first))
    await_same_hash(members)
    for member in members:
        if "initial corruption checking passed" not in member.log():
            raise Wrong(f"{member.name} has not compared its history")
    print(f"{count} writes, none was lost")


def roll_back_new_directory(member, old):
    member.start().put("colour", "blue")
    member.stop()
    member.use(old)
    if member.start().get("colour") != "blue":
        raise Wrong("the rollback of a new directory has lost its key")


def main():
    args = arguments(has_seed=True, old="")
    old = args.old or release_tree(previous.COMMIT).program(SERVER)
    with temporary_cluster(old, "abc", "--snapshot-catchup-entries=10") as members:
        run(members, old, args.server, args.seed)
    with temporary_cluster(args.server, "a") as members:
        roll_back_new_directory(members[0], old)


if __name__ == "__main__":
    sys.exit(main())
