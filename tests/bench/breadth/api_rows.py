"""The calls of the v3 API, through gRPC and through the gateway."""

import time
from collections.abc import Iterator
from typing import Any

from breadth import stores
from breadth.bench import GRPC, STORE, TXN_OPERATIONS, Bench, puts, span
from breadth.rows import Floor, Row, Section, Way, prepared, unprepared
from breadth.stores import BIG, CHANGING, LAST, PASSWORD


def call(method: str, **fields: Any) -> Way:
    """A field that is a function gets the bench, and belongs to the preparation."""
    return prepared(
        lambda bench: {name: field(bench) if callable(field) else field
                       for name, field in fields.items()},
        lambda bench, request: bench.api(method, **request))


def reads(method: str, note: str = "", floor: Floor | None = None, **fields: Any) -> Row:
    return Row(f"{method} {note}".strip(), call(method, **fields), floor)


def writes(method: str, note: str = "", is_alone: bool = False, **fields: Any) -> Row:
    return Row(f"{method} {note}".strip(), call(method, **fields), writes=True,
               is_alone=is_alone)


def kept_lease(bench: Bench) -> int:
    return bench.kept["lease"]


def value(bench: Bench) -> bytes:
    return bench.inputs.value


def since_the_load(bench: Bench) -> dict[str, Any]:
    return {**span(STORE), "start_revision": bench.kept["before the load"] + 1}


def history(bench: Bench) -> Iterator[None]:
    yield
    bench.api("Watch/Watch", create_request={"key": CHANGING, "start_revision": 1},
              until=bench.inputs.pairs[bench.inputs.items - 1][1])


def election(bench: Bench) -> dict[str, Any]:
    """Returns the key of a new election's leader."""
    return bench.setup("Election/Campaign", name=bench.prefix(), lease=bench.lease(),
                       value=b"leader")["leader"]


def held_lock(bench: Bench) -> bytes:
    return bench.setup("Lock/Lock", name=bench.prefix(), lease=bench.lease())["key"]


def logs_in(bench: Bench) -> None:
    bench.api("Auth/AuthEnable")
    client = bench.api_client()
    client.token = bench.api("Auth/Authenticate", name="root", password=PASSWORD)["token"]
    bench.api("KV/Range", key=b"a")
    bench.api("Auth/AuthDisable")
    client.token = ""


RANGE = Floor("Range", call("KV/Range", **span(STORE)))
ONE_KEY = Floor("Range of a key", call("KV/Range", key=LAST))
KEYS = Floor("Range of keys", call("KV/Range", **span(STORE), keys_only=True, limit=1000))
REPLAY = Floor("Watch", call("Watch/Watch", create_request=since_the_load, until=LAST))
STATUS = Floor("Status", call("Maintenance/Status"))
MEMBERS_AND_STATUS = Floor("Status, MemberList and Alarm", unprepared(lambda bench: [
    bench.api(each) for each in ("Maintenance/Status", "Cluster/MemberList", "Maintenance/Alarm")]))

READS = [
    reads("KV/Range", "of a key", key=BIG),
    reads("KV/Range", "of a key, serializable", key=BIG, serializable=True),
    reads("KV/Range", "of a prefix", **span(STORE)),
    reads("KV/Range", "of a page", **span(STORE), limit=500),
    reads("KV/Range", "of keys", **span(STORE), keys_only=True),
    reads("KV/Range", "of a count", **span(STORE), count_only=True),
    reads("KV/Range", "sorted by value", **span(STORE), sort_target="VALUE", sort_order="DESCEND"),
    reads("KV/Range", "of the newest key", **span(STORE), sort_target="MOD", sort_order="DESCEND",
          limit=1),
    reads("KV/Range", "at an old revision", **span(STORE), revision=lambda b: b.revision() - 1),
    reads("KV/Txn", "that reads", success=lambda bench: [
        {"request_range": {"key": STORE + key}} for key, _ in bench.inputs.pairs[:100]]),
    reads("KV/Txn", "that compares a prefix",
          compare=[{**span(STORE), "target": "VERSION", "result": "GREATER", "version": 0}]),
    Row("Watch/Watch of a prefix's history", REPLAY.way),
    Row("Watch/Watch of a key's history", history),
    reads("Lease/LeaseKeepAlive", ID=kept_lease, until=b""),
    reads("Lease/LeaseTimeToLive", ID=kept_lease),
    reads("Lease/LeaseTimeToLive", "with keys", ID=kept_lease, keys=True),
    reads("Lease/LeaseLeases"),
    reads("Cluster/MemberList"),
    reads("Maintenance/Alarm"),
    reads("Maintenance/Status"),
    reads("Maintenance/Hash"),
    reads("Maintenance/Snapshot"),
    Row("Maintenance/Downgrade, validate", call("Maintenance/Downgrade", version="3.6"), STATUS),
    reads("Inspect/List", floor=KEYS, prefix=STORE),
    reads("Inspect/List", "with details", prefix=STORE, details=True,
          floor=Floor("Range of a page", call("KV/Range", **span(STORE), limit=1000))),
    reads("Inspect/Usage", floor=RANGE, prefix=STORE),
    reads("Inspect/History", floor=Floor("Watch", history), key=CHANGING, limit=10_000),
    reads("Inspect/Times", floor=ONE_KEY, revisions=[2, 3, 4]),
    reads("Inspect/RevisionAt", floor=ONE_KEY, time=lambda bench: int(time.time())),
    reads("Inspect/Overview", floor=MEMBERS_AND_STATUS),
    reads("Inspect/Activity", floor=MEMBERS_AND_STATUS),
]
ONLY_GRPC = [
    Row("KV/RangeStream", call("KV/RangeStream", **span(STORE)), RANGE, etcd_since=(3, 7)),
    reads("Health/Check"),
    reads("Health/List", floor=Floor("Check", call("Health/Check"))),
    reads("Health/Watch", until=b""),
    reads("Maintenance/HashKV"),  # etcd 3.4's gateway lacks its path
]
WRITES = [
    writes("KV/Put", key=b"key", value=value),
    writes("KV/Put", "with the former value", key=b"key", value=value, prev_kv=True),
    writes("KV/Txn", "that compares and puts",
           compare=[{"key": b"absent", "target": "VERSION", "version": 0}],
           success=lambda bench: puts(b"", [(b"key", bench.inputs.value)])),
    writes("KV/Txn", "of many puts", success=lambda bench: puts(
        bench.prefix(), bench.inputs.pairs[:min(bench.inputs.items, TXN_OPERATIONS)])),
    writes("KV/DeleteRange", "of a key", key=lambda bench: bench.put(value=bench.inputs.value)),
    writes("Lease/LeaseGrant", TTL=3600),
    writes("Lease/LeaseRevoke", ID=stores.lease_with_keys),
    writes("Lock/Lock", name=Bench.prefix, lease=Bench.lease),
    writes("Lock/Unlock", key=held_lock),
    writes("Election/Campaign", name=Bench.prefix, lease=Bench.lease, value=b"candidate"),
    writes("Election/Proclaim", leader=election, value=value),
    reads("Election/Leader", name=lambda bench: election(bench)["name"]),
    reads("Election/Observe", name=lambda bench: election(bench)["name"], until=b"leader"),
    writes("Election/Resign", leader=election),
]
BULK = [
    Row("KV/DeleteRange of a prefix", prepared(
        Bench.fill, lambda bench, prefix: bench.api("KV/DeleteRange", **span(prefix))),
        writes=True),
    writes("KV/Compact", "of deleted keys", is_alone=True, revision=stores.emptied, physical=True),
    Row("Maintenance/Defragment", prepared(
        stores.compacted, lambda bench, _: bench.api("Maintenance/Defragment")),
        writes=True, is_alone=True),
]
ACCOUNTS = [
    Row("Auth/AuthStatus", call("Auth/AuthStatus"), ONE_KEY, etcd_since=(3, 5)),
    reads("Auth/UserGet", name="root"),
    reads("Auth/UserList"),
    reads("Auth/RoleGet", role="wide"),
    reads("Auth/RoleList"),
    Row("Auth/AuthEnable, Authenticate, AuthDisable", unprepared(logs_in), writes=True),
    writes("Auth/UserAdd", name=stores.new_name, password=PASSWORD),
    writes("Auth/UserChangePassword", name="root", password=PASSWORD),
    writes("Auth/UserGrantRole", user="root", role=stores.new_role),
    writes("Auth/UserRevokeRole", name=stores.new_user, role="wide"),
    writes("Auth/UserDelete", name=stores.new_user),
    writes("Auth/RoleAdd", name=stores.new_name),
    writes("Auth/RoleGrantPermission", name="wide", perm=lambda bench: {"key": bench.prefix()}),
    writes("Auth/RoleRevokePermission", role=stores.new_role, key=b"a"),
    writes("Auth/RoleDelete", role=stores.new_role),
]
MEMBERS = [
    writes("Cluster/MemberAdd", is_alone=True, isLearner=True,
           peerURLs=lambda bench: [stores.new_machine(bench).peer_url]),
    writes("Cluster/MemberUpdate", is_alone=True, ID=stores.listed_learner,
           peerURLs=["http://127.0.0.1:1"]),
    writes("Cluster/MemberRemove", is_alone=True, ID=stores.listed_learner),
    writes("Cluster/MemberPromote", is_alone=True, ID=stores.running_learner),
]
# With that check, etcd refuses a change of members for five seconds after the last one.
MEMBER_FLAGS = ["--strict-reconfig-check=false"]

SECTIONS = [
    Section(READS, stores.fill_store),
    Section(ONLY_GRPC, stores.fill_store, [GRPC]),
    Section([reads("Maintenance/HashKV", "after a compaction")], stores.compacted, [GRPC]),
    Section(WRITES),
    Section(BULK),
    Section(ACCOUNTS, stores.fill_accounts),
    Section(MEMBERS, flags=MEMBER_FLAGS),
    Section([writes("Maintenance/MoveLeader", is_alone=True, targetID=stores.a_follower)],
            members=3),
]
