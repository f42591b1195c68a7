"""A case for `status`, and endpoints that are not members."""

import contextlib
import json
import socketserver
import urllib.request

from support.cases.cluster_case import ClusterCase
from support.certificates import issue
from support.waiting import wait_for


class Listener(socketserver.ThreadingTCPServer):
    """Keeps all that it receives. It greets as a server of HTTP/2, so that clients go on."""
    heard = b""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(ConnectionError):
                data = self.request.recv(65536)
                self.server.heard += data
                if data.startswith(b"PRI"):
                    self.request.sendall(bytes([0, 0, 0, 4, 0, 0, 0, 0, 0]))  # empty SETTINGS
                    while data := self.request.recv(65536):
                        self.server.heard += data


class MetricsOnly(socketserver.ThreadingTCPServer):
    """Passes on a member's /metrics, and responds to no gRPC call."""
    daemon_threads = True

    def __init__(self, member):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.member = member

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(ConnectionError):
                if self.request.recv(65536).startswith(b"GET /metrics"):
                    with urllib.request.urlopen(f"{self.server.member.url}/metrics") as page:
                        body = page.read()
                    self.request.sendall(
                        b"HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n%s" % (len(body), body))
                while self.request.recv(65536):
                    pass


class StatusCase(ClusterCase):
    def report(self, *words, kinds=(), status=0):
        """Waits for findings of these kinds. Returns the JSON, and keeps the text in self.text."""
        seen = []

        def is_there():
            report = json.loads(self.ctl(*words, "status", "-w", "json", status=None))
            seen[:] = [report, self.status]
            found = sorted(finding["kind"] for finding in report["findings"])
            if (found, self.status) != (sorted(kinds), status):
                return False
            self.screen = self.ctl(*words, "status", status=None)
            return self.status == status
        try:
            wait_for(kinds, is_there)
        except Exception as error:
            self.fail(f"{error}: {seen}")
        self.assertLessEqual(max(map(len, self.screen.splitlines())), 80, self.screen)
        self.assertNotIn("\x1b", self.screen)
        self.text = " ".join(self.screen.split())
        return seen[0]

    def member_with_tls(self, name, *flags):
        """Returns a member that has not started, and its certificate, which lasts ten days."""
        cert, key = issue(self.directory, "db", hosts="IP:127.0.0.1", days=10)
        member = self.member(name, f"--cert-file={cert}", f"--key-file={key}", *flags)
        member.url = member.url.replace("http:", "https:")
        return member, cert
