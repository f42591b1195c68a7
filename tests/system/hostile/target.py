"""The server under attack: one member, its memory and its file descriptors."""

import json
import os
import resource
import socket
import ssl
import time

from support import waiting
from support.certificates import issue
from support.ports import free_port
from support.server import Server

# What a request may take on a machine that is busy with an attack.
RESPONSE_SECONDS = 20
MEGABYTE = 1 << 20
# A sanitizer's build keeps freed memory aside for a while, and is slow.
IS_SANITIZED = "QUORATE_SANITIZED" in os.environ

Broken = waiting.Wrong


def wait_for(what, is_met, seconds):
    waiting.wait_for(what, is_met, seconds * (4 if IS_SANITIZED else 1), pause=0.01)


class Target(Server):
    """A running server. Deadlines are short, so that an attack's end can be awaited."""

    def __init__(self, binary, directory, flags=(), descriptors=None):
        os.makedirs(directory)
        super().__init__(binary, directory, "target")
        self.tls_port = free_port()
        self.url += f",https://127.0.0.1:{self.tls_port}"
        certificate, key = issue(directory, "localhost")
        self.forms([self], f"--cert-file={certificate}", f"--key-file={key}",
                   "--client-handshake-timeout=3s", "--client-header-timeout=3s",
                   "--client-body-timeout=3s", "--log-level=error", *flags)

        def limit_descriptors():
            if descriptors is not None:
                resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))

        self.start(preexec_fn=limit_descriptors)
        # The main thread serves the first connection itself. Hold that one open, so that the
        # attacks go to the connection thread.
        self._first = self.connect()
        self._first.sendall(b"GET /version HTTP/1.1\r\nHost: x\r\n\r\n")
        read_response(self._first)

    def is_ready(self):
        self.check_alive()
        try:
            return b"not_decided" not in self.get("/version")[1]
        except OSError:
            return False

    # ---- The process

    def memory(self, name="VmRSS"):
        """Resident bytes."""
        return super().memory(name)

    def memory_peak(self):
        """Peak resident bytes since reset_memory_peak()."""
        return self.memory("VmHWM")

    def reset_memory_peak(self):
        with open(f"/proc/{self.process.pid}/clear_refs", "w", encoding="ascii") as clear:
            clear.write("5")

    def descriptors(self):
        return len(os.listdir(f"/proc/{self.process.pid}/fd"))

    # ---- Requests

    def connect(self, receive_buffer=None):
        """Connects. With a small receive buffer, the server notices unread data sooner."""
        client = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
        if receive_buffer is not None:
            client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_buffer)
        client.settimeout(RESPONSE_SECONDS)
        client.connect(("127.0.0.1", self.port))
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return client

    def connect_tls(self):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        plain = socket.create_connection(("127.0.0.1", self.tls_port), timeout=RESPONSE_SECONDS)
        return context.wrap_socket(plain)

    def ask(self, request):
        """Sends bytes and reads one HTTP/1.1 response: (status, body)."""
        try:
            with self.connect() as client:
                client.sendall(request)
                return read_response(client)
        except OSError:
            time.sleep(0.1)  # poll() needs a moment to see that the process has died
            self.check_alive()
            raise

    def get(self, path):
        return self.ask(f"GET {path} HTTP/1.1\r\nHost: x\r\n\r\n".encode())

    def post(self, path, message):
        body = json.dumps(message).encode()
        head = f"POST {path} HTTP/1.1\r\nHost: x\r\nContent-Length: {len(body)}\r\n\r\n"
        return self.ask(head.encode() + body)

    def check_serves(self):
        """Checks that a write and a read succeed promptly."""
        self.check_alive()
        begun = time.monotonic()
        status, body = self.post("/v3/kv/put", {"key": "YWxpdmU=", "value": "eWVz"})
        if status != 200:
            raise Broken(f"a put gets {status} {body[:200]}")
        status, body = self.post("/v3/kv/range", {"key": "YWxpdmU="})
        if status != 200 or json.loads(body)["kvs"][0]["value"] != "eWVz":
            raise Broken(f"a range gets {status} {body[:200]}")
        took = time.monotonic() - begun
        if took > (10 if IS_SANITIZED else 5):
            raise Broken(f"a put and a range took {took:.2f} s")


def read_response(client):
    """Reads one HTTP/1.1 response with a Content-Length. A close may truncate the body."""
    data = b""
    while b"\r\n\r\n" not in data:
        chunk = client.recv(1 << 16)
        if not chunk:
            raise ConnectionError(f"no answer, only {data[:100]!r}")
        data += chunk
    head, body = data.split(b"\r\n\r\n", 1)
    length = 0
    for line in head.split(b"\r\n")[1:]:
        name, value = line.split(b": ", 1)
        if name == b"Content-Length":
            length = int(value)
    while len(body) < length:
        chunk = client.recv(1 << 16)
        if not chunk:
            break
        body += chunk
    return int(head.split(b" ")[1]), body


def is_closed(client, seconds=RESPONSE_SECONDS):
    """Whether the server closes the connection in time; what it sends before is thrown away."""
    client.settimeout(seconds)
    try:
        while client.recv(1 << 16):
            pass
    except socket.timeout:
        return False
    except OSError:
        pass
    return True


def expect_closed(client, what, seconds=RESPONSE_SECONDS):
    if not is_closed(client, seconds):
        raise Broken(f"{what}: the connection stays open")


def push(client, chunk, bytes_max, seconds=3):
    """Sends `chunk` again and again, never reading, until the server accepts no more.

    Returns the number of bytes sent."""
    client.settimeout(0.25)
    sent = 0
    deadline = time.monotonic() + seconds
    try:
        while sent < bytes_max and time.monotonic() < deadline:
            sent += client.send(chunk)
    except OSError:
        pass  # it blocks, or was closed
    return sent
