"""Clients that hold a lease for a while, also across failures, and then let it expire."""

import time

from stress.soak.checks.audit import Line
from stress.soak.checks.leases import PREFIX, Lease
from stress.soak.clients.client import Client
from stress.soak.clients.connections import Connection

TTL_SECONDS = 4


class LeaseClient(Client):
    pause_seconds = 0.8
    leaving_chance = 0.2
    _lease: Lease | None = None

    def work(self, connection: Connection) -> None:
        if self._lease is None or self.rng.random() < 0.1:
            self._lease = None
            self._grant(connection)
        else:
            self._renew(connection, self._lease)

    def _grant(self, connection: Connection) -> None:
        asked = time.monotonic()
        granted = connection.call("Lease/LeaseGrant", {"TTL": TTL_SECONDS})
        self.checks.audit.expect(connection, Line("lease_grant", number=granted["ID"]))
        lease = Lease(granted["ID"], f"{PREFIX}{granted['ID']:x}")
        lease.promise(str(connection), asked, granted["TTL"])
        put = connection.call("KV/Put", {"key": lease.key.encode(), "lease": lease.id})
        self.checks.audit.expect(connection, Line("put", lease.key, put["header"]["revision"]))
        self.checks.leases.add(lease)
        self._lease = lease

    def _renew(self, connection: Connection, lease: Lease) -> None:
        asked = lease.last_used = time.monotonic()
        for response in connection.stream("Lease/LeaseKeepAlive", {"ID": lease.id}):
            if response.get("TTL", 0) > 0:
                lease.promise(str(connection), asked, response["TTL"])
                self.checks.leases.add(lease)
            else:
                lease.check_end(time.monotonic(), f"{connection} says that it has expired")
                self._lease = None
