"""Clients that ask a member for more memory than it has. `address` is a host and a port."""

import concurrent.futures
import contextlib
import http.client
import json
import random
import socket

from support.encoding import b64
from support.waiting import wait_for

MEGABYTE = 1 << 20
VALUE = random.Random(0).randbytes(MEGABYTE)
LISTED_MEGABYTES = 8
SECONDS = 300  # the timeout of one request


def put(address, key):
    """Repeats the request while the member is busy or has no leader."""
    def is_stored():
        connection = http.client.HTTPConnection(*address, timeout=SECONDS)
        with contextlib.closing(connection), contextlib.suppress(OSError,
                                                                 http.client.HTTPException):
            connection.request("PUT", f"/kv/{key}", VALUE)
            return connection.getresponse().status < 300
        return False
    wait_for(f"{address} stores {key}", is_stored, SECONDS, pause=0.5)


def write(address, prefix, megabytes, clients=4):
    with concurrent.futures.ThreadPoolExecutor(clients) as pool:
        list(pool.map(lambda number: put(address, f"{prefix}{number}"), range(megabytes)))


def _post(path, body):
    text = json.dumps(body)
    return f"POST /v3/{path} HTTP/1.1\r\nHost: a\r\nContent-Length: {len(text)}\r\n\r\n{text}"


def _folder(name):
    return {"key": b64(f"{name}/"), "range_end": b64(f"{name}0")}


@contextlib.contextmanager
def slow_clients(address, megabytes):
    """Three kinds of clients stall, and each kind asks for about `megabytes`: readers of a list,
    watchers, and writers whose request never ends."""
    write(address, "listed/", LISTED_MEGABYTES)
    with contextlib.ExitStack() as connections:
        def stall(count, request):
            for _ in range(count):
                connection = socket.create_connection(address, SECONDS)
                with contextlib.suppress(ConnectionError):  # the member may refuse it
                    connections.enter_context(connection).sendall(request)
        watched = 16
        stall(megabytes // watched, _post("watch", {"create_request": _folder("watched")}).encode())
        stall(megabytes, b"PUT /kv/unfinished HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%b"
              % (MEGABYTE + 1, VALUE))
        stall(megabytes // LISTED_MEGABYTES, _post("kv/range", _folder("listed")).encode())
        yield watched
