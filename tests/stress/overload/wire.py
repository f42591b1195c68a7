"""The crowd's requests. Each is built once, and all clients of a group send the same bytes."""

import json
from dataclasses import dataclass, replace

from stress.overload.plan import UPLOAD_BYTES, Action, Api, Behaviour, Group
from system.hostile import websocket
from support.clients import frames
from support.encoding import b64, basic, key_value

USER, PASSWORD = "root", "secret"
EVENTS = "events/"  # the canary writes here, in v3 and in v2
LISTED = "listed/"  # a megabyte, in v3 and in v2
LEASE = 0x1EA5E1EA5E  # the crowd's
FORM = "application/x-www-form-urlencoded"

_METHODS = {Action.WATCH: (b"Watch/Watch", "watch"), Action.LIST: (b"KV/Range", "kv/range"),
            Action.PUT: (b"KV/Put", "kv/put"),
            Action.SNAPSHOT: (b"Maintenance/Snapshot", "maintenance/snapshot"),
            Action.RENEW: (b"Lease/LeaseKeepAlive", "lease/keepalive")}


@dataclass(frozen=True)
class Request:
    head: bytes  # over HTTP/2, a header block
    body: bytes
    renewed: bytes = b""  # occurs once in each successful response to a keep-alive
    is_cut: bool = False  # the body lacks its last byte


def end_of(prefix: str) -> str:
    return prefix.removesuffix("/") + "0"


def authorization(api: Api, token: str) -> dict[str, str]:
    if not token:
        return {}
    if api is Api.V2:
        return {"Authorization": basic(USER, PASSWORD)}
    if api is Api.WEBSOCKET:
        return {"Sec-WebSocket-Protocol": f"Bearer, {token}"}
    return {"Authorization": f"Bearer {token}"}


def _lines(fields: dict[str, str]) -> bytes:
    return "".join(f"{name}: {value}\r\n" for name, value in fields.items()).encode() + b"\r\n"


def _grpc(action: Action, key: str, value: str, token: str) -> Request:
    first = frames.bytes_field(1, key.encode())
    keys = first + frames.bytes_field(2, end_of(key).encode())
    message = {Action.WATCH: frames.bytes_field(1, keys), Action.LIST: keys,
               Action.PUT: first + frames.bytes_field(2, value.encode()),
               Action.SNAPSHOT: b"",
               Action.RENEW: frames.number_field(1, LEASE)}[action]
    head = frames.head(b"/etcdserverpb." + _METHODS[action][0],
                       more=frames.field(b"token", token.encode()) if token else b"")
    # The tag of the TTL follows the ID, unless the lease is unknown.
    return Request(head, frames.message(message), frames.number_field(2, LEASE) + b"\x18")


def _json(action: Action, key: str, value: str) -> bytes:
    keys = {"key": b64(key), "range_end": b64(end_of(key))}
    return json.dumps({Action.WATCH: {"create_request": keys}, Action.LIST: keys,
                       Action.PUT: key_value(key, value),
                       Action.RENEW: {"ID": LEASE}}[action]).encode()


def _websocket(action: Action, key: str, value: str, token: str) -> Request:
    if action is Action.PUT:
        action, key = Action.WATCH, value[:len(value) // 2]
    head = websocket.upgrade(f"/v3/{_METHODS[action][1]}").removesuffix(b"\r\n")
    return Request(head + _lines(authorization(Api.WEBSOCKET, token)),
                   websocket.frame(websocket.FINAL | websocket.TEXT, _json(action, key, "")),
                   b'"TTL"')


def _http1(api: Api, action: Action, key: str, value: str, token: str) -> Request:
    fields = {"Host": "localhost", **authorization(api, token)}
    if api is Api.JSON:
        line, body = f"POST /v3/{_METHODS[action][1]}", _json(action, key, value)
    elif api is Api.PLAIN:
        line, body = {Action.WATCH: f"GET /kv/{key}?watch", Action.LIST: f"GET /kv/{key}",
                      Action.PUT: f"PUT /kv/{key}"}[action], value.encode()
    else:
        line = {Action.WATCH: f"GET /v2/keys/{key}?wait=true&recursive=true&stream=true",
                Action.LIST: f"GET /v2/keys/{key}",
                Action.PUT: f"PUT /v2/keys/{key}?noValueOnSuccess=true"}[action]
        body = f"value={value}".encode() if value else b""
        fields["Content-Type"] = FORM
    fields["Content-Length"] = str(len(body))
    return Request(f"{line} HTTP/1.1\r\n".encode() + _lines(fields), body)


def request_of(group: Group, token: str) -> Request:
    key, value = LISTED, ""
    if group.action is Action.WATCH:
        key = "quiet/" if group.behaviour is Behaviour.IDLE else EVENTS
    elif group.action is Action.PUT:
        key = "crowd"
        value = "v" * (group.put_bytes if group.behaviour is Behaviour.BURSTING else UPLOAD_BYTES)
    if group.behaviour is Behaviour.ANONYMOUS:
        token = ""
    if group.api is Api.GRPC:
        request = _grpc(group.action, key, value, token)
    elif group.api is Api.WEBSOCKET:
        request = _websocket(group.action, key, value, token)
    else:
        request = _http1(group.api, group.action, key, value, token)
    if group.action is Action.PUT and group.behaviour is not Behaviour.BURSTING:
        # Otherwise a long run would complete slow puts, and fill the store.
        return replace(request, body=request.body[:-1], is_cut=True)
    return request
