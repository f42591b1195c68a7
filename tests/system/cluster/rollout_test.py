"""/readyz?include=peers holds a rolling update until the cluster can lose the next member.
/readyz?replicas=N holds a scale-down until the surplus members are removed."""

import contextlib
import subprocess

from support.cases.member_case import MemberCase, main
from support.cluster import start_all
from support.cluster_member import change_members
from support.ports import free_port
from support.waiting import wait_for

PROBE = "/readyz?include=peers"


def probe(member):
    with contextlib.closing(member.new_connection()) as connection:
        connection.request("GET", PROBE)
        return connection.getresponse().read().decode()


def await_passing(*members):
    for member in members:
        wait_for(f"{member.name} passes", lambda: member.responds(PROBE))


class Rollout(MemberCase):
    def await_held(self, member, reason):
        def is_held():
            response = probe(member)
            self.assertNotEqual(response, "ok\n")
            return reason in response
        wait_for(f"{member.name} says: {reason}", is_held)
        member.await_line(reason)
        wait_for("the plain probe passes", lambda: member.responds("/readyz"))

    def test_a_member_that_nobody_can_dial_is_held(self):
        _, _, c = members = self.cluster("abc")
        await_passing(*members)
        c.stop()
        c.start(f"--listen-peer-urls=http://127.0.0.1:{free_port()}")
        self.await_held(c, "a cannot dial this member")
        c.stop()
        c.start()
        await_passing(c)

    def test_beside_a_dead_voter_an_update_is_held_but_clients_keep_a_member(self):
        a, b, c = members = self.cluster("abc")
        await_passing(*members)
        a.kill()
        await_passing(b, c)
        c.stop()
        c.start()
        self.await_held(c, "a is unreachable")
        for member in (b, c):
            member.stop()
        start_all([b, c])
        wait_for("one passes", lambda: any(member.responds(PROBE) for member in (b, c)))
        a.start()
        await_passing(*members)

    def test_a_sole_voter_passes_beside_a_learner_that_is_down(self):
        a = self.single()
        change_members(a, "add", {"peerURLs": [self.member("b").peer_url], "isLearner": True})
        await_passing(a)


class ScaleCheck(MemberCase):
    def check(self, member, replicas):
        """Runs the chart's hook."""
        return subprocess.run([self.program, "--version"], capture_output=True, text=True, env={
            "QUORATE_SCALE_CHECK_URL": member.url, "QUORATE_SCALE_CHECK_REPLICAS": str(replicas)},
            check=False)

    def await_refusal(self, member, replicas, words):
        def is_refused():
            done = self.check(member, replicas)
            return done.returncode == 1 and words in done.stderr
        wait_for(f"the check says: {words}", is_refused)

    def test_each_member_of_the_set_keeps_its_pod_until_it_is_removed(self):
        first, _, last = self.cluster(["db-0", "other-7", "db-10"])
        self.await_refusal(first, 10, "member remove` for db-10 first")
        self.await_refusal(first, "few", "must be a number")
        self.assertEqual(self.check(first, 11).returncode, 0)
        last_id = last.status()["header"]["member_id"]
        last.stop()
        self.await_refusal(first, 1, "member remove` for db-10 first")
        change_members(first, "remove", {"ID": last_id})
        self.assertEqual(self.check(first, 1).returncode, 0)

    def test_a_cluster_without_quorum_or_without_pods_blocks_no_repair(self):
        first, second = self.cluster(["db-0", "db-1"])
        second.kill()
        for member in (first, second):
            done = self.check(member, 1)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn(member.url, done.stdout)


if __name__ == "__main__":
    main()
