"""What clients and monitors get from a member that has lost its quorum, or starts without one."""

import contextlib
import http.client
import json
import select
import signal
import socket
import subprocess
import sys
import tempfile

from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.cluster import QUICK, kept_in_sight, leader_of, start_all
from support.cluster_member import make_members
from support.ctl import CTL
from support.encoding import b64
from support.ports import free_port
from support.program import arguments
from support.waiting import WAIT_SECONDS, expect, wait_for

NO_LEADER = ("UNAVAILABLE", "etcdserver: no leader")
HAS_LEADER = [("hasleader", "true")]
GATEWAY_HAS_LEADER = {"Grpc-Metadata-hasleader": "true"}
WATCH = {"create_request": {"key": b"k"}}
WATCH_JSON = json.dumps({"create_request": {"key": b64("k")}})


def send(port, method, path, body=None, headers=None):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=WAIT_SECONDS)
    connection.request(method, path, body, headers or {})
    return connection


def fetch(*request):
    with contextlib.closing(send(*request)) as connection:
        response = connection.getresponse()
        return response.status, response.read().decode()


def watch_over_websocket(member):
    """A client's frames are masked; a mask of zeros changes nothing."""
    client = socket.create_connection((member.host, member.port), WAIT_SECONDS)
    client.sendall(b"GET /v3/watch HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\n"
                   b"Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                   b"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
                   b"Grpc-Metadata-hasleader: true\r\n\r\n")
    client.sendall(bytes([0x81, 0x80 | len(WATCH_JSON), 0, 0, 0, 0]) + WATCH_JSON.encode())
    return client.makefile("rb")


def check_streams_end(member, client, others):
    """Kills the other members. Returns a watch that does not need a leader."""
    plain = client.stream("Watch/Watch", WATCH)
    strict = client.stream("Watch/Watch", WATCH, metadata=HAS_LEADER)
    gateway = send(member.port, "POST", "/v3/watch", WATCH_JSON, GATEWAY_HAS_LEADER).getresponse()
    websocket = watch_over_websocket(member)
    with subprocess.Popen([CTL, f"--endpoints={member.url}", "watch", "k"], text=True,
                          stderr=subprocess.PIPE) as command:
        try:
            wait_for("five watches",
                     lambda: member.metric("etcd_debugging_mvcc_watcher_total") == 5)
            for other in others:
                other.kill()
            expect("a gRPC watch", failure_of(lambda: list(strict)), NO_LEADER)
            expect("a JSON watch", b"etcdserver: no leader" in gateway.read(), True)
            expect("a WebSocket watch", b"etcdserver: no leader" in websocket.read(), True)
            expect("quoratectl watch",
                   "no leader" in command.communicate(timeout=WAIT_SECONDS)[1], True)
        finally:
            command.kill()
    return plain


def check_calls_fail(member, client):
    local = {"key": b"k", "serializable": True}
    for method, request in (("KV/Put", {"key": b"k"}), ("KV/Range", local)):
        found = failure_of(lambda: client.call(method, request, metadata=HAS_LEADER))
        expect(method, found, NO_LEADER)
    keep_alive = client.stream("Lease/LeaseKeepAlive", {"ID": 1}, metadata=HAS_LEADER)
    expect("a new stream", failure_of(lambda: list(keep_alive)), NO_LEADER)
    status, body = fetch(member.port, "POST", "/v3/kv/put", '{"key":"aw=="}', GATEWAY_HAS_LEADER)
    expect("a JSON put", (status, "etcdserver: no leader" in body), (503, True))
    expect("a local read", client.call("KV/Range", local).get("count"), 1)


def abandon_writes(member, client):
    """Each of these callers gives up while the member has no leader. All write below late/."""
    def pending_is(count):
        wait_for(f"{count} proposals wait",
                 lambda: member.metric("etcd_server_proposals_pending") == count)

    put = json.dumps({"key": b64("late/json")})
    expired = client.begin("KV/Put", {"key": b"late/deadline"}, timeout=0.2)
    expect("a put's deadline", failure_of(expired.result)[0], "DEADLINE_EXCEEDED")
    expect("a JSON put's deadline",
           fetch(member.port, "POST", "/v3/kv/put", put, {"Grpc-Timeout": "100m"})[0], 504)
    pending_is(0)
    leader_key = {"key": b"k", "rev": 2, "lease": 1}
    calls = [client.begin(*each) for each in (
        ("KV/Txn", {"success": [{"request_put": {"key": b"late/txn"}}]}),
        ("Lock/Lock", {"name": b"late", "lease": 1}),
        ("Lock/Unlock", {"key": b"k"}),
        ("Election/Campaign", {"name": b"late/vote"}),
        ("Election/Proclaim", {"leader": leader_key, "value": b"late"}),
        ("Election/Resign", {"leader": leader_key}),
        ("Lease/LeaseRevoke", {"ID": 1}),
    )]  # fmt: skip
    connections = [send(member.port, "POST", "/v3/kv/put", put),
                   send(member.port, "PUT", "/v2/keys/late?value=1")]
    pending_is(len(calls) + 1)  # the write of v2 waits for a read index instead
    for call in calls:
        call.cancel()
    for connection in connections:
        connection.close()
    pending_is(0)


def check_lost_quorum(members):
    member, *others = members
    client = Client(member)
    member.put("k", "old")
    expect("a key of version 2", fetch(member.port, "PUT", "/v2/keys/k?value=1")[0], 201)
    client.call("Lease/LeaseGrant", {"ID": 1, "TTL": 600})
    plain = check_streams_end(member, client, others)
    check_calls_fail(member, client)
    abandon_writes(member, client)
    start_all(others)
    leader_of(members)
    expect("the revision after the abandoned writes", member.put("k", "new"), 3)
    expect("version 2's abandoned key", fetch(member.port, "GET", "/v2/keys/late")[0], 404)
    leases = client.call("Lease/LeaseLeases")["leases"]
    expect("the leases after the abandoned writes", leases, [{"ID": 1}])
    next(plain)
    expect("a watch that needs no leader", next(plain)["events"][0]["kv"]["value"], b"new")
    client.close()


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def check_probes(ports):
    for port in ports:
        wait_for("the port is open", lambda: is_listening(port))
        for path, status in (("/livez", 200), ("/health?serializable=true", 200), ("/health", 503),
                             ("/readyz", 503), ("/readyz?exclude=linearizable_read", 503)):
            expect(path, fetch(port, "GET", path)[0], status)
        expect("/metrics",
               "\netcd_server_has_leader 0\n" in fetch(port, "GET", "/metrics")[1], True)


def check_start_without_quorum(members):
    member, second, _ = members
    for each in members:
        each.kill()
    monitor = free_port()
    member.spawn(f"--listen-metrics-urls=http://127.0.0.1:{monitor}")
    check_probes((monitor, member.port))

    local = json.dumps({"key": b64("k"), "serializable": True})
    early = [send(member.port, "POST", "/v3/kv/range", local),
             send(member.port, "GET", "/v2/keys/")]
    expect("an early read with a deadline",
           fetch(member.port, "POST", "/v3/kv/range", local, {"Grpc-Timeout": "200m"})[0], 504)
    expect("an early read that needs a leader",
           fetch(member.port, "POST", "/v3/kv/range", local, GATEWAY_HAS_LEADER)[0], 503)
    expect("early responses", select.select([each.sock for each in early], [], [], 0)[0], [])
    client = Client(member)
    early_call = client.begin("KV/Range", {"key": b"k", "serializable": True})

    second.start()
    expect("early reads", [each.getresponse().status for each in early], [200, 200])
    expect("an early call", early_call.result()["kvs"][0]["value"], b"new")
    wait_for("the member is ready", lambda: fetch(monitor, "GET", "/readyz")[0] == 200)
    client.close()


def check_stop_before_ready(members):
    for each in members:
        each.kill()
    member = members[0]
    member.spawn()
    wait_for("the port is open", lambda: is_listening(member.port))
    early = send(member.port, "POST", "/v3/kv/range", '{"key":"aw==","serializable":true}')
    fetch(member.port, "GET", "/livez")
    member.process.terminate()
    expect("an early read at a stop", early.getresponse().status, 503)
    expect("the status", member.process.wait(WAIT_SECONDS), -signal.SIGTERM)


def main():
    args = arguments("ctl")
    with tempfile.TemporaryDirectory(prefix="quorate-no-quorum-") as directory:
        learn_messages(directory)
        members = make_members(args.server, directory, ("a", "b", "c"), *QUICK)
        with kept_in_sight(members):
            start_all(members)
            check_lost_quorum(members)
            check_start_without_quorum(members)
            check_stop_before_ready(members)
    print("nobody was left waiting")


if __name__ == "__main__":
    sys.exit(main())
