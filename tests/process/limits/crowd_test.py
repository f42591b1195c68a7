#!/usr/bin/python3 -B
"""More clients connect than the server has descriptors. The server closes the excess connections at
once and logs that in a few lines. The other clients notice nothing.

    crowd_test.py --server PROGRAM
"""

import argparse
import json
import os
import resource
import socket
import sys
import tempfile
import time

from harness import servers

DESCRIPTORS = 200  # 150 are kept for files
CLIENTS = 300
QUESTION = b"GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n"


def is_served(client):
    """False if the connection has ended. A response that times out fails the test."""
    try:
        client.sendall(QUESTION)
        return client.recv(4096).startswith(b"HTTP/1.1 200")
    except ConnectionError:
        return False


def come(server, count):
    clients = []
    for _ in range(count):
        clients.append(socket.create_connection(("127.0.0.1", server.client_port), timeout=5))
    return clients


def come_in(server):
    """Returns a served client. Retries until the server has noticed the closed connections."""
    deadline = time.monotonic() + 5
    while time.monotonic() < deadline:
        [client] = come(server, 1)
        if is_served(client):
            return client
    sys.exit("failed: there is no room again")


def first_free_descriptor(server):
    in_use = {int(name) for name in os.listdir(f"/proc/{server.pid}/fd")}
    return next(number for number in range(DESCRIPTORS) if number not in in_use)


def lines_about(server, reason):
    """Waits for at least one line, because the server logs refusals at most once a second."""
    deadline = time.monotonic() + 5
    found = []
    while not found and time.monotonic() < deadline:
        with open(server.log_path, encoding="utf-8") as log:
            lines = [json.loads(line) for line in log if "turned clients away" in line]
        found = [line for line in lines if reason in line["error"]]
    return found


def expect(condition, what):
    if not condition:
        sys.exit(f"failed: {what}")


def check_many_connections(server):
    clients = come(server, CLIENTS)
    served = [client for client in clients if is_served(client)]
    expect(30 <= len(served) <= DESCRIPTORS - 150, f"{len(served)} clients are served")
    expect(all(is_served(client) for client in served), "those who are served stay so")
    lines = lines_about(server, "too many connections")
    expect(1 <= len(lines) <= 10, f"the log says it in {len(lines)} lines")
    for client in clients:
        client.close()


def check_no_descriptor(server):
    """Simulates that something other than clients has used up all descriptors."""
    kept = come_in(server)
    limit = first_free_descriptor(server)
    resource.prlimit(server.pid, resource.RLIMIT_NOFILE, (limit, DESCRIPTORS))
    clients = come(server, 20)
    expect(not any(is_served(client) for client in clients), "no client beyond the limit is served")
    expect(is_served(kept), "the one that was there still is")
    expect(lines_about(server, "Too many open files"), "the log says why")
    resource.prlimit(server.pid, resource.RLIMIT_NOFILE, (DESCRIPTORS, DESCRIPTORS))
    come_in(server)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--server", required=True, metavar="PROGRAM")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="quorate-crowd-") as directory:
        limited = os.path.join(directory, "limited")
        with open(limited, "w", encoding="utf-8") as script:
            script.write(f'#!/bin/sh\nulimit -n {DESCRIPTORS}\nexec "{args.server}" "$@"\n')
        os.chmod(limited, 0o755)
        server = servers.Server("quorate", limited, [], os.path.join(directory, "server"))
        try:
            server.wait_until_ready()
            check_many_connections(server)
            check_no_descriptor(server)
        except OSError as error:
            sys.exit(f"failed: {error!r}")
        finally:
            server.stop()


if __name__ == "__main__":
    main()
