"""Clients that read, write and compare-and-swap a few shared keys of v3."""

import itertools
import json
import random

from stress.soak.checks.audit import Line
from stress.soak.checks.history import Version, fingerprint
from stress.soak.checks.registers import PREFIX, Write
from stress.soak.clients.client import Client
from stress.soak.clients.connections import Connection, Http
from stress.soak.deployment import Json

KEYS = [f"{PREFIX}{number}" for number in range(12)]
_numbers = itertools.count()


def unique_value(rng: random.Random, size: int = 0) -> bytes:
    size = size or (rng.randrange(100_000) if rng.random() < 0.04 else rng.randrange(200))
    return f"{next(_numbers)}:{rng.randbytes(size // 2).hex()}".encode()


def unchanged(key: str, revision: int) -> Json:
    return {"key": key.encode(), "target": "MOD", "result": "EQUAL", "mod_revision": revision}


class RegisterClient(Client):
    value_bytes = 0  # random
    has_transactions = True

    def work(self, connection: Connection) -> None:
        key, other = self.rng.sample(KEYS, 2)
        choice = self.rng.random()
        if choice < 0.25:
            self._write(connection, key)
        elif choice < 0.35 and self.has_transactions:
            self._write(connection, key, deleted=other)
        elif choice > 0.9 and self.has_transactions:
            self._compare(connection, key, 0)  # a read would fail first at a member that is cut off
        else:
            floor = self.checks.history.floor
            revision, found = self.get(connection, key)
            self.checks.registers.read(str(connection), key, floor, revision, found)
            if choice < 0.65:
                self._write(connection, key, if_revision=found.revision)
            elif choice < 0.8 and self.has_transactions:
                self._compare(connection, key, found.revision)

    def _compare(self, connection: Connection, key: str, if_revision: int) -> None:
        """A transaction without requests asks whether the key is still unchanged."""
        floor = self.checks.history.floor
        response = connection.call("KV/Txn", {"compare": [unchanged(key, if_revision)]})
        self.checks.registers.compare(str(connection), key, floor, response["header"]["revision"],
                                      if_revision, response.get("succeeded", False))

    def _write(self, connection: Connection, key: str, deleted: str | None = None,
               if_revision: int | None = None) -> None:
        value = unique_value(self.rng, self.value_bytes)
        write = Write(str(connection), key, fingerprint(value), deleted, if_revision,
                      self.checks.history.floor)
        self.checks.registers.request(write)
        has_succeeded, revision = self.put(connection, write, value)
        if has_succeeded:
            self.checks.registers.acknowledge(write, revision)
            self.checks.audit.expect(connection, Line("put", key, revision))
        else:
            self.checks.registers.refuse(write, revision)

    def get(self, connection: Connection, key: str) -> tuple[int, Version]:
        response = connection.call("KV/Range", {"key": key.encode()})
        pairs = response.get("kvs")
        return response["header"]["revision"], Version.of(pairs[0]) if pairs else Version()

    def put(self, connection: Connection, write: Write, value: bytes) -> tuple[bool, int]:
        """Returns whether the condition held, and the response's revision, or 0."""
        put = {"key": write.key.encode(), "value": value}
        if write.deleted is None and write.if_revision is None:
            return True, connection.call("KV/Put", put)["header"]["revision"]
        request: Json = {"success": [{"request_put": put}]}
        if write.deleted is not None:
            request["success"].append({"request_delete_range": {"key": write.deleted.encode()}})
        if write.if_revision is not None:
            request["compare"] = [unchanged(write.key, write.if_revision)]
        response = connection.call("KV/Txn", request)
        revision = response["header"]["revision"]
        if write.deleted and response["responses"][1]["response_delete_range"].get("deleted"):
            self.checks.audit.expect(connection, Line("delete", write.deleted, revision))
        return response.get("succeeded", False), revision


class LargeRegisterClient(RegisterClient):
    value_bytes = 100_000


class PlainRegisterClient(RegisterClient):
    """Uses the routes under /kv/."""

    has_transactions = False

    def get(self, connection: Connection, key: str) -> tuple[int, Version]:
        assert isinstance(connection, Http)
        response, value = connection.request("GET", f"/kv/{key}", expected=(200, 404))
        revision = int(response.headers["Quorate-Revision"])
        if response.status == 404:
            return revision, Version()
        return revision, Version(int(response.headers["ETag"].strip('"')), fingerprint(value))

    def put(self, connection: Connection, write: Write, value: bytes) -> tuple[bool, int]:
        assert isinstance(connection, Http)
        headers = {}
        if write.if_revision:
            headers["If-Match"] = f'"{write.if_revision}"'
        elif write.if_revision == 0:
            headers["If-None-Match"] = "*"
        response, body = connection.request("PUT", f"/kv/{write.key}", value, headers,
                                            expected=(200, 201, 412))
        return (False, 0) if response.status == 412 else (True, json.loads(body)["revision"])
