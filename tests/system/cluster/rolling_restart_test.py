"""Each member of three is stopped and started again under load, the leader first. No request fails
for a client that knows all members, over gRPC or over HTTP, and each write is applied once."""

import http.client
import json
import signal
import sys
import tempfile
import threading

from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.cluster import kept_in_sight, leader_of, start_all
from support.cluster_member import make_members
from support.encoding import b64
from support.program import arguments
from support.waiting import WAIT_SECONDS, Wrong, expect, wait_for


class HttpClient:
    """Keeps its connection, and moves to the next member only if it cannot connect."""

    def __init__(self, members, first):
        self._members, self._next, self._connection = members, first, None

    def _connect(self):
        while self._connection is None or self._connection.sock is None:
            member = self._members[self._next % len(self._members)]
            self._next += 1
            self._connection = http.client.HTTPConnection(member.host, member.port, WAIT_SECONDS)
            try:
                self._connection.connect()
            except ConnectionError:
                self._connection = None

    def ask(self, path, request):
        self._connect()
        self._connection.request("POST", f"/v3/{path}", json.dumps(request))
        response = self._connection.getresponse()
        body = response.read()
        if response.status != 200:
            raise Wrong(f"{path}: {response.status} {body}")
        return json.loads(body)

    def write_and_count(self, key):
        self.ask("kv/put", {"key": b64(key)})
        return int(self.ask("kv/range", {"key": b64(key)})["kvs"][0]["version"])


class GrpcClient(Client):
    def write_and_count(self, key):
        self.call("KV/Put", {"key": key.encode()})
        return self.call("KV/Range", {"key": key.encode()})["kvs"][0]["version"]


class Load(threading.Thread):
    def __init__(self, client, key):
        super().__init__(daemon=True)
        self._client, self._key = client, key
        self.writes, self.failure, self.goes_on = 0, None, True
        self.start()

    def run(self):
        try:
            while self.goes_on:
                version = self._client.write_and_count(self._key)
                expect("the key's version", version, self.writes + 1)
                self.writes += 1
        except Exception as error:  # the main thread reports it
            self.failure = f"{self._key}: {error!r}"


def await_progress(loads):
    wanted = [load.writes + 5 for load in loads]
    wait_for("all clients write",
             lambda: all(load.failure or load.writes >= n for load, n in zip(loads, wanted)))
    expect("failures", [load.failure for load in loads if load.failure], [])


def stop(member):
    member.process.terminate()
    expect(f"the status of {member.name}", member.process.wait(WAIT_SECONDS), -signal.SIGTERM)


def check_rolling_restart(members):
    leader = leader_of(members)
    shared = GrpcClient(*members)
    loads = [Load(shared, f"grpc/{n}") for n in range(4)]
    loads += [Load(HttpClient(members, n), f"http/{n}") for n in range(3)]
    for member in sorted(members, key=lambda each: each is not leader):
        await_progress(loads)
        stop(member)
        await_progress(loads)
        member.start()
    for load in loads:
        load.goes_on = False
    for load in loads:
        load.join()
        expect("a client's failure", load.failure, None)
    shared.close()


def check_waiter_keeps_place(members):
    """A lock waiter's key survives its member's stop, so the client can retry elsewhere."""
    stopping, staying = Client(members[0]), Client(members[1])
    for lease in (1, 2):
        staying.call("Lease/LeaseGrant", {"ID": lease, "TTL": 600})
    staying.call("Lock/Lock", {"name": b"lock", "lease": 1})
    waiter = stopping.begin("Lock/Lock", {"name": b"lock", "lease": 2})
    wait_for("the waiter has a key", lambda: "kvs" in stopping.call("KV/Range", {"key": b"lock/2"}))
    stop(members[0])
    expect("the waiter", failure_of(waiter.result), ("UNAVAILABLE", "etcdserver: server stopped"))
    expect("the waiter's keys", staying.call("KV/Range", {"key": b"lock/2"}).get("count"), 1)


def main():
    args = arguments()
    with tempfile.TemporaryDirectory(prefix="quorate-rolling-") as directory:
        learn_messages(directory)
        members = make_members(args.server, directory, ("a", "b", "c"))
        with kept_in_sight(members):
            start_all(members)
            check_rolling_restart(members)
            check_waiter_keeps_place(members)
    print("no request failed")


if __name__ == "__main__":
    sys.exit(main())
