"""Changes of the voters that arrive at different members at once end as if they came in turn."""

import threading
from concurrent.futures import ThreadPoolExecutor

from support.cases.member_case import MemberCase, main
from support.cluster import lead, start_all
from support.relay import Relay
from support.waiting import WAIT_SECONDS, Wrong

TIMING = ("--heartbeat-interval=100", "--election-timeout=2000")


class Race:
    """Holds back the forwarded proposals until each has passed the check of its own member."""

    def __init__(self):
        self.missing = set()  # for each proposal, bytes that it contains
        self.is_complete = threading.Event()

    def let_pass(self, chunk):
        found = {mark for mark in self.missing.copy() if mark in chunk}
        if not found:
            return
        self.missing -= found
        if not self.missing:
            self.is_complete.set()
        self.is_complete.wait(WAIT_SECONDS)


class RaceLink(Relay):
    def __init__(self, port, race):
        self._race = race
        super().__init__(port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            self._race.let_pass(chunk)
            yield chunk


def addition(url):
    """A path, a request, and bytes of its raftpb.ConfChange."""
    return "add", {"peerURLs": [url]}, url.encode()


def removal(member_id):
    low_bytes = bytes(0x80 | (member_id >> shift) & 0x7f for shift in range(0, 35, 7))
    return "remove", {"ID": member_id}, b"\x10\x01\x18" + low_bytes


class RacingChangesTest(MemberCase):
    def start(self, names, unstarted=""):
        """The first member leads."""
        self.race = Race()
        members = [self.member(name, *TIMING) for name in names + unstarted]
        urls = {each.name: RaceLink(each.peer_port, self.race).url for each in members}
        everybody = ",".join(f"{name}={url}" for name, url in urls.items())
        for member in members:
            member.advertises(urls[member.name])
            member.flags.append(f"--initial-cluster={everybody}")
        members = members[:len(names)]
        start_all(members)
        lead(members[0], members)
        for member in members:
            member.get("has applied all publications")
        return members

    def run_race(self, *changes):
        """Each change is a member and its request. Returns "ok" or the error of each, sorted."""
        def outcome(member, change):
            try:
                member.ask(f"cluster/member/{change[0]}", change[1])
            except Wrong as refusal:
                return str(refusal)
            return "ok"

        self.race.missing = {change[2] for _, change in changes}
        with ThreadPoolExecutor(len(changes)) as pool:
            outcomes = sorted(pool.map(outcome, *zip(*changes)))
        self.assertTrue(self.race.is_complete.is_set(), outcomes)
        return outcomes

    def turn_check_off(self, member, members):
        member.stop()
        member.start("--strict-reconfig-check=false")
        lead(members[0], members)

    def voters(self, member):
        return member.ask("cluster/member/list", {"linearizable": True})["members"]

    def test_of_two_new_voters_that_do_not_start_one_is_refused(self):
        a, b, c = self.start("abc")
        refused, accepted = self.run_race((b, addition("http://127.0.0.1:1")),
                                          (c, addition("http://127.0.0.1:2")))
        self.assertIn("etcdserver: unhealthy cluster", refused)
        self.assertEqual(accepted, "ok")
        self.assertEqual(len(self.voters(a)), 4)

    def test_of_two_removals_that_would_cost_the_quorum_one_is_refused(self):
        a, b, c, d = self.start("abcd", unstarted="ef")
        refused, accepted = self.run_race((b, removal(a.id())), (c, removal(d.id())))
        self.assertIn("etcdserver: unhealthy cluster", refused)
        self.assertEqual(accepted, "ok")
        b.put("still", "writable")
        self.assertEqual(len(self.voters(b)), 5)

    def test_two_safe_removals_both_succeed(self):
        a, b, c = self.start("abc", unstarted="de")
        d, e = (int(each["ID"]) for each in self.voters(a) if "clientURLs" not in each)
        self.assertEqual(self.run_race((b, removal(d)), (c, removal(e))), ["ok", "ok"])
        self.assertEqual(len(self.voters(a)), 3)

    def test_the_leader_also_counts_the_members_that_have_started(self):
        a, b, c, d, e = self.start("abcde")
        self.turn_check_off(e, [a, b, c, d, e])
        for port in (1, 2, 3):
            e.ask("cluster/member/add", {"peerURLs": [f"http://127.0.0.1:{port}"]})
        refused, accepted = self.run_race((b, removal(d.id())), (c, removal(e.id())))
        self.assertIn("not enough started members", refused)
        self.assertEqual(accepted, "ok")

    def test_the_flag_of_the_asked_member_turns_the_check_off(self):
        a, b, c, _ = self.start("abcd", unstarted="e")
        self.turn_check_off(b, [a, b, c])
        with self.assertRaisesRegex(Wrong, "etcdserver: unhealthy cluster"):
            c.ask("cluster/member/add", {"peerURLs": ["http://127.0.0.1:1"]})
        added = b.ask("cluster/member/add", {"peerURLs": ["http://127.0.0.1:1"]})
        self.assertEqual(len(added["members"]), 6)


if __name__ == "__main__":
    main()
