"""The leader promotes a learner that was added with the header quorate-auto-promote."""

import contextlib
import http.client
import json

from support.cases.member_case import MemberCase, main, stop
from support.cluster import leader_of, start_all
from support.cluster_member import await_same_hash
from support.waiting import WAIT_SECONDS, Wrong, wait_for


def add_learner(through, member, headers):
    """Retries, because Raft drops a change while another one is under way."""
    def is_added():
        connection = http.client.HTTPConnection(through.host, through.port, timeout=WAIT_SECONDS)
        request = {"peerURLs": [member.peer_url], "isLearner": True}
        with contextlib.closing(connection):
            connection.request("POST", "/v3/cluster/member/add", json.dumps(request), headers)
            response = connection.getresponse()
            return response.status == 200 or b"URLs already exists" in response.read()
    wait_for(f"{member.name} is added", is_added)


def learners(member):
    """None during an election."""
    try:
        listed = member.ask("cluster/member/list", {"linearizable": True})["members"]
    except Wrong:
        return None
    return {each["peerURLs"][0] for each in listed if each.get("isLearner")}


MARK = {"Quorate-Auto-Promote": "true"}


class AutoPromotion(MemberCase):
    def test_only_marked_learners_that_run_are_promoted(self):
        first = self.single("--max-learners=4")
        plain, absent, *marked = (self.member(name) for name in ("plain", "absent", "b", "c"))
        add_learner(first, plain, {})
        for member in (absent, *marked):
            add_learner(first, member, MARK)
        for member in (plain, *marked):
            member.forms([first, plain, absent, *marked], "--initial-cluster-state=existing")
        plain.spawn()
        plain.await_line("published local member")
        for member in marked:
            member.spawn()
        wait_for("b and c vote", lambda: learners(first) == {plain.peer_url, absent.peer_url})
        for member in marked:
            member.await_ready()
        await_same_hash([first, *marked])

    def test_the_mark_survives_restarts_and_a_new_leader(self):
        members = self.cluster("abc")
        late = self.member("d")
        add_learner(members[0], late, MARK)
        for member in members:
            stop(member)
        start_all(members)
        old = leader_of(members)
        new = next(member for member in members if member is not old)

        def has_moved():
            with contextlib.suppress(Wrong):
                leader_of(members).ask("maintenance/transfer-leadership",
                                       {"targetID": str(new.id())})
            return leader_of(members) is new
        wait_for("the leadership moves", has_moved)
        late.forms([*members, late], "--initial-cluster-state=existing")
        late.spawn()
        wait_for("d votes", lambda: learners(new) == set())
        self.assertEqual(len(new.ask("cluster/member/list", {})["members"]), 4)


if __name__ == "__main__":
    main()
