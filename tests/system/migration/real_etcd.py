"""The etcd in QUORATE_PEERS, which may have any version from 3.4 to 3.7, and what tests ask of
members of both kinds. Importing this module skips the test if there is no etcd."""

from support.clients.grpc_calls import failure_of
from support.etcd import etcd_version, require
from support.waiting import expect, wait_for

ETCD = require("etcd")
MINOR = etcd_version()[1]
HAS_V2 = MINOR < 6
FLAGS = ("--logger=zap", "--bcrypt-cost=4", "--strict-reconfig-check=false",
         *(["--enable-v2"] if HAS_V2 else []))


def insist(member, method, request=None, **options):
    """Repeats a call that does no harm twice, because an election may lose it."""
    responses = []

    def succeeds():
        member.check_alive()
        return not failure_of(lambda: responses.append(
            member.client.call(method, request, timeout=3, **options)))
    wait_for(f"{member.name} serves {method}", succeeds)
    return responses[0]


def leader_among(members):
    """Waits until all these members follow one of them, and returns it."""
    def agreed():
        status = [insist(member, "Maintenance/Status") for member in members]
        leaders = {each.get("leader") for each in status}
        return next((member for member, each in zip(members, status)
                     if leaders == {each["header"]["member_id"]}), None)
    return wait_for("the members agree on a leader", agreed)


def let_lead(member, members):
    target = {"targetID": insist(member, "Maintenance/Status")["header"]["member_id"]}

    def leads():
        leader = leader_among(members)
        if leader is not member:
            failure_of(lambda: leader.client.call("Maintenance/MoveLeader", target, timeout=3))
        return leader is member
    wait_for(f"{member.name} leads", leads)


def check_same_history(members):
    """Writes through each member, and compares HashKV of all up to the last of these writes."""
    for member in members:
        written = insist(member, "KV/Put", {"key": b"hashed", "value": member.name.encode()})
    at = {"revision": written["header"]["revision"]}
    hashes = {}
    for member in members:
        insist(member, "KV/Range", {"key": b"hashed"})  # it has caught up
        hashed = insist(member, "Maintenance/HashKV", at)
        hashes[member.name] = hashed["hash"], hashed["compact_revision"]
    expect(f"the different hashes among {hashes}", len(set(hashes.values())), 1)
