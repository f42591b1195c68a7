"""One voter and one standby, and each way in which that voter can come back."""

import shutil

from joining import JoinCase, await_voters, wipe
from own_cluster_test import FORCE, await_end, await_said, join_flag
from support.cases.member_case import main
from support.cluster import form, start_all
from support.cluster_member import change_members
from support.ctl import ctl_output, endpoints, run_ctl
from support.etcd import ETCD, needs_etcd
from support.waiting import wait_for


class Sites(JoinCase):
    def setUp(self):
        super().setUp()
        self.voter, self.standby = self.member("a"), self.member("s")
        self.both = join_flag([self.voter, self.standby])
        self.standby.flags += [self.both, "--read-replica"]
        self.voter.flags.append(f"--initial-advertise-peer-urls={self.voter.peer_url}")
        self.voter.start().put("colour", "green")

    def copy_voter(self, name):
        self.voter.stop()
        shutil.copytree(self.voter.directory, self.path(name))
        self.voter.start()

    def roll_back_to(self, name):
        wipe(self.voter)
        shutil.copytree(self.path(name), self.voter.directory)

    def restore_voter(self):
        wipe(self.voter)
        ctl_output("snapshot", "restore", self.path("snapshot"),
                   f"--data-dir={self.voter.directory}")

    def start_standby(self):
        """Also keeps a copy and a snapshot from before."""
        ctl_output(endpoints(self.voter), "snapshot", "save", self.path("snapshot"))
        self.copy_voter("before")
        self.assertEqual(self.standby.start().get("colour"), "green")

    def come_back(self, *flags):
        self.voter.kill()
        open(self.voter.log_file, "wb").close()
        self.voter.spawn(*flags)

    def check_exits(self, rule, *flags):
        self.come_back(*flags)
        await_end(self.voter, f"(rule {rule})")
        self.assertNotIn("ready to serve", self.voter.log())

    def check_waits(self, words, *flags):
        self.come_back(*flags)
        await_said(self.voter, words)
        self.assertFalse(self.voter.responds("/readyz"))


class BeforeTakeover(Sites):
    def test_the_voter_restarts_with_or_without_its_standby(self):
        self.start_standby()
        self.come_back()
        self.voter.await_ready().put("colour", "blue")
        self.assertEqual(self.standby.await_ready().get("colour"), "blue")
        self.standby.kill()
        self.come_back(self.both)
        self.assertEqual(self.voter.await_ready().get("colour"), "blue")

    def test_a_voter_that_has_lost_its_standby_from_its_data_waits(self):
        self.start_standby()
        self.roll_back_to("before")
        self.check_waits("(rule rival-has-data)", self.both)
        self.restore_voter()
        self.check_waits("(rule rival-has-data)", self.both)
        wipe(self.voter)
        self.check_waits(FORCE, self.both)
        self.standby.stop()
        self.standby.start(FORCE)
        await_voters(self.standby, "as")
        self.assertEqual(self.voter.await_ready().get("colour"), "green")

    def test_a_forced_voter_removes_its_standby(self):
        self.start_standby()
        self.come_back(FORCE, self.both)
        await_end(self.standby, "has been permanently removed")
        self.assertEqual(self.voter.await_ready().get("colour"), "green")

    def test_a_copy_from_before_a_promotion_does_not_start(self):
        self.start_standby()
        self.copy_voter("sole")
        promote = [endpoints(self.voter), "member", "promote", f"{self.standby.id():x}"]
        wait_for("the standby votes", lambda: run_ctl(*promote).returncode == 0)
        await_voters(self.standby.await_ready(), "as")
        self.roll_back_to("sole")
        self.check_exits("stale-voter")


class AfterTakeover(Sites):
    def test_the_voter_never_serves_again_and_the_standby_goes_on(self):
        self.start_standby()
        self.voter.kill()
        self.standby.stop()
        self.standby.start(FORCE).put("colour", "blue")
        self.check_exits("removed")
        self.check_exits("removed", self.both)
        self.check_exits("split-brain", self.both, FORCE)
        self.roll_back_to("before")
        self.check_exits("split-brain", self.both)
        self.restore_voter()
        self.check_exits("split-brain", self.both)

        wipe(self.voter)
        self.come_back()
        await_said(self.standby, "(rule other-cluster)")
        wipe(self.voter)
        self.come_back(self.both)
        await_voters(self.standby, "as")
        self.assertEqual(self.voter.await_ready().get("colour"), "blue")


class BesideEtcd(JoinCase):
    @needs_etcd
    def test_a_standby_is_forced_only_if_an_etcd_that_hides_its_cluster_has_no_leader(self):
        # From 3.5 on, authentication hides the member list too.
        voters = a, b = self.member("a"), self.member("b")
        for voter in voters:
            voter.use(ETCD)
            voter.forms(voters, "--enable-grpc-gateway=false")
            voter.spawn()
        standby = self.joiner("s", "--read-replica", at=voters).start()
        standby.put("colour", "green")
        standby.stop()
        self.assertIn("(rule unknown-cluster)", self.refusal(standby, FORCE))
        b.kill()
        wait_for("a has no leader", lambda: a.metric("etcd_server_has_leader") == 0)
        self.assertEqual(standby.start(FORCE).get("colour"), "green")

    @needs_etcd
    def test_a_learner_of_etcd_that_names_a_dead_leader_does_not_keep_a_voter_from_starting(self):
        a, b, learner = (self.member(name) for name in "abl")
        for member in (b, learner):
            member.use(ETCD)
        start_all(form([a, b]))
        change_members(a, "add", {"peerURLs": [learner.peer_url], "isLearner": True})
        learner.forms([a, b, learner], "--initial-cluster-state=existing")
        learner.spawn()
        wait_for("the learner has a leader", lambda: learner.responds("/metrics")
                 and learner.metric("etcd_server_has_leader") == 1)
        a.put("colour", "green")
        a.kill()
        b.kill()
        a.flags = [flag for flag in a.flags if not flag.startswith("--initial-cluster=")]
        a.start(FORCE, f"--join={a.url},{b.url},{learner.url}")
        self.assertEqual(a.get("colour"), "green")


if __name__ == "__main__":
    main(side_by_side=True)
