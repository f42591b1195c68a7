"""The parameters of /v2/keys."""

import json

from support.waiting import expect

from .checks import shows


@shows("v2: value dir ttl refresh noValueOnSuccess recursive")
def writes_and_listings(server):
    expect("dir", server.v2("PUT", "d", dir="true")["node"].get("dir"), True)
    expect("ttl", "expiration" in server.v2("PUT", "d/e/f", value="1", ttl=100)["node"], True)
    node = server.v2("PUT", "d/e/f", ttl=9000, refresh="true")["node"]
    expect("refresh", (node["value"], node["ttl"] > 100), ("1", True))
    expect("noValueOnSuccess", server.v2("PUT", "short", noValueOnSuccess="true"),
           {"action": "set"})
    for recursive in (False, True):
        [child] = server.v2("GET", "d", recursive=recursive)["node"]["nodes"]
        expect("recursive", "nodes" in child, recursive)


@shows("v2: prevExist prevValue prevIndex")
def conditions(server):
    for name, wrong, code in (("prevExist", "false", 105), ("prevValue", "x", 101),
                              ("prevIndex", 1, 101)):
        index = server.v2("PUT", "c", value="1")["node"]["modifiedIndex"]
        right = {"prevExist": "true", "prevValue": "1", "prevIndex": index}[name]
        found = [server.v2("PUT", "c", value="2", **{name: each}).get("errorCode")
                 for each in (wrong, right)]
        expect(name, found, [code, None])


@shows("v2: wait waitIndex stream")
def waits(server):
    index = server.v2("PUT", "w", value="1")["node"]["modifiedIndex"]
    stream = server.open_v2("GET", "w", wait="true", stream="true")
    for value in ("2", "3"):
        server.v2("PUT", "w", value=value)
        expect("stream", json.loads(stream.readline())["node"]["value"], value)
    stream.close()
    expect("waitIndex", server.v2("GET", "w", wait="true", waitIndex=index)["node"]["value"], "1")


@shows("v2: quorum")
def quorum_reads(server):
    """Quorum reads go through the log."""
    def raft_index():
        return server.call("Maintenance/Status")["raftIndex"]

    before = raft_index()
    server.v2("GET", "w", quorum="true")
    expect("a new entry", raft_index() > before, True)
