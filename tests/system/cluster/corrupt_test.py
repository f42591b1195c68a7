"""The corruption check finds a member whose backend was edited, and raises an alarm."""

import sys

from support.cluster import leader_of, start_all
from support.cluster_member import temporary_cluster
from support.program import arguments
from support.waiting import Wrong, wait_for

OFTEN = "--experimental-compact-hash-check-time=1s"


def alarms(member):
    return member.ask("maintenance/alarm", {"action": "GET"}).get("alarms", [])


def compact(member, key):
    revision = member.put(key, "new")
    member.ask("kv/compaction", {"revision": revision, "physical": True})


def run(members):
    start_all(members)
    members[0].put("colour", "green")
    compact(members[0], "first")

    broken = next(member for member in members if member is not leader_of(members))
    expected = [{"memberID": str(broken.id()), "alarm": "CORRUPT"}]
    broken.stop()
    broken.sqlite("update revisions set value = x'00', checksum = NULL "
                  "where cast(key as text) = 'colour'")
    broken.start("--experimental-initial-corrupt-check=false")
    if found := alarms(members[0]):
        raise Wrong(f"members that agree have raised {found}")
    compact(leader_of(members), "second")

    wait_for("an alarm", lambda: alarms(members[0]))
    if alarms(members[0]) != expected:
        raise Wrong(f"expected {expected}, found {alarms(members[0])}")


def main():
    args = arguments()
    with temporary_cluster(args.server, "abc", OFTEN) as members:
        run(members)
    print("the broken member was found")


if __name__ == "__main__":
    sys.exit(main())
