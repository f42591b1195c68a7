"""A response arrives completely, whatever the client goes on to send, with and without TLS:

- a large response, which the client reads slowly while it sends unexpected bytes. (The server
  tolerates such bytes for one second after it has closed its side of the connection.)
- the refusal of an upload, which the client sends to its end before it reads anything."""

import json
import os
import socket
import sys
import tempfile

from support.certificates import tls_in
from support.encoding import b64
from support.lone_server import LoneServer
from support.program import arguments
from support.waiting import WAIT_SECONDS

VALUE_BYTES = 1_000_000
UPLOAD_BYTES = 12 << 20  # more than any request may have


def head(path, size):
    return (f"POST {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
            f"Content-Length: {size}\r\n\r\n").encode()


def request(path, message):
    body = json.dumps(message).encode()
    return head(path, len(body)) + body


def connect(server, context):
    client = socket.socket()
    client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8192)  # delays most of the response
    client.settimeout(WAIT_SECONDS)
    client.connect(("127.0.0.1", server.client_port))
    return context.wrap_socket(client, server_hostname="localhost") if context else client


def read_all(client, between=b""):
    """Reads the whole response, and sends `between` after each chunk."""
    response = b""
    while chunk := client.recv(4096):
        response += chunk
        if between:
            client.sendall(between)
    return response


def check_large_response(server, context):
    key = b64(b"k")
    value = b64(b"v" * VALUE_BYTES)
    with connect(server, context) as client:
        client.sendall(request("/v3/kv/put", {"key": key, "value": value}))
        read_all(client)
    for between in (b"", b"\r\n"):
        with connect(server, context) as client:
            client.sendall(request("/v3/kv/range", {"key": key}))
            response = read_all(client, between)
        if value.encode() not in response:
            sys.exit(f"sending {between!r} meanwhile: only {len(response)} bytes have come")


def check_refused_upload(server, context):
    for _ in range(20):  # repeat, because the outcome depends on a race
        with connect(server, context) as client:
            client.sendall(head("/v3/kv/put", UPLOAD_BYTES) + b'{"key":"')
            for _ in range(UPLOAD_BYTES >> 16):
                client.sendall(b"A" * (1 << 16))
            response = read_all(client)
        if b" 429 " not in response or not response.endswith(b"}"):
            sys.exit(f"an upload was refused with {response!r}")


def main():
    args = arguments()
    with tempfile.TemporaryDirectory(prefix="quorate-last-") as directory:
        flags, context = tls_in(directory)
        for name, its_flags, its_context in (("plain", [], None), ("tls", flags, context)):
            print(name, flush=True)
            place = os.path.join(directory, name)
            with LoneServer("quorate", args.server, its_flags, place, its_context) as server:
                check_large_response(server, its_context)
                check_refused_upload(server, its_context)


if __name__ == "__main__":
    main()
