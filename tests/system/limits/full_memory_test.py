"""When responses exceed the budget (--client-memory-bytes), they wait and all are sent. A
stalled client is closed for the others."""

import concurrent.futures
import contextlib
import http.client
import json
import socket
import sys
import tempfile

from support.encoding import b64
from support.lone_server import LoneServer
from support.program import arguments
from support.waiting import WAIT_SECONDS

MEMORY = 8_000_000
KEYS, VALUE_BYTES = 40, 100_000  # together half the budget, and more as JSON
READERS = 12


ALL = {"key": b64(b"k"), "range_end": b64(b"l")}


def ask(server, path, message, timeout=60):
    connection = http.client.HTTPConnection("127.0.0.1", server.client_port, timeout=timeout)
    connection.request("POST", path, json.dumps(message))
    response = connection.getresponse()
    body = response.read()
    connection.close()
    if response.status != 200:
        sys.exit(f"failed: {path} gets {response.status} {body[:200]}")
    return json.loads(body)


def read_all(server, timeout=60):
    count = len(ask(server, "/v3/kv/range", ALL, timeout).get("kvs", []))
    if count != KEYS:
        sys.exit(f"failed: {count} keys instead of {KEYS}")


def begin_to_read(server):
    """Returns a client that has requested all keys and does not read the response yet."""
    client = socket.socket()
    client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    client.settimeout(WAIT_SECONDS)
    client.connect(("127.0.0.1", server.client_port))
    body = json.dumps(ALL).encode()
    client.sendall(b"POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n"
                   % len(body) + body)
    client.recv(1)
    return client


def check_crowd(server):
    """The readers together need several times the budget."""
    with concurrent.futures.ThreadPoolExecutor(READERS) as pool:
        for reading in [pool.submit(read_all, server) for _ in range(4 * READERS)]:
            reading.result()


def check_slow_client(server):
    """A stalled client holds more than half of the budget. It is reset for the others, which
    wait."""
    with begin_to_read(server) as stalled, contextlib.ExitStack() as others:
        read_all(server)
        for _ in range(4):
            others.enter_context(begin_to_read(server))
        read_all(server)
        try:
            while stalled.recv(1 << 20):  # times out unless the server has closed the connection
                pass
        except ConnectionResetError:
            return
    sys.exit("failed: without a reset, the kernel keeps the stalled client's buffers")


def main():
    args = arguments()
    with tempfile.TemporaryDirectory(prefix="quorate-memory-") as directory:
        flags = [f"--client-memory-bytes={MEMORY}", "--log-level=warn"]
        with LoneServer("quorate", args.server, flags, directory) as server:
            for i in range(KEYS):
                value = b64(b"v" * VALUE_BYTES)
                ask(server, "/v3/kv/put", {"key": b64(b"k%02d" % i), "value": value})
            check_crowd(server)
            check_slow_client(server)


if __name__ == "__main__":
    main()
