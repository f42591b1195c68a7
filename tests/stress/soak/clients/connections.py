"""Connections to one member. Requests and responses of v3 are dictionaries in the form of gRPC."""

import base64
import contextlib
import http.client
import json
from collections.abc import Iterator
from typing import Any

from stress.soak.deployment import PASSWORDS, Deployment, Json
from stress.soak.machine import Machine
from stress.soak.pki import NAMELESS, Pki
from support.clients import grpc_calls
from support.clients.grpc_calls import grpc
from support.encoding import b64

TIMEOUT_SECONDS = 3
GATEWAY_PATHS = {
    "KV/Range": "kv/range", "KV/Put": "kv/put", "KV/Txn": "kv/txn",
    "Lease/LeaseGrant": "lease/grant", "Lease/LeaseRevoke": "lease/revoke",
    "Lease/LeaseKeepAlive": "lease/keepalive", "Watch/Watch": "watch",
    "Lock/Lock": "lock/lock", "Lock/Unlock": "lock/unlock",
    "Election/Campaign": "election/campaign", "Election/Resign": "election/resign",
    "Auth/Authenticate": "auth/authenticate",
}


class Failed(Exception):
    """The request has no result. It may still take effect."""


class Connection:
    def __init__(self, machine: Machine, pki: Pki, user: str = "app") -> None:
        self.machine, self.life, self.user, self._pki = machine, machine.life, user, pki
        self._open()

    def _open(self) -> None:
        raise NotImplementedError

    def call(self, method: str, request: Json) -> Json:
        raise NotImplementedError

    def stream(self, method: str, request: Json) -> Iterator[Json]:
        raise NotImplementedError

    def close(self) -> None:
        raise NotImplementedError

    def __str__(self) -> str:
        return f"{self.machine.name} ({type(self).__name__})"


def open_channel(machines: list[Machine], host: str, pki: Pki, user: str,
                 options: list[tuple[str, object]]) -> Any:
    """The certificate names the user."""
    certificate, key = pki.steady_files(user)
    credentials = grpc.ssl_channel_credentials(pki.trusted.read_bytes(), key.read_bytes(),
                                               certificate.read_bytes())
    return grpc.secure_channel(
        "ipv4:" + ",".join(f"{each.address('clients')}:2379" for each in machines), credentials,
        [("grpc.ssl_target_name_override", host), ("grpc.use_local_subchannel_pool", 1),
         ("grpc.enable_http_proxy", 0), *options])


def stub(kind: Any, method: str) -> Any:
    messages = grpc_calls.messages
    path = messages.full_method(method)
    return kind(path, lambda fields: messages.encode_request(path, fields),
                lambda data: messages.decode_response(path, data))


class Grpc(Connection):
    seconds = TIMEOUT_SECONDS  # for a call

    def _open(self) -> None:
        self._channel = open_channel([self.machine], self.machine.host, self._pki, self.user,
                                     [("grpc.enable_retries", 0)])

    def call(self, method: str, request: Json) -> Json:
        try:
            response: Json = stub(self._channel.unary_unary, method)(request, self.seconds)
            return response
        except grpc.RpcError as error:
            raise Failed(f"{self}: {error.details()}") from None

    def stream(self, method: str, request: Json) -> Iterator[Json]:
        try:
            yield from stub(self._channel.stream_stream, method)(iter([request]), TIMEOUT_SECONDS)
        except grpc.RpcError as error:
            raise Failed(f"{self}: {error.details()}") from None

    def close(self) -> None:
        self._channel.close()


def leads(deployment: Deployment, machine: Machine) -> bool:
    with contextlib.closing(Grpc(machine, deployment.pki)) as connection:
        with contextlib.suppress(Failed):
            status = connection.call("Maintenance/Status", {})
            return bool(status.get("leader") == status["header"]["member_id"])
    return False


class Http(Connection):
    """It never reconnects, so all responses come from one process."""

    certificate: str | None = None  # the default is the user's

    def _open(self) -> None:
        context = self._pki.context(self.certificate or self.user)
        self._http = http.client.HTTPSConnection(self.machine.host, 2379, timeout=TIMEOUT_SECONDS,
                                                 context=context)
        self._http.auto_open = 0
        with self.failing():
            self._http.connect()

    @contextlib.contextmanager
    def failing(self) -> Iterator[None]:
        try:
            yield
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise Failed(f"{self}: {error!r}") from None

    def begin(self, method: str, path: str, body: bytes | None = None,
              headers: dict[str, str] | None = None) -> http.client.HTTPResponse:
        with self.failing():
            self._http.request(method, path, body, headers or {})
            return self._http.getresponse()

    def request(self, method: str, path: str, body: bytes | None = None,
                headers: dict[str, str] | None = None,
                expected: tuple[int, ...] = (200,)) -> tuple[http.client.HTTPResponse, bytes]:
        response = self.begin(method, path, body, headers)
        with self.failing():
            content = response.read()
        if response.status not in expected:
            raise Failed(f"{self}: {path} gets {response.status} {content[:200]!r}")
        return response, content

    def lines(self, response: http.client.HTTPResponse) -> Iterator[bytes]:
        with self.failing():
            while (line := response.readline()).endswith(b"\n"):
                yield line

    def close(self) -> None:
        self._http.close()


def _from_json(value: Any, name: str = "") -> Any:
    if isinstance(value, dict):
        return {field: _from_json(each, field) for field, each in value.items()}
    if isinstance(value, list):
        return [_from_json(each) for each in value]
    if isinstance(value, str) and name in ("key", "value", "name"):
        return base64.b64decode(value)
    return int(value) if isinstance(value, str) and value.lstrip("-").isdigit() else value


def _to_json(request: Json) -> bytes:
    return json.dumps(request, default=b64).encode()


class Gateway(Http):
    """Logs in with a password."""

    certificate = NAMELESS

    def _open(self) -> None:
        super()._open()
        self._headers: dict[str, str] = {}
        login = self.call("Auth/Authenticate", {"name": self.user,
                                                "password": PASSWORDS[self.user]})
        self._headers = {"Authorization": login["token"]}

    def call(self, method: str, request: Json) -> Json:
        _, body = self.request("POST", f"/v3/{GATEWAY_PATHS[method]}", _to_json(request),
                               self._headers)
        response: Json = _from_json(json.loads(body))
        return response

    def stream(self, method: str, request: Json) -> Iterator[Json]:
        response = self.begin("POST", f"/v3/{GATEWAY_PATHS[method]}", _to_json(request),
                              self._headers)
        for line in self.lines(response):
            if response.status != 200 or "result" not in (message := json.loads(line)):
                raise Failed(f"{self}: {line[:200]!r}")
            yield _from_json(message["result"])
