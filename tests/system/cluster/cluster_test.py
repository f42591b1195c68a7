"""Three servers are a cluster: it writes and reads through any of them, and goes on when one dies.
"""

import shutil
import sys

from support.cluster import leader_of, start_all
from support.cluster_member import check_everywhere, temporary_cluster, write_again
from support.program import arguments
from support.waiting import Wrong


def write_by_turns(members, pairs, tag):
    """Each write is read at once from the next member: reads are linearizable everywhere."""
    for number in range(30):
        writer, reader = (members[(number + i) % len(members)] for i in range(2))
        key, value = f"{tag}/{number % 7}", f"{tag} {number}"
        writer.put(key, value)
        pairs[key] = value
        if reader.get(key) != value:
            raise Wrong(f"{reader.name} has not heard what {writer.name} has acknowledged")


def check_transfer(members):
    """A stopping leader first transfers leadership, so the others need no election timeout."""
    leader = leader_of(members)
    number = leader.status()["header"]["member_id"]
    rest = [member for member in members if member is not leader]
    leader.stop()
    found = [member.status().get("leader", "0") for member in rest]
    if number in found or "0" in found:
        raise Wrong(f"{leader.name} has stopped and not handed over the lead: {found}")
    leader.start()


def run(members):
    start_all(members)
    pairs = {}
    write_by_turns(members, pairs, "three")

    leader = leader_of(members)
    leader.kill()
    rest = [member for member in members if member is not leader]
    print(f"the leader was killed; written again after {write_again(rest):.1f} s")
    write_by_turns(rest, pairs, "two")
    check_everywhere(rest, pairs)

    leader.start()
    check_everywhere(members, pairs)
    write_by_turns(members, pairs, "again")

    check_transfer(members)
    check_everywhere(members, pairs)

    follower = next(member for member in members if member is not leader_of(members))
    follower.kill()
    rest = [member for member in members if member is not follower]
    write_by_turns(rest, pairs, "without a follower")
    check_wiped(follower)
    check_everywhere(rest, pairs)


def check_wiped(member):
    """A member that has lost its log and its vote must not start again under its old id."""
    shutil.rmtree(member.directory)
    member.spawn()
    if member.process.wait(timeout=60) != 1 or "has already been bootstrapped" not in member.log():
        raise Wrong("a wiped member was not turned away")


def main():
    args = arguments()
    with temporary_cluster(args.server, "abc") as members:
        run(members)
    print("nothing was lost")


if __name__ == "__main__":
    sys.exit(main())
