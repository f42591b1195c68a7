"""Many clients ask for one long value, with v2 or with a watch of v3, and read
nothing. The server stays near --client-memory-bytes and serves short requests. Once the clients
read, each gets its whole response, unless the server has closed it for stalling."""

import concurrent.futures
import http.client
import json
import sys
import tempfile

from support.clients.v2_client import ask, begin, statistics
from support.encoding import b64
from support.member import MEGABYTE, Member
from support.program import arguments
from support.waiting import WAIT_SECONDS, Wrong, expect, wait_for

MEMORY = 48 * MEGABYTE
# Larger than the socket buffers, and 300 MB for all clients together.
VALUE = "v" * (6 * MEGABYTE)
CLIENTS = 50
GROWTH_MAX = 3 * MEMORY  # the log, the backend and the allocator have copies too


def first_line(client):
    return json.loads(client.getresponse().readline())


def crowd(member, method, path, body=""):
    clients = [begin(member, method, path, body) for _ in range(CLIENTS)]
    for client in clients:
        client.sock.settimeout(5 * WAIT_SECONDS)  # the last response waits for all the others
    return clients


def when_counted(member, name):
    """Waits until the statistic `name` shows that the server has read every client's request."""
    wait_for("the server has all requests", lambda: statistics(member)[name] >= CLIENTS,
             seconds=100)


def read_all(member, clients, read):
    expect("a short listing", ask(member, "GET", "/locks")["node"]["nodes"][0]["value"], "mine")

    def outcome(client):
        try:
            return "whole" if read(client) else "wrong"
        except (ConnectionError, http.client.IncompleteRead, json.JSONDecodeError):
            return "closed"

    with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        outcomes = list(pool.map(outcome, clients))
    shed = member.metric("quorate_client_connections_shed_total")
    expect("wrong responses", outcomes.count("wrong"), 0)
    expect("only counted connections are closed", outcomes.count("closed") <= shed, True)
    expect("the clients that read are served", "whole" in outcomes, True)


def gets(member):
    clients = crowd(member, "GET", "/v2/keys/dir/long")
    ask(member, "PUT", "/locks/a", value="mine", prevValue="mine", ttl=60)
    read_all(member, clients, lambda client: first_line(client)["node"]["value"] == VALUE)


def quorum_listings(member):
    clients = crowd(member, "GET", "/v2/keys/dir?quorum=true")
    read_all(member, clients,
             lambda client: first_line(client)["node"]["nodes"][0]["value"] == VALUE)


def refreshes(member):
    clients = crowd(member, "PUT", "/v2/keys/dir/long", "refresh=true&ttl=1000&prevExist=true")
    when_counted(member, "updateSuccess")
    read_all(member, clients, lambda client: first_line(client)["node"]["value"] == VALUE)


def failed_comparisons(member):
    clients = crowd(member, "PUT", "/v2/keys/dir/long", "prevValue=other")
    when_counted(member, "compareAndSwapFail")
    read_all(member, clients,
             lambda client: first_line(client)["cause"].startswith("[other != vvv"))


def long_polls(member):
    clients = crowd(member, "GET", "/v2/keys/dir/long?wait=true")
    when_counted(member, "watchers")
    ask(member, "PUT", "/dir/long", value="short", noValueOnSuccess="true")
    read_all(member, clients, lambda client: first_line(client)["prevNode"]["value"] == VALUE)


def streams(member):
    """A short event must not overtake a long one that waits."""
    clients = crowd(member, "GET", "/v2/keys/dir?wait=true&stream=true&recursive=true")
    when_counted(member, "watchers")
    ask(member, "PUT", "/dir/long", value="short", noValueOnSuccess="true")
    ask(member, "PUT", "/dir/next", value="short")

    def read(client):
        response = client.getresponse()
        first, second = (json.loads(response.readline()) for _ in range(2))
        return first["prevNode"]["value"] == VALUE and second["node"]["key"] == "/dir/next"

    read_all(member, clients, read)


def watches_of_v3(member):
    request = json.dumps({"create_request": {"key": b64("long")}})
    responses = [client.getresponse() for client in crowd(member, "POST", "/v3/watch", request)]
    for response in responses:
        expect("the first message", json.loads(response.readline())["result"]["created"], True)
    member.put("long", VALUE)
    member.put("long", "short")
    expected = [b64(VALUE), b64("short")]

    def read(response):
        events = []
        while len(events) < len(expected):
            events += json.loads(response.readline())["result"]["events"]
        return [event["kv"]["value"] for event in events] == expected

    read_all(member, responses, read)


def short_events(member):
    """Each watcher gets its own copy of every event: of a transaction, and of a burst of puts."""
    request = json.dumps({"create_request": {"key": b64("w/"), "range_end": b64("w0")}})
    responses = [client.getresponse() for _ in range(3)
                 for client in crowd(member, "POST", "/v3/watch", request)]
    for response in responses:
        expect("the first message", json.loads(response.readline())["result"]["created"], True)
    keys, value = [f"w/{number}" for number in range(120)], "v" * 15_000
    member.ask("kv/txn", {"success": [{"request_put": {"key": b64(key), "value": b64(value)}}
                                      for key in keys[:100]]})
    member.put_many((key, value) for key in keys[100:])

    def read(response):
        seen = []
        while len(seen) < len(keys):
            seen += [each["kv"]["key"]
                     for each in json.loads(response.readline())["result"]["events"]]
        return sorted(seen) == sorted(map(b64, keys))

    read_all(member, responses, read)


def observers(member):
    """The first message has the present leader, and the second comes from a watch."""
    name = {"name": b64("election")}
    first, second = (b64(letter * 3 * MEGABYTE) for letter in "ab")
    lease = member.ask("lease/grant", {"TTL": 1000})["ID"]
    leader = member.ask("election/campaign", {**name, "lease": lease, "value": first})["leader"]
    clients = [client for _ in range(2)
               for client in crowd(member, "POST", "/v3/election/observe", json.dumps(name))]
    clients[0] = clients[0].getresponse()
    member.ask("election/proclaim", {"leader": leader, "value": second})

    def read(client):
        response = client if client is clients[0] else client.getresponse()
        values = (json.loads(response.readline())["result"]["kv"]["value"] for _ in range(2))
        return second in values

    read_all(member, clients, read)


def millions_of_parameters(member):
    body = "a&" * (2 * MEGABYTE) + "ttl=&" * MEGABYTE + "value=last"
    expect("the value", first_line(begin(member, "PUT", "/v2/keys/b", body))["node"]["value"],
           "last")


def check_growth(member, case):
    ask(member, "PUT", "/dir/long", value=VALUE, noValueOnSuccess="true")
    ask(member, "PUT", "/locks/a", value="mine")
    before = member.memory()
    case(member)
    growth = member.memory("VmHWM") - before
    print(f"{case.__name__}: {growth // MEGABYTE} MB", flush=True)
    if growth > GROWTH_MAX:
        raise Wrong(f"{case.__name__}: the server grew by {growth // MEGABYTE} MB")


def check_unread_stream(member):
    """The server cuts off an unread stream, which would otherwise hold its memory for ever."""
    client = begin(member, "GET", "/v2/keys/long?wait=true&stream=true")
    wait_for("the stream has begun", lambda: statistics(member)["watchers"] == 1)
    for _ in range(2):
        ask(member, "PUT", "/long", value=VALUE, noValueOnSuccess="true")
    wait_for("the stream is cut off", lambda: statistics(member)["watchers"] == 0)
    client.close()


def with_member(program, flags, check, *arguments):
    with tempfile.TemporaryDirectory(prefix="quorate-long-answers-") as directory:
        member = Member(program, directory, *flags)
        try:
            check(member, *arguments)
        except Wrong as wrong:
            print(f"failed: {wrong}")
            return False
        finally:
            member.kill()
    return True


def main():
    program = arguments().server
    # The election timeout sets the request timeout. On a busy machine, writes wait for the backend,
    # and the first responses wait for the last write.
    flags = [f"--client-memory-bytes={MEMORY}", f"--max-request-bytes={2 * len(VALUE)}",
             "--election-timeout=50000", "--client-answer-timeout=10m"]
    passed = [with_member(program, flags, check_growth, case) for case in (
        gets, quorum_listings, refreshes, failed_comparisons, long_polls, streams,
        watches_of_v3, short_events, observers, millions_of_parameters)]
    passed.append(with_member(program, ["--client-answer-timeout=1s"], check_unread_stream))
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
