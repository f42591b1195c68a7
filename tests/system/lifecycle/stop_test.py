"""A stopping server ends each open call with an error or cuts it off, and exits at once."""

import http.client
import os
import sys
import tempfile
import time

from support.lone_server import LoneServer
from support.program import arguments, skip

try:
    from system.conformance.harness import requests, steps, streams
    from support.clients import messages
except ImportError as missing:
    skip(f"{missing}; install python3-protobuf and python3-hpack")

STOPPED = ("14", "etcdserver: server stopped")
GATEWAY_STOPPED = '"message":"etcdserver: server stopped"'


def open_calls(calls):
    """Opens every kind of long-lived call, and reads the first response where one is due."""
    calls.ask(requests.put(b"held/1", b"x"))
    calls.ask(steps.Grpc("Lease/LeaseGrant", {"ID": 16, "TTL": 600}))
    lasting = {
        "a watch": calls.grpc("Watch/Watch", {"create_request": {"key": b"a"}}),
        "a keep-alive": calls.grpc("Lease/LeaseKeepAlive", {"ID": 16}),
        "an observer": calls.unary("Election/Observe", {"name": b"held"}),
        "a health watch": calls.unary("Health/Watch", {}),
    }
    for call in lasting.values():
        call.take()
    lasting["an observer of nobody"] = calls.unary("Election/Observe", {"name": b"none"})
    lasting["a lock"] = calls.unary("Lock/Lock", {"name": b"held", "lease": 16})
    lasting["a candidate"] = calls.unary("Election/Campaign", {"name": b"held", "lease": 16})
    calls.await_response(requests.get(b"held/10"), lambda a: a["messages"][0].get("kvs"))
    return lasting


def open_gateway_calls(calls):
    watch = calls.gateway("/watch", '{"create_request":{"key":"YQ=="}}')
    observer = calls.gateway("/election/observe", '{"name":"aGVsZA=="}')
    for call in (watch, observer):
        call.head()
        call.take()
    return {"a watch over the gateway": watch, "an observer over the gateway": observer}


def check(what, found, expected, failures):
    if found != expected:
        failures.append(what)
        print(f"{what}: expected {expected!r}, found {found!r}")


def run(program, directory):
    failures = []
    server = LoneServer("quorate", program, [], os.path.join(directory, "server"))
    calls = streams.Calls(server)
    try:
        lasting, gateway = open_calls(calls), open_gateway_calls(calls)
        server.process.terminate()
        for name, call in lasting.items():
            response = call.end()
            found = response.get("grpc-status"), response.get("grpc-message")
            check(name, found, STOPPED, failures)
        for name, call in gateway.items():
            check(name, GATEWAY_STOPPED in call.rest(), True, failures)
    finally:
        calls.close()
        server.stop()
    return failures


def is_cut_off(response):
    try:
        response.read()
    except (http.client.IncompleteRead, ConnectionError):
        return True
    return False


def seconds_to_cut_off(program, directory, failures):
    """Returns how long a stop takes to cut off v2 watchers. etcd cuts them off, too."""
    server = LoneServer("quorate", program, [], directory)
    waiting = []
    try:
        for query in ("wait=true", "wait=true&recursive=true&stream=true"):
            connection = http.client.HTTPConnection("127.0.0.1", server.client_port, timeout=60)
            connection.request("GET", f"/v2/keys/a?{query}")
            waiting.append(connection.getresponse())
        begun = time.monotonic()
        server.process.terminate()
        for response in waiting:
            check("a wait is cut off", is_cut_off(response), True, failures)
        return time.monotonic() - begun
    finally:
        server.stop()


def check_waits(program, directory, failures):
    """A stopping server gives connections half a second to end. A busy machine may be that slow
    anyway, so one quick stop is enough to show that the server does not wait for watchers."""
    quickest = 60
    for attempt in range(20):
        place = os.path.join(directory, str(attempt))
        quickest = min(quickest, seconds_to_cut_off(program, place, failures))
        if quickest < 0.4 or failures:
            break
    check("waits end at once", quickest < 0.4, True, failures)


def main():
    args = arguments()
    with tempfile.TemporaryDirectory(prefix="quorate-stop-") as directory:
        messages.generate(os.path.join(directory, "generated"))
        failures = run(args.server, directory)
        check_waits(args.server, directory, failures)
    print(f"{len(failures)} were not told")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
