"""Lock: who holds it, who waits, and what becomes of those who leave."""

from system.conformance.harness.compare import ANYTHING
from system.conformance.harness.key_space import current_revision
from system.conformance.harness.requests import compact, delete, get, put
from system.conformance.harness.steps import Grpc, get as http_get, post
from system.conformance.harness.streams import Talk

LOCK, UNLOCK = "Lock/Lock", "Lock/Unlock"
# For an expired deadline, etcd returns either of these codes.
DEADLINE = {"grpc-status": ("2", "4"), "[3].grpc-status": ("2", "4")}


def lock(key, lease, **options):
    return Grpc(LOCK, {"name": key, "lease": lease}, **options)


def unlock(key):
    return Grpc(UNLOCK, {"key": key})


def grant(lease, ttl=600):
    return Grpc("Lease/LeaseGrant", {"ID": lease, "TTL": ttl})


def revoke(lease):
    return Grpc("Lease/LeaseRevoke", {"ID": lease})


def await_key(calls, key):
    """Waits until a contender's key exists."""
    return calls.await_response(get(key), lambda response: response["messages"][0].get("kvs"))


def simple():
    yield from (grant(lease) for lease in (0x10, 0x11, 0x12, 0x13, -1, -0x31))
    yield lock(b"l", 0x10)
    yield get(b"l/", b"l0")
    yield lock(b"l", 0x10)
    yield unlock(b"l/10")
    yield unlock(b"l/10")
    yield unlock(b"")
    yield lock(b"", 0x10)
    yield lock(b"a/b/", 0x11)
    yield lock(b"\xff\x00", 0x11)
    yield lock(b"negative", -0x31)
    yield lock(b"negative", -1, metadata=(("grpc-timeout", "2S"),), loose=DEADLINE)
    yield lock(b"l", 999)
    yield delete(b"l/", b"l0")
    yield lock(b"k" * 2000, 0x10, name="a long name")
    yield unlock(b"k" * 2000 + b"/10")


def turns():
    """Three clients queue. Each gets the lock when the one before it unlocks."""

    def talk(calls):
        responses = [calls.ask(lock(b"row", 0x10))]
        second = calls.unary(LOCK, {"name": b"row", "lease": 0x11})
        responses.append(await_key(calls, b"row/11"))
        third = calls.unary(LOCK, {"name": b"row", "lease": 0x12})
        responses.append(await_key(calls, b"row/12"))
        responses += [second.is_silent(), third.is_silent()]
        responses.append(calls.ask(unlock(b"row/10")))
        responses += [second.end(), third.is_silent(), calls.ask(unlock(b"row/11")), third.end()]
        responses.append(calls.ask(unlock(b"row/12")))
        return responses

    return Talk("three in turn", talk)


def gives_up(how):
    """The second of three clients gives up. Its key is deleted, and the third keeps waiting."""

    def talk(calls):
        responses = [calls.ask(lock(b"leave", 0x10))]
        metadata = (("grpc-timeout", "3S"),) if how == "deadline" else ()
        middle = calls.unary(LOCK, {"name": b"leave", "lease": 0x11}, metadata)
        responses.append(await_key(calls, b"leave/11"))
        last = calls.unary(LOCK, {"name": b"leave", "lease": 0x12})
        responses.append(await_key(calls, b"leave/12"))
        if how == "deadline":
            responses.append(middle.end())
        elif how == "cancel":
            middle.cancel()
        elif how == "hangup":
            middle.close()
        elif how == "unlock":
            responses.append(calls.ask(unlock(b"leave/11")))
        calls.await_response(get(b"leave/11"), lambda got: not got["messages"][0].get("kvs"))
        responses += [last.is_silent(), calls.ask(unlock(b"leave/10")), last.end()]
        responses += [calls.ask(get(b"leave/", b"leave0")), calls.ask(unlock(b"leave/12"))]
        return responses

    return Talk(f"one who waits leaves by {how}", talk, loose=DEADLINE)


def foreign_keys():
    """A lock call waits for every older key under the lock's name, even one from a plain put."""

    def talk(calls):
        responses = [calls.ask(put(b"mixed/deep/er", b"1")), calls.ask(put(b"mixed", b"1"))]
        responses.append(calls.ask(put(b"mixed0", b"1")))
        waiter = calls.unary(LOCK, {"name": b"mixed", "lease": 0x10})
        responses.append(await_key(calls, b"mixed/10"))
        responses += [calls.ask(put(b"mixed/deep/er", b"2")), waiter.is_silent()]
        responses += [calls.ask(put(b"mixed/later", b"1")), waiter.is_silent()]
        responses += [calls.ask(delete(b"mixed/deep/er")), waiter.end()]
        responses.append(calls.ask(delete(b"mixed/", b"mixed0")))
        return responses

    return Talk("keys of others", talk)


def lease_ends():
    """The holder's lease is revoked, and the next client gets the lock."""

    def talk(calls):
        responses = [calls.ask(grant(0x20)), calls.ask(lock(b"lease", 0x20))]
        waiter = calls.unary(LOCK, {"name": b"lease", "lease": 0x11})
        responses += [await_key(calls, b"lease/11"), calls.ask(revoke(0x20)), waiter.end()]
        responses.append(calls.ask(unlock(b"lease/11")))
        return responses

    return Talk("the holder's lease is revoked", talk)


def own_lease_ends():
    """A waiting client loses its lease before the holder unlocks."""

    def talk(calls):
        responses = [calls.ask(grant(0x21)), calls.ask(lock(b"lost", 0x10))]
        waiter = calls.unary(LOCK, {"name": b"lost", "lease": 0x21})
        responses += [await_key(calls, b"lost/21"), calls.ask(revoke(0x21)), waiter.is_silent()]
        responses += [calls.ask(unlock(b"lost/10")), waiter.end()]
        responses.append(calls.ask(get(b"lost/", b"lost0")))
        return responses

    return Talk("the waiter's lease is revoked", talk)


def twice_waiting():
    """Two calls with one lease wait for one key."""

    def talk(calls):
        responses = [calls.ask(lock(b"twice", 0x10))]
        first = calls.unary(LOCK, {"name": b"twice", "lease": 0x11})
        responses.append(await_key(calls, b"twice/11"))
        second = calls.unary(LOCK, {"name": b"twice", "lease": 0x11})
        responses += [second.is_silent(), calls.ask(unlock(b"twice/10")), first.end(), second.end()]
        responses.append(calls.ask(unlock(b"twice/11")))
        return responses

    return Talk("one lease waits twice", talk)


def gateway():
    """name bG9jaw== is "lock"; leases 16 and 17 are 10 and 11 in keys."""
    yield post("/lock/lock", '{"name":"bG9jaw==","lease":"16"}')
    yield post("/lock/lock", '{"name":"bG9jaw==","lease":16}')
    yield post("/lock/lock", '{"name":"bG9jaw==","lease":"999"}')
    yield post("/lock/lock", '{"name":"bG9jaw==","lease":"17"}', "Grpc-Timeout: 300m")
    yield post("/lock/unlock", '{"key":"bG9jay8xMA=="}')
    yield post("/lock/unlock", '{"key":"bG9jay8xMA=="}')
    yield post("/lock/unlock", "{}")
    yield post("/lock/lock", '{"name":"%%%"}')
    yield post("/lock/other", "{}")
    yield http_get("/v3/lock/lock")


def gateway_gives_up():
    """A gateway client that hangs up while it waits also leaves the queue."""

    def talk(calls):
        responses = [calls.ask(lock(b"hang", 0x10))]
        waiter = calls.gateway("/lock/lock", '{"name":"aGFuZw==","lease":17}')
        responses.append(await_key(calls, b"hang/11"))
        waiter.close()
        gone = calls.await_response(
            get(b"hang/11"), lambda response: not response["messages"][0].get("kvs")
        )
        return responses + [gone, calls.ask(unlock(b"hang/10"))]

    return Talk("one who waits over the gateway hangs up", talk)


def leases_of_its_own():
    """Locks without a lease. The keys are then random, so they are compacted away at the end."""
    yield lock(b"own", 0, loose={"messages[0].key": ANYTHING})
    yield post("/lock/lock", "", loose={"body.key": ANYTHING, "text": ANYTHING}, name="nothing")
    yield get(b"/", b"z", keys_only=True, count_only=True)
    yield delete(b"\0", b"\0")
    yield Talk("forget it all", forget)


def forget(calls):
    calls.ask(put(b"forgotten"))  # tombstones at the compacted revision itself stay, since 3.5
    revision = current_revision(calls.server)
    return calls.ask(compact(revision, physical=True))


STEPS = [
    *leases_of_its_own(),
    *simple(),
    turns(),
    *map(gives_up, ("cancel", "hangup", "deadline", "unlock")),
    foreign_keys(),
    lease_ends(),
    own_lease_ends(),
    twice_waiting(),
    *gateway(),
    gateway_gives_up(),
]
