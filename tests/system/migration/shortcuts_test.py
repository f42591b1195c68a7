"""Quorate saves time in these places, and etcd does not. Each shortcut must be safe beside an etcd
that leads, and one that follows. The tests are here, unless an item says otherwise.

- An election begins as soon as the leader has exited. etcd ignores the candidate until its own
  timeout. The new leader adds the saved time to each lease.
- An election begins as soon as the leader is removed. A removed etcd confirms reads by itself if
  one voter remains, so that voter waits for the election timeout.
- An unreachable leader is replaced after the shortest timeout, in one round. etcd votes as in any
  election.
- Voters that all restart elect at once. An etcd does not report that it is starting, so all wait
  for the timeout.
- A leader with a broken link gives way. Beside etcd, it may stay (undialable_leader_test.py).
- A follower repeats the proposals that a leader has lost. An etcd leader gets each proposal once
  (waiting_beside_etcd_test.py).
- A follower does not acknowledge an append that only brings the commit index. etcd needs no such
  response. This shortcut has no test of its own beside etcd.
- A new member begins with a snapshot. An etcd gets it in its own format (mixed_cluster_test.py).
- A nested transaction that only reads needs no log entry. Either kind of leader confirms the read.
- A change of voters needs responses now, instead of five seconds of connection. An etcd leader does
  not check the change again.
- The leader checks a change of voters again. An etcd cannot be told a refusal, so its client times
  out. Its addition is refused only if the running voters would be no majority.
- Permissions are checked before a proposal. A denied transaction, delete or lease revoke stays out
  of the log, because an old etcd would apply it. During NOSPACE, that etcd still applies one that
  a change of users or roles overtakes.
- A restore raises the revision of Kubernetes unasked. The restored log is one entry longer than
  etcdutl's. A raised member that leads sends its state to the others, and otherwise stops
  (counters_test.py).

Runs the etcd in QUORATE_PEERS, which may have any version from 3.4 to 3.7.
"""

import tempfile

from real_etcd import ETCD, MINOR, check_same_history, insist, leader_among, let_lead
from support.cases.member_case import MemberCase, main
from support.clients.grpc_calls import Caller, Client, failure_of, learn_messages
from support.cluster import form, start_all
from support.waiting import WAIT_SECONDS, paused, wait_for

KEY = {"key": b"key"}
PATIENT = "--election-timeout=50000"
SOONER_SECONDS = 30
LEASE_SECONDS = 600


def setUpModule():
    with tempfile.TemporaryDirectory(prefix="quorate-messages-") as directory:
        learn_messages(directory)


def value_at(member):
    return insist(member, "KV/Range", KEY)["kvs"][0]["value"]


def voters_at(member):
    value_at(member)  # it has caught up
    return len(insist(member, "Cluster/MemberList")["members"])


class Shortcuts:
    """The tests that do not depend on the kind of the leader."""

    etcd_leads = False

    def node(self, name, *flags):
        member = self.member(name, "--bcrypt-cost=4", "--heartbeat-interval=100",
                             "--election-timeout=1000", *flags)
        member.client = Client(member)
        self.addCleanup(member.client.close)
        return member

    def start(self, names, *own_flags):
        """One etcd, and a Quorate for each letter. The first member that is returned leads."""
        self.etcd = self.node("etcd", "--strict-reconfig-check=false")
        self.etcd.use(ETCD)
        self.ours = [self.node(name, *own_flags) for name in names]
        members = [self.etcd, *self.ours] if self.etcd_leads else [*self.ours, self.etcd]
        start_all(form(members))
        for member in members:
            wait_for("the cluster has the version of etcd", lambda member=member: insist(
                member, "Maintenance/Status")["version"].startswith(f"3.{MINOR}."))
        let_lead(members[0], members)
        insist(members[0], "KV/Put", {**KEY, "value": b"old"})
        return members

    def add_absent_voter(self, asked, name):
        request = {"peerURLs": [self.member(name).peer_url]}
        return asked.client.begin("Cluster/MemberAdd", request)

    def remove(self, member, asked):
        asked.client.call("Cluster/MemberRemove", {"ID": member.id()})

    def test_a_crash_of_the_leader_loses_no_write_and_shortens_no_lease(self):
        leader, *others = members = self.start("ab")
        lease = {"ID": leader.client.call("Lease/LeaseGrant", {"TTL": LEASE_SECONDS})["ID"]}
        for member in members:
            renewed = next(member.client.stream("Lease/LeaseKeepAlive", lease))
            self.assertEqual(renewed["TTL"], LEASE_SECONDS)
        leader.client.call("KV/Put", {**KEY, "value": b"last"})
        leader.kill()
        self.assertEqual([value_at(member) for member in others], [b"last"] * 2)
        left = insist(leader_among(others), "Lease/LeaseTimeToLive", lease)["TTL"]
        self.assertGreater(left, LEASE_SECONDS - SOONER_SECONDS)
        leader.start()
        check_same_history(members)

    def test_an_unreachable_leader_confirms_no_stale_read(self):
        leader, *others = members = self.start("ab")
        with paused(leader.process):
            insist(leader_among(others), "KV/Put", {**KEY, "value": b"new"})
        self.assertEqual(value_at(leader), b"new")
        check_same_history(members)

    def test_a_restart_of_all_voters_loses_no_write(self):
        members = self.start("ab")
        for member in members:
            member.kill()
        start_all(members)
        self.assertEqual([value_at(member) for member in members], [b"old"] * 3)
        check_same_history(members)

    def test_the_removed_leader_of_two_voters_confirms_no_stale_read(self):
        # etcd exits a second after its removal. On a busy machine that may take longer.
        leader, successor = self.start("a", "--election-timeout=4000")
        self.remove(leader, asked=successor)
        insist(successor, "KV/Put", {**KEY, "value": b"new"})
        found = []
        failure_of(lambda: found.extend(
            leader.client.call("KV/Range", KEY, timeout=3, wait_for_ready=False)["kvs"]))
        self.assertNotIn(b"old", [pair["value"] for pair in found])

    def test_a_transaction_without_a_log_entry_reads_the_last_write(self):
        members = self.start("ab")
        request = {"success": [{"request_txn": {"success": [{"request_range": KEY}]}}]}
        for number in range(30):
            written = members[number % 3].client.call("KV/Put", KEY)["header"]["revision"]
            for member in self.ours:
                inner = member.client.call("KV/Txn", request)["responses"][0]["response_txn"]
                pair = inner["responses"][0]["response_range"]["kvs"][0]
                self.assertEqual(pair["mod_revision"], written)

    def test_a_change_of_voters_needs_no_pause_but_all_voters(self):
        members = self.start("ab")
        self.add_absent_voter(self.ours[1], "x").result()
        self.assertIn("unhealthy cluster",
                      failure_of(self.add_absent_voter(self.ours[1], "y").result)[1])
        self.assertEqual([voters_at(member) for member in members], [4] * 3)

    def test_no_member_applies_a_denied_request_during_nospace(self):
        members = self.start("a")
        anybody = Caller(self.ours[0].client)
        lease = anybody.call("Lease/LeaseGrant", TTL=LEASE_SECONDS)["ID"]
        created = anybody.put(b"key", lease=lease)
        anybody.put(b"own")
        anybody.add_user("app", ("READWRITE", b"own", b""))
        root = anybody.enable_auth()
        app = anybody.login("app")
        root.call("Maintenance/Alarm", action="ACTIVATE", memberID=1, alarm="NOSPACE")
        for method, request in (
                ("KV/DeleteRange", KEY), ("Lease/LeaseRevoke", {"ID": lease}),
                ("KV/Txn", {"success": [{"request_delete_range": KEY}]}), ("Lock/Unlock", KEY),
                ("Election/Resign", {"leader": {**KEY, "rev": created}})):
            self.assertEqual(app.refusal(method, **request), "permission denied", method)
        self.assertEqual(app.delete(b"own"), created + 2)
        root.call("Maintenance/Alarm", action="DEACTIVATE", memberID=1, alarm="NOSPACE")
        root.call("Auth/AuthDisable")
        check_same_history(members)


class EtcdLeads(Shortcuts, MemberCase):
    etcd_leads = True

    def check_early_election(self):
        ids = [member.id() for member in self.ours]
        wait_for("a Quorate leads", seconds=SOONER_SECONDS,
                 is_so=lambda: int(self.ours[0].status().get("leader", 0)) in ids)
        self.assertEqual([value_at(member) for member in self.ours], [b"old"] * 2)

    def test_its_crash_needs_no_election_timeout(self):
        self.start("ab", PATIENT)
        self.etcd.kill()
        self.check_early_election()

    def test_its_removal_needs_no_election_timeout_if_two_voters_remain(self):
        self.start("ab", PATIENT)
        self.remove(self.etcd, asked=self.ours[0])
        self.check_early_election()
        self.etcd.process.wait(WAIT_SECONDS)


class EtcdFollows(Shortcuts, MemberCase):
    def test_an_addition_through_etcd_needs_only_a_running_majority_afterwards(self):
        leader, _, etcd = self.start("ab")
        for name in "xy":
            self.add_absent_voter(etcd, name).result()
        third = self.add_absent_voter(etcd, "z")
        leader.await_line("rejected a membership change that could cause loss of quorum")
        third.cancel()
        self.assertEqual(voters_at(etcd), 5)

    def test_a_removal_through_etcd_keeps_the_quorum(self):
        leader, follower, etcd = self.start("ab")
        request = {"ID": leader.id()}
        follower.kill()
        removal = etcd.client.begin("Cluster/MemberRemove", request)
        leader.await_line("rejected a membership change that could cause loss of quorum")
        removal.cancel()
        self.assertEqual(voters_at(etcd), 3)


if __name__ == "__main__":
    main()
