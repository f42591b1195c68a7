"""Sends every call of the API to one member of a cluster that has both kinds, and looks at each
effect through a member of the other kind. The calls that change the members are the journey's."""

import hashlib
import importlib

from real_etcd import MINOR, insist
from support.clients import messages
from support.clients.grpc_calls import Client, failure_of
from support.waiting import expect

PREFIX = {"key": b"call/", "range_end": b"call0"}


def all_methods():
    """Requires: learn_messages() was called."""
    files = (importlib.import_module(f"{name}_pb2").DESCRIPTOR
             for name in ("rpc", "v3lock", "v3election"))
    return {f"/{service.full_name}/{method.name}" for file in files
            for service in file.services_by_name.values() for method in service.methods}


class NotingClient(Client):
    """Tells `note` the method of each call that it makes."""

    def __init__(self, member, note):
        super().__init__(member)
        self._note = note

    def _open(self, kind, method):
        self._note(messages.full_method(method))
        return super()._open(kind, method)


def value_at(member, key):
    found = insist(member, "KV/Range", {"key": key}).get("kvs")
    return found and found[0].get("value", b"")


def lacks(member, since_minor, action):
    """True if the member is an etcd from before the call, which must then say so."""
    if member.kind != "etcd" or MINOR >= since_minor:
        return False
    expect("the code of a newer call", failure_of(action)[0], "UNIMPLEMENTED")
    return True


def keys(member, other):
    call = member.client.call
    watch = member.client.stream("Watch/Watch", {"create_request": PREFIX})
    expect("the watch is created", next(watch)["created"], True)
    first = call("KV/Put", {"key": b"call/a", "value": b"one"})["header"]["revision"]
    done = call("KV/Txn", {
        "compare": [{"key": b"call/a", "target": "VALUE", "value": b"one"}],
        "success": [{"request_put": {"key": b"call/a", "value": b"two"}},
                    {"request_range": {"key": b"call/a", "revision": first}},
                    {"request_txn": {"success": [{"request_put": {"key": b"call/b"}}]}}]})
    expect("the old value", done["responses"][1]["response_range"]["kvs"][0]["value"], b"one")
    expect("the new value", value_at(other, b"call/a"), b"two")
    expect("the count", call("KV/Range", PREFIX)["count"], 2)

    def streamed():
        return [pair["key"] for each in member.client.stream("KV/RangeStream", PREFIX)
                for pair in each["range_response"].get("kvs", [])]
    if not lacks(member, 7, streamed):
        expect("the streamed keys", streamed(), [b"call/a", b"call/b"])
    expect("the deleted keys", call("KV/DeleteRange", PREFIX)["deleted"], 2)
    expect("a deleted key", value_at(other, b"call/a"), None)
    events = []
    while len(events) < 5:
        events += [each.get("type", "PUT") for each in next(watch)["events"]]
    watch.cancel()
    expect("the events", events, ["PUT"] * 3 + ["DELETE"] * 2)


def leases(member, other):
    call = member.client.call
    lease = {"ID": call("Lease/LeaseGrant", {"TTL": 300})["ID"]}
    other.client.call("KV/Put", {"key": b"leased", "value": b"yes", "lease": lease["ID"]})
    expect("the key of the lease", value_at(member, b"leased"), b"yes")
    expect("the renewal", next(member.client.stream("Lease/LeaseKeepAlive", lease))["TTL"], 300)
    left = call("Lease/LeaseTimeToLive", {**lease, "keys": True})
    expect(f"the lease {left}", (left["grantedTTL"], left["keys"], 200 < left["TTL"] <= 301),
           (300, [b"leased"], True))
    expect("the list has it", lease in call("Lease/LeaseLeases")["leases"], True)
    call("Lease/LeaseRevoke", lease)
    expect("the key of the revoked lease", value_at(other, b"leased"), None)


def locks_and_elections(member, other):
    call = member.client.call
    mine, theirs = (call("Lease/LeaseGrant", {"TTL": 300})["ID"] for _ in range(2))
    held = call("Lock/Lock", {"name": b"lock", "lease": mine})["key"]
    waiting = other.client.begin("Lock/Lock", {"name": b"lock", "lease": theirs})
    leader = call("Election/Campaign", {"name": b"vote", "lease": mine, "value": b"one"})["leader"]
    rival = other.client.begin("Election/Campaign",
                               {"name": b"vote", "lease": theirs, "value": b"three"})
    seen = member.client.stream("Election/Observe", {"name": b"vote"})
    expect("the first value", next(seen)["kv"]["value"], b"one")
    call("Election/Proclaim", {"leader": leader, "value": b"two"})
    expect("the second value", next(seen)["kv"]["value"], b"two")
    expect("the leader", call("Election/Leader", {"name": b"vote"})["kv"]["key"], leader["key"])
    expect("the others wait", (waiting.done(), rival.done()), (False, False))
    call("Election/Resign", {"leader": leader})
    expect("the next leader", rival.result()["leader"]["lease"], theirs)
    seen.cancel()
    call("Lock/Unlock", {"key": held})
    expect("the next holder", waiting.result()["key"], b"lock/%x" % theirs)
    for lease in (mine, theirs):
        call("Lease/LeaseRevoke", {"ID": lease})


def maintenance(member, other):
    call = member.client.call
    expect("the version", call("Maintenance/Status")["version"][:4], f"3.{MINOR}.")
    expect("the alarms", call("Maintenance/Alarm", {"action": "GET"}).get("alarms"), None)
    call("Maintenance/Defragment")
    expect("there is a hash", "hash" in call("Maintenance/Hash"), True)
    saved = b"".join(each.get("blob", b"")
                     for each in member.client.stream("Maintenance/Snapshot", {}))
    expect("the snapshot's hash", saved[-32:], hashlib.sha256(saved[:-32]).digest())

    def validate(minor):
        call("Maintenance/Downgrade", {"action": "VALIDATE", "version": f"3.{minor}"})
    if not lacks(member, 5, lambda: validate(MINOR - 1)):
        expect("a downgrade by two versions", failure_of(lambda: validate(MINOR - 2)),
               ("INVALID_ARGUMENT", "etcdserver: invalid downgrade target version"))
    if MINOR > 5:
        validate(MINOR - 1)

    def members_at(asked):
        insist(asked, "KV/Range", {"key": b"any"})  # it has caught up
        return sorted(asked.client.call("Cluster/MemberList")["members"], key=lambda m: m["ID"])
    call("Cluster/MemberUpdate", {"ID": other.number, "peerURLs": [other.peer_url]})
    expect("the members", members_at(member), members_at(other))


def users(member, other):
    call = member.client.call
    permission = {"permType": "READWRITE", **PREFIX}
    for name in ("root", "ann"):
        call("Auth/UserAdd", {"name": name, "password": "first"})
        call("Auth/UserChangePassword", {"name": name, "password": "second"})
        call("Auth/RoleAdd", {"name": name})
        call("Auth/UserGrantRole", {"user": name, "role": name})
    call("Auth/RoleGrantPermission", {"name": "ann", "perm": permission})
    for ask in (call, other.client.call):
        expect("the roles", ask("Auth/RoleList")["roles"], ["ann", "root"])
        expect("the users", {"ann", "root"} - set(ask("Auth/UserList")["users"]), set())
        expect("her roles", ask("Auth/UserGet", {"name": "ann"})["roles"], ["ann"])
        expect("the role", ask("Auth/RoleGet", {"role": "ann"})["perm"], [permission])
    call("Auth/AuthEnable")

    def log_in(name):
        token = call("Auth/Authenticate", {"name": name, "password": "second"})["token"]
        return {"metadata": [("token", token)]}
    ann, root = log_in("ann"), log_in("root")
    insist(other, "KV/Range", PREFIX, **root)  # it has caught up
    for ask in (call, other.client.call):
        ask("KV/Put", {"key": b"call/ann"}, **ann)
        ask("KV/DeleteRange", PREFIX, **ann)
        refusal = failure_of(lambda ask=ask: ask("KV/Put", {"key": b"secret"}, **ann))
        expect("a put without permission", refusal[0], "PERMISSION_DENIED")
    if not lacks(member, 5, lambda: call("Auth/AuthStatus", **root)):
        status = call("Auth/AuthStatus", **root)
        expect("authentication is on", status["enabled"], True)
        if MINOR >= 5:
            theirs = other.client.call("Auth/AuthStatus", **root)
            expect("the auth revision", theirs["authRevision"], status["authRevision"])
    call("Auth/AuthDisable", **root)
    call("Auth/RoleRevokePermission", {"role": "ann", **PREFIX})
    for name in ("root", "ann"):
        call("Auth/UserRevokeRole", {"name": name, "role": name})
        call("Auth/RoleDelete", {"role": name})
        call("Auth/UserDelete", {"name": name})
    expect("the roles at the end", insist(other, "Auth/RoleList").get("roles"), None)


def send_every_call(member, other, compact_at):
    """No client may still need a revision before `compact_at`."""
    for part in (keys, leases, locks_and_elections, maintenance, users):
        part(member, other)
    member.client.call("KV/Compact", {"revision": compact_at, "physical": True})
    insist(other, "KV/Range", {"key": b"any"})
    refusal = failure_of(
        lambda: other.client.call("KV/Range", {"key": b"any", "revision": compact_at - 1}))
    expect("a read before the compaction", refusal[0], "OUT_OF_RANGE")
