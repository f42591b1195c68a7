"""Clients that compete for a lock or in an election. The contenders' keys form a queue. So there is
one holder if each client, once it is told that it has won, finds its key first in the queue.
The key may be missing only if its lease may have expired."""

import contextlib
import time
from operator import itemgetter

from stress.soak.checks.audit import Line
from stress.soak.checks.leases import SLACK_SECONDS
from stress.soak.clients.client import Client
from stress.soak.clients.connections import Connection, Failed
from stress.soak.deployment import Json
from stress.soak.violation import Violation

TTL_SECONDS = 4


class LockClient(Client):
    pause_seconds = 1
    queue = b"lock"
    operation, release_operation = "lock", "unlock"  # in the audit log

    def work(self, connection: Connection) -> None:
        expect = self.checks.audit.expect
        alive_until = time.monotonic() + TTL_SECONDS - SLACK_SECONDS
        lease = connection.call("Lease/LeaseGrant", {"TTL": TTL_SECONDS})["ID"]
        expect(connection, Line("lease_grant", number=lease))
        try:
            key, release = self.acquire(connection, lease)
            expect(connection, Line(self.operation, number=lease))
            self._check_first(connection, key, alive_until)
            time.sleep(self.rng.uniform(0, 1))
            if self.rng.random() < 0.7:
                connection.call(*release)
                if time.monotonic() < alive_until:  # else there may have been nothing to delete
                    expect(connection, Line(self.release_operation, key.decode()))
        finally:
            with contextlib.suppress(Failed):
                connection.call("Lease/LeaseRevoke", {"ID": lease})
                expect(connection, Line("lease_revoke", number=lease))

    def acquire(self, connection: Connection, lease: int) -> tuple[bytes, tuple[str, Json]]:
        """Returns the client's key, and the call that releases it."""
        key = connection.call("Lock/Lock", {"name": self.queue, "lease": lease})["key"]
        return key, ("Lock/Unlock", {"key": key})

    def _check_first(self, connection: Connection, key: bytes, alive_until: float) -> None:
        pairs = connection.call("KV/Range", {"key": self.queue + b"/",
                                             "range_end": self.queue + b"0"}).get("kvs", [])
        keys = [pair["key"] for pair in sorted(pairs, key=itemgetter("create_revision"))]
        if key in keys[1:]:
            raise Violation("locks", f"{connection} lets {key!r} win while {keys[0]!r} holds")
        if key not in keys and time.monotonic() < alive_until:
            raise Violation("locks", f"{connection} lets {key!r} win, but that key does not exist")
        self.count("locks and elections won")


class ElectionClient(LockClient):
    queue = b"election"
    operation, release_operation = "campaign", "resign"

    def acquire(self, connection: Connection, lease: int) -> tuple[bytes, tuple[str, Json]]:
        leader = connection.call("Election/Campaign", {"name": self.queue, "lease": lease,
                                                       "value": b"candidate"})["leader"]
        return leader["key"], ("Election/Resign", {"leader": leader})
