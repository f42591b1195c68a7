"""What a starting member tells systemd, and what its first clients see."""

import contextlib
import json
import os
import socket
import socketserver
import threading
import urllib.request
from unittest import mock

from support.cases.member_case import MemberCase, main
from support.cluster_member import change_members
from support.waiting import WAIT_SECONDS, wait_for

MORE_TIME = b"EXTEND_TIMEOUT_USEC=90000000"
READY = b"READY=1"


class SnapshotGate(socketserver.ThreadingTCPServer):
    """Passes connections on to a peer port. Snapshots wait until the gate is open."""
    daemon_threads = True

    def __init__(self, peer_url):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.target = ("127.0.0.1", int(peer_url.rpartition(":")[2]))
        self.has_snapshot, self.is_open = threading.Event(), threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def copy(self, source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if data.startswith(b"POST /raft/snapshot"):
                    self.has_snapshot.set()
                    self.is_open.wait()
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError), socket.create_connection(self.server.target) as peer:
                threading.Thread(target=self.server.copy, args=(self.request, peer),
                                 daemon=True).start()
                self.server.copy(peer, self.request)


def version_of(member):
    with urllib.request.urlopen(f"{member.url}/version", timeout=WAIT_SECONDS) as response:
        return json.load(response)


class Readiness(MemberCase):
    def spawn_as_service(self, member):
        """Returns the socket that stands for systemd."""
        systemd = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        systemd.bind("")  # an unused abstract name
        systemd.settimeout(WAIT_SECONDS)
        with mock.patch.dict(os.environ, NOTIFY_SOCKET="@" + systemd.getsockname()[1:].decode()):
            member.spawn()
        return systemd

    def await_ready(self, systemd):
        self.assertLessEqual(set(iter(lambda: systemd.recv(100), READY)), {MORE_TIME})

    def initial_members(self):
        members = [self.member(name) for name in "abc"]
        for member in members:
            member.forms(members)
        return members

    def test_a_member_asks_for_time_while_its_first_snapshot_is_on_the_way(self):
        leader = self.single("--snapshot-count=5", "--snapshot-catchup-entries=1")
        for number in range(30):
            leader.put(f"key {number}", "value")
        learner = self.member("b")
        gate = self.enterContext(SnapshotGate(learner.peer_url))
        self.addCleanup(gate.shutdown)
        self.addCleanup(gate.is_open.set)
        learner.advertises(gate.url)
        learner.flags += [f"--initial-cluster=a={leader.peer_url},b={gate.url}",
                          "--initial-cluster-state=existing"]
        change_members(leader, "add", {"peerURLs": [gate.url], "isLearner": True})
        systemd = self.spawn_as_service(learner)
        wait_for("the leader sends a snapshot", gate.has_snapshot.is_set)
        # It asks once a second, so these requests outlast the loading of an empty directory.
        self.assertEqual([systemd.recv(100) for _ in range(6)], [MORE_TIME] * 6)
        gate.is_open.set()
        self.await_ready(systemd)

    def test_a_member_that_only_waits_for_a_quorum_stops_asking_for_time(self):
        systemd = self.spawn_as_service(self.initial_members()[0])
        self.assertEqual(systemd.recv(100), MORE_TIME)
        systemd.settimeout(3)
        with self.assertRaises(TimeoutError):
            for _ in range(WAIT_SECONDS):
                systemd.recv(100)

    def test_no_member_of_a_new_cluster_is_ready_without_a_version(self):
        *first, last = self.initial_members()
        for member, systemd in [(member, self.spawn_as_service(member)) for member in first]:
            self.await_ready(systemd)
            self.assertEqual(version_of(member), {"etcdserver": "3.7.5", "etcdcluster": "3.0.0",
                                                  "storage": "unknown"})
        self.await_ready(self.spawn_as_service(last))
        self.assertEqual(version_of(last), {"etcdserver": "3.7.5", "etcdcluster": "3.7.0",
                                            "storage": "3.7.0"})


if __name__ == "__main__":
    main()
