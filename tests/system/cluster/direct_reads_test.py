"""Connection threads serve short ranges themselves, with the results of the main thread."""

import itertools
import signal
import tempfile
from concurrent.futures import ThreadPoolExecutor

from support.cases.member_case import MemberCase, main
from support.clients.access_client import CHEAP_HASHES, enable_v3, token
from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.cluster import leader_of
from support.waiting import wait_for

THREADS = "--client-threads=2"
DIRECT = "quorate_server_direct_reads_total"
ALL = {"key": b"k", "range_end": b"l"}


class DirectReads(MemberCase):
    @classmethod
    def setUpClass(cls):
        directory = tempfile.TemporaryDirectory()
        cls.addClassCleanup(directory.cleanup)
        learn_messages(directory.name)

    def client(self, member):
        """A client on a connection thread. The main thread takes a connection if it has none."""
        def connect():
            before, client = member.metric(DIRECT), Client(member)
            self.addCleanup(client.close)
            client.call("KV/Range", {"key": b"none"})
            return member.metric(DIRECT) > before and client
        return wait_for("a connection thread has the client", connect)

    def await_direct(self, member, read):
        """A request that arrives in two parts goes to the main thread, so this may read again."""
        before = member.metric(DIRECT)
        return wait_for("a connection thread serves the read",
                        lambda: [found for found in [read()] if member.metric(DIRECT) > before])[0]

    def test_a_range_has_the_result_of_a_transaction_on_the_main_thread(self):
        member = self.single(THREADS, "--value-cache-bytes=1000")
        for turn, number in itertools.product(range(2), range(10)):
            member.put(f"k{number}", f"{turn}" * 200)
        member.stop()  # the rows are in the mapped file then
        member.start()
        member.put("k3", "in the cache")
        client = self.client(member)
        client.call("KV/DeleteRange", {"key": b"k5"})
        options = ({}, {"serializable": True}, {"revision": 8}, {"limit": 3}, {"limit": 9},
                   {"keys_only": True}, {"count_only": True}, {"sort_order": "DESCEND", "limit": 2})
        for keys, option in itertools.product(({"key": b"k3"}, {"key": b"k5"}, ALL), options):
            request = {**keys, **option}
            txn = client.call("KV/Txn", {"success": [{"request_range": request}]})
            expected = {**txn["responses"][0]["response_range"], "header": txn["header"]}
            found = self.await_direct(member, lambda r=request: client.call("KV/Range", r))
            self.assertEqual(found, expected, request)

    def test_a_connection_with_only_direct_reads_has_its_user(self):
        member = self.single(THREADS, CHEAP_HASHES)
        client = self.client(member)
        enable_v3(member)
        ann, root = ((("token", token(member, *login)),)
                     for login in (("ann", "pw"), ("root", "three")))
        self.await_direct(member, lambda: client.call("KV/Range", {"key": b"a"}, metadata=ann))
        self.assertIn({"name": b"ann@127.0.0.1", "connections": 1},
                      client.call("Inspect/Activity", {}, metadata=root)["open"])

    def test_the_main_thread_serves_long_sorted_and_wrong_ranges_and_each_counts_once(self):
        member = self.single(THREADS)
        member.put("k1", "v" * 300_000)
        member.ask("kv/compaction", {"revision": member.put("k2", "a")})
        client = self.client(member)
        method = 'grpc_method="Range"'
        counts = ([DIRECT], ["grpc_server_started_total", method],
                  ["grpc_server_handled_total", method, '"OK"'])
        direct, started, handled = (member.metric(*each) for each in counts)
        self.assertEqual(len(client.call("KV/Range", {"key": b"k1"})["kvs"][0]["value"]), 300_000)
        by_value = client.call("KV/Range", {**ALL, "sort_target": "VALUE", "limit": 1})
        self.assertEqual(by_value["kvs"][0]["key"], b"k2")
        self.assertNotIn("kvs", client.call("KV/Range", {"key": b"k" * 5000}))
        for request, words in (({"key": b"k2", "revision": 2}, "has been compacted"),
                               ({"key": b"k2", "revision": 4}, "is a future revision"),
                               ({}, "key is not provided")):
            self.assertIn(words, failure_of(lambda r=request: client.call("KV/Range", r))[1])
        self.assertEqual(member.metric(DIRECT), direct)
        for _ in range(10):
            client.call("KV/Range", {"key": b"k2"})
        self.assertEqual(member.metric(*counts[1]), started + 16)
        self.assertEqual(member.metric(*counts[2]), handled + 13)

    def test_a_read_sees_each_earlier_write_and_one_revision_while_the_history_is_compacted(self):
        members = self.cluster("abc", THREADS, "--value-cache-bytes=1000")
        leader = leader_of(members)
        writer = self.client(leader)
        written = [0]

        def write():
            for number in range(1, 301):
                puts = [{"request_put": {"key": key, "value": b"%d" % number}}
                        for key in (b"k1", b"k2")]
                revision = writer.call("KV/Txn", {"success": puts})["header"]["revision"]
                written[0] = number
                if number % 20 == 0:
                    writer.call("KV/Compact", {"revision": revision})

        def read(client):
            while not writing.done():
                least = written[0]
                found = client.call("KV/Range", ALL)
                values = {int(row["value"]) for row in found.get("kvs", [])} or {0}
                self.assertEqual(values, {found["header"]["revision"] - 1})
                self.assertGreaterEqual(min(values), least)

        clients = [self.client(member) for member in members]
        with ThreadPoolExecutor(4) as pool:
            writing = pool.submit(write)
            list(pool.map(read, clients))
            writing.result()

    def test_a_revoked_permission_counts_from_the_next_read(self):
        member = self.single(THREADS, CHEAP_HASHES)
        member.put("a1", "secret")
        client = self.client(member)
        enable_v3(member)

        def read(request, *login):
            return failure_of(lambda: client.call("KV/Range", request, metadata=login))

        ann = ("token", token(member, "ann", "pw"))
        self.assertIsNone(self.await_direct(member, lambda: read({"key": b"a1"}, ann)))
        self.assertEqual(read(ALL, ann)[0], "PERMISSION_DENIED")
        self.assertIn("user name is empty", read({"key": b"a1"})[1])
        self.assertIn("invalid auth token", read({"key": b"a1"}, ("token", "wrong.1"))[1])
        client.call("Auth/UserRevokeRole", {"name": "ann", "role": "app"},
                    metadata=[("token", token(member, "root", "three"))])
        for is_serializable in (False, True):
            refused = read({"key": b"a1", "serializable": is_serializable}, ann)
            self.assertEqual(refused[0], "PERMISSION_DENIED")

    def test_a_leader_without_its_followers_serves_no_linearizable_read(self):
        members = self.cluster("abc", THREADS)
        leader = leader_of(members)
        client = self.client(leader)
        for member in members:
            if member is not leader:
                member.kill()
        self.assertIsNotNone(failure_of(lambda: client.call("KV/Range", ALL, timeout=0.3)))
        client.call("KV/Range", {**ALL, "serializable": True})
        self.assertEqual(leader.stop(), -signal.SIGTERM)


if __name__ == "__main__":
    main()
