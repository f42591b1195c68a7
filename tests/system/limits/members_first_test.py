"""Clients take all connections that they can get. Members and monitors still get theirs, and a
crowd of keep-alives at a follower does not use up the descriptors of either member."""

import http.client
import resource
import socket
import sys
import tempfile

from support.clients.grpc_calls import Client, learn_messages
from support.cluster import kept_in_sight, leader_of
from support.cluster_member import make_members
from support.ports import free_port
from support.program import arguments
from support.waiting import WAIT_SECONDS, expect

DESCRIPTORS = 300


def crowd(member):
    """Connects until the member turns a client away."""
    clients = []
    while True:
        clients.append(socket.create_connection((member.host, member.port), WAIT_SECONDS))
        try:
            clients[-1].sendall(b"GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n")
            if not clients[-1].recv(4096):
                return clients
        except ConnectionError:
            return clients


def run(members, monitors):
    leader = leader_of(members)
    client = Client(next(member for member in members if member is not leader))
    client.call("Lease/LeaseGrant", {"ID": 1, "TTL": 600})
    clients = crowd(leader)

    for port in (monitors[leader], leader.port):
        probe = http.client.HTTPConnection(leader.host, port, WAIT_SECONDS)
        probe.request("GET", "/livez")
        expect("a probe", probe.getresponse().status, 200)

    calls = [client.begin("Lease/LeaseKeepAlive", {"ID": 1}) for _ in range(DESCRIPTORS)]
    expect("the renewed TTLs", {call.result()["TTL"] for call in calls}, {600})
    for member in members:
        expect("a lack of descriptors", "Too many open files" in member.log(), False)
    for each in (*clients, client):
        each.close()


def main():
    args = arguments()
    resource.setrlimit(resource.RLIMIT_NOFILE, (DESCRIPTORS, DESCRIPTORS))
    with tempfile.TemporaryDirectory(prefix="quorate-members-first-") as directory:
        learn_messages(directory)
        members = make_members(args.server, directory, ("a", "b"))
        monitors = {member: free_port() for member in members}
        with kept_in_sight(members):
            for member, port in monitors.items():
                member.spawn(f"--listen-metrics-urls=http://127.0.0.1:{port}")
            for member in members:
                member.await_ready()
            run(members, monitors)
    print("the members came first")


if __name__ == "__main__":
    sys.exit(main())
