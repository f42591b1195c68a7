"""v2 when things go wrong: the server is killed under load, or with TTLs and watchers
pending; watchers hang up; values are binary.

    scripts/test tests/system/faults/v2_faults_test.py [--seed N] [--rounds N]
"""

import concurrent.futures
import http.client
import itertools
import json
import os
import random
import shutil
import tempfile

from support.clients.v2_client import ask, ask_on, begin, connect, statistics
from support.ctl import ctl_output
from support.member import Member
from support.program import arguments
from support.waiting import expect, wait_for

WRITERS = 40  # so many that the server batches them in two halves
ALL_BYTES = bytes(range(256))


def write_until_cut_off(member, directory, acknowledged):
    connection = connect(member)
    for number in itertools.count():
        key = f"{directory}/{number}"
        try:
            status, response = ask_on(connection, "PUT", key, value=number)
        except (OSError, http.client.HTTPException):
            return
        expect(f"the status of {key}", status, 201)
        acknowledged[key] = (str(number), response["node"]["modifiedIndex"])


def files_below(node):
    if "value" in node:
        yield node["key"], (node["value"], node["modifiedIndex"])
    for child in node.get("nodes", []):
        yield from files_below(child)


def check_kills(member, rng, rounds):
    acknowledged = {}
    for number in range(rounds):
        enough = len(acknowledged) + rng.randrange(1, 5000)
        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            writers = [pool.submit(write_until_cut_off, member, f"/load/{number}/{n}", acknowledged)
                       for n in range(WRITERS)]
            try:
                wait_for("writes are acknowledged", lambda: len(acknowledged) >= enough)
            finally:
                member.kill()
            for writer in writers:
                writer.result()
        member.start()
        found = dict(files_below(ask(member, "GET", "/load", recursive="true")["node"]))
        expect("writes that are lost or changed", acknowledged.items() - found.items(), set())


def check_pending(member):
    """A TTL keeps its expiry time over a restart, and a resuming watcher misses no event."""
    kept = ask(member, "PUT", "/ttl/kept", value="a", ttl=1000)["node"]
    watcher = begin(member, "GET", "/v2/keys/ttl/ends?wait=true").getresponse()
    index = int(watcher.getheader("X-Etcd-Index")) + 1
    ask(member, "PUT", "/ttl/ends", value="b", ttl=2)
    member.kill()
    member.start()
    expect("the end of a TTL", ask(member, "GET", "/ttl/kept")["node"]["expiration"],
           kept["expiration"])
    for action in ("set", "expire"):
        event = ask(member, "GET", "/ttl/ends", wait="true", waitIndex=index)
        expect("the next event", event["action"], action)
        index = event["node"]["modifiedIndex"] + 1


def check_hang_ups(member):
    clients = [begin(member, "GET", f"/v2/keys/quiet?wait=true&stream={n % 2}") for n in range(200)]
    wait_for("all watchers wait", lambda: statistics(member)["watchers"] == len(clients))
    last = clients.pop()
    for client in clients:
        client.close()
    wait_for("the watchers that hung up are gone", lambda: statistics(member)["watchers"] == 1)
    ask(member, "PUT", "/quiet", value="a")
    expect("the event", json.loads(last.getresponse().readline())["node"]["value"], "a")
    last.close()


def check_any_bytes(member, directory):
    """JSON cannot show arbitrary bytes, so prevValue checks that they have survived."""
    key = b"/bytes/" + ALL_BYTES.replace(b"/", b"")
    ask(member, "PUT", key, value=ALL_BYTES)
    member.kill()
    member.start()
    ask(member, "PUT", key, value=ALL_BYTES[::-1], prevValue=ALL_BYTES)
    snapshot = os.path.join(directory, "snapshot.db")
    ctl_output(f"--endpoints=127.0.0.1:{member.port}", "snapshot", "save", snapshot)
    member.kill()
    shutil.rmtree(member.directory)
    ctl_output("snapshot", "restore", snapshot, f"--data-dir={member.directory}")
    member.start()
    ask(member, "DELETE", key, prevValue=ALL_BYTES[::-1])


def main():
    args = arguments("ctl", has_seed=True, rounds=4)
    with tempfile.TemporaryDirectory(prefix="quorate-v2-faults-") as directory:
        with Member(args.server, directory) as member:
            check_kills(member, random.Random(args.seed), args.rounds)
            check_pending(member)
            check_hang_ups(member)
            check_any_bytes(member, directory)


if __name__ == "__main__":
    main()
