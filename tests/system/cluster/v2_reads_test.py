"""A v2 read sees every write that came before it, unless it has quorum=false."""

import contextlib

from support.cases.member_case import MemberCase, main
from support.clients.access_client import must, send
from support.clients.v2_client import ask, ask_on, begin, connect
from support.cluster import leader_of
from support.ctl import endpoints, run_ctl

ROUNDS = 100
READS = (("GET", "/v2/keys/a"), ("HEAD", "/v2/keys/a"), ("GET", "/v2/keys/"),
         ("GET", "/v2/auth/enable"), ("GET", "/v2/auth/users"), ("GET", "/v2/auth/roles"),
         ("GET", "/v2/auth/roles/app"))


class V2ReadsTest(MemberCase):
    def test_a_follower_sees_the_write_just_before(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        writer, *readers = (self.enterContext(contextlib.closing(connect(member)))
                            for member in sorted(members, key=lambda each: each is not leader))
        for number in range(ROUNDS):
            ask_on(writer, "PUT", "/a", value=number)
            for reader in readers:
                self.assertEqual(ask_on(reader, "GET", "/a")[1]["node"]["value"], str(number))

    def test_a_read_adds_no_entry(self):
        member = self.single()
        ask(member, "PUT", "/a", value="1")
        before = int(member.status()["raftIndex"])
        for _ in range(ROUNDS):
            ask(member, "GET", "/a")
        # The member may still add a few entries of its own after its start.
        self.assertLess(int(member.status()["raftIndex"]) - before, ROUNDS)

    def test_without_a_quorum_only_a_stale_read_succeeds(self):
        member, other = self.cluster("ab")
        ask(member, "PUT", "/a", value="1")
        must(member, "PUT", "/v2/auth/roles/app", {"role": "app"})
        other.kill()
        waiting = {read: self.enterContext(contextlib.closing(begin(member, *read)))
                   for read in (*READS, ("HEAD", "/v2/keys/a?quorum=true"))}
        for method, path in READS:
            self.assertEqual(send(member.port, method, f"{path}?quorum=false")[0], 200, path)
        for path in ("members", "machines", "stats/self", "keys/a?wait=true&waitIndex=1"):
            must(member, "GET", f"/v2/{path}")
        for command, output in (("get", "1\n"), ("ls", "/a\n")):
            words = ("--v2", endpoints(member), "--no-sync")
            refused = run_ctl(*words, "--total-timeout=1s", command, "/a")
            self.assertEqual((refused.returncode, refused.stdout), (4, ""))
            self.assertIn("--quorum=false", refused.stderr)
            unreached = run_ctl("--v2", endpoints(other), "--no-sync", command, "/a")
            self.assertNotIn("--quorum", unreached.stderr)
            stale = run_ctl(*words, "--timeout=60s", "--total-timeout=60s", command,
                            "--quorum=false", "/a")
            self.assertEqual(stale.stdout, output)
        for read, connection in waiting.items():
            response = connection.getresponse()
            self.assertEqual(response.status, 500, read)
            if read == ("GET", "/v2/keys/a"):
                self.assertIn(b"quorum=false", response.read())


if __name__ == "__main__":
    main()
