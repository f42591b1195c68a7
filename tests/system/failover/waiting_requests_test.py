"""The leader of three is killed, and then the next one is frozen. No request fails at the other
two members, and each write is applied once."""

import sys
import tempfile

from support.clients.v2_client import ask
from support.cluster import kept_in_sight, leader_of, start_all
from support.cluster_member import make_members
from support.program import arguments
from support.waiting import Wrong, expect
from waiting_clients import (await_progress, check_applied_once, check_no_failure, frozen, load,
                             read, write, write_much)

LEASE = 7


def enqueue(member, name):
    ask(member, "POST", "/queue", value=name)


def renew(member, _name):
    response = member.ask("lease/keepalive", {"ID": LEASE})
    if response.get("result", {}).get("TTL") != "600":
        raise Wrong(f"the lease was not renewed: {response}")


def time_to_live(member, _name):
    response = member.ask("lease/timetolive", {"ID": LEASE})
    if int(response["TTL"]) <= 0:
        raise Wrong(f"the lease has ended: {response}")


WORKS = (write, write, write_much, read, enqueue, renew, time_to_live)


def leader_and_others(members):
    leader = leader_of(members)
    return leader, [member for member in members if member is not leader]


def run(members):
    members[0].ask("lease/grant", {"ID": LEASE, "TTL": 600})
    leader, others = leader_and_others(members)
    with load(others, WORKS, "killed") as first:
        leader.kill()
    check_no_failure(first)
    leader.start()
    leader.put("caught up", "yes")

    leader, others = leader_and_others(members)
    with load(others, WORKS, "frozen") as second:
        # The old leader then finds the proposals that were sent to it.
        with frozen(leader):
            await_progress(second)
        leader.get("any")
    check_no_failure(second)

    clients = first + second
    check_applied_once(others[0], clients)
    queue = ask(others[0], "GET", "/queue", quorum="true")["node"]["nodes"]
    enqueued = [name for client in clients if "/enqueue" in client.name for name in client.done]
    expect("the queue of version 2", sorted(node["value"] for node in queue), sorted(enqueued))


def main():
    args = arguments()
    with tempfile.TemporaryDirectory(prefix="quorate-waiting-") as directory:
        # A follower that needs a snapshot cannot tell the outcome of its writes.
        members = make_members(args.server, directory, "abc", "--snapshot-catchup-entries=1000000")
        with kept_in_sight(members):
            start_all(members)
            run(members)
    print("no request failed, and each write was applied once")


if __name__ == "__main__":
    sys.exit(main())
