"""The fields of KV, Watch and Lease."""

from support.clients.grpc_calls import failure_of
from support.waiting import expect

from .checks import shows

ALL = {"key": b"r/", "range_end": b"r0"}


def range_by_call(server, request):
    return server.call("KV/Range", **request)


def range_in_txn(server, request):
    response = server.call("KV/Txn", success=[{"request_range": request}])
    return response["responses"][0]["response_range"]


def range_as_stream(server, request):
    parts = [each["range_response"] for each in server.stream("KV/RangeStream", request)]
    return {**parts[-1], "kvs": [kv for part in parts for kv in part.get("kvs", [])]}


@shows("RangeRequest. key range_end limit revision sort_order sort_target keys_only count_only "
       "min_mod_revision max_mod_revision min_create_revision max_create_revision",
       "RequestOp. request_range")
def ranges(server):
    b = server.put(b"r/b", b"3")
    c = server.put(b"r/c", b"1")
    a = server.put(b"r/a", b"2")
    server.put(b"r/b", b"3")
    streamed = [({}, "abc"), ({"range_end": b"r/c"}, "ab"), ({"key": b"r/b"}, "bc"),
                ({"limit": 1}, "a"), ({"revision": c}, "bc"), ({"count_only": True}, ""),
                ({"sort_target": "VALUE"}, "cab"), ({"sort_target": "CREATE"}, "bca"),
                ({"sort_target": "MOD"}, "cab"), ({"sort_target": "VERSION"}, "acb")]
    not_streamed = [({"sort_order": "DESCEND"}, "cba"), ({"min_mod_revision": a}, "ab"),
                    ({"max_mod_revision": c}, "c"), ({"min_create_revision": c}, "ac"),
                    ({"max_create_revision": b}, "b")]
    for read in (range_by_call, range_in_txn, range_as_stream):
        for fields, names in streamed + ([] if read is range_as_stream else not_streamed):
            found = read(server, {**ALL, **fields}).get("kvs", [])
            expect(f"{read.__name__} {fields}", "".join(chr(kv["key"][2]) for kv in found), names)
        found = read(server, {**ALL, "keys_only": True})["kvs"]
        expect(f"{read.__name__} keys_only", [kv.get("value") for kv in found], [None] * 3)
    for fields, _ in not_streamed:
        refused = failure_of(lambda: range_as_stream(server, {**ALL, **fields}))
        expect(f"a stream with {fields}", refused[0], "UNIMPLEMENTED")


@shows("RangeRequest. limit sort_target")
def limit_after_sorting(server):
    """By each target, the last key by name comes first."""
    for times, name in enumerate(b"dcba", 1):
        for _ in range(times):
            server.put(b"s/%c" % name, b"%d" % times)

    def range_beside_put(server, request):
        ops = [{"request_put": {"key": b"other"}}, {"request_range": request}]
        return server.call("KV/Txn", success=ops)["responses"][1]["response_range"]

    for read in (range_by_call, range_in_txn, range_beside_put, range_as_stream):
        for target in ("CREATE", "MOD", "VERSION", "VALUE"):
            found = read(server, {"key": b"s/", "range_end": b"s0", "sort_target": target,
                                  "limit": 2})
            expect(f"{read.__name__} by {target}",
                   ([kv["key"] for kv in found["kvs"]], found.get("more"), found["count"]),
                   ([b"s/d", b"s/c"], True, 4))


@shows("PutRequest. key value lease prev_kv ignore_value ignore_lease", "LeaseGrantRequest. ID TTL",
       "LeaseTimeToLiveRequest. ID keys", "LeaseKeepAliveRequest. ID", "LeaseRevokeRequest. ID")
def puts_and_leases(server):
    server.call("Lease/LeaseGrant", ID=7, TTL=700)
    server.put(b"p", b"1", lease=7)
    previous = server.call("KV/Put", key=b"p", value=b"2", prev_kv=True, ignore_lease=True)
    expect("prev_kv", previous["prev_kv"]["value"], b"1")
    expect("ignore_lease", server.get(b"p")["lease"], 7)
    server.put(b"p", ignore_value=True, lease=7)
    expect("ignore_value", server.get(b"p")["value"], b"2")
    for keys, attached in ((False, None), (True, [b"p"])):
        lease = server.call("Lease/LeaseTimeToLive", ID=7, keys=keys)
        expect("the lease", (lease["grantedTTL"], lease.get("keys")), (700, attached))
    expect("a renewal", server.call("Lease/LeaseKeepAlive", ID=7)["TTL"], 700)
    server.call("Lease/LeaseRevoke", ID=7)
    expect("the key of a revoked lease", server.get(b"p"), None)


@shows("DeleteRangeRequest. key range_end prev_kv")
def deletions(server):
    for key in (b"d/1", b"d/2", b"d/3", b"d/4"):
        server.put(key)
    deleted = server.call("KV/DeleteRange", key=b"d/2", range_end=b"d/4", prev_kv=True)
    expect("deleted keys", [kv["key"] for kv in deleted["prev_kvs"]], [b"d/2", b"d/3"])
    expect("without prev_kv", "prev_kvs" in server.call("KV/DeleteRange", key=b"d/1"), False)


@shows("TxnRequest. compare success failure",
       "Compare. result target key version create_revision mod_revision value lease range_end",
       "RequestOp. request_put request_delete_range request_txn")
def transactions(server):
    def holds(**compare):
        return server.call("KV/Txn", compare=[{"key": b"t/1", **compare}]).get("succeeded", False)

    server.call("Lease/LeaseGrant", ID=8, TTL=600)
    created = server.put(b"t/1")
    changed = server.put(b"t/1", b"v", lease=8)
    server.put(b"t/2", b"w")
    for target, field, right, wrong in (
            ("VERSION", "version", 2, 1), ("CREATE", "create_revision", created, changed),
            ("MOD", "mod_revision", changed, created), ("VALUE", "value", b"v", b"w"),
            ("LEASE", "lease", 8, 9)):
        expect(field, [holds(target=target, **{field: each}) for each in (right, wrong)],
               [True, False])
    expect("result", holds(result="GREATER", version=1), True)
    expect("range_end", holds(target="VALUE", value=b"v", range_end=b"t0"), False)
    branches = {"success": [{"request_txn": {"success": [{"request_put": {"key": b"t/3"}}]}}],
                "failure": [{"request_delete_range": {"key": b"t/3"}}]}
    for version, exists in ((2, True), (3, False)):
        server.call("KV/Txn", compare=[{"key": b"t/1", "version": version}], **branches)
        expect("the branch", server.get(b"t/3") is not None, exists)


@shows("WatchRequest. create_request cancel_request progress_request",
       "WatchCreateRequest. key range_end start_revision filters prev_kv watch_id fragment "
       "progress_notify", "WatchCancelRequest. watch_id")
def watches(server):
    def first_response(*more, **create):
        stream = server.stream("Watch/Watch", {"create_request": create}, *more)
        expect("created", next(stream).get("watch_id"), create.get("watch_id"))
        response = next(stream)
        stream.cancel()
        return response

    start = server.put(b"w/1", b"1")
    server.put(b"w/2", b"2")
    server.call("KV/DeleteRange", key=b"w/2")
    events = first_response(key=b"w/", range_end=b"w0", start_revision=start)["events"]
    expect("events", [(each["kv"]["key"], "prev_kv" in each) for each in events],
           [(b"w/1", False), (b"w/2", False), (b"w/2", False)])
    events = first_response(key=b"w/2", start_revision=start, filters=["NOPUT"],
                            prev_kv=True)["events"]
    expect("filtered", [(each["type"], each["prev_kv"]["value"]) for each in events],
           [("DELETE", b"2")])
    cancelled = first_response({"cancel_request": {"watch_id": 5}}, key=b"w/", watch_id=5)
    expect("cancelled", (cancelled["watch_id"], cancelled["canceled"]), (5, True))
    expect("asked progress", first_response({"progress_request": {}}, key=b"w/")["watch_id"], -1)
    expect("progress", set(first_response(key=b"w/", progress_notify=True)), {"header"})

    for key in (b"large/1", b"large/2", b"large/3"):
        server.put(key, bytes(800_000))
    large = {"key": b"large/", "range_end": b"large0"}
    deleted = server.call("KV/DeleteRange", **large)["header"]["revision"]
    for fragment in (False, True):
        response = first_response(**large, start_revision=deleted, prev_kv=True, fragment=fragment)
        expect("fragment", response.get("fragment", False), fragment)


@shows("CompactionRequest. revision physical", "HashKVRequest. revision")
def history(server):
    first, last = server.put(b"h", b"1"), server.put(b"h", b"2")
    hashes = {server.call("Maintenance/HashKV", revision=each)["hash"] for each in (first, last)}
    expect("different hashes", len(hashes), 2)
    server.call("KV/Compact", revision=last, physical=True)
    rows = server.member.sqlite("select count(*) from revisions where cast(key as text) = 'h'")
    expect("rows in the file after a physical compaction", rows, "1")
    expect("a compacted revision", server.refusal("KV/Range", key=b"h", revision=first),
           "etcdserver: mvcc: required revision has been compacted")
