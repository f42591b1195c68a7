"""v2: users, roles, logins, and who may read and write what."""

from system.conformance.harness.v2 import FLAGS, delete, get, login, page, post, put

__all__ = ["FLAGS", "STEPS"]

ROOT = login("root", "secret")
ANN = login("ann", "a:b")


def user(who, rest="", *headers, **options):
    return page("PUT", f"/auth/users/{who}", f'{{"user":"{who}"{rest}}}', *headers, **options)


def role(what, rest="", *headers, **options):
    return page("PUT", f"/auth/roles/{what}", f'{{"role":"{what}"{rest}}}', *headers, **options)


def users():
    yield page("GET", "/auth/users")
    yield page("GET", "/auth/roles")
    yield page("GET", "/auth/users/none")
    yield page("DELETE", "/auth/users/none")
    yield user("ann")
    yield user("ann", ',"password":"a:b"')
    yield user("ann", ',"password":"x","roles":["r"]')
    yield user("ann", name="no change")
    yield user("bob", ',"password":"x","roles":["r","s"]')
    yield user("eve", ',"grant":["r"]')
    yield user("bob", ',"grant":["t"],"revoke":["r"]')
    yield user("bob", ',"grant":["t"]')
    yield user("bob", ',"revoke":["r"]')
    yield user("bob", ',"roles":["x"],"grant":["y"]')
    yield user("bob", ',"password":"y"')
    yield page("GET", "/auth/users/bob")
    yield page("PUT", "/auth/users/bob", '{"user":"other"}')
    for body in ("", "x", "[]", '{"user":1}', '{"User":"cat","PASSWORD":"p"} more'):
        yield page("PUT", "/auth/users/cat", body)
    yield page("DELETE", "/auth/users/cat")


def roles():
    yield page("GET", "/auth/roles/none")
    yield role("r", ',"permissions":{"kv":{"read":["/a/*"],"write":["/a/b"]}}')
    yield role("r", name="the role again")
    yield role("empty")
    yield role("empty", ',"grant":{"kv":{"read":["/z","/b"]}}')
    yield role("empty", ',"grant":{"kv":{"read":["/z"]}}')
    yield role("empty", ',"grant":{"kv":{"write":["/z"]}}')
    yield role("empty", ',"revoke":{"kv":{"read":["/none"]}}')
    yield role("empty", ',"revoke":{"kv":{"read":["/z","/b"],"write":["/z"]}}')
    yield role("empty", ',"permissions":{"kv":{"read":["/x"]}},"grant":{"kv":{"read":["/y"]}}')
    yield role("none", ',"grant":{"kv":{"read":["/z"]}}')
    yield role("root", ',"grant":{"kv":{"read":["/z"]}}')
    yield page("DELETE", "/auth/roles/root")
    yield page("DELETE", "/auth/roles/none")
    yield page("DELETE", "/auth/roles/empty")
    yield page("GET", "/auth/roles/")
    yield page("GET", "/auth/users/")


def paths():
    for path in ("/auth", "/auth/", "/auth/enable/", "/auth/none", "/auth/users/a/b"):
        yield page("GET", path)
    yield page("GET", "/auth/users/a%2Fb")
    yield page("POST", "/auth/users")
    yield page("PUT", "/auth/roles")
    yield page("POST", "/auth/enable")
    yield page("POST", "/auth/users/ann")
    yield page("GET", "/auth/enable")
    yield page("DELETE", "/auth/enable")


def while_it_is_on():
    yield user("root", ',"password":"secret"')
    yield user("ann", ',"grant":["r"]')
    # Only etcd would give guests these permissions by itself.
    yield role("guest", ',"permissions":{"kv":{"read":["/*"],"write":["/*"]}}')
    yield page("PUT", "/auth/enable")
    yield page("GET", "/auth/enable")
    for who in ((), (ROOT,), (ANN,), (login("ann", "wrong"),), (login("none", "x"),)):
        yield get("/a/b", "", *who)
        yield put("/a/b", "value=1", "", *who)
        yield put("/a/c", "value=1", "", *who)
        yield post("/a", "value=1", "", *who)
        yield get("/a", "recursive=true&sorted=true", *who)
        yield delete("/a/b", "recursive=true", *who)
        yield page("GET", "/auth/users/ann", "", *who)
        yield page("GET", "/members/none", "", *who)
        yield page("DELETE", "/members/none", "", *who)
        yield page("GET", "/machines", "", *who)
    for header in ("Basic", "Basic x", "basic cm9vdDpzZWNyZXQ=", "Bearer cm9vdDpzZWNyZXQ="):
        yield get("/a/b", "", f"Authorization: {header}")
    yield page("DELETE", "/auth/users/root", "", ROOT)
    yield role("guest", ',"revoke":{"kv":{"read":["/*"],"write":["/*"]}}', ROOT)
    yield role("guest", ',"grant":{"kv":{"read":["/a/b","/c*"]}}', ROOT)
    for key in ("", "/", "/a", "/a/b", "/a/b/", "/c", "/cd/e"):
        yield get(key, "sorted=true", name=f"a guest reads {key!r}")
        yield get(key, "recursive=true&sorted=true", name=f"a guest reads {key!r} and below")
    yield page("DELETE", "/auth/enable", name="a guest ends it")
    yield page("DELETE", "/auth/enable", "", ROOT)


STEPS = [*users(), *roles(), *paths(), *while_it_is_on()]
