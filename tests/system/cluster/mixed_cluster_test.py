"""Members of etcd 3.4 and of quorate are one cluster: either kind may join the other, lead, and
bring members up to date that were away for long. Finally etcd's members leave, one after the other.

Skipped without etcd: see tests/support/peers/etcd_process.h.
"""

import base64
import sys
import tempfile

from support.clients.v2_client import ask
from support.cluster import kept_in_sight, leader_of, start_all
from support.cluster_member import ClusterMember, change_members, check_everywhere
from support.encoding import b64
from support.etcd import require
from support.program import arguments
from support.waiting import Wrong, expect, wait_for

# etcd always keeps 5,000 catch-up entries; quorate keeps as many as its flag says.
ENTRIES = 300


class Etcd(ClusterMember):
    """An etcd member that compacts its log as early as it can."""

    def __init__(self, directory, name):
        super().__init__(require("etcd"), directory, name, "--snapshot-count=100", "--logger=zap",
                         "--enable-v2")


class Quorate(ClusterMember):
    def __init__(self, program, directory, name):
        super().__init__(program, directory, name, "--snapshot-catchup-entries=10")


def everything(member):
    """All keys with their revisions and leases."""
    response = member.ask("kv/range", {"key": b64("\0"), "range_end": b64("\0")})
    return [(base64.b64decode(pair["key"]), base64.b64decode(pair.get("value", "")),
             pair["create_revision"], pair["mod_revision"], pair["version"], pair.get("lease"))
            for pair in response["kvs"]]


def without_ttl(node):
    """Masks the remaining TTL, which depends on the time of the request."""
    return {**node, "ttl": None, "nodes": [without_ttl(child) for child in node.get("nodes", [])]}


def tree_of_v2(member):
    response = ask(member, "GET", "/", recursive="true", sorted="true", quorum="true")
    return without_ttl(response["node"])


def write_v2(member, tag):
    """Each kind of request that goes through the log, and a key that the leader lets expire."""
    key = f"/{tag}/{member.name}"
    ask(member, "PUT", key, value="a", prevExist="false")
    ask(member, "PUT", key, value="b <ü>", prevValue="a")
    ask(member, "PUT", key, ttl=3600, refresh="true", prevExist="true")
    queued = ask(member, "POST", f"/{tag}/queue", value="job")["node"]
    ask(member, "PUT", f"/{tag}/gone/deep", dir="true")
    ask(member, "DELETE", f"/{tag}/gone", recursive="true")
    ending = ask(member, "PUT", queued["key"], ttl=1, prevIndex=queued["modifiedIndex"])["node"]
    event = ask(member, "GET", ending["key"], wait="true", waitIndex=ending["modifiedIndex"] + 1)
    expect("the event after a TTL", event["action"], "expire")


def check_same(members):
    trees = [tree_of_v2(member) for member in members]
    for member, tree in zip(members, trees):
        expect(f"the tree of {member.name}", tree, trees[0])
    contents = [everything(member) for member in members]
    if any(each != contents[0] for each in contents):
        raise Wrong("the members have different keys: " + ", ".join(m.name for m in members))


def write(members, pairs, tag):
    for number in range(ENTRIES):
        key, value = f"{tag}/{number % 20}", f"{tag} {number}"
        members[number % len(members)].put(key, value)
        pairs[key] = value
    for member in (members[0], members[-1]):
        write_v2(member, tag)


def join(member, members):
    """Adds the member, starts it, and returns the new list of members."""
    change_members(members[0], "add", {"peerURLs": [member.peer_url]})
    member.forms([*members, member], "--initial-cluster-state=existing")
    member.start()
    return [*members, member]


def leave(member, members):
    rest = [each for each in members if each is not member]
    number = member.status()["header"]["member_id"]
    change_members(rest[0], "remove", {"ID": number})
    member.process.wait(timeout=60)
    return rest


def lead(member, members):
    """Restarts the current leader until `member` is the leader."""
    def leads():
        leader = leader_of(members)
        if leader is member:
            return True
        leader.stop()  # transfers leadership to a member of its choice
        leader.start()
        return False
    wait_for(f"{member.name} leads", leads)


def run(program, directory, everybody):
    pairs = {}
    members = [Etcd(directory, "etcd-1"), Etcd(directory, "etcd-2")]
    everybody += members
    for member in members:
        member.forms(members)
    start_all(members)
    lease = members[0].ask("lease/grant", {"TTL": 600})["ID"]
    members[0].put("leased", lease=lease)
    write(members, pairs, "before")

    # etcd leads, and sends a snapshot to the new member.
    everybody.append(Quorate(program, directory, "quorate-1"))
    members = join(everybody[-1], members)
    write(members, pairs, "mixed")
    check_everywhere(members, pairs)
    check_same(members)

    # quorate leads. It updates an etcd that was down, and sends a snapshot to a new quorate.
    quorate, away = members[2], members[1]
    lead(quorate, members)
    away.kill()
    write([members[0], quorate], pairs, "quorate leads")
    away.start()
    check_everywhere(members, pairs)
    everybody.append(Quorate(program, directory, "quorate-2"))
    members = join(everybody[-1], members)
    check_same(members)
    left = quorate.ask("lease/timetolive", {"ID": lease})
    if not 0 < int(left["TTL"]) <= 600:
        raise Wrong(f"the lease is not what it was: {left}")

    # The etcd members leave.
    for member in everybody[:2]:
        members = leave(member, members)
        write(members, pairs, f"without {member.name}")
    check_everywhere(members, pairs)
    check_same(members)


def main():
    require("etcd")
    args = arguments()
    everybody = []
    with tempfile.TemporaryDirectory(prefix="quorate-mixed-") as directory:
        with kept_in_sight(everybody):
            run(args.server, directory, everybody)
    print("etcd's members gave way, and nothing was lost")
    return 0


if __name__ == "__main__":
    sys.exit(main())
