"""v2: members, machines, statistics."""

from system.conformance.harness.compare import ANYTHING
from system.conformance.harness.v2 import FLAGS, FORM, JSON, get, page, put

__all__ = ["FLAGS", "STEPS"]

URLS = (
    '{"peerURLs":["1.2.3.4:5"]}',
    '{"peerURLs":["ftp://a:1"]}',
    '{"peerURLs":["http://a"]}',
    '{"peerURLs":["http://a:1/x"]}',
    '{"peerURLs":"http://a:1"}',
    '{"peerURLs":[]}',
    "{}",
    "null",
    "",
    "x",
    '{"peerURLs":',
)


def members():
    for path in ("/members", "/members/", "/members/leader", "/members/1", "/members/a/b"):
        yield page("GET", path)
    for method in ("HEAD", "PATCH", "OPTIONS"):
        yield page(method, "/members")
    for body in URLS:
        yield page("POST", "/members", body, JSON)
    for kind in ("Application/JSON", "application/json; charset=utf-8", "APPLICATION/JSON;", ""):
        yield page("POST", "/members", "{}", f"Content-Type: {kind}")
    yield page("POST", "/members", "{}")
    for method in ("PUT", "DELETE"):
        for path in ("/members", "/members/", "/members/abc", "/members/xyz", "/members/a/b"):
            yield page(method, path, "{}" if method == "PUT" else "", JSON)
    yield page("PUT", "/members/abc", '{"peerURLs":["http://a:1"]}', JSON)
    yield page("PUT", "/members/abc", "{}", FORM)


def statistics():
    loose = {f"body.{name}": ANYTHING for name in ("startTime", "leaderInfo.uptime")}
    loose["body.leaderInfo.startTime"] = loose["text"] = ANYTHING
    yield page("GET", "/stats/self", loose=loose)
    yield page("GET", "/stats/leader")
    yield put("/a", "value=1")
    yield put("/a", "value=1&prevExist=false")
    yield put("/a/b", "value=1&prevExist=false")
    yield get("/nope")
    # The counters include the server's internal reads.
    yield page("GET", "/stats/store", loose={
        "body.getsFail": ANYTHING, "body.getsSuccess": ANYTHING, "text": ANYTHING})
    for path in ("/stats", "/stats/", "/stats/nothing", "/stats/self/"):
        yield page("GET", path)
    yield page("POST", "/stats/store")


STEPS = [
    *members(),
    *[page(method, "/machines") for method in ("GET", "HEAD", "POST", "PUT")],
    page("GET", "/machines/"),
    *statistics(),
]
