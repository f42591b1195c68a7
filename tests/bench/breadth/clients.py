"""One client for each protocol. A request that fails ends the measurement."""

import http.client
import json
from collections.abc import Callable
from typing import Any

import grpc
from google.protobuf import json_format

from servers import Failure
from support.clients import messages
from support.encoding import b64

SECONDS_MAX = 200  # of one request or command
GATEWAY_PATHS = {
    "KV/Range": "kv/range", "KV/Put": "kv/put", "KV/DeleteRange": "kv/deleterange",
    "KV/Txn": "kv/txn", "KV/Compact": "kv/compaction", "Watch/Watch": "watch",
    "Maintenance/MoveLeader": "maintenance/transfer-leadership",
    "Auth/UserChangePassword": "auth/user/changepw", "Auth/UserGrantRole": "auth/user/grant",
    "Auth/UserRevokeRole": "auth/user/revoke", "Auth/RoleGrantPermission": "auth/role/grant",
    "Auth/RoleRevokePermission": "auth/role/revoke", "Inspect/RevisionAt": "inspect/revision-at",
}


def gateway_path(method: str) -> str:
    """Most paths follow from the name, as /v3/cluster/member/add from Cluster/MemberAdd."""
    service, name = method.lower().split("/")
    if name not in (service, "authenticate"):
        name = name.removeprefix(service)
    for noun in ("member", "user", "role"):
        name = name.replace(noun, noun + "/")
    return "/v3/" + GATEWAY_PATHS.get(method, f"{service}/{name}")


class Grpc:
    """With `until`, a call reads its stream until a response contains these bytes."""

    def __init__(self, port: int) -> None:
        self._channel = grpc.insecure_channel(
            f"127.0.0.1:{port}", [("grpc.max_receive_message_length", -1),
                                  ("grpc.enable_http_proxy", 0)])
        self.token = ""

    def start(self, method: str, **fields: Any) -> Any:
        """Returns the encoded responses, as they arrive."""
        path = messages.full_method(method)
        requests = iter([messages.encode_request(path, fields)])
        return self._channel.stream_stream(path)(
            requests, timeout=SECONDS_MAX, metadata=[("token", self.token)] if self.token else [])

    def __call__(self, method: str, until: bytes | None = None, **fields: Any) -> Any:
        """Returns the last response if it is short."""
        call, last = self.start(method, **fields), b""
        try:
            for last in call:
                if until is not None and until in last:
                    call.cancel()
                    break
            else:
                if until is not None:
                    raise Failure(f"{method} has ended without {until!r}")
        except grpc.RpcError as error:
            raise Failure(f"{method}: {error.details()}") from None
        return len(last) < 10_000 and messages.decode_response(messages.full_method(method), last)

    def close(self) -> None:
        self._channel.close()


class Http:
    def __init__(self, port: int) -> None:
        self._connection = http.client.HTTPConnection("127.0.0.1", port, timeout=SECONDS_MAX)

    def __call__(self, verb: str, path: str, body: bytes | None = None,
                 until: bytes | None = None, meanwhile: Callable[[], object] = lambda: None,
                 **headers: str) -> bytes:
        """Returns the body, or with `until` the first line that contains these bytes. `meanwhile`
        runs between the request and the response."""
        self._connection.request(
            verb, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
        meanwhile()
        response = self._connection.getresponse()
        if response.status >= 300:
            raise Failure(f"{verb} {path}: {response.status} {response.read()[:200]!r}")
        if until is None:
            return response.read()
        line = next((line for line in response if until in line), None)
        self.close()  # the next request opens another connection
        if line is None:
            raise Failure(f"{verb} {path} has ended without {until!r}")
        return line

    def close(self) -> None:
        self._connection.close()


class Gateway:
    """Takes the same arguments as Grpc."""

    def __init__(self, port: int) -> None:
        self._http = Http(port)
        self.token = ""

    def __call__(self, method: str, until: bytes | None = None, **fields: Any) -> Any:
        request = json_format.MessageToDict(
            messages.make_request(messages.full_method(method), fields),
            preserving_proto_field_name=True)
        body = self._http("POST", gateway_path(method), json.dumps(request).encode(),
                          None if until is None else b64(until).encode(),
                          **{"Authorization": self.token} if self.token else {})
        if body.startswith(b'{"error"'):
            raise Failure(f"{method}: {body[:200]!r}")
        return len(body) < 10_000 and body.count(b"\n") <= 1 and json.loads(body)

    def close(self) -> None:
        self._http.close()
