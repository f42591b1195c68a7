"""No response is stale, unless the request asks for that or the response describes the member.

The table below has every call of gRPC, the gateway, /kv/ and v2. A member that is cut off cannot
know the current state, so it must not respond to a read of that state, except with an error that
says so. Skipped where the system allows no networks in namespaces.
"""

import contextlib
import functools
import json
import pathlib
import re
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

from support.clients.access_client import CHEAP_HASHES
from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.clients.messages import request_descriptors
from support.clients.v2_client import FORM
from support.cluster import QUICK, form, kept_in_sight, lead, leader_of, start_all
from support.cluster_network import Machine, make_networks, run_inside
from support.encoding import b64
from support.program import arguments
from support.waiting import WAIT_SECONDS, expect, wait_for

SERVER = pathlib.Path(__file__).resolve().parents[3] / "server"
# This member does not notice during the test that it has lost its leader or its followers.
PATIENT = "--election-timeout=50000"
# A member that ignores the others responds within milliseconds.
SILENCE_SECONDS = 3

KEY = {"key": b"app/owner"}
STALE_KEY = {**KEY, "serializable": True}
IS_MINE = {"compare": [{**KEY, "target": "VALUE", "value": b"former"}]}
LEASE = {"ID": 7}

# Each row is a method and its request, or a line of HTTP. The gateway gets each method too.
CURRENT = [
    ("KV/Range", KEY),
    ("KV/Range", {**KEY, "revision": 2}),
    ("KV/Range", {"key": b"a", "range_end": b"z", "sort_target": "MOD"}),
    ("KV/Range", {"key": b"a", "range_end": b"z", "count_only": True}),
    ("KV/RangeStream", KEY),
    ("KV/Txn", {}),
    ("KV/Txn", IS_MINE),
    ("KV/Txn", {**IS_MINE, "success": [{"request_range": KEY}]}),
    ("KV/Txn", {**IS_MINE, "success": [{"request_txn": {}}]}),
    ("KV/Txn", {"success": [{"request_range": STALE_KEY}], "failure": [{"request_range": KEY}]}),
    ("Lease/LeaseKeepAlive", LEASE),
    ("Lease/LeaseTimeToLive", {**LEASE, "keys": True}),
    ("Lease/LeaseLeases", {}),
    ("Cluster/MemberList", {"linearizable": True}),
    ("Maintenance/Alarm", {"action": "GET"}),
    ("Maintenance/Downgrade", {"action": "VALIDATE", "version": "3.6"}),
    ("Election/Leader", {"name": b"app"}),
    ("Election/Observe", {"name": b"app"}),
    ("Auth/AuthStatus", {}),
    ("Auth/UserGet", {"name": "ann"}),
    ("Auth/UserList", {}),
    ("Auth/RoleGet", {"role": "app"}),
    ("Auth/RoleList", {}),
    ("Inspect/List", {}),
    ("Inspect/Usage", {}),
    ("Inspect/History", KEY),
    ("Inspect/Times", {"revisions": [2]}),
    ("Inspect/RevisionAt", {"time": 1}),
    "GET /kv/app/owner",
    "HEAD /kv/app/owner",
    "GET /kv/app/owner?revision=2",
    "GET /kv/app/",
    "GET /kv/app/owner?watch&after=1",  # it begins with a read
    "GET /v3/maintenance/snapshot",
    "GET /v2/keys/owner",
    "HEAD /v2/keys/owner",
    "GET /v2/keys/owner?quorum=true",
    "GET /v2/keys/?recursive=true",
    "GET /v2/auth/enable",
    "GET /v2/auth/users",
    "GET /v2/auth/users/ann",
    "GET /v2/auth/roles",
    "GET /v2/auth/roles/app",
]
STALE_ON_REQUEST = [
    ("KV/Range", STALE_KEY),
    ("KV/RangeStream", STALE_KEY),
    ("KV/Txn", {**IS_MINE, "success": [{"request_range": STALE_KEY}]}),
    ("Inspect/List", {"serializable": True}),
    "GET /kv/app/owner?serializable",
    "GET /kv/app/?serializable",
    "GET /v3/maintenance/snapshot?serializable",
    "GET /v2/keys/owner?quorum=false",
]
OF_THE_MEMBER = [
    ("Watch/Watch", {"create_request": KEY}),
    ("Cluster/MemberList", {}),
    ("Maintenance/Status", {}),
    ("Maintenance/Hash", {}),
    ("Maintenance/HashKV", {}),
    ("Maintenance/Snapshot", {}),
    ("Inspect/Overview", {}),
    ("Inspect/Activity", {}),
    ("Health/Check", {}),
    ("Health/List", {}),
    ("Health/Watch", {}),
    # fill() adds a watch of v2, which needs the index of a key.
    "GET /v2/members",
    "GET /v2/machines",
    "GET /v2/stats/self",
    "GET /v2/stats/store",
    "GET /health?serializable=true",
    "GET /metrics",
    "GET /version",
]
NOT_READS = """
    KV/Put KV/DeleteRange KV/Compact Lease/LeaseGrant Lease/LeaseRevoke
    Cluster/MemberAdd Cluster/MemberRemove Cluster/MemberUpdate Cluster/MemberPromote
    Maintenance/Defragment Maintenance/MoveLeader
    Lock/Lock Lock/Unlock Election/Campaign Election/Proclaim Election/Resign
    Auth/AuthEnable Auth/AuthDisable Auth/Authenticate
    Auth/UserAdd Auth/UserDelete Auth/UserChangePassword Auth/UserGrantRole Auth/UserRevokeRole
    Auth/RoleAdd Auth/RoleDelete Auth/RoleGrantPermission Auth/RoleRevokePermission""".split()

SUCCEEDS, UNAVAILABLE = "succeeds", "is unavailable"


@functools.cache
def gateway_paths():
    """Maps every method of the server to its path in the gateway, or to ""."""
    rows = re.findall(r'\bk(\w+?)(?:Service)?, "(\w+)", (?:"(/[^"]+)"|\{\})',
                      (SERVER / "v3" / "methods.cc").read_text())
    return {f"{service.replace('Kv', 'KV')}/{name}": path for service, name, path in rows}


def check_table_is_complete():
    rows = CURRENT + STALE_ON_REQUEST + OF_THE_MEMBER
    methods = {row[0] for row in rows if isinstance(row, tuple)} | set(NOT_READS)
    expect("the number of methods", len(gateway_paths()), len(request_descriptors()))
    expect("methods that the table or the server lacks", methods ^ gateway_paths().keys(), set())
    routes = set(re.findall(r'"(/v2/\w+)"', (SERVER / "v2" / "handlers.cc").read_text()))
    expect("the routes of v2", set(re.findall(r"/v2/\w+", str(rows))), routes)


# ---- One call. The outcome is SUCCEEDS, UNAVAILABLE, or the text of another error.

def over_grpc(method, request, member, seconds):
    """On the wire, every call is a stream. Observe ends without an error if it has no leader."""
    first = []
    with contextlib.closing(Client(member)) as client:
        responses = client.stream(method, request, timeout=seconds)
        failure = failure_of(lambda: first.append(next(responses, None)))
    if failure is None:
        return UNAVAILABLE if first == [None] else SUCCEEDS
    return UNAVAILABLE if failure[0] in ("UNAVAILABLE", "DEADLINE_EXCEEDED") else str(failure)


def over_http(line, body, member, seconds):
    with contextlib.closing(member.new_connection(seconds)) as connection:
        try:
            connection.request(*line.split(), body)
            response = connection.getresponse()
            start = response.read1(200)
        except TimeoutError:
            return UNAVAILABLE
    if response.status == 200 and not start.startswith(b'{"error"'):
        return SUCCEEDS
    return UNAVAILABLE if response.status == 503 else f"{response.status} {start}"


def calls_of(rows):
    """Maps a name to a function of a member and a timeout."""
    calls = {}
    for row in rows:
        if isinstance(row, str):
            calls[row] = functools.partial(over_http, row, None)
            continue
        method, request = row
        calls[f"{method} {request}"] = functools.partial(over_grpc, method, request)
        if path := gateway_paths()[method]:
            line, body = f"POST /v3{path}", json.dumps(request, default=lambda b: b64(b.decode()))
            calls[f"{line} {body}"] = functools.partial(over_http, line, body)
    return calls


def surprises(rows, member, expected):
    """Makes all calls at once. Returns a line for each call with another outcome."""
    calls = calls_of(rows)
    seconds = WAIT_SECONDS if expected == SUCCEEDS else SILENCE_SECONDS
    with ThreadPoolExecutor(len(calls)) as pool:
        outcomes = list(pool.map(lambda call: call(member, seconds), calls.values()))
    return [f"{name}: {outcome}" for name, outcome in zip(calls, outcomes) if outcome != expected]


# ---- The situations

def fill(member):
    member.put("app/owner", "former")
    member.ask("lease/grant", {**LEASE, "TTL": 3600})
    member.ask("auth/user/add", {"name": "ann", "password": "pw"})
    member.ask("auth/role/add", {"name": "app"})
    as_json = {"Content-Type": "application/json"}
    for path, body, headers in (("keys/owner", "value=former", FORM),
                                ("auth/roles/app", '{"role": "app"}', as_json),
                                ("auth/users/ann", '{"user": "ann", "password": "pw"}', as_json)):
        with contextlib.closing(member.new_connection()) as connection:
            connection.request("PUT", f"/v2/{path}", body, dict(headers))
            expect(f"the status of PUT {path}", connection.getresponse().status, 201)
    with contextlib.closing(member.new_connection()) as connection:
        connection.request("GET", "/v2/keys/owner")
        index = json.load(connection.getresponse())["node"]["modifiedIndex"]
    OF_THE_MEMBER.append(f"GET /v2/keys/owner?wait=true&waitIndex={index}")


def check_cut_off(situation, member):
    found = surprises(CURRENT, member, UNAVAILABLE)
    found += surprises(STALE_ON_REQUEST + OF_THE_MEMBER, member, SUCCEEDS)
    return [f"{situation}: {line}" for line in found]


def has_successor(others, former_id):
    return all(int(other.status().get("leader", 0)) not in (0, former_id) for other in others)


def misses_all_followers(leader):
    views = leader.ask("inspect/overview", {})["members"]
    return sum(int(view.get("silent_ms", 0)) > 500 for view in views) == len(views) - 1


def check_deposed_leader(members):
    deposed, *others = members
    lead(deposed, members)
    deposed.cut_off()
    wait_for("the others elect a leader", lambda: has_successor(others, deposed.id()))
    wait_for("heartbeats get no response", lambda: misses_all_followers(deposed))
    others[0].put("app/owner", "latter")
    found = check_cut_off("a deposed leader", deposed)
    expect("the leader that the deposed one names", int(deposed.status()["leader"]), deposed.id())
    deposed.connect()
    return found


def check_followers(members):
    patient = members[0]
    wait_for("the deposed leader follows", lambda: has_successor(members, patient.id()))
    patient.cut_off()
    found = check_cut_off("a follower that names a leader", patient)
    patient.connect()
    expect("the value after the partition", patient.get("app/owner"), "latter")
    leader = leader_of(members)
    follower = next(each for each in members[1:] if each is not leader)
    follower.cut_off()
    wait_for("the follower gives up its leader", lambda: "leader" not in follower.status())
    return found + check_cut_off("a member without a leader", follower)


def main():
    args = arguments()
    make_networks()
    with tempfile.TemporaryDirectory(prefix="quorate-stale-") as directory:
        learn_messages(directory)
        check_table_is_complete()
        members = form([Machine(args.server, directory, name, *QUICK, CHEAP_HASHES, *flags)
                        for name, *flags in (("a", PATIENT), ("b",), ("c",))])
        with kept_in_sight(members):
            start_all(members)
            fill(members[0])
            found = [f"with a quorum: {line}" for member in members
                     for line in surprises(CURRENT, member, SUCCEEDS)]
            found += check_deposed_leader(members)
            found += check_followers(members)
    print(*found, sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(run_inside(main))
