"""Whenever /readyz passes, that member serves current data."""

from soak.clients.client import Client
from soak.clients.connections import Connection, Http
from soak.violation import Violation


class ReadinessProbe(Client):
    leaving_chance = 0.1

    def work(self, connection: Connection) -> None:
        assert isinstance(connection, Http)
        floor = self.checks.history.floor
        connection.request("GET", "/readyz")
        response, _ = connection.request("GET", "/kv/probe?serializable", expected=(200, 404))
        revision = int(response.headers["Quorate-Revision"])
        if revision < floor:
            raise Violation("readyz", f"{connection} passes /readyz at revision {revision}, after "
                            f"{floor} was seen")
        self.count("passed /readyz")
