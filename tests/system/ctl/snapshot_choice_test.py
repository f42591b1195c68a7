"""The member that `snapshot save` copies, in clusters of Quorate and of etcd."""

import contextlib
import glob
import re
import socket
from pathlib import Path

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.cluster import leader_of, start_all
from support.cluster_member import change_members
from support.ctl import endpoints
from support.etcd import needs_etcd
from support.relay import Relay
from support.waiting import paused, wait_for

STALE = 10  # the exit status


class PeerRelay(Relay):
    def __init__(self, port):
        self.banned, self.carried = None, {}
        super().__init__(port)

    def ban(self, mark):
        """Closes the connections that have carried `mark`, now and later."""
        self.banned = mark
        for source, carried in self.carried.copy().items():
            if mark in carried:
                with contextlib.suppress(OSError):
                    source.shutdown(socket.SHUT_RDWR)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            self.carried[source] = self.carried.get(source, b"") + chunk
            if self.banned is not None and self.banned in self.carried[source]:
                return
            yield chunk


class BreakingRelay(Relay):
    """Closes each connection after 200 kB."""

    def chunks_of(self, source):
        passed = 0
        for chunk in super().chunks_of(source):
            yield chunk[:200_000 - passed]
            passed += len(chunk)
            if passed >= 200_000:
                return


class ChoiceTest(ClusterCase):
    def save(self, members, *flags, status=0):
        """Returns the errors. A failed save must leave no file."""
        self.file = self.path(f"saved-{status}.db")
        self.ctl("snapshot", "save", self.file, *flags, status=status,
                 ETCDCTL_ENDPOINTS=",".join(member.url for member in members))
        self.assertEqual(glob.glob(self.file + "*"), [self.file] if status in (0, STALE) else [])
        return self.stderr

    def chosen(self, members, *flags):
        """Only a terminal is told whose snapshot is saved."""
        said = self.on_terminal(endpoints(*members), "snapshot", "save", "s.db", *flags)
        self.assertIn("Snapshot saved at s.db", said)
        return re.search("Saving the snapshot of (.*)", said)[1]

    def saved_value(self):
        return self.ctl("snapshot", "get", self.file, "k").split()[1]

    def voter_and_learner(self):
        voter, learner = self.single(), self.member("b")
        change_members(voter, "add", {"peerURLs": [learner.peer_url], "isLearner": True})
        learner.forms([voter, learner], "--initial-cluster-state=existing")
        learner.start()
        return voter, learner

    def split_cluster(self, prepare=lambda member: None):
        """Returns the former leader, which is cut off and has k=old, and then the other two."""
        members = [self.member(name, "--bcrypt-cost=4", "--election-timeout=1500")
                   for name in "abc"]
        for member in members:
            member.relay = PeerRelay(member.peer_port)
            member.advertises(member.relay.url)
        for member in members:
            member.flags.append("--initial-cluster="
                                + ",".join(f"{m.name}={m.relay.url}" for m in members))
        start_all(members)
        stale = leader_of(members)
        stale.put("k", "old")
        mark = b"X-Server-From: %x" % stale.id()
        prepare(stale)
        for member in members:
            member.relay.ban(b"" if member is stale else mark)
        others = [member for member in members if member is not stale]

        def writes():
            return self.ctl(endpoints(*others), "--user=root:pw", "put", "k", "new",
                            "--command-timeout=2s", status=None) == "OK\n"
        wait_for("the majority writes", writes)
        return stale, *others

    def test_a_member_that_is_cut_off_serves_only_a_rescue(self):
        stale, b, c = self.split_cluster()
        self.assertIn(f"Skipping {stale.url}", self.save([stale, b, c]))
        self.assertEqual(self.saved_value(), "new")
        self.assertEqual(self.save([b]), "")
        self.assertRegex(self.save([stale], "--consistency=s"),
                         "Warning: .* stale: .*no (leader|quorum)")
        self.assertEqual(self.saved_value(), "old")
        c.kill()
        self.assertIn(f"--endpoints={b.url}\n",
                      self.save([stale, c, b], "--command-timeout=1h", status=5))
        self.assertIn("stale", self.save([b], status=STALE))
        self.assertEqual(self.saved_value(), "new")

    def test_a_stale_snapshot_replaces_no_backup(self):
        stale, b, _ = self.split_cluster()
        self.save([b])
        backup, save = self.file, (endpoints(stale), "--command-timeout=3s", "snapshot", "save")
        self.assertEqual(self.ctl(*save, backup, status=STALE), "")
        self.assertIn(f"written to {backup}.stale.", self.stderr)
        self.assertEqual(self.saved_value(), "new")
        self.file = backup + ".stale"
        self.assertEqual(self.saved_value(), "old")
        self.file = self.path("piped.db")
        with open(self.file, "w", encoding="utf-8", errors="surrogateescape") as file:
            file.write(self.ctl(*save, "-", status=STALE))
        self.assertEqual(self.saved_value(), "old")

    def test_a_backup_that_appears_during_a_stale_save_stays(self):
        a, b = self.cluster("ab")
        b.kill()
        with paused(a.process):
            save = self.terminal(self.quoratectl, endpoints(a), "snapshot", "save", "s.db",
                                 "--command-timeout=1h")
            wait_for("the save begins", lambda: glob.glob(self.path("s.db*")))
            Path(self.path("s.db")).write_text("newer")
        self.assertIn("s.db.stale", save.finish())
        self.assertEqual(Path(self.path("s.db")).read_text(), "newer")

    def test_a_single_endpoint_waits_for_an_election(self):
        a, b = self.cluster("ab")
        a.put("k", "v")
        b.kill()
        wait_for("the leader is lost", lambda: int(a.status().get("leader", 0)) == 0)
        save = self.terminal(self.quoratectl, endpoints(a), "snapshot", "save", "s.db",
                             "--dial-timeout=1h", "--command-timeout=1h")
        wait_for("the save begins", lambda: glob.glob(self.path("s.db*")))
        b.start()
        self.assertNotIn("stale", save.finish())
        self.assertEqual(save.process.returncode, 0)

    def test_a_login_at_a_single_endpoint_outlasts_an_election(self):
        members = self.cluster("abc", "--bcrypt-cost=4")
        leader = leader_of(members)
        self.enable_auth(leader)
        follower = next(member for member in members if member is not leader)
        with paused(leader.process):
            self.save([follower], "--user=root:pw", "--dial-timeout=60s", "--command-timeout=60s")

    def test_a_learner_is_current_only_while_the_leader_confirms_it(self):
        voter, learner = self.voter_and_learner()
        voter.put("k", "v")
        if learner.status()["version"].startswith("3.4."):
            self.assertIn("not supported for learner", self.save([learner], status=5))
            return
        self.assertEqual(self.save([learner]), "")
        self.assertEqual(self.saved_value(), "v")
        voter.kill()
        self.assertIn("may be stale", self.save([learner], status=STALE))

    def test_root_saves_although_a_member_cannot_log_it_in(self):
        members = self.split_cluster(self.enable_auth)
        self.save(members, "--user=root:pw")
        self.assertEqual(self.saved_value(), "new")
        current = members[1:]
        self.assertIn("permission denied", self.save(current, "--user=ann:pw", status=5))
        self.assertIn("authentication failed", self.save(current, "--user=root:no", status=2))
        self.assertIn("user name is empty", self.save(current, status=5))

    def test_members_that_hang_or_are_down_are_skipped(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        lost = next(member for member in members if member is not leader)
        with paused(lost.process):
            self.assertEqual(self.chosen([lost, leader], "--command-timeout=1h"), leader.url)
        lost.kill()
        self.assertEqual(self.chosen([lost, leader]), leader.url)
        leader.kill()
        self.assertIn("no connection",
                      self.save([lost, leader], "--command-timeout=200ms", status=5))

    def test_a_signal_ends_the_wait_for_a_member_and_leaves_no_file(self):
        member = self.single()
        with paused(member.process):
            save = self.terminal(self.quoratectl, endpoints(member, member), "snapshot", "save",
                                 "s.db", "--dial-timeout=1h", "--command-timeout=1h")
            wait_for("the save begins", lambda: glob.glob(self.path("s.db*")))
            save.process.terminate()
            save.finish()
        self.assertEqual(glob.glob(self.path("s.db*")), [])

    def test_a_learner_is_skipped_and_a_full_quota_is_not(self):
        voter, learner = self.voter_and_learner()
        voter.ask("maintenance/alarm",
                  {"action": "ACTIVATE", "memberID": voter.id(), "alarm": "NOSPACE"})
        self.assertEqual(self.chosen([learner, voter]), voter.url)

    def test_a_member_with_the_alarm_corrupt_is_skipped(self):
        a, b = self.cluster("ab")
        a.ask("maintenance/alarm", {"action": "ACTIVATE", "memberID": a.id(), "alarm": "CORRUPT"})
        self.assertEqual(self.chosen([a, b]), b.url)
        self.assertIn("corruption", self.save([a], status=STALE))

    def test_endpoints_of_two_clusters_are_refused(self):
        a, b = self.single(), self.single("--bcrypt-cost=4", name="b")
        self.assertIn("different clusters", self.save([a, b], "--dial-timeout=30s", status=5))
        self.enable_auth(b)
        self.assertIn(b.url, self.save([a, b], "--dial-timeout=30s", status=5))

    def test_a_broken_transfer_starts_again_except_into_a_pipe(self):
        member = self.single()
        member.put("k", "v" * 600_000)
        both = [BreakingRelay(member.port), member]
        for flags in ([], ["--compress"]):
            self.assertIn(f"the transfer from {both[0].url} failed",
                          self.save(both, "--dial-timeout=30s", *flags))
            self.assertEqual(len(self.saved_value()), 600_000)
        piped = self.ctl(endpoints(*both), "--dial-timeout=30s", "snapshot", "save", "-", status=5)
        self.assertLess(len(piped), 200_000)
        with open(self.file, "w", encoding="utf-8", errors="surrogateescape") as file:
            file.write(self.ctl(endpoints(member, member), "snapshot", "save", "-"))
        self.assertEqual(len(self.saved_value()), 600_000)


class ProbeTest(ClusterCase):
    def test_a_save_with_a_password_leaves_no_refusal_in_the_audit_log(self):
        member = self.single("--bcrypt-cost=4", "--audit-log=" + self.path("audit"))
        self.enable_auth(member)
        self.ctl(endpoints(member, member), "--user=root:pw", "--dial-timeout=30s", "snapshot",
                 "save", self.path("s.db"))
        member.stop()
        with open(self.path("audit"), encoding="utf-8") as file:
            log = "".join(line for line in file if '"v2"' not in line)  # `auth enable` probes v2
        self.assertIn('"snapshot"', log)
        self.assertNotIn('"refused"', log.rpartition('"auth_enable"')[2])

    def test_a_member_without_a_quorum_schedules_no_snapshot(self):
        a, b = self.cluster("ab", "--backup-dir=" + self.path("backups"), "--backup-interval=1s")
        a.await_line("made a backup")
        b.kill()
        a.await_line("no quorum has confirmed")
        made = a.log().count("made a backup")
        a.await_line("no quorum has confirmed", times=2)
        self.assertEqual(a.log().count("made a backup"), made)
        b.start()
        a.await_line("made a backup", times=made + 1)

    def test_peer_ports_get_no_advice_for_a_rescue(self):
        url = self.single().peer_url
        self.ctl(f"--endpoints={url},{url}", "snapshot", "save", self.path("s.db"), status=5)
        self.assertIn("Check --endpoints", self.stderr)
        self.assertNotIn("rescue", self.stderr)


@needs_etcd
class EtcdChoiceTest(ChoiceTest):
    def setUp(self):
        super().setUp()
        self.use_etcd()


if __name__ == "__main__":
    main(side_by_side=True)
