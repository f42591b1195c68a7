"""Clients that stay with one member and never retry. Each write has a key of its own, so the
versions of the keys show how often it was applied."""

import base64
import contextlib
import threading

from support.encoding import b64
from support.waiting import Wrong, paused, wait_for

PREFIX = "once/"


class Client(threading.Thread):
    """Repeats `work(member, name)` with a new name each time."""

    def __init__(self, member, work, name):
        super().__init__(daemon=True, name=name)
        self._member, self._work = member.another_connection(), work
        self.done, self.failures, self.goes_on = [], [], True
        self.start()

    def run(self):
        while self.goes_on:
            name = f"{self.name}/{self.count()}"
            try:
                self._work(self._member, name)
                self.done.append(name)
            except Exception as error:  # the main thread reports it
                self.failures.append(f"{name}: {error!r}")

    def count(self):
        return len(self.done) + len(self.failures)


def write(member, name):
    member.put(PREFIX + name, "v")


def write_much(member, name):
    """So large a proposal travels in a request of its own, not on the stream."""
    member.put(PREFIX + name, "v" * 40_000)


def read(member, _name):
    member.get("any")


def await_progress(clients):
    wanted = [client.count() + 3 for client in clients]
    wait_for("all clients get responses",
             lambda: all(client.count() >= n for client, n in zip(clients, wanted)))


@contextlib.contextmanager
def load(members, works, tag):
    """Runs a client for each kind of work at each member, from before the block until after it."""
    clients = [Client(member, work, f"{tag}/{member.name}/{work.__name__}{n}")
               for member in members for n, work in enumerate(works)]
    try:
        await_progress(clients)
        yield clients
        await_progress(clients)
    finally:
        for client in clients:
            client.goes_on = False
    for client in clients:
        client.join()


def frozen(member):
    return paused(member.process)


def await_successor(members, old_id):
    def is_there():
        leaders = {int(member.status().get("leader", 0)) for member in members}
        return len(leaders) == 1 and not leaders & {0, old_id}
    wait_for("the others have a new leader", is_there)


def check_no_failure(clients):
    failures = [failure for client in clients for failure in client.failures]
    if failures:
        raise Wrong(f"{len(failures)} requests failed: {failures[:5]}")


def check_applied_once(member, clients):
    everything = {"key": b64(PREFIX), "range_end": b64(PREFIX[:-1] + "0"), "keys_only": True}
    versions = {base64.b64decode(pair["key"]).decode()[len(PREFIX):]: int(pair["version"])
                for pair in member.ask("kv/range", everything)["kvs"]}
    if twice := [name for name, version in versions.items() if version != 1]:
        raise Wrong(f"applied more than once: {twice[:5]}")
    written = [name for client in clients if "/write" in client.name for name in client.done]
    if lost := [name for name in written if name not in versions]:
        raise Wrong(f"acknowledged, but not applied: {lost[:5]}")
