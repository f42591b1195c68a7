"""A cluster of one, set up alike for Quorate and for etcd, so that tests can compare them."""

import hashlib
import os
import socket

from support.server import Server
from support.waiting import wait_for

CLUSTER_TOKEN = "etcd-cluster"  # the default of --initial-cluster-token


def _first_8_bytes(data):
    return int.from_bytes(hashlib.sha1(data).digest()[:8], "big")


class LoneServer(Server):
    """Is ready when the constructor returns. The role is "etcd" or "quorate".

    With a TLS context, for clients, it listens with TLS; the flags say with which files.
    """

    def __init__(self, role, program, flags, directory, tls=None, **options):
        super().__init__(program, directory, "conformance", *flags)
        self.role, self.tls, self.client_port = role, tls, self.port
        self.tokens = {}  # of users who logged in, by name
        self.directory = os.path.join(directory, "data")
        self.url = f"{'https' if tls else 'http'}://{self.host}:{self.port}"
        # The ids derive from the peer URLs and the token, so they differ between two servers.
        # Computing them here checks that each server reports the right ones.
        self.member_id = _first_8_bytes((self.peer_url + CLUSTER_TOKEN).encode())
        self.cluster_id = _first_8_bytes(self.member_id.to_bytes(8, "big"))
        self.forms([self])
        os.makedirs(directory, exist_ok=True)
        try:
            self._start_as_service(os.path.join(directory, "notify"), options)
        except BaseException:
            self.kill()
            raise

    def __exit__(self, *_):
        self.stop()

    def _start_as_service(self, path, options):
        """Waits for the datagram that a service sends to systemd. Polling /health would add entries
        to the log of etcd."""
        def is_notified():
            self.check_alive()
            try:
                return b"READY=1" in systemd.recv(4096)
            except TimeoutError:
                return False

        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind(path)
            systemd.settimeout(0.5)
            self.environment["NOTIFY_SOCKET"] = path
            self.spawn(**options)
            wait_for(f"{self.role} is ready", is_notified, pause=0)
        # This connection stays open. Quorate serves a lone connection on a special path, and the
        # tests should cover the usual path.
        self._first, self._connection = self.new_connection(), self.new_connection()
        wait_for(f"{self.role} has a cluster version", self._has_cluster_version, pause=0.01)

    def _has_cluster_version(self):
        self._first.request("GET", "/version")
        return b"not_decided" not in self._first.getresponse().read()
