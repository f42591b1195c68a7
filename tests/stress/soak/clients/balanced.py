"""Clients that know all endpoints, as etcd's client does."""

import collections
import random
import time
from typing import Any

from stress.overload.wire import EVENTS
from stress.soak.checks.availability import RENEWALS, REQUESTS, AvailabilityCheck
from stress.soak.checks.history import Version
from stress.soak.clients.client import Checks
from stress.soak.clients.connections import TIMEOUT_SECONDS, open_channel, stub
from stress.soak.clients.registers import KEYS
from stress.soak.deployment import Deployment, Json
from stress.soak.pki import SERVICE
from support.clients.grpc_calls import grpc

CALL_SECONDS = 10  # longer than the server's own timeout
LEARNER_REFUSAL = "etcdserver: rpc not supported for learner"
RETRY_SECONDS = 0.025
LEASE_SECONDS = 10
READS_PER_SECOND = 80
KEY = f"{EVENTS}available".encode()  # the crowd watches it


class Endpoints:
    """Sends calls in turn to the endpoints that gRPC finds ready, and waits if there is none."""

    def __init__(self, deployment: Deployment) -> None:
        self._deployment = deployment
        self._settings: object = None
        self._channel: Any = None

    def _current(self) -> Any:
        """An operator gives the client new addresses and certificates."""
        pki, machines = self._deployment.pki, self._deployment.endpoints()
        settings = [each.number for each in machines], pki.ca, pki.steady_files("app")
        if settings != self._settings:
            self.close()
            self._settings = settings
            self._channel = open_channel(machines, SERVICE, pki, "app", [
                ("grpc.lb_policy_name", "round_robin"), ("grpc.max_reconnect_backoff_ms", 1000)])
        return self._channel

    def call(self, method: str, request: Json) -> Json:
        """Like etcd's client, it repeats a write that a server has received only after a learner's
        refusal. Unlike that client, it treats reads in the same way."""
        call, deadline = stub(self._current().unary_unary, method), time.monotonic() + CALL_SECONDS
        while True:
            try:
                return dict(call(request, deadline - time.monotonic(), wait_for_ready=True))
            except grpc.RpcError as error:
                if error.details() != LEARNER_REFUSAL:
                    raise
            time.sleep(RETRY_SECONDS)

    def begin(self, method: str, request: Json) -> Any:
        return stub(self._current().unary_unary, method).future(
            request, TIMEOUT_SECONDS, wait_for_ready=True)

    def renew(self, lease: int) -> list[Json]:
        return list(stub(self._current().stream_stream, "Lease/LeaseKeepAlive")(
            iter([{"ID": lease}]), TIMEOUT_SECONDS, wait_for_ready=True))

    def close(self) -> None:
        if self._settings:
            self._channel.close()
            self._settings = None


class Requester:
    def __init__(self, deployment: Deployment, check: AvailabilityCheck) -> None:
        self._endpoints, self._check = Endpoints(deployment), check
        self._rng = random.Random(0)  # a fixed cycle could spare one endpoint all writes

    def step(self) -> None:
        is_write, begun = self._rng.random() < 0.6, time.monotonic()
        method, fields = ("KV/Put", {"value": b"v" * 2000}) if is_write else ("KV/Range", {})
        try:
            response = self._endpoints.call(method, {"key": KEY, **fields})
        except grpc.RpcError as error:
            self._check.add(REQUESTS, begun, f"{method} has failed after "
                            f"{time.monotonic() - begun:.1f} s: {error.debug_error_string():.400}")
            return
        self._check.add(REQUESTS, begun)
        if is_write:
            self._check.confirm(begun, response["header"]["raft_term"])


class LeaseHolder:
    """Renews after a third of the TTL, and retries a failed renewal in the next step."""

    def __init__(self, deployment: Deployment, check: AvailabilityCheck) -> None:
        self._endpoints, self._check = Endpoints(deployment), check
        self._lease, self._renewed = 0, 0.0

    def step(self) -> None:
        begun = time.monotonic()
        if self._lease and begun < self._renewed + LEASE_SECONDS / 3:
            return
        try:
            if not self._lease:
                self._lease = self._endpoints.call("Lease/LeaseGrant", {"TTL": LEASE_SECONDS})["ID"]
            elif not (responses := self._endpoints.renew(self._lease)):
                return
            elif responses[0].get("TTL"):
                self._check.add(RENEWALS, self._renewed)
            else:
                self._check.add(RENEWALS, self._renewed, f"lease {self._lease:x} has expired")
                self._lease = 0
        except grpc.RpcError:
            return
        self._renewed = begun


class BurstReader:
    """During a burst it begins reads without waiting for earlier ones, so that ReadIndex rounds
    overlap. The reads must be linearizable."""

    def __init__(self, deployment: Deployment, checks: Checks) -> None:
        self._deployment, self._checks = deployment, checks
        self._endpoints, self._rng = Endpoints(deployment), random.Random(0)
        self._reads: collections.deque[tuple[str, int, Any]] = collections.deque()
        self._due = 0.0

    def step(self) -> None:
        while self._reads and self._reads[0][2].done():
            self._finish(*self._reads.popleft())
        if self._deployment.read_bursts:
            key, floor = self._rng.choice(KEYS), self._checks.history.floor
            self._reads.append((key, floor, self._endpoints.begin("KV/Range",
                                                                  {"key": key.encode()})))
            # After a delay it catches up, for a tenth of a second at most.
            self._due = max(self._due, time.monotonic() - 0.1) + 1 / READS_PER_SECOND
            time.sleep(max(self._due - time.monotonic(), 0))
        else:
            if not self._reads:
                self._endpoints.close()
            time.sleep(0.2)

    def _finish(self, key: str, floor: int, read: Any) -> None:
        if read.code() == grpc.StatusCode.OK:
            response = read.result()
            pairs = response.get("kvs")
            self._checks.registers.read(
                f"a burst at member {response['header']['member_id']:x}", key, floor,
                response["header"]["revision"], Version.of(pairs[0]) if pairs else Version())
