"""Requests with a login of either version, and the users that tests of access need."""

import contextlib
import http.client
import json

from support.clients.v2_client import FORM
from support.encoding import b64, basic
from support.waiting import WAIT_SECONDS, Wrong

CHEAP_HASHES = "--bcrypt-cost=4"
REFUSALS = ("Insufficient credentials", "user name is empty", "permission denied",
            "invalid auth token", "404 page not found", "authentication is on",
            "the password is wrong")


V3_ROOT = basic("root", "three")
V2_ROOT = basic("root", "two")


def send(port, method, path, body="", login=None):
    """Returns the status and the response's first line. Sends a non-string body as JSON."""
    headers = dict(FORM) if isinstance(body, str) else {"Content-Type": "application/json"}
    if login:
        headers["Authorization"] = login
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=WAIT_SECONDS)
    with contextlib.closing(connection):
        connection.request(method, path, body if isinstance(body, str) else json.dumps(body),
                           headers)
        response = connection.getresponse()
        return response.status, response.readline().decode()


def is_admitted(*request, more_refusals=()):
    line = send(*request)[1]
    return not any(refusal in line for refusal in REFUSALS + more_refusals)


def must(member, method, path, body="", login=None):
    status, line = send(member.port, method, path, body, login)
    if status >= 300:
        raise Wrong(f"{method} {path} gets {status} {line[:300]}")
    return line


def token(member, name, password):
    login = {"name": name, "password": password}
    return json.loads(must(member, "POST", "/v3/auth/authenticate", login))["token"]


def enable_v3(member, login=None):
    """Enables v3 auth with root and ann. ann may read and write the keys that begin with "a"."""
    permission = {"permType": "READWRITE", "key": b64("a"), "range_end": b64("b")}
    for path, body in (("user/add", {"name": "root", "password": "three"}),
                       ("user/grant", {"user": "root", "role": "root"}),
                       ("user/add", {"name": "ann", "password": "pw"}),
                       ("role/add", {"name": "app"}),
                       ("role/grant", {"name": "app", "perm": permission}),
                       ("user/grant", {"user": "ann", "role": "app"}),
                       ("enable", {})):
        must(member, "POST", f"/v3/auth/{path}", body, login)


def enable_v2(member, login=None):
    """Enables v2 auth with root and bob. bob and the guest role may read and write all keys."""
    everything = {"kv": {"read": ["/*"], "write": ["/*"]}}
    for path, body in (("users/root", {"user": "root", "password": "two"}),
                       ("roles/app", {"role": "app", "permissions": everything}),
                       ("roles/guest", {"role": "guest", "permissions": everything}),
                       ("users/bob", {"user": "bob", "password": "pw", "roles": ["app"]}),
                       ("enable", "")):
        must(member, "PUT", f"/v2/auth/{path}", body, login)


def remove_guest_role(member):
    must(member, "DELETE", "/v2/auth/roles/guest", login=V2_ROOT)
