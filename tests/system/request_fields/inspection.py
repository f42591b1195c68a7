"""The fields of Inspect."""

from support.waiting import expect

from .checks import shows


def names_of(response):
    return [entry["key"] for entry in response.get("entries", [])]


@shows("ListRequest. prefix separator start limit revision contains details")
def listings(server):
    first = server.put(b"ls/a", b"123")
    server.put(b"ls/b/c")
    for fields, names in (({}, [b"ls/a", b"ls/b/c"]), ({"separator": b"/"}, [b"ls/a", b"ls/b/"]),
                          ({"start": b"ls/b"}, [b"ls/b/c"]), ({"limit": 1}, [b"ls/a"]),
                          ({"revision": first}, [b"ls/a"]), ({"contains": b"c"}, [b"ls/b/c"])):
        expect(f"{fields}", names_of(server.call("Inspect/List", prefix=b"ls/", **fields)), names)
    for details, size in ((False, None), (True, 3)):
        entry = server.call("Inspect/List", prefix=b"ls/a", details=details)["entries"][0]
        expect("details", entry.get("value_size"), size)


@shows("UsageRequest. prefix separator depth limit")
def usages(server):
    server.put(b"du/a/b/c-d", b"large")
    server.put(b"du/e")
    for fields, names in (({}, [b"du/a/", b"du/e"]), ({"depth": 2}, [b"du/a/b/", b"du/e"]),
                          ({"separator": b"-"}, [b"du/a/b/c-", b"du/e"]),
                          ({"limit": 1}, [b"du/a/"])):
        expect(f"{fields}", names_of(server.call("Inspect/Usage", prefix=b"du/", **fields)), names)


@shows("HistoryRequest. key before_revision limit")
def histories(server):
    old, new = server.put(b"changed"), server.put(b"changed")
    for fields, revisions in (({}, [new, old]), ({"limit": 1}, [new]),
                              ({"before_revision": new}, [old])):
        events = server.call("Inspect/History", key=b"changed", **fields)["events"]
        expect(f"{fields}", [event["kv"]["mod_revision"] for event in events], revisions)


@shows("TimesRequest. revisions")
def times(server):
    revision = server.put(b"timed")
    found = server.call("Inspect/Times", revisions=[revision + 1000, revision])["times"]
    expect("revisions", [each > 0 for each in found], [False, True])


@shows("RevisionAtRequest. time")
def revisions_at(server):
    revision = server.put(b"timed")
    for time, is_reached in ((1, False), (2 ** 40, True)):
        latest = server.call("Inspect/RevisionAt", time=time)["latest"]
        expect(f"time {time}", latest >= revision, is_reached)


@shows("OverviewRequest. settings")
def overviews(server):
    for is_asked in (False, True):
        settings = server.call("Inspect/Overview", settings=is_asked).get("settings", [])
        expect("settings", any(each.startswith("--data-dir=") for each in settings), is_asked)
