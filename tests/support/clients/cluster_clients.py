"""Clients for tests that inject faults into a cluster. They record acknowledged writes, and fail if
a member lacks one."""

import base64
import contextlib
import http.client
import json
import random
import threading

from support.encoding import b64, key_value, revisions_of
from support.waiting import Wrong, wait_for

PREFIX = "k/"
WAIT_SECONDS = 2  # per response; then the client tries another member


class Ledger:
    """The acknowledged writes of all clients. Every key is written once."""

    def __init__(self):
        self._lock = threading.Lock()
        self._written = []
        self._asked = 0

    def next_key(self):
        with self._lock:
            self._asked += 1
            return f"{PREFIX}{self._asked:08d}"

    def acknowledge(self, key):
        with self._lock:
            self._written.append(key)

    def written(self):
        with self._lock:
            return list(self._written)

    def count(self):
        return len(self._written)

    def any_key(self, rng):
        """Returns a recent key, or None. Recent keys are the most likely to be missing."""
        with self._lock:
            recent = self._written[-20:]
        return rng.choice(recent) if recent else None


class Client(threading.Thread):
    """Uses a random member, and picks again when a request fails."""

    def __init__(self, members, ledger, seed):
        super().__init__(daemon=True)
        self.ledger = ledger
        self.rng = random.Random(seed)
        self.error = None
        self.must_stop = threading.Event()
        self.pause = 0  # seconds between requests
        self._members = members
        self._connection = None

    def run(self):
        try:
            while not self.must_stop.wait(self.pause):
                self.work()
        except Exception as error:  # Crowd.check() raises it in the main thread
            self.error = error

    def ask(self, path, request):
        """Returns the response, or None if the request failed."""
        try:
            if self._connection is None:
                self._connection = self.connect()
            self._connection.request("POST", f"/v3/{path}", json.dumps(request))
            response = self._connection.getresponse()
            body = response.read()
            if response.status == 200:
                return json.loads(body)
        except (OSError, http.client.HTTPException):
            pass
        self.leave()
        return None

    def connect(self):
        member = self.rng.choice(self._members)
        return http.client.HTTPConnection(member.host, member.port, timeout=WAIT_SECONDS)

    def leave(self):
        if self._connection is not None:
            self._connection.close()
            self._connection = None


class Writer(Client):
    def work(self):
        key = self.ledger.next_key()
        if self.ask("kv/put", key_value(key, key)):
            self.ledger.acknowledge(key)
        if self.rng.random() < 0.01:
            self.leave()


class Reader(Client):
    """Checks that a read on any member sees a write that was acknowledged before the read."""

    def work(self):
        key = self.ledger.any_key(self.rng)
        if key is None:
            return
        response = self.ask("kv/range", {"key": b64(key)})
        if response is not None and "kvs" not in response:
            raise Wrong(f"{key} was acknowledged, and a later read did not find it: {response}")
        if self.rng.random() < 0.2:
            self.leave()


class Watcher(Client):
    """Checks that each key's event arrives once and in order, also across reconnections."""

    def __init__(self, members, ledger, seed):
        super().__init__(members, ledger, seed)
        self.heard = {}
        self._revision = 0

    def work(self):
        connection = self.connect()
        with contextlib.closing(connection), contextlib.suppress(OSError,
                                                                 http.client.HTTPException):
            request = {"key": b64(PREFIX), "range_end": b64(PREFIX[:-1] + "0"),
                       "start_revision": self._revision + 1}
            connection.request("POST", "/v3/watch", json.dumps({"create_request": request}))
            response = connection.getresponse()
            # A machine that has not decided on its start yet responds in plain text.
            while response.status == 200 and not self.must_stop.is_set():
                line = response.readline()
                if not line:
                    return
                for event in json.loads(line).get("result", {}).get("events", []):
                    self._take(event["kv"])

    def _take(self, pair):
        key, revision = base64.b64decode(pair["key"]).decode(), int(pair["mod_revision"])
        if revision <= self._revision or key in self.heard:
            raise Wrong(f"heard of {key} at revision {revision} after {self._revision}")
        self._revision = revision
        self.heard[key] = revision


class Crowd:
    """Runs several watchers, writers and readers, and the clients in `others`."""

    def __init__(self, members, seed, pause=0, others=()):
        self.ledger = Ledger()
        self.watchers = [Watcher(members, self.ledger, seed + i) for i in range(2)]
        self._clients = [
            *self.watchers,
            *(Writer(members, self.ledger, seed + 10 + i) for i in range(3)),
            *(Reader(members, self.ledger, seed + 20 + i) for i in range(2)),
            *others,
        ]
        for client in self._clients:
            client.pause = client.pause or pause
            client.start()

    def check(self):
        for client in self._clients:
            if client.error:
                raise client.error

    def await_writes(self, count=50):
        """Waits until `count` more writes are acknowledged."""
        wanted = self.ledger.count() + count

        def are_there():
            self.check()
            return self.ledger.count() >= wanted
        wait_for("clients write", are_there, seconds=120)

    def finish(self, stored):
        """Stops the clients and checks their results. `stored()` returns the final keys."""
        for client in self._clients:
            if client not in self.watchers:
                client.must_stop.set()
                client.join()
        keys = stored()
        lost = set(self.ledger.written()) - keys.keys()
        if lost:
            raise Wrong(f"{len(lost)} acknowledged writes are lost: {sorted(lost)[:5]}")
        for watcher in self.watchers:
            wait_for("watchers have heard everything",
                     lambda watcher=watcher: watcher.error or len(watcher.heard) >= len(keys))
            watcher.must_stop.set()
        self.check()
        for watcher in self.watchers:
            if watcher.heard != keys:
                raise Wrong("a watcher has heard of other writes than those that are stored")
        return len(keys)


def stored_keys(member):
    response = member.ask("kv/range", {"key": b64(PREFIX), "range_end": b64(PREFIX[:-1] + "0"),
                                       "keys_only": True})
    return revisions_of(response)
