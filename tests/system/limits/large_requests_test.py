"""Requests over so many keys that the server works on them in slices, and converts their responses
on another thread. Each response is whole and in order."""

import base64
import json

from support.cases.member_case import MemberCase, main
from support.encoding import b64

KEYS = [f"k/{n:05}" for n in range(12_288)]  # more than a watch gets in one turn
ALL = {"key": b64("k/"), "range_end": b64("k0")}
LEASE = 7


def value_of(key):
    return key[:-4:-1] * 20


def keys_of(rows):
    return [base64.b64decode(row["key"]).decode() for row in rows]


def nested(*operations):
    return {"request_txn": {"success": list(operations)}}


class LargeRequests(MemberCase):
    def setUp(self):
        super().setUp()
        self.server = self.single()
        self.server.ask("lease/grant", {"ID": LEASE, "TTL": 1000})
        puts = [{"request_put": {"key": b64(key), "value": b64(value_of(key)), "lease": LEASE}}
                for key in KEYS]
        groups = [nested(*puts[at:at + 64]) for at in range(0, len(puts), 64)]
        for at in range(0, len(groups), 64):
            filled = self.server.ask("kv/txn", {"success": groups[at:at + 64]})
        self.revision = int(filled["header"]["revision"])

    def open(self, method, path, body=None):
        connection = self.server.new_connection(60)
        self.addCleanup(connection.close)
        connection.request(method, path, body)
        return connection.getresponse()

    def watch(self, **fields):
        stream = self.open("POST", "/v3/watch", json.dumps({"create_request": {**ALL, **fields}}))
        self.assertTrue(json.loads(stream.readline())["result"]["created"])
        return stream

    def test_reads(self):
        by_value = sorted(KEYS, key=value_of)
        listed = self.server.ask("kv/range", {**ALL, "sort_target": "VALUE"})
        self.assertEqual(keys_of(listed["kvs"]), by_value)
        index = self.server.ask("maintenance/status", {})["raftIndex"]
        response = self.server.ask("kv/txn", {
            "compare": [{**ALL, "target": "VALUE", "result": "NOT_EQUAL", "value": b64("x")}],
            "success": [
                {"request_range": {**ALL, "sort_target": "VALUE", "sort_order": "ASCEND",
                                   "limit": 5000}},
                nested({"request_range": ALL})]})
        first, second = response["responses"]
        self.assertEqual(keys_of(first["response_range"]["kvs"]), by_value[:5000])
        self.assertTrue(first["response_range"]["more"])
        self.assertEqual(keys_of(second["response_txn"]["responses"][0]["response_range"]["kvs"]),
                         KEYS)
        self.assertEqual(self.server.ask("maintenance/status", {})["raftIndex"], index)
        attached = self.server.ask("lease/timetolive", {"ID": LEASE, "keys": True})["keys"]
        self.assertEqual(sorted(attached), sorted(map(b64, KEYS)))

    def test_a_range_delete_reaches_watchers_as_one_response_before_later_events(self):
        present = self.watch(prev_kv=True)
        deleted = self.server.ask("kv/deleterange", {**ALL, "prev_kv": True})
        self.assertEqual(keys_of(deleted["prev_kvs"]), KEYS)
        self.server.put("k/later")
        for stream in (present, self.watch(prev_kv=True, start_revision=self.revision + 1)):
            events = json.loads(stream.readline())["result"]["events"]
            self.assertEqual(keys_of(event["prev_kv"] for event in events), KEYS)
            later, = json.loads(stream.readline())["result"]["events"]
            self.assertEqual(keys_of([later["kv"]]), ["k/later"])

    def test_a_revoke_reaches_server_sent_events(self):
        stream = self.open("GET", "/kv/k/?watch")
        self.assertEqual(stream.readline(), b"event: ready\n")
        self.server.ask("lease/revoke", {"ID": LEASE})
        keys = []
        while len(keys) < len(KEYS):
            line = stream.readline()
            self.assertTrue(line)
            if line.startswith(b'data: {"key"'):
                keys.append(json.loads(line[len("data: "):])["key"])
        self.assertEqual(keys, KEYS)


if __name__ == "__main__":
    main()
