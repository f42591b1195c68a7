"""Whatever makes a member exit, each open call gets a response first."""

import contextlib
import http.client
import json
import signal

from support.cases.member_case import MemberCase, main
from support.cluster import leader_of, start_all
from support.encoding import b64, key_value
from support.ports import free_port
from support.waiting import WAIT_SECONDS, Wrong, wait_for


class ExitTest(MemberCase):
    def send(self, member, method, path, body=None):
        """Returns the connection, without waiting for the response."""
        connection = self.enterContext(contextlib.closing(member.new_connection()))
        connection.request(method, path, body and json.dumps(body))
        return connection

    def open_watches(self, member):
        watch = {"create_request": {"key": b64("quiet")}}
        return [self.send(member, "POST", "/v3/watch", watch).getresponse(),
                self.send(member, "GET", "/kv/quiet?watch").getresponse()]

    def open_calls(self, member):
        """Opens watches and a wait for a lock. Returns a function that checks their ends."""
        member.put("held/1", "x")
        member.ask("lease/grant", {"ID": 16, "TTL": 600})
        lock = self.send(member, "POST", "/v3/lock/lock", {"name": b64("held"), "lease": 16})
        wait_for("the lock waits", lambda: member.get("held/10") is not None)
        watches = self.open_watches(member)
        return lambda: self.assert_stopped(*watches, lock.getresponse())

    def assert_stopped(self, *responses):
        for response in responses:
            self.assertRegex(response.read().decode(), "server stopped|this member is stopping")

    def assert_exit(self, member, status, words):
        self.assertEqual(member.process.wait(WAIT_SECONDS), status, member.log_tail())
        self.assertIn(words, member.log())

    def test_members_remove_themselves(self):
        members = self.cluster("abcd")
        for role in ("follower", "follower", "leader"):
            leader = leader_of(members)
            member = next(each for each in members if (each is leader) == (role == "leader"))
            members.remove(member)
            check_ends, own = self.open_calls(member), member.id()

            def remove():
                try:
                    return member.ask("cluster/member/remove", {"ID": own})
                except Wrong as refusal:  # a busy machine may delay the roll call
                    self.assertRegex(str(refusal), "unhealthy cluster|timed out")
                    return None

            left = wait_for(f"a {role} removes itself", remove)["members"]
            self.assertCountEqual([each["name"] for each in left], [each.name for each in members])
            check_ends()
            self.assert_exit(member, 0, "permanently removed")
            leader_of(members)
            wait_for("a leader", lambda: members[0].responds("/health"))
            members[0].ask("lease/revoke", {"ID": 16})

    def test_the_replica_halts(self):
        """A cluster of one hears the leader of a larger cluster with the same ids."""
        member = self.single()
        check_ends, header = self.open_calls(member), member.status()["header"]
        own = member.id()
        to = bytes(own >> shift & 127 | (128 if shift < 63 else 0) for shift in range(0, 64, 7))
        heartbeat = b"\x08\x08\x10" + to + b"\x18\x07\x20\x63"  # from member 7, in term 99
        peer = http.client.HTTPConnection(member.host, member.peer_port, timeout=WAIT_SECONDS)
        self.enterContext(contextlib.closing(peer)).request("POST", "/raft", heartbeat, {
            "X-Server-Version": "3.7.0", "X-Etcd-Cluster-ID": f"{int(header['cluster_id']):x}"})
        check_ends()
        self.assert_exit(member, 1, "this member is a cluster by itself")

    def test_a_forced_member_finds_the_majority(self):
        a, b, c = self.cluster("abc")
        for member in (a, b, c):
            member.kill()
        c.flags = [flag for flag in c.flags if not flag.startswith("--initial-cluster=")]
        # At another peer port, so that it cannot tell the others that they were removed.
        c.start("--force-new-cluster", f"--join={a.url},{b.url}",
                f"--listen-peer-urls=http://127.0.0.1:{free_port()}")
        check_ends = self.open_calls(c)
        start_all([a, b])
        check_ends()
        self.assert_exit(c, 1, "split brain")

    def test_a_write_finds_the_backend_corrupt(self):
        member = self.single()
        member.stop()
        member.sqlite("PRAGMA wal_checkpoint(TRUNCATE)")
        with open(member.backend, "r+b") as file:  # its free pages now lie outside the file
            file.seek(32)
            file.write((1 << 20).to_bytes(4, "big") + (1).to_bytes(4, "big"))
        member.start_corrupt()
        watches = self.open_watches(member)
        self.send(member, "POST", "/v3/kv/put", key_value("long", "v" * 65536))
        self.assert_stopped(*watches)
        self.assert_exit(member, -signal.SIGABRT, "writing the backend failed")

    def test_a_second_signal(self):
        member, other = self.cluster("ab", "--election-timeout=2000")
        other.kill()
        before = member.metric("grpc_server_started_total", '"Put"') or 0
        put = self.send(member, "POST", "/v3/kv/put", {"key": b64("k")})
        wait_for("the put waits",
                 lambda: (member.metric("grpc_server_started_total", '"Put"') or 0) > before)
        member.process.terminate()
        member.await_line("received signal")
        member.process.send_signal(signal.SIGINT)
        self.assert_stopped(put.getresponse())
        self.assertIn(member.process.wait(WAIT_SECONDS), (-signal.SIGINT, -signal.SIGTERM))


if __name__ == "__main__":
    main()
