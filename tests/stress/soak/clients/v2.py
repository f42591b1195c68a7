"""A client that reads, writes, compare-and-swaps and watches a few shared keys of v2."""

import json

from stress.soak.checks.audit import Line
from stress.soak.checks.history import fingerprint
from stress.soak.clients.client import Client
from stress.soak.clients.connections import Connection, Http
from stress.soak.clients.registers import unique_value
from stress.soak.deployment import PASSWORDS, Json
from stress.soak.violation import Violation
from support.encoding import basic

KEYS = [f"/register{number}" for number in range(3)]
HEADERS = {"Authorization": basic("root", PASSWORDS["root"]),
           "Content-Type": "application/x-www-form-urlencoded"}


class V2Client(Client):
    pause_seconds = 0.6

    def work(self, connection: Connection) -> None:
        assert isinstance(connection, Http)
        key, check = self.rng.choice(KEYS), self.checks.v2
        floor = check.floor(key)
        found = self.ask(connection, "GET", f"{key}?quorum=true", (200, 404)).get("node")
        index = check.observe(str(connection), key, floor, found)
        if index and self.rng.random() < 0.2:
            self._watch(connection, key, index)
        if self.rng.random() < 0.6:
            self._write(connection, key, index if self.rng.random() < 0.5 else 0)

    def ask(self, connection: Http, method: str, path: str, expected: tuple[int, ...],
            body: bytes | None = None) -> Json:
        response: Json = json.loads(
            connection.request(method, f"/v2/keys{path}", body, HEADERS, expected)[1])
        return response

    def _write(self, connection: Http, key: str, if_index: int) -> None:
        value, check = unique_value(self.rng), self.checks.v2
        floor = check.floor(key)
        check.request(key, fingerprint(value))
        response = self.ask(connection, "PUT", key + (f"?prevIndex={if_index}" if if_index else ""),
                            (200, 201, 412), b"value=" + value)
        if "node" in response:
            index = check.acknowledge(str(connection), key, floor, if_index, response)
            self.checks.audit.expect(connection, Line("put", key, index))
        else:
            check.refuse(key, fingerprint(value))

    def _watch(self, connection: Http, key: str, index: int) -> None:
        """The member may have dropped the event from its last 1,000, and then responds with 400."""
        event = self.ask(connection, "GET", f"{key}?wait=true&waitIndex={index}", (200,))
        if self.checks.v2.observe(str(connection), key, 0, event["node"]) != index:
            raise Violation("watches", f"{connection} skips the event {index} of v2's {key}")
