"""One member of three is etcd. Writes are applied once whichever kind of leader fails, and none
fails with a leader of Quorate. etcd ignores a pinned proposal that was meant for its predecessor.

    scripts/test tests/system/failover/waiting_beside_etcd_test.py [--other PROGRAM]

--other   takes the place of etcd, for example an earlier release

Skipped without etcd: see tests/support/peers/etcd_process.h.
"""

import contextlib
import http.client
import sys
import tempfile

from patient_cluster import term_of
from support.cluster import kept_in_sight, lead, start_all
from support.cluster_member import ClusterMember
from support.etcd import require
from support.program import arguments
from support.waiting import Wrong, wait_for
from waiting_clients import (await_successor, check_applied_once, check_no_failure, frozen, load,
                             write, write_much)

PROPOSAL, PINNED_PROPOSAL = 2, 81
WORKS = (write, write, write_much)


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def protobuf(fields):
    return b"".join(varint(number << 3) + varint(value) if isinstance(value, int)
                    else varint(number << 3 | 2) + varint(len(value)) + value
                    for number, value in fields.items())


def forward_put(sender, leader, kind, key):
    status = sender.status()
    request = protobuf({4: protobuf({1: key.encode(), 2: b"v"}), 100: protobuf({1: kind})})
    message = protobuf({1: kind, 2: leader.id(), 3: sender.id(), 5: int(status["raftTerm"]),
                        7: protobuf({4: request}), 12: b"Pinned"})
    headers = {"X-Server-From": f"{sender.id():x}", "X-Server-Version": status["version"],
               "X-Min-Cluster-Version": "3.0.0",
               "X-Etcd-Cluster-ID": f"{int(status['header']['cluster_id']):x}"}
    connection = http.client.HTTPConnection(leader.peer_url.removeprefix("http://"), timeout=60)
    with contextlib.closing(connection):
        connection.request("POST", "/raft", message, headers)
        connection.getresponse().read()


def check_pins_are_ignored(sender, other):
    def is_applied():
        forward_put(sender, other, PINNED_PROPOSAL, "pinned")
        forward_put(sender, other, PROPOSAL, "unpinned")
        return sender.get("unpinned") is not None
    wait_for("the same message with etcd's type is applied", is_applied)
    if sender.get("pinned") is not None:
        raise Wrong("a pinned proposal was taken by a member that knows no pins")


def run(members):
    other, first, second = members
    lead(other, members)
    check_pins_are_ignored(first, other)
    # When it wakes up, the old leader may pass the proposals that it has got on to the new one.
    old_id = other.id()
    with load([first, second], WORKS, "other") as clients, frozen(other):
        await_successor([first, second], old_id)

    def serves():  # etcd fails a read during which it learns of the new leader
        with contextlib.suppress(Wrong):
            other.get("any")
            return True
        return False
    wait_for("the old leader serves again", serves)
    check_applied_once(first, clients)

    lead(first, members)
    term = term_of(second)
    with load([second], WORKS, "ours") as clients:
        first.kill()
    # Otherwise etcd may have led and lost its leadership again.
    if term_of(second) == term + 1:
        check_no_failure(clients)
    check_applied_once(other, clients)


def main():
    args = arguments(other="")
    other = args.other or require("etcd")
    with tempfile.TemporaryDirectory(prefix="quorate-waiting-") as directory:
        members = [ClusterMember(other, directory, "other", "--pre-vote=true")]
        members += [ClusterMember(args.server, directory, name) for name in "ab"]
        for member in members:
            member.forms(members)
        with kept_in_sight(members):
            start_all(members)
            run(members)
    print("each write was applied once")
    return 0


if __name__ == "__main__":
    sys.exit(main())
