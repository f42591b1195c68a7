"""More clients connect than the server has descriptors. The server closes the excess connections at
once and logs that in a few lines. The other clients notice nothing."""

import os
import resource
import socket
import subprocess
import sys
import tempfile

from support.ctl import endpoints, run_ctl
from support.lone_server import LoneServer
from support.program import arguments
from support.waiting import WAIT_SECONDS, wait_for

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
    return [socket.create_connection((server.host, server.port), WAIT_SECONDS)
            for _ in range(count)]


def come_in(server):
    """Returns a served client. Retries until the server has noticed the closed connections."""
    return wait_for("there is room again", lambda: next(filter(is_served, come(server, 1)), None))


def first_free_descriptor(server):
    in_use = {int(name) for name in os.listdir(f"/proc/{server.process.pid}/fd")}
    return next(number for number in range(DESCRIPTORS) if number not in in_use)


def lines_about(server, reason):
    """Waits for at least one line, because the server logs refusals at most once a second."""
    return wait_for(f"the log says {reason}", lambda: [
        line for line in server.lines()
        if "rejected client connections" in line["msg"] and reason in line["error"]])


def expect(condition, what):
    if not condition:
        sys.exit(f"failed: {what}")


def open_connections(server):
    return subprocess.check_output(["ss", "-Htn", "state", "established", "state", "close-wait",
                                    f"sport = :{server.port}"]).count(b"\n")


def check_many_connections(server):
    before = open_connections(server)
    clients = come(server, CLIENTS)
    served = [client for client in clients if is_served(client)]
    expect(30 <= len(served) <= DESCRIPTORS - 150, f"{len(served)} clients are served")
    expect(all(is_served(client) for client in served), "those who are served stay so")
    lines = lines_about(server, "too many connections")
    expect(1 <= len(lines) <= 10, f"the log says it in {len(lines)} lines")
    said = run_ctl(endpoints(server), "status", f"--command-timeout={WAIT_SECONDS}s").stdout
    expect("closes new client connections" in said and "force-new-cluster" not in said,
           f"status says: {said}")
    for client in clients:
        client.close()
    # A descriptor that is freed later would let a client in during the next check.
    wait_for("the server closes them too", lambda: open_connections(server) <= before)


def check_no_descriptor(server):
    """Simulates that something other than clients has used up all descriptors."""
    kept = come_in(server)
    limit = first_free_descriptor(server)
    resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (limit, DESCRIPTORS))
    clients = come(server, 20)
    expect(not any(is_served(client) for client in clients), "no client beyond the limit is served")
    expect(is_served(kept), "the one that was there still is")
    expect(lines_about(server, "Too many open files"), "the log says why")
    resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (DESCRIPTORS, DESCRIPTORS))
    come_in(server)


def main():
    args = arguments("ctl")
    with tempfile.TemporaryDirectory(prefix="quorate-crowd-") as directory:
        limited = ["sh", "-c", f'ulimit -n {DESCRIPTORS} && exec "$@"', "sh"]
        with LoneServer("quorate", args.server, [], directory, through=limited) as server:
            check_many_connections(server)
            check_no_descriptor(server)


if __name__ == "__main__":
    main()
