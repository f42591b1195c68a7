"""A wrong setting or address of one machine costs the others nothing, and `status` names it."""

import json

from joining import JoinCase, await_voters, members_at
from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.cluster import QUICK, form, lead, start_all
from support.ctl import endpoints
from support.ports import free_port
from support.waiting import Wrong, wait_for

LARGE, SMALL = "--quota-backend-bytes=8000000", "--quota-backend-bytes=500000"


class MistakeCase(JoinCase, ClusterCase):
    def findings(self, *members):
        report = json.loads(self.ctl(endpoints(*members), "status", "-w=json", status=None))
        return " ".join(f"{each['problem']} {each['advice']}" for each in report["findings"])

    def await_finding(self, words, *members):
        """Returns the text of all findings."""
        return wait_for(f'status says "{words}"',
                        lambda: words in (text := self.findings(*members)) and text)


class SmallQuota(MistakeCase):
    def filled(self):
        a = self.single(LARGE)
        a.put("large", "x" * 700_000)
        return a

    def test_a_read_replica_refuses_only_its_own_clients(self):
        a = self.filled()
        replica = self.joiner("r", "--read-replica", SMALL, at=[a]).start()
        replica.await_line("give it the same --quota-backend-bytes")
        with self.assertRaisesRegex(Wrong, "database space exceeded"):
            replica.put("key")
        with self.assertRaisesRegex(Wrong, "database space exceeded"):
            replica.ask("lease/grant", {"TTL": 60})
        a.put("key")
        text = self.await_finding(f"Restart r with {LARGE}", a)
        self.assertNotIn("the cluster refuses", text)

    def test_a_read_replica_does_not_compact_the_history_of_the_others(self):
        by_size = "--auto-compaction-mode=size"
        a = self.single(LARGE, by_size)
        revision = a.put("large", "x" * 700_000)
        a.put("large")
        replica = self.joiner("r", "--read-replica", SMALL, by_size, at=[a]).start()
        replica.await_line("give it the same --quota-backend-bytes")
        with self.assertRaisesRegex(Wrong, "database space exceeded"):
            replica.put("key")
        self.assertIn("x" * 700_000, self.ctl(endpoints(a), "get", "large", f"--rev={revision}"))

    def test_a_joiner_votes_only_once_the_data_fits_its_quota(self):
        a = self.filled()
        b = self.joiner("b", SMALL, at=[a])
        b.spawn()
        a.await_line("the data exceeds the learner's quota")
        self.assertEqual([each["name"] for each in members_at(a) if "isLearner" in each], ["b"])
        self.await_finding("does not promote it while the data exceeds", a)
        b.stop()
        b.spawn(LARGE)
        await_voters(a, "ab")

    def test_a_full_cluster_promotes_a_joiner_with_the_same_quota(self):
        a = self.filled()
        a.stop()
        a.start(SMALL)
        with self.assertRaisesRegex(Wrong, "database space exceeded"):
            a.put("key")
        self.joiner("b", SMALL, at=[a]).spawn()
        await_voters(a, "ab")
        self.await_finding("The data has reached the quota", a)

    def test_status_names_the_voter_that_has_raised_the_alarm(self):
        a, b = self.cluster("ab", LARGE)
        a.put("large", "x" * 700_000)
        b.stop()
        b.start(SMALL)
        with self.assertRaisesRegex(Wrong, "database space exceeded"):
            b.put("key")
        text = self.await_finding("b has raised the alarm NOSPACE", a)
        self.assertIn(f"Restart b with {LARGE}", text)

    def test_status_advises_the_larger_quota_before_the_alarm(self):
        a, b = self.cluster("ab", LARGE)
        a.put("large", "x" * 700_000)
        b.stop()
        b.start(SMALL)
        text = self.await_finding("of its quota. At 100% the cluster refuses writes", a)
        self.assertIn(f"Restart b with {LARGE}", text)
        self.assertNotIn("Delete", text)

    def held_back_joiner(self, *voters):
        voters[0].put("large", "x" * 700_000)
        joiner = self.joiner("new", SMALL, at=voters)
        joiner.spawn()
        self.await_finding("does not promote it while the data exceeds", *voters)
        return joiner

    def assert_replace_refuses(self, old, at):
        before = members_at(at)
        self.ctl(endpoints(at), "member", "replace", old.name, "new", status=1)
        self.assertIn(f"Restart it with {LARGE}", self.stderr)
        self.assertIn("run this command again", self.stderr)
        self.assertEqual(members_at(at), before)

    def test_replace_promotes_only_once_the_data_fits_the_quota(self):
        a, b = self.cluster("ab", LARGE)
        new = self.held_back_joiner(a, b)
        self.assert_replace_refuses(b, at=a)
        new.stop()
        new.spawn(LARGE)
        await_voters(a, ["a", "b", "new"])
        self.ctl(endpoints(a), "member", "replace", "b", "new")
        await_voters(a, ["a", "new"])

    def test_replace_does_not_remove_a_dead_member_for_a_small_quota(self):
        a, b, c = self.cluster("abc", LARGE)
        lead(a, [a, b, c])
        self.held_back_joiner(a, b)
        c.kill()
        self.assert_replace_refuses(c, at=a)


class NewAddress(MistakeCase):
    def survivor(self):
        a, b = self.cluster("ab")
        a.put("colour", "green")
        a.kill()
        b.kill()
        a.flags = [*QUICK, "--force-new-cluster"]
        self.join_the_dead = f"--join={b.url}"
        return a

    def test_a_forced_member_takes_its_peer_url(self):
        a = self.survivor()
        a.peer_url = f"http://127.0.0.2:{free_port()}"
        a.start(f"--join={a.url}")
        self.assertEqual(members_at(a)[0]["peerURLs"], [a.peer_url])
        self.joiner("c", at=[a]).spawn()
        await_voters(a, "ac")

    def test_it_keeps_the_stored_url_with_a_wildcard_or_without_join(self):
        a = self.survivor()
        stored = a.peer_url
        a.peer_url = f"http://127.0.0.2:{free_port()}"
        wildcard = f"--initial-advertise-peer-urls=http://0.0.0.0:{a.peer_port}"
        for flags in ([f"--initial-advertise-peer-urls={a.peer_url}"],
                      [wildcard, self.join_the_dead],
                      [wildcard, self.join_the_dead, "--bootstrap-expect=2"]):
            a.start(*flags)
            self.assertEqual(members_at(a)[0]["peerURLs"], [stored])
            a.stop()


class DeadVoter(MistakeCase):
    def test_status_names_the_removal_that_a_successor_waits_for(self):
        a, b, c = self.cluster("abc")
        removal = f"member remove {c.id():x}"
        c.kill()
        self.joiner("d", at=[a, b]).spawn()
        text = self.await_finding(f"Start c, or run `quoratectl {removal}`", a, b)
        self.assertNotIn("a few seconds", text)
        self.ctl(endpoints(a), *removal.split())
        await_voters(a, "abd")


class LargePeerPorts(MistakeCase):
    def test_stored_ports_are_dialed_modulo_65536(self):
        members = a, b = [self.member(name) for name in "ab"]
        for member in members:
            member.peer_url = f"http://127.0.0.1:{member.peer_port + 65536}"
        form(members)
        self.assertIn("the port is above 65535", self.refusal(a))
        for member in members:
            member.peer_url = f"http://127.0.0.1:{member.peer_port}"
        start_all(members)
        self.joiner("c", at=[a, b]).spawn()
        await_voters(a, "abc")
        for member in members:
            update = f"member update {member.id():x} --peer-urls={member.peer_url}"
            self.await_finding(f"`quoratectl {update}`", a)
            self.ctl(endpoints(a), *update.split())
        wait_for("status is content", lambda: not self.findings(a))


class UndialedLeader(MistakeCase):
    def test_status_names_both_causes_and_the_transfer(self):
        a, b, c = self.cluster("abc")
        lease = {"ID": b.ask("lease/grant", {"TTL": 600})["ID"]}
        c.kill()
        a.stop()
        a.start(f"--listen-peer-urls=http://127.0.0.1:{free_port()}")
        lead(a, [a, b])
        transfer = f"move-leader {b.id():x}"
        text = self.await_finding(f"`quoratectl {transfer}`", a, b)
        self.assertIn("Either nobody can dial a, or b can dial nobody", text)
        self.ctl(endpoints(a, b), *transfer.split())
        for member in (a, b):
            self.assertEqual(member.ask("lease/keepalive", lease)["result"]["TTL"], "600")
        self.assertNotIn("move-leader", self.await_finding("b cannot dial a", a, b))


if __name__ == "__main__":
    main(side_by_side=True)
