"""A load that adds much history, and almost no live data."""

import functools
import random

from support.clients.frames import bytes_field, number_field

# The size of a value, and how many such values a round updates. SQLite packs many of the first
# into a page, and spreads the last over several pages.
UPDATES = {8: 60, 300: 30, 1900: 20, 5000: 12, 70_000: 5}
ROUND_BYTES = sum(size * count for size, count in UPDATES.items())
UNIQUE_KEYS = 16  # of each kind, in a session
LIVE_SESSIONS = 8  # a session has a lease, unique keys and a lock
LONG_TTL = 86400
LOCK_LEASE = 1 << 40  # the other leases have the number of their session


@functools.lru_cache(maxsize=32)
def _around_key(key_bytes, value, lease):
    key = b"\xff" * key_bytes
    request = bytes_field(1, key) + bytes_field(2, value) + number_field(3, lease)
    before, _, after = bytes_field(2, bytes_field(2, request)).partition(key)
    return before, after


def _puts(keys, value, lease=0):
    """The encoded operations of a TxnRequest, for keys of one length. The protobuf library would
    take more CPU time than the server."""
    before, after = _around_key(len(keys[0]), value, lease)
    return [part for key in keys for part in (before, key, after)]


def _delete_folder(name):
    request = bytes_field(1, name + b"/") + bytes_field(2, name + b"0")
    return [bytes_field(2, bytes_field(3, request))]


def _unique_keys(folder):
    return [b"%s/%02d" % (folder, each) for each in range(UNIQUE_KEYS)]


class Load:
    def __init__(self, client, live_bytes, seed):
        self.rounds = 0
        self._client = client
        self._random = random.Random(seed)
        self._values = {size: self._random.randbytes(size) for size in UPDATES}
        self._keys_per_update = max(2, live_bytes // ROUND_BYTES)
        # A session's small requests would take most of the time of a run with a large quota.
        self._rounds_per_session = 1 + live_bytes // 50_000_000
        client.call("Lease/LeaseGrant", {"ID": LOCK_LEASE, "TTL": LONG_TTL})

    def write_round(self):
        """Writes a little more than ROUND_BYTES."""
        self.rounds += 1
        self._update_values()
        if self.rounds % self._rounds_per_session == 0:
            self._replace_session(self.rounds // self._rounds_per_session)

    def lock_and_unlock(self, lease=LOCK_LEASE):
        request = bytes_field(1, b"/lock") + number_field(2, lease)
        self._client.call_with_bytes("Lock/Lock", request)
        self._client.call_with_bytes("Lock/Unlock", bytes_field(1, b"/lock/%x" % lease))

    def put(self):
        self._client.call_with_bytes("KV/Put", bytes_field(1, b"/put"))

    def _update_values(self):
        operations = []
        for size, count in UPDATES.items():
            numbers = self._random.sample(range(count * self._keys_per_update), count)
            keys = [b"/values/%08d/%d" % (number, size) for number in numbers]
            operations += _puts(keys, self._values[size])
        self._transact(operations)

    def _replace_session(self, now):
        old = now - LIVE_SESSIONS
        self._client.call_with_bytes("Lease/LeaseGrant",
                                     number_field(1, LONG_TTL) + number_field(2, now))
        self._transact([
            *_puts(_unique_keys(b"/events/%08d" % now), self._values[300], lease=now),
            *_puts(_unique_keys(b"/jobs/%08d" % now), self._values[8]),
            *_delete_folder(b"/jobs/%08d" % old),
            # Contenders that give up leave the same deleted keys as released locks.
            *_puts(_unique_keys(b"/lock/%08d" % now), b"", lease=now),
            # These stay, so rows of every age lie between the compacted ones.
            *_puts([b"/kept/%08d" % now], b"")])
        self._transact(_delete_folder(b"/lock"))
        self.lock_and_unlock(now)
        if old > 0:
            self._client.call_with_bytes("Lease/LeaseRevoke", number_field(1, old))

    def _transact(self, operations):
        self._client.call_with_bytes("KV/Txn", b"".join(operations))
