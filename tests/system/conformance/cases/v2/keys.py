"""v2: keys, directories, comparisons, times, and what is wrong with parameters."""

from system.conformance.harness.steps import request
from system.conformance.harness.v2 import FLAGS, delete, form, get, post, put

__all__ = ["FLAGS", "STEPS"]

METHODS = ("PUT", "GET", "DELETE", "POST")
NUMBERS = ("", "-1", "+5", "0", "x", "1.5", "18446744073709551615", "18446744073709551616", "007")
ENDS_AT_ONCE = ("0", "007", "18446744073709551615")
BOOLS = ("", "1", "t", "TRUE", "true", "True", "0", "f", "False", "yes", "tRUE", " true")
TYPES = (
    "application/x-www-form-urlencoded; charset=utf-8",
    "Application/X-WWW-Form-Urlencoded",
    "application/x-www-form-urlencoded;",
    "text/plain",
    "multipart/form-data; boundary=x",
    "text",
    ";",
    "text/",
    "text/plain x",
    "a b",
)


def parameters():
    for name in ("prevIndex", "waitIndex", "ttl"):
        for value in NUMBERS:
            # A key that expires at once would shift all later indexes, at an unpredictable moment.
            if name != "ttl" or value not in ENDS_AT_ONCE:
                yield put("/n", f"value=1&{name}={value}")
    for name in ("recursive", "dir", "prevExist", "refresh", "noValueOnSuccess", "stream"):
        for value in BOOLS[:4] + BOOLS[-3:]:
            yield put("/b", f"value=1&{name}={value}")
    for name in ("sorted", "quorum", "wait"):
        for value in ("", "1", "0", "x"):
            yield form("HEAD", "/b", "", f"{name}={value}")
    for body in ("value=1;a=2", "value=%", "value=%z", "%zz=1&value=1", "&&value=1&", "value", "="):
        yield put("/f", body)
        yield put("/f", "", body)
    for kind in TYPES:
        yield request("PUT", "/v2/keys/c", b"value=1", [f"Content-Type: {kind}"])
    yield request("PUT", "/v2/keys/c", b"value=1")
    yield put("/c", "prevValue=&ttl=x&prevExist=x")
    yield put("/c", "value=body&value=second", "value=query")
    yield delete("/c", "prevValue=wrong&value=1")


def nodes():
    yield put("/k", "value=1")
    for key in ("/k", "/k/", "/k/x", "", "/", "/missing", "/missing/deep"):
        for method in METHODS[1:3]:
            yield form(method, key, "", "prevExist=true" if method == "DELETE" else "sorted=true")
        yield put(key, "value=2&prevExist=true")
        yield put(key, "value=2&prevExist=false")
        yield post(key, "value=3")
        yield delete(key, "prevIndex=3")
        yield delete(key, "prevValue=2")
    yield put("/dir/a", "value=1")
    yield put("/dir", "value=1")
    yield put("/dir", "value=1&prevExist=true")
    yield put("/dir", "value=1&prevValue=1")
    yield put("/dir", "prevExist=true&ttl=1000&dir=true")
    yield get("/dir")
    yield put("/dir", "prevExist=true&ttl=1000&refresh=true")
    yield put("/dir", "ttl=1000&refresh=true")
    yield put("/dir/a", "dir=true")
    yield put("/dir/a/b", "value=1")
    yield delete("/dir/a/b", "dir=true")
    yield delete("/dir", "dir=true")
    yield delete("/dir", "recursive=true&dir=false")


def bytes_of_all_kinds():
    for name in ("a%20b", "a+b", "%3F%23", "...", "%C3%BC", "%FF", "%00", "%22%5C", "a%2Fb%2F"):
        key = f"/{name}"
        yield put(key, "value=x")
        yield get(key)
    for value in ("%3Cb%3E%26", "%E2%80%A8", "%00%01%1F%7F", "%FF%FE", "a+b", "%0A%0D%09%08%0C"):
        yield put("/v", f"value={value}")
        yield put("/v", f"value=x&prevValue={value}&ttl=5000")
        yield put("/v", f"value=y&prevValue=no{value}")
    yield put("/large", "value=" + "x" * 3_000_000, transform=len)
    yield put("/large", "value=" + "x" * 10_485_760)


def listings():
    for key in ("/l/b", "/l/a", "/l/_h", "/l/d/x", "/l/d/_h/y", "/l/a-b", "/l/e/f/g", "/_top/x"):
        yield put(key, "value=1")
    for key in ("/l", "/l/d", "/l/_h", "/l/d/_h", "/_top", "/l/e"):
        for query in ("sorted=true", "sorted=true&recursive=true", "quorum=true&sorted=true"):
            yield get(key, query)


STEPS = [
    *parameters(),
    *nodes(),
    *bytes_of_all_kinds(),
    *listings(),
    request("OPTIONS", "/v2/keys/a"),
    request("BREW", "/v2/keys/a"),
    request("GET", "/v2/keysfoo"),
    request("GET", "/v2"),
    request("GET", "/v2/"),
    request("PUT", "/v2/keys/a/../b"),
    request("GET", "/v2/keys/a/%2e%2e/b?x=1"),
    request("DELETE", "/v2/keys/a%2F%2Fb"),
    *[put("/end", f"value=1&ttl={ttl}&prevExist=false") for ttl in ENDS_AT_ONCE[:1]],
]
