"""Unusual requests in a cluster of etcd and Quorate: each kind applies the other's entries as its
own, and neither proposes an entry that stops the other.

Runs the etcd in QUORATE_PEERS, which may have any version from 3.4 to 3.7.
"""

import contextlib
import http.client
import json
import tempfile
import urllib.request

from real_etcd import ETCD, FLAGS, HAS_V2, MINOR, check_same_history, insist, let_lead
from support.cases.member_case import main, stop
from support.cases.snapshot_case import SnapshotCase
from support.clients.cluster_clients import Client as Thread, Ledger
from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.clients.v2_client import ask, ask_on, connect
from support.cluster import start_all
from support.cluster_member import change_members
from support.waiting import wait_for


def setUpModule():
    with tempfile.TemporaryDirectory(prefix="quorate-messages-") as directory:
        learn_messages(directory)


def field(number, content):
    """The bytes of a string or a message, which is shorter than 128 bytes."""
    return bytes([number << 3 | 2, len(content)]) + content


def cluster_version(member):
    with urllib.request.urlopen(f"{member.url}/version") as response:
        return json.load(response)["etcdcluster"]


def print_crash(member):
    """Tells why an etcd has ended, which a timeout does not."""
    for line in member.log().splitlines() if member.process else []:
        if line.startswith(("panic:", '{"level":"panic"', '{"level":"fatal"')):
            print(member.name, line[:2000])


class V2Client(Thread):
    """Sends requests of v2 that go through the log. Without `writes` they leave no key."""

    writes = True

    def work(self):
        with contextlib.closing(self.connect()) as connection, contextlib.suppress(
                OSError, http.client.HTTPException):
            if self.writes:
                ask_on(connection, "PUT", "/key", value="v", prevExist="false")
            if ask_on(connection, "DELETE", "/key")[0] in (200, 404):
                self.ledger.acknowledge("/key")


class Entries(SnapshotCase):
    def node(self, name, program, *flags):
        member = self.member(name, *FLAGS, "--heartbeat-interval=100", "--election-timeout=1000",
                             *flags)
        member.use(program)
        member.client = Client(member)
        self.addCleanup(member.client.close)
        self.addCleanup(print_crash, member)
        return member

    def await_version(self, members, minor=MINOR):
        wait_for(f"the cluster version is 3.{minor}",
                 lambda: all(cluster_version(each) == f"3.{minor}.0" for each in members))

    def pair(self, *flags, own_flags=()):
        """An etcd that leads, and a quorate."""
        self.both = [self.node("etcd", ETCD, *flags),
                     self.node("ours", self.program, *flags, *own_flags)]
        self.etcd, self.ours = self.both
        for member in self.both:
            member.forms(self.both)
        start_all(self.both)
        self.await_version(self.both)
        let_lead(self.etcd, self.both)

    def enable_auth(self):
        call = self.ours.client.call
        call("Auth/UserAdd", {"name": "root", "password": "secret"})
        call("Auth/UserGrantRole", {"user": "root", "role": "root"})
        call("Auth/AuthEnable")

    def log_in(self, member):
        token = insist(member, "Auth/Authenticate", {"name": "root", "password": "secret"})["token"]
        return {"metadata": [("token", token)]}

    def check_same_auth_revision(self):
        """A member refuses the writes of one with an older auth revision. Ends authentication."""
        for member in self.both:
            member.client.call("KV/Put", {"key": member.name.encode()}, **self.log_in(member))
        self.ours.client.call("Auth/AuthDisable", **self.log_in(self.ours))
        check_same_history(self.both)

    def logs_in(self, name, password):
        """Returns for each member whether it takes the password."""
        self.log_in(self.ours)
        self.log_in(self.etcd)  # both have caught up
        request = field(1, name) + field(2, password)
        return [not failure_of(lambda: member.client.call_with_bytes("Auth/Authenticate", request))
                for member in self.both]

    def test_a_short_lease_has_the_shortest_ttl(self):
        self.pair()
        for leader in self.both:
            let_lead(leader, self.both)
            for granter in self.both:
                for asked in self.both:
                    granted = granter.client.call("Lease/LeaseGrant", {"TTL": 1})
                    lease = {"ID": granted["ID"]}
                    for member in self.both:
                        member.client.call("KV/Range", {"key": b"caught up"})
                    renewed = next(asked.client.stream("Lease/LeaseKeepAlive", lease))
                    left = asked.client.call("Lease/LeaseTimeToLive", lease)
                    self.assertEqual([granted["TTL"], renewed["TTL"], left["grantedTTL"]], [2] * 3,
                                     (leader.name, granter.name, asked.name))

    def test_empty_passwords(self):
        self.pair()
        for member in self.both:
            member.client.call("Auth/UserAdd", {"name": f"added by {member.name}"})
            changed = {"name": f"changed by {member.name}"}
            member.client.call("Auth/UserAdd", {**changed, "password": "old"})
            member.client.call("Auth/UserChangePassword", changed)
        self.enable_auth()
        is_taken = self.logs_in(b"added by etcd", b"")
        self.assertEqual(is_taken, [True, False])  # only etcd takes an empty password
        self.assertEqual(self.logs_in(b"added by ours", b""), is_taken)
        self.assertEqual(self.logs_in(b"changed by etcd", b""), [MINOR == 4, False])
        self.assertEqual(self.logs_in(b"changed by ours", b""), [False, False])
        self.assertEqual(self.logs_in(b"changed by ours", b"old"), [False, False])
        self.check_same_auth_revision()

    def test_names_and_passwords_of_any_bytes(self):
        self.pair()
        send = self.etcd.client.call_with_bytes
        send("Auth/UserAdd", field(1, b"zero") + field(2, b"a\0b"))
        if MINOR < 7:  # etcd 3.7 refuses strings that are not UTF-8
            send("Auth/UserAdd", field(1, b"j\xf6rg") + field(2, b"s\xfc\xdf"))
            send("Auth/UserAdd", field(1, b"\xff") + field(3, b"\x08\x01"))
            send("Auth/RoleAdd", field(1, b"g\xe4ste"))
            send("Auth/UserGrantRole", field(1, b"j\xf6rg") + field(2, b"g\xe4ste"))
            send("Auth/RoleGrantPermission",
                 field(1, b"g\xe4ste") + field(2, b"\x08\x02" + field(2, b"key")))
        self.enable_auth()
        if MINOR < 7:
            login = send("Auth/Authenticate", field(1, b"j\xf6rg") + field(2, b"s\xfc\xdf"))
            token = login[login[1] + 4:].decode()  # behind the header
            self.etcd.client.call("KV/Put", {"key": b"key"}, metadata=[("token", token)])
        stop(self.ours)
        self.ours.start()
        self.check_same_auth_revision()

    def test_a_permission_without_keys_stays_out_of_the_log(self):
        self.pair()
        call = self.ours.client.call
        call("Auth/RoleAdd", {"name": "app"})
        for permission in ({}, {"perm": {"range_end": b"a"}},
                           {"perm": {"key": b"b", "range_end": b"a"}}):
            refusal = failure_of(
                lambda: call("Auth/RoleGrantPermission", {"name": "app", **permission}))
            self.assertEqual(refusal[0], "INVALID_ARGUMENT")
        self.assertNotIn("perm", self.etcd.client.call("Auth/RoleGet", {"role": "app"}))
        self.enable_auth()
        self.check_same_auth_revision()

    def test_root_revokes_a_lease_with_an_old_token(self):
        self.write("jwt.key", b"a secret of the members, long enough")
        self.pair(f"--auth-token=jwt,sign-method=HS256,priv-key={self.path('jwt.key')}")
        call = self.ours.client.call
        lease = call("Lease/LeaseGrant", {"TTL": 600})["ID"]
        call("KV/Put", {"key": b"leased", "lease": lease})
        self.enable_auth()
        old = self.log_in(self.ours)
        call("Auth/RoleAdd", {"name": "raises the auth revision"}, **old)
        call("Lease/LeaseRevoke", {"ID": lease}, **old)
        found = self.etcd.client.call("KV/Range", {"key": b"leased"}, **self.log_in(self.etcd))
        self.assertNotIn("kvs", found)
        self.check_same_auth_revision()

    def test_requests_that_parsers_read_differently(self):
        self.pair()
        send = self.ours.client.call_with_bytes
        number_for_key = b"\x08\x01"
        send("KV/DeleteRange", field(1, b"key") + number_for_key)
        send("KV/Txn", field(2, field(2, field(1, b"key") + number_for_key)))
        group = b"\xa3\x06\xa4\x06"
        for skipped in (number_for_key, field(3, b"bytes for the lease"), group):
            send("KV/Put", field(1, b"put") + field(2, skipped) + skipped)
            found = self.etcd.client.call("KV/Range", {"key": b"put"})
            self.assertEqual(found["kvs"][0]["value"], skipped)
        self.assertIn("key is not provided", failure_of(lambda: send("KV/Put", number_for_key))[1])
        self.assertIn("unmarshalling", failure_of(lambda: send("KV/Put", b"\x0a\x05cut"))[1])
        send("Lease/LeaseGrant", b"\x08\x64" + field(1, b"bytes for the TTL"))
        send("Auth/RoleAdd", field(1, b"role") + number_for_key)
        # We merge the two puts of one operation. etcd before 3.7 would take only the second.
        send("KV/Txn", field(2, field(2, field(1, b"halves")) + field(2, field(2, b"value"))))
        check_same_history(self.both)

    def test_unusual_transactions(self):
        self.pair()
        put, get = {"request_put": {"key": b"key"}}, {"key": b"key"}
        requests = [
            {"compare": [{"key": b"key", "target": 9}], "success": [put]},
            {"compare": [{"key": b"key", "result": 9, "version": 77}], "success": [put]},
            {"compare": [{"key": b"key", "target": "MOD", "version": 1}], "failure": [put]},
            {"compare": [{"key": b"z", "range_end": b"a", "target": "VALUE"}], "failure": [put]},
            {"success": [put, {"request_txn": {"success": [
                {"request_range": {**get, "revision": -2}}]}}]},
            {"success": [put, {"request_range": {**get, "revision": -1}}]},
            {"success": [{"request_delete_range": {"key": b"z", "range_end": b"a"}}]},
            {"success": [{"request_put": {"key": b"absent", "ignore_value": True}}, put]},
            {"success": [put, {"request_txn": {"failure": [
                {"request_put": {"key": b"other", "lease": 5}}]}}]},
        ]
        for request in requests:
            failures = [failure_of(lambda: member.client.call("KV/Txn", request))
                        for member in self.both]
            self.assertEqual(failures[0], failures[1], request)
            check_same_history(self.both)

    def alarms(self):
        return [member.client.call("Maintenance/Alarm").get("alarms") for member in self.both]

    def test_alarms(self):
        self.pair()
        nested = {"success": [{"request_txn": {"success": [{"request_put": {"key": b"inner"}}]}}]}
        for member in self.both:
            for kind in ("NONE", "NOSPACE"):
                alarm = {"memberID": 1, "alarm": kind}
                member.client.call("Maintenance/Alarm", {"action": "ACTIVATE", **alarm})
                self.assertEqual(*self.alarms())
                failure_of(lambda: member.client.call("KV/Txn", nested))
                member.client.call("Maintenance/Alarm", {"action": "DEACTIVATE", **alarm})
                self.assertEqual(self.alarms(), [None, None])
                check_same_history(self.both)

    def add_learner(self, member):
        request = {"peerURLs": [self.member("absent").peer_url], "isLearner": True}
        return failure_of(lambda: member.client.call("Cluster/MemberAdd", request))

    def test_no_second_learner_beside_an_etcd_before_3_6(self):
        if MINOR >= 6:
            self.skipTest("this etcd has --max-learners")
        too_many = ("FAILED_PRECONDITION", "etcdserver: too many learner members in cluster")
        self.pair(own_flags=["--max-learners=2"])
        self.assertIsNone(self.add_learner(self.ours))
        self.assertEqual(self.add_learner(self.ours), too_many)
        if MINOR == 4:
            self.assertEqual(self.add_learner(self.etcd), too_many)
        check_same_history(self.both)
        self.assertEqual(len(self.ours.client.call("Cluster/MemberList")["members"]), 3)
        stop(self.etcd)
        self.etcd.use(self.program)
        self.etcd.start()
        check_same_history(self.both)
        self.assertEqual(self.add_learner(self.ours), too_many if MINOR == 4 else None)
        self.assertIn("first run `quoratectl migrate finish`", self.ours.log())

    def use_v2(self, member, writes=True):
        client = V2Client([member], Ledger(), 0)
        client.pause, client.writes = 0.005, writes
        client.start()
        self.addCleanup(client.must_stop.set)
        wait_for("version 2 is served", lambda: client.ledger.count() >= 5)
        return client

    def check_etcd_has_survived(self, members, client):
        etcd = members[-1]
        self.await_version(members)
        check_same_history(members)
        client.must_stop.set()
        client.join()
        self.assertIsNone(client.error)
        if HAS_V2:
            wait_for("the downgrade is over, and version 2 takes writes",
                     lambda: ask_on(connect(members[0]), "PUT", "/last")[0] < 400)
            ask(members[0], "PUT", "/last", value="written")
            trees = [ask(each, "GET", "/last", quorum="true") for each in members]
            self.assertEqual(trees, [trees[0]] * len(members))
        else:
            self.assertGreaterEqual(ask_on(connect(members[0]), "PUT", "/last")[0], 400)
        etcd.kill()
        etcd.start()  # applies its log again
        check_same_history(members)

    def test_v2_while_the_last_initial_member_starts(self):
        if MINOR == 6:
            self.skipTest("no entry suits both this etcd and older ones")
        members = [self.node("a", self.program), self.node("b", self.program),
                   self.node("etcd", ETCD)]
        for member in members:
            member.forms(members)
        start_all(members[:2])
        client = self.use_v2(members[0])
        members[2].start()
        self.check_etcd_has_survived(members, client)

    def test_no_v2_beside_an_etcd_while_the_version_is_undecided(self):
        self.both = [self.node("ours", self.program), self.node("etcd", ETCD)]
        absent = self.member("absent")
        for member in self.both:
            member.forms([*self.both, absent])
        start_all(self.both)
        check_same_history(self.both)
        status, said = ask_on(connect(self.both[0]), "PUT", "/key")
        self.assertIn("may be an etcd without the v2 API", str(said), status)
        check_same_history(self.both)

    def test_v2_while_etcd_joins_and_returns(self):
        first, second, etcd = members = [
            self.node("a", self.program), self.node("b", self.program), self.node("etcd", ETCD)]
        for member in (first, second):
            member.forms([first, second])
        start_all([first, second])
        self.await_version([first, second], 7)
        for minor in range(6, MINOR - 1, -1):
            first.client.call("Maintenance/Downgrade",
                              {"action": "ENABLE", "version": f"3.{minor}"})
        self.await_version([first, second])
        change_members(first, "add", {"peerURLs": [etcd.peer_url]})
        # A member that has not started does not stop v2. A newer etcd refuses its keys.
        client = self.use_v2(first, writes=HAS_V2)
        etcd.forms(members, "--initial-cluster-state=existing")
        etcd.start()
        self.check_etcd_has_survived(members, client)

        # etcd returns in place to a cluster that takes it for a quorate, and gets the log.
        stop(etcd)
        etcd.use(self.program)
        etcd.start()
        check_same_history(members)
        stop(etcd)
        self.ctl("migrate", "to-etcd", f"--data-dir={etcd.directory}")
        check_same_history([first, second])
        client = self.use_v2(first)
        etcd.use(ETCD)
        etcd.start()
        self.check_etcd_has_survived(members, client)


if __name__ == "__main__":
    main(side_by_side=True)
