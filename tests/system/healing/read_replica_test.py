"""--read-replica: a learner that serves clients, stays a learner, and can take over."""

import contextlib
import json
import os
import signal

from auto_promote_test import MARK, add_learner
from joining import JoinCase, await_serving, ids_at, members_at, wipe
from support.cases.member_case import main
from support.clients import access_client, plain_client, v2_client
from support.clients.cluster_clients import Crowd, stored_keys
from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.cluster import QUICK, leader_of, start_all
from support.cluster_member import await_same_hash
from support.ctl import CTL, endpoints, run_ctl
from support.encoding import b64
from support.etcd import ETCD, needs_etcd, peer_program
from support.waiting import WAIT_SECONDS, Wrong, wait_for

REPLICA = "--read-replica"
REPAIR = "--auto-repair"
FORCE = "--force-new-cluster"
SERIALIZABLE = "/health?serializable=true"
ADVICE = "quoratectl member promote"


def run(member, *words, program=CTL):
    return run_ctl(endpoints(member), "--dial-timeout=30s", "--command-timeout=50s", *words,
                   program=program, timeout=2 * WAIT_SECONDS)


def await_roles(at, voters, learners, old_ids=()):
    """Waits until the members have these names and roles, and none has one of the old ids."""
    def is_so():
        with contextlib.suppress(Wrong):  # there is an election
            listed = members_at(at)
            found = sorted((each.get("name", ""), "isLearner" in each) for each in listed)
            return (found == sorted([(name, name in learners) for name in voters + learners])
                    and not any(int(each["ID"]) in old_ids for each in listed))
        return False
    wait_for(f"{voters} vote, and {learners} do not", is_so, seconds=3 * WAIT_SECONDS)


def await_no_leader(member):
    wait_for(f"{member.name} has no leader", lambda: "leader" not in member.status())


def await_end(member):
    wait_for(f"{member.name} ends", lambda: member.process.poll() is not None)


def corrupt_wal(member):
    member.stop()
    with open(os.path.join(member.directory, "member", "wal", "00000001.wal"), "r+b") as log:
        log.seek(600)
        log.write(b"damaged by the test")


class ReplicaCase(JoinCase):
    def replica(self, name, *flags, at):
        return self.joiner(name, REPLICA, *flags, at=at).start()

    def client_of(self, member):
        learn_messages(self.directory)
        client = Client(member)
        self.addCleanup(client.close)
        return client

    def output(self, member, *words, program=CTL):
        done = run(member, *words, program=program)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def check_calls(self, voter, replica):
        """Makes each kind of call that needs the leader."""
        client = self.client_of(replica)
        watch = client.stream("Watch/Watch", {"create_request": {"key": b"k"}})
        next(watch)
        for number in range(20):
            voter.put("k", str(number))
            self.assertEqual(replica.get("k"), str(number))
        self.assertIn("events", next(watch))
        watch.cancel()
        replica.put("k", "forwarded")
        self.assertEqual(voter.get("k"), "forwarded")
        read = replica.ask("kv/txn", {"success": [{"request_range": {"key": b64("k")}}]})
        self.assertEqual(read["responses"][0]["response_range"]["count"], "1")
        lease = {"ID": replica.ask("lease/grant", {"TTL": 600})["ID"]}
        self.assertEqual(replica.ask("lease/keepalive", lease)["result"]["TTL"], "600")
        self.assertEqual(replica.ask("lease/timetolive", lease)["grantedTTL"], "600")
        self.output(replica, "lock", "name", "true")


class Serving(ReplicaCase):
    def test_a_replica_serves_every_kind_of_client(self):
        voter = self.single("--bcrypt-cost=4")
        replica = self.replica("r", "--bcrypt-cost=4", at=[voter])
        self.assertTrue(replica.responds("/readyz"))
        self.check_calls(voter, replica)
        plain_client.put(replica, "/kv/plain", b"text")
        self.assertEqual(plain_client.request(replica, "GET", "/kv/plain").body, b"text")
        v2_client.ask(replica, "PUT", "/old", value="two")
        self.assertEqual(v2_client.ask(replica, "GET", "/old", quorum="true")["node"]["value"],
                         "two")
        report = json.loads(self.output(replica, "status", "-w", "json"))
        self.assertEqual(report["findings"], [])
        self.assertEqual([each["role"] for each in report["members"]], ["leader", "read replica"])

        access_client.enable_v3(voter)
        for program in filter(None, (CTL, peer_program("etcdctl"))):
            self.output(replica, "--user=ann:pw", "put", "a", "mine", program=program)
            self.assertEqual(self.output(replica, "--user=ann:pw", "get", "a", program=program),
                             "a\nmine\n")
            self.assertIn("permission denied",
                          run(replica, "--user=ann:pw", "get", "k", program=program).stderr)

    @needs_etcd
    def test_a_leader_of_etcd_takes_the_calls_of_a_replica(self):
        voter = self.member("a")
        voter.use(ETCD)
        voter.forms([voter])
        voter.start()
        replica = self.replica("r", at=[voter])
        self.check_calls(voter, replica)
        # etcd counts the replica, so the replica must refuse the same entry.
        second = {"peerURLs": [self.member("second").peer_url], "isLearner": True}
        with self.assertRaisesRegex(Wrong, "too many learner"):
            replica.ask("cluster/member/add", second)

    def test_the_clients_of_a_replica_miss_nothing_when_the_leader_dies(self):
        voters = self.cluster("abc")
        replica = self.replica("r", at=voters)
        crowd = Crowd([replica], seed=1, pause=0.01)
        crowd.await_writes()
        leader_of(voters).kill()
        crowd.await_writes()
        crowd.finish(lambda: stored_keys(replica))

    def test_a_replica_that_is_cut_off_says_so_and_recovers(self):
        voter = self.single()
        replica = self.replica("r", at=[voter])
        replica.put("k", "old")
        client = self.client_of(replica)
        watch = client.stream("Watch/Watch", {"create_request": {"key": b"k"}},
                              metadata=[("hasleader", "true")])
        next(watch)
        voter.process.send_signal(signal.SIGSTOP)
        self.assertEqual(failure_of(lambda: list(watch)), ("UNAVAILABLE", "etcdserver: no leader"))
        self.assertFalse(replica.responds("/health"))
        self.assertEqual(plain_client.metric(replica, "etcd_server_has_leader"), 0)
        self.assertIsNotNone(failure_of(lambda: client.call("KV/Range", {"key": b"k"}, timeout=1)))
        self.assertIn("kvs", client.call("KV/Range", {"key": b"k", "serializable": True}))
        voter.process.send_signal(signal.SIGCONT)
        replica.await_ready()
        self.assertEqual(replica.get("k"), "old")

    def test_a_replica_that_restarts_without_a_leader_fails_the_serializable_check(self):
        voter = self.single()
        replica = self.replica("r", at=[voter])
        voter.kill()
        self.assertTrue(replica.responds(SERIALIZABLE))
        replica.stop()
        replica.spawn()
        wait_for("the replica has loaded its data", lambda: replica.responds("/metrics"))
        self.assertEqual((replica.responds(SERIALIZABLE), replica.responds("/livez")),
                         (False, True))
        voter.start()
        self.assertTrue(replica.await_ready().responds(SERIALIZABLE))


class Staying(ReplicaCase):
    def test_only_an_operator_promotes_a_replica(self):
        first = self.single()
        marked = self.joiner("r", REPLICA, at=[first])
        add_learner(first, marked, MARK)
        marked.start()
        joined = self.replica("s", at=[first])
        # A plain learner gives its advice long after a marked one would have got its vote.
        witness = self.joiner("w", at=[first])
        add_learner(first, witness, {})
        witness.spawn()
        witness.await_line(ADVICE)
        await_roles(first, "a", "rsw")
        self.assertNotIn(ADVICE, marked.log() + joined.log())
        self.assertIn("too many learner",
                      run(first, "member", "add", "x", "--learner",
                          f"--peer-urls={self.member('x').peer_url}").stderr)

        self.assertIn("is a read replica", run(first, "member", "replace", "r", "r").stderr)
        self.output(joined, "member", "promote", f"{marked.id():x}")
        await_roles(first, "ar", "sw")
        marked.await_line("this member votes, although it has --read-replica")

    def test_members_come_back_in_their_roles_beside_a_replica(self):
        a, b, c = voters = self.cluster("abc", REPAIR)
        replica = self.replica("r", REPAIR, at=voters)
        replica.put("colour", "green")
        c.flags = [flag for flag in c.flags if not flag.startswith("--initial-cluster=")]
        c.flags.append(f"--join={replica.url}")
        for member, harm in ((replica, wipe), (c, wipe), (replica, corrupt_wal), (b, corrupt_wal)):
            old = ids_at(a)[member.name]
            harm(member)
            member.spawn()
            await_roles(a, "abc", "r", old_ids=[old])
            await_serving(member)
            self.assertEqual(member.get("colour"), "green")
        views = a.ask("inspect/overview", {})["members"]
        self.assertEqual([view["name"] for view in views if view.get("read_replica")], ["r"])

    def test_a_voter_is_replaced_through_a_replica(self):
        first = self.single()
        replica = self.replica("r", at=[first])
        self.joiner("b", at=[replica]).spawn()
        self.output(replica, "member", "replace", "a", "b")
        await_roles(replica, "b", "r")

    def test_a_replica_founds_no_cluster(self):
        lone = self.member("r", REPLICA)
        lone.forms([lone])
        self.assertIn("--read-replica cannot bootstrap a cluster", self.refusal(lone))
        initial_member = self.joiner("s", REPLICA, "--bootstrap-expect=1", at=[lone])
        self.refusal(initial_member)
        self.assertIn("--read-replica forbids that", initial_member.log())


class Takeover(ReplicaCase):
    def first_site(self):
        site = [self.member(name) for name in "abc"]
        urls = ",".join(member.url for member in site)
        for member in site:
            member.flags += [f"--join={urls}", "--bootstrap-expect=3"]
        start_all(site)
        await_roles(site[0], "abc", "")
        return site

    def test_a_standby_takes_over_and_the_first_site_joins_it(self):
        site = self.first_site()
        other = self.replica("t", at=site)
        standby = self.replica("s", at=[*site, other])
        lease = {"ID": site[0].ask("lease/grant", {"TTL": 600})["ID"]}
        standby.put("colour", "green")
        standby.stop()
        self.assertIn("--force-new-cluster is refused", self.refusal(standby, FORCE))
        site[0].put("late", "never reaches the standby")
        for member in site:
            member.kill()
        await_no_leader(other)
        self.assertIn("one read replica with " + FORCE, run(other, "status", "-w=json").stdout)

        standby.start(FORCE)
        self.assertEqual((standby.get("colour"), standby.get("late")), ("green", None))
        self.assertEqual(standby.ask("lease/timetolive", lease)["grantedTTL"], "600")
        standby.put("colour", "blue")
        await_end(other)
        standby.stop()
        standby.flags = [*QUICK, f"--join={standby.url}"]
        standby.start()

        # With their disks, the old members learn of their removal before they serve.
        for member in site[:2]:
            open(member.log_file, "wb").close()
            member.spawn()
            await_end(member)
            self.assertIn("permanently removed", member.log())
            self.assertNotIn("ready to serve", member.log())
            wipe(member)
            member.spawn(f"--join={standby.url}")
        await_roles(standby, "abs", "")
        await_serving(*site[:2])
        self.assertEqual(site[0].get("colour"), "blue")
        await_same_hash([standby, *site[:2]])

    def test_a_standby_keeps_the_data_if_the_only_voter_returns_empty(self):
        voter = self.single()
        voter.put("colour", "green")
        standby = self.replica("s", at=[voter])
        voter.kill()
        wipe(voter)
        voter.start()
        report = json.loads(run(voter, f"--endpoints={standby.url}", "status", "-w=json").stdout)
        [finding] = report["findings"]
        self.assertIn(standby.url, finding["problem"])
        self.assertIn("the cluster above may have started empty", finding["advice"])
        self.assertIn(FORCE, finding["advice"])
        voter.stop()
        standby.stop()
        self.assertEqual(standby.start(FORCE).get("colour"), "green")

    def test_a_standby_gives_way_to_a_first_site_that_was_only_cut_off(self):
        first = self.single()
        second = self.joiner("b", at=[first]).start()
        await_roles(first, "ab", "")
        standby = self.replica("s", at=[first, second])
        for member in (first, second):
            member.process.send_signal(signal.SIGSTOP)
        standby.stop()
        standby.start(FORCE)
        standby.put("colour", "blue")
        for member in (first, second):
            member.process.send_signal(signal.SIGCONT)
        await_end(standby)
        self.assertIn("this member would cause a split brain", standby.log())
        self.assertIsNone(first.await_ready().get("colour"))


if __name__ == "__main__":
    main(side_by_side=True)
