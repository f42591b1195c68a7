"""Debian's python3-etcd, which speaks v2: keys, watches, locks, elections, users."""

import sys
import threading

from client_test import CLIENT_SECONDS, ClientTest, main, require_module

etcd = require_module("etcd")
etcd_auth = require_module("etcd.auth")


class PythonEtcdTest(ClientTest):
    def setUp(self):
        self.client = self.connect()

    def connect(self, **options):
        return etcd.Client("127.0.0.1", self.server.client_port, read_timeout=CLIENT_SECONDS,
                           allow_reconnect=False, **options)

    def key(self, name=""):
        return f"/{self.prefix}{name}".rstrip("/")

    def meanwhile(self, work):
        """Runs `work` in a thread. Returns a function that waits for the result."""
        results = []
        thread = threading.Thread(target=lambda: results.append(work()), daemon=True)
        thread.start()

        def result():
            thread.join(CLIENT_SECONDS)
            return results[0]

        return result


class Keys(PythonEtcdTest):
    def test_write_and_read(self):
        written = self.client.write(self.key(), "ü <1>")
        self.assertEqual((written.action, written.newKey), ("set", True))
        read = self.client.read(self.key())
        self.assertEqual((read.value, read.modifiedIndex), ("ü <1>", written.modifiedIndex))
        self.assertEqual(read.etcd_index, self.client.read("/").etcd_index)

    def test_directories(self):
        for name in ("b", "a", "d/x"):
            self.client.write(self.key(name), name)
        found = self.client.read(self.key(), recursive=True, sorted=True)
        self.assertEqual([leaf.value for leaf in found.leaves], ["a", "b", "d/x"])
        with self.assertRaises(etcd.EtcdNotFile):
            self.client.delete(self.key())
        self.client.delete(self.key(), recursive=True)
        with self.assertRaises(etcd.EtcdKeyNotFound):
            self.client.read(self.key("a"))

    def test_in_order(self):
        for value in "abc":
            self.client.write(self.key(), value, append=True)
        found = self.client.read(self.key(), sorted=True)
        self.assertEqual([child.value for child in found.children], list("abc"))

    def test_compare_and_swap(self):
        self.client.write(self.key(), "1", prevExist=False)
        with self.assertRaises(etcd.EtcdAlreadyExist):
            self.client.write(self.key(), "2", prevExist=False)
        with self.assertRaises(etcd.EtcdCompareFailed):
            self.client.test_and_set(self.key(), "2", "0")
        self.assertEqual(self.client.test_and_set(self.key(), "2", "1").value, "2")
        with self.assertRaises(etcd.EtcdCompareFailed):
            self.client.delete(self.key(), prevValue="1")
        self.assertEqual(self.client.pop(self.key()).value, "2")

    def test_ttl(self):
        self.client.write(self.key("kept"), "x", ttl=5)
        self.client.refresh(self.key("kept"), ttl=1000)
        short = self.client.write(self.key("short"), "x", ttl=5)
        ended = self.client.watch(self.key("short"), index=short.modifiedIndex + 1)
        self.assertEqual((ended.action, ended._prev_node.value), ("expire", "x"))
        self.assertGreater(self.client.read(self.key("kept")).ttl, 900)


class Watches(PythonEtcdTest):
    def test_wait_for_a_change(self):
        begun = self.client.write(self.key(), "1").modifiedIndex
        change = self.meanwhile(lambda: self.client.watch(self.key(), index=begun + 1))
        self.client.write(self.key(), "2")
        self.assertEqual(change().value, "2")

    def test_all_changes_below(self):
        index = self.client.write(self.key("x"), "0").modifiedIndex + 1
        changes = self.client.eternal_watch(self.key(), index=index, recursive=True)
        for name in "abc":
            self.client.write(self.key(name), name)
        self.assertEqual([next(changes).value for _ in range(3)], list("abc"))

    def test_history_that_is_gone(self):
        for _ in range(1001):
            self.client.write(self.key(), "x")
        with self.assertRaises(etcd.EtcdEventIndexCleared):
            self.client.watch(self.key(), index=1)


class Locks(PythonEtcdTest):
    def test_clients_get_a_lock_in_turn(self):
        name = self.prefix.replace("/", "-")
        first, second = etcd.Lock(self.client, name), etcd.Lock(self.connect(), name)
        self.assertTrue(first.acquire(blocking=True, lock_ttl=60))
        self.assertFalse(second.acquire(blocking=False))
        got = self.meanwhile(lambda: second.acquire(blocking=True, lock_ttl=60))
        first.release()
        self.assertTrue(got())
        self.assertTrue(second.is_acquired)
        second.release()

    def test_election(self):
        """As in Patroni: the client that creates the key is the leader and must renew the key."""
        self.client.write(self.key("leader"), "a", ttl=600, prevExist=False)
        with self.assertRaises(etcd.EtcdAlreadyExist):
            self.client.write(self.key("leader"), "b", ttl=1, prevExist=False)
        renewed = self.client.write(self.key("leader"), "a", ttl=1, prevValue="a")
        ended = self.client.watch(self.key("leader"), index=renewed.modifiedIndex + 1)
        self.assertEqual(ended.action, "expire")
        self.client.write(self.key("leader"), "b", ttl=30, prevExist=False)
        with self.assertRaises(etcd.EtcdCompareFailed):
            self.client.write(self.key("leader"), "a", ttl=30, prevValue="a")


class Cluster(PythonEtcdTest):
    def test_members(self):
        [member] = self.client.members.values()
        self.assertEqual(member["id"], f"{self.server.member_id:x}")
        self.assertEqual(self.client.leader["name"], "conformance")
        self.assertEqual(self.client.machines, [f"http://127.0.0.1:{self.server.client_port}"])
        self.assertEqual(self.client.stats["state"], "StateLeader")
        self.assertGreaterEqual(self.client.store_stats["setsSuccess"], 1)

    def test_users(self):
        role = etcd_auth.EtcdRole(self.client, "reader")
        role.grant("/public/*", "R")
        role.write()
        for name, roles in (("root", ["root"]), ("ann", ["reader"])):
            user = etcd_auth.EtcdUser(self.client, name)
            user.password = "secret"
            user.roles = roles
            user.write()
        self.client.write("/public/x", "1")
        root = self.connect(username="root", password="secret")
        root.api_execute("/v2/auth/enable", root._MPUT)
        try:
            ann = self.connect(username="ann", password="secret")
            self.assertEqual(ann.read("/public/x").value, "1")
            with self.assertRaises(etcd.EtcdInsufficientPermissions):
                ann.write("/public/x", "2")
        finally:
            root.api_execute("/v2/auth/enable", root._MDELETE)


if __name__ == "__main__":
    sys.exit(main(flags=["--enable-v2=true"]))
