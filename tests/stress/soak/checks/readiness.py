"""Whenever /readyz passes, that member serves current data."""

import contextlib

from stress.soak.clients.client import Client
from stress.soak.clients.connections import Connection, Failed, Http
from stress.soak.machine import Machine
from stress.soak.violation import Violation, refuse_lasting


class ReadinessProbe(Client):
    leaving_chance = 0.1

    def work(self, connection: Connection) -> None:
        assert isinstance(connection, Http)
        if problem := self._probe(connection):
            refuse_lasting("readyz", self._deployment.timeline,
                           lambda: self._probe_again(connection.machine))
            raise Failed(problem)

    def _probe(self, connection: Http) -> str | None:
        """Raises Failed unless /readyz passes. Returns the failure of the read that follows."""
        floor = self.checks.history.floor
        connection.request("GET", "/readyz")
        try:
            response, _ = connection.request("GET", "/kv/probe?serializable", expected=(200, 404))
        except Failed as failure:
            self.count("failed reads after /readyz")
            return f"/readyz passes, but a read fails on {failure}"
        revision = int(response.headers["Quorate-Revision"])
        if revision < floor:
            raise Violation("readyz", f"{connection} passes /readyz at revision {revision}, after "
                            f"{floor} was seen")
        self.count("passed /readyz")
        return None

    def _probe_again(self, machine: Machine) -> str | None:
        try:
            with contextlib.closing(Http(machine, self._deployment.pki)) as connection:
                return self._probe(connection)
        except Failed:
            return None
