"""The well-behaved client of one member. It never retries, and no request of it may fail."""

import contextlib
import http.client
import json
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from stress.overload import wire
from stress.overload.plan import Api
from support.clients.grpc_calls import Client, grpc
from support.encoding import b64
from support.server import Server
from support.waiting import Wrong, expect

DEADLINE_SECONDS = 20  # of a request that takes milliseconds
WAIT_DEADLINE_SECONDS = 120  # of a list that may wait behind slow clients
LEASE_SECONDS = 15
ROUND_PAUSE_SECONDS = 0.02
RENEWAL_PAUSE_SECONDS = 0.2
VALUE_BYTES = (100, 4_000, 30_000)  # in turn
LISTED_KEYS, LISTED_VALUE = 20, "v" * 50_000
CANARY_LISTS = 4  # of those keys
FULL_LIST_ROUNDS = 10  # every tenth round lists them all, as the crowd does


class Caller:
    """Calls one member over gRPC and HTTP/1.1, and notes how long each call takes."""

    def __init__(self, member: Server, token: str, large_may_wait: bool = False) -> None:
        self.member = member
        self.list_seconds = WAIT_DEADLINE_SECONDS if large_may_wait else DEADLINE_SECONDS
        self.seconds: list[float] = []
        self._token = token
        self._metadata = [("token", token)] if token else []
        self._client = Client(member)

    def call(self, method: str, seconds: int = DEADLINE_SECONDS, **request: object) -> Any:
        with self._timed(method):
            return self._client.call(method, request, timeout=seconds, metadata=self._metadata)

    def watch(self, **request: object) -> Any:
        return self._client.stream("Watch/Watch", {"create_request": request}, timeout=None,
                                   metadata=self._metadata)

    def fetch(self, api: Api, method: str, path: str, body: str = "") -> bytes:
        """Uses a new connection, as a client that arrives after the crowd."""
        fields = wire.authorization(api, self._token)
        if api is Api.V2:
            fields["Content-Type"] = wire.FORM
        with (self._timed(f"{method} {path}"),
              contextlib.closing(self.member.new_connection(DEADLINE_SECONDS)) as connection):
            connection.request(method, path, body or None, fields)
            response = connection.getresponse()
            content: bytes = response.read()
        if response.status >= 300:
            raise Wrong(f"{method} {path} gets {response.status} {content[:200]!r}")
        return content

    def close(self) -> None:
        self._client.close()

    @contextlib.contextmanager
    def _timed(self, what: str) -> Iterator[None]:
        begun = time.monotonic()
        try:
            yield
        except (grpc.RpcError, OSError, http.client.HTTPException) as error:
            said = error.details() if isinstance(error, grpc.RpcError) else repr(error)
            raise Wrong(f"{what} fails after {time.monotonic() - begun:.1f} s: {said}") from None
        finally:
            self.seconds.append(time.monotonic() - begun)


def fill(caller: Caller, apis: tuple[Api, ...]) -> None:
    """Stores what the canary and the crowd list, and grants the crowd's lease."""
    caller.call("Lease/LeaseGrant", ID=wire.LEASE, TTL=3600)
    for number in range(LISTED_KEYS):
        key = f"{wire.LISTED}{number}"
        caller.call("KV/Put", key=key.encode(), value=LISTED_VALUE.encode())
        if Api.V2 in apis:
            caller.fetch(Api.V2, "PUT", f"/v2/keys/{key}", f"value={LISTED_VALUE}")


class Canary:
    """Its puts are the events that the crowd watches. Three threads work, watch and renew."""

    def __init__(self, name: str, caller: Caller, apis: tuple[Api, ...]) -> None:
        self.name, self.caller = name, caller
        self.rounds = 0
        self.failures: list[str] = []
        self.written: list[int] = []  # revisions
        self.watched: list[int] = []
        self._apis = apis
        self._key = wire.EVENTS + name
        self._is_stopping, self._is_closing = threading.Event(), threading.Event()
        granted = caller.call("Lease/LeaseGrant", TTL=LEASE_SECONDS)
        self._lease = granted["ID"]
        self._events = caller.watch(key=wire.EVENTS.encode(), start_revision=1,
                                    range_end=wire.end_of(wire.EVENTS).encode())
        self._worker = self._start(self._work)
        self._others = [self._start(self._watch), self._start(self._renew)]

    def stop_writing(self) -> None:
        self._is_stopping.set()
        self._worker.join()

    def close(self) -> None:
        self._is_stopping.set()
        self._is_closing.set()
        self._events.cancel()
        for thread in (self._worker, *self._others):
            thread.join()
        self.caller.close()

    def _start(self, job: Callable[[], None]) -> threading.Thread:
        def guarded() -> None:
            try:
                job()
            except Exception as error:
                said = str(error) if isinstance(error, Wrong) else repr(error)
                self.failures.append(f"the canary at the {self.name}: {said}")
        thread = threading.Thread(target=guarded, daemon=True)
        thread.start()
        return thread

    def _work(self) -> None:
        while not self._is_stopping.wait(ROUND_PAUSE_SECONDS):
            value = f"{self.rounds}".ljust(VALUE_BYTES[self.rounds % len(VALUE_BYTES)], "v")
            self._use_grpc(value)
            self._use_http(value)
            self.rounds += 1

    def _use_grpc(self, value: str) -> None:
        call, key = self.caller.call, self._key.encode()
        put = call("KV/Put", key=key, value=value.encode(), lease=self._lease)
        self.written.append(put["header"]["revision"])
        expect("the value", call("KV/Range", key=key)["kvs"][0]["value"], value.encode())
        count = CANARY_LISTS if self.rounds % FULL_LIST_ROUNDS else LISTED_KEYS
        listed = call("KV/Range", self.caller.list_seconds, key=wire.LISTED.encode(), limit=count,
                      range_end=wire.end_of(wire.LISTED).encode())
        expect("the listed values", [len(each["value"]) for each in listed["kvs"]],
               [len(LISTED_VALUE)] * count)
        lock = call("Lock/Lock", name=f"locks/{self.name}".encode(), lease=self._lease)
        call("Lock/Unlock", key=lock["key"])

    def _use_http(self, value: str) -> None:
        fetch, key = self.caller.fetch, self._key
        read = fetch(Api.JSON, "POST", "/v3/kv/range", json.dumps({"key": b64(key)}))
        expect("the value as JSON", json.loads(read)["kvs"][0]["value"], b64(value))
        if Api.PLAIN in self._apis:
            expect("the value in /kv/", fetch(Api.PLAIN, "GET", f"/kv/{key}"), value.encode())
        if Api.V2 in self._apis:
            fetch(Api.V2, "PUT", f"/v2/keys/{key}?noValueOnSuccess=true", f"value={value}")

    def _watch(self) -> None:
        try:
            for response in self._events:
                if response.get("canceled"):
                    raise Wrong(f"the watch is canceled: {response}")
                self.watched += [each["kv"]["mod_revision"] for each in response.get("events", [])]
        except grpc.RpcError as error:
            if self._is_closing.is_set():
                return
            raise Wrong(f"the watch fails: {error.details()}") from None
        raise Wrong("the watch ends")

    def _renew(self) -> None:
        while not self._is_closing.wait(RENEWAL_PAUSE_SECONDS):
            renewed = self.caller.call("Lease/LeaseKeepAlive", ID=self._lease)
            expect("the TTL of the lease", renewed.get("TTL", 0), LEASE_SECONDS)
