"""`member replace` and `member add --auto-promote`, against Quorate and etcd."""

import shutil

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.cluster import leader_of
from support.ctl import endpoints
from support.etcd import needs_etcd
from support.member import MEGABYTE
from support.ports import free_port
from support.waiting import wait_for

STEPS = ("Adding", "Transferring", "Removing", "Done")
# No election takes the leadership from the old member before the command moves it.
STEADY = "--election-timeout=10000"


def urls_of(member):
    return f"--peer-urls={member.peer_url}"


def steps_in(screen):
    """The leader may promote before the command does, and waits are not certain either."""
    return [line.split()[0].rstrip(":") for line in screen.splitlines() if line.startswith(STEPS)]


class ReplaceCase(ClusterCase):
    def listed(self, *words):
        """The name of each member, and whether it is a learner."""
        lines = (line.split(", ") for line in self.ctl(*words, "member", "list").splitlines())
        return sorted((fields[2], fields[5] == "true") for fields in lines)

    def begin(self, *words):
        return self.terminal(self.quoratectl, "member", "replace", *words)

    def await_words(self, terminal, words):
        wait_for(words, lambda: terminal.process.poll() is not None or words in terminal.text())
        self.assertIn(words, terminal.text())

    def start_as_told(self, terminal, member):
        self.await_words(terminal, 'ETCD_INITIAL_CLUSTER_STATE="existing"')
        member.joins(terminal.text())
        member.spawn()

    def finish(self, terminal):
        screen = terminal.finish()
        self.assertEqual(terminal.process.returncode, 0, screen)
        return screen


class OfBothServers:
    def test_the_only_member_is_replaced_in_two_runs(self):
        old, new = self.single(STEADY, name="old"), self.member("new", STEADY)
        old.put("key", "value")
        words = (endpoints(old), "old", "new", urls_of(new), "--dial-timeout=10s")
        first = self.begin(*words)
        self.await_words(first, "Waiting for new to start")
        first.type("\x03")
        self.assertEqual(steps_in(first.finish()), ["Adding"])
        second = self.begin(*words)
        self.start_as_told(second, new)
        self.assertEqual(steps_in(self.finish(second)), ["Transferring", "Removing", "Done"])
        self.assertEqual(self.listed(endpoints(new)), [("new", False)])
        self.assertEqual(self.ctl(endpoints(new), "get", "key"), "key\nvalue\n")
        again = self.ctl(endpoints(new), "member", "replace", *words[1:])
        self.assertEqual(steps_in(again), ["Done"])
        self.assertIn("An earlier run has removed old", again)
        for rest in (["new"], ["third", urls_of(old)]):
            self.ctl(endpoints(new), "member", "replace", "odl", *rest, status=1)
            self.assertRegex(self.stderr, "no member has the name or the ID odl.*members are new ")
        self.assertEqual(self.listed(endpoints(new)), [("new", False)])

    def test_a_dead_member_returns_with_its_name_and_address(self):
        *others, lost = self.cluster(["m1", "m2", "m3"])
        old_id = f"{lost.id():x}"
        lost.kill()
        shutil.rmtree(lost.directory)
        wait_for("a living member leads", lambda: leader_of(others))
        words = (endpoints(*others), "m3", "m3", urls_of(lost))
        first = self.begin(*words)
        self.await_words(first, "Waiting for m3 to start")
        first.type("\x03")
        self.assertEqual(steps_in(first.finish()), ["Removing", "Adding"])
        terminal = self.begin(*words)
        new = self.member("m3")
        new.peer_url = lost.peer_url
        self.start_as_told(terminal, new)
        self.assertEqual(steps_in(self.finish(terminal)), ["Done"])
        voters = [(f"m{n}", False) for n in (1, 2, 3)]
        wait_for("three voters", lambda: self.listed(endpoints(*others)) == voters)
        self.assertNotIn(old_id, self.ctl(endpoints(*others), "member", "list"))
        self.assertEqual(steps_in(self.ctl("member", "replace", *words)), ["Done"])

    def test_a_voter_that_only_the_operator_cannot_reach_keeps_its_vote(self):
        others = [self.member("m1"), self.member("m2")]
        hidden = self.member("m3", f"--advertise-client-urls=http://127.0.0.1:{free_port()}")
        for member in (*others, hidden):
            member.forms([*others, hidden])
        for member in others:
            member.spawn()
        wait_for("another member leads", lambda: all(each.is_ready() for each in others))
        hidden.start()
        at, new = endpoints(*others), self.member("m4")
        terminal = self.begin(at, "m3", "m4", urls_of(new))
        self.await_words(terminal, "Waiting for m4 to start")
        self.assertIn("keeps its vote", terminal.text())
        self.assertIn(("m3", False), self.listed(at))
        self.start_as_told(terminal, new)
        self.assertEqual(steps_in(self.finish(terminal)), ["Adding", "Removing", "Done"])


class OfQuorate(OfBothServers, ReplaceCase):
    def test_replace_refuses_to_endanger_the_quorum(self):
        first, second, dead = self.cluster(["m1", "m2", "m3"])
        dead.kill()
        wait_for("a living member leads", lambda: leader_of([first, second]))
        at = endpoints(first, second)
        self.ctl(at, "member", "replace", "m1", "m4", urls_of(first), status=1)
        self.assertIn("first start or replace m3", self.stderr)
        self.ctl(at, "member", "replace", "m3", "m4", urls_of(second), status=1)
        self.assertIn("already has the name or a peer URL", self.stderr)
        self.assertEqual(len(self.listed(at)), 3)

    def test_an_old_voter_is_no_replacement(self):
        members = self.cluster(["m1", "m2", "m3"])
        leader = leader_of(members)
        old = next(member for member in members if member is not leader)
        self.ctl(endpoints(*members), "member", "replace", old.name, leader.name, status=1)
        self.assertIn("votes already", self.stderr)
        self.ctl(endpoints(*members), "member", "replace", old.name, old.name, status=1)
        self.assertIn("is both the old and the new member", self.stderr)
        old.kill()
        self.ctl(endpoints(*members), "member", "replace", old.name, leader.name, status=1)
        self.assertIn("votes already", self.stderr)
        self.assertEqual(len(self.listed(endpoints(leader))), 3)

    def test_endpoints_of_two_clusters_and_a_url_as_the_new_name_are_refused(self):
        [blue], [green] = self.cluster(["m1"]), self.cluster(["g1"])
        self.ctl(endpoints(blue, green), "member", "replace", "m1", "m2", status=1)
        self.assertIn("separate clusters", self.stderr)
        self.ctl(endpoints(blue), "member", "replace", "m1", "http://127.0.0.1:1", status=128)
        self.assertIn("--peer-urls", self.stderr)

    def test_the_only_voter_keeps_its_place(self):
        only = self.single()
        self.ctl(endpoints(only), "member", "replace", "a", "b", urls_of(only), status=1)
        self.assertIn("is the only voter", self.stderr)
        self.ctl(endpoints(only), "member", "re", "abc", status=1)  # it still means `remove`
        self.assertIn("member not found", self.stderr)

    def test_replace_without_urls_waits_for_a_member_to_join(self):
        old, new = self.single(STEADY, "--bcrypt-cost=4", name="old"), self.member("new", STEADY)
        self.enable_auth(old)
        self.ctl(endpoints(old), "--user=ann:pw", "member", "replace", "old", "new", urls_of(new),
                 status=1)
        self.assertIn("permission denied", self.stderr)
        as_root = (endpoints(old), "--user=root:pw", "--dial-timeout=5s")
        terminal = self.begin(*as_root, "old", "new")
        self.await_words(terminal, f"quorate --name new --join {old.url}")
        self.await_words(terminal, "--initial-cluster-token")
        new.joins(self.ctl(*as_root, "member", "add", "new", urls_of(new), "--auto-promote"))
        new.spawn()
        self.assertEqual(steps_in(self.finish(terminal)), ["Transferring", "Removing", "Done"])

    def test_a_learner_gets_time_to_start_before_its_removal_is_suggested(self):
        at = endpoints(self.single(name="old"))
        self.ctl(at, "member", "add", "other", urls_of(self.member("other")), "--learner")
        terminal = self.begin(at, "old", "new")
        self.await_words(terminal, "member remove")
        terminal.type("\x03")
        self.assertRegex(terminal.finish(), "(?s)Waiting for new to join.*member remove")

    def test_the_removal_of_a_learner_that_runs_is_never_suggested(self):
        old = self.single("--max-learners=2", name="old")
        old.put_megabytes(8, "much")
        at = endpoints(old)
        running = self.member("new", f"--wal-segment-bytes={MEGABYTE}", "--max-learners=2")
        running.joins(self.ctl(at, "member", "add", "new", urls_of(running), "--learner"))
        # It cannot store its snapshot, so it never gets as far as publishing its name.
        running.spawn(through=["prlimit", f"--fsize={4 * MEGABYTE}"])
        running.await_line("receiving database snapshot")
        terminal = self.begin(at, "old", "new")
        self.await_words(terminal, "Waiting for new to join")
        absent = self.member("absent")
        self.ctl(at, "member", "add", "absent", urls_of(absent), "--learner")
        self.await_words(terminal, f"at {absent.peer_url} has not started yet")
        self.assertNotIn(running.peer_url, terminal.text())

    def test_the_start_line_has_the_token_that_the_cluster_has_stored(self):
        old = self.single("--initial-cluster-token=shop 1", name="old")
        old.stop()
        old.start("--initial-cluster-token=outdated")
        terminal = self.begin(endpoints(old), "old", "new")
        self.await_words(terminal, "--listen-peer-urls")
        self.assertIn(f"--join {old.url} --initial-cluster-token \"shop 1\" \\\n", terminal.text())

    def test_auto_promote(self):
        first, new = self.single(), self.member("b")
        at = endpoints(first)
        new.joins(self.ctl(at, "member", "add", "b", urls_of(new), "--auto-promote"))
        self.assertEqual(self.listed(at), [("", True), ("a", False)])
        new.spawn()
        wait_for("b votes", lambda: self.listed(at) == [("a", False), ("b", False)])


@needs_etcd
class OfEtcd(OfBothServers, ReplaceCase):
    def setUp(self):
        super().setUp()
        self.use_etcd()

    def test_auto_promote_is_refused_before_any_change(self):
        at = endpoints(self.single())
        self.ctl(at, "member", "add", "b", urls_of(self.member("b")), "--auto-promote", status=1)
        self.assertIn("would not promote the learner", self.stderr)
        self.assertEqual(self.listed(at), [("a", False)])

    def test_a_learner_says_that_etcd_will_not_promote_it(self):
        at = endpoints(self.single())
        self.program = ReplaceCase.program
        new = self.member("b")
        wait_for("etcd takes the learner", lambda: new.joins(self.ctl(
            at, "member", "add", "b", urls_of(new), "--learner", status=None)) or self.status == 0)
        new.spawn()
        new.await_line("quoratectl member promote ")


if __name__ == "__main__":
    main(side_by_side=True)
