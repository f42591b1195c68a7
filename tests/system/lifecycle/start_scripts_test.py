"""The log has the phrases that start scripts wait for."""

import re
import shutil

from support.cases.member_case import MemberCase, lines_of, main
from support.cluster import leader_of
from support.cluster_member import change_members
from support.waiting import wait_for

# Bitnami's container image starts etcd on the existing data, and reads the log until one of these
# phrases appears. It keeps the data only if it sees the first phrase.
STILL_A_MEMBER = "established TCP streaming connection with remote peer"
REMOVED = "the member has been permanently removed from the cluster"
OTHER_MEMBER = "ignored streaming request; ID mismatch"
OTHER_CLUSTER = '"error":"cluster ID mismatch"'
DECISION = re.compile("|".join((STILL_A_MEMBER, REMOVED, OTHER_MEMBER, OTHER_CLUSTER)))


def decision_of(member, *flags):
    open(member.log_file, "wb").close()
    member.spawn(*flags)
    wait_for("the log has a verdict", lambda: DECISION.search(member.log()))
    member.kill()
    return set(DECISION.findall(member.log()))


class StartScripts(MemberCase):
    def test_a_member_learns_whether_it_still_belongs(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        member = next(each for each in members if each is not leader)
        member_id = member.id()
        member.kill()
        self.assertEqual(decision_of(member), {STILL_A_MEMBER})
        change_members(leader, "remove", {"ID": member_id})
        for other in members:
            if other is not member:
                other.await_line("removed remote peer")
        self.assertEqual(decision_of(member), {REMOVED})

    def test_a_member_learns_that_the_others_are_a_new_cluster(self):
        old, new = self.cluster("ab")
        old.kill()
        new.kill()
        shutil.rmtree(new.directory)
        new.spawn("--initial-cluster-token=new")
        self.assertEqual(decision_of(old), {OTHER_CLUSTER})

    def test_a_member_learns_that_its_address_belongs_to_another_id(self):
        _, second, third = self.cluster("abc")
        second.kill()
        third.kill()
        second.spawn(f"--listen-peer-urls={third.peer_url}")
        second.await_line(OTHER_MEMBER)

    def test_the_log_names_the_member_and_every_change_of_the_members(self):
        member = self.single()
        own = {"cluster-id": f"{int(member.status()['header']['cluster_id']):x}",
               "local-member-id": f"{member.id():x}"}
        urls = [self.member("b").peer_url]
        new = member.ask("cluster/member/add", {"peerURLs": urls, "isLearner": True})["member"]
        new_id = f"{int(new['ID']):x}"
        member.ask("cluster/member/update", {"ID": new["ID"], "peerURLs": urls})
        member.ask("cluster/member/remove", {"ID": new["ID"]})
        member.await_line("removed member")
        member.kill()
        member.start()
        member.await_line("ready to serve client requests", 2)  # jetcd and Testcontainers
        for message, fields in {
            "starting local member": own,
            "restarting local member": own,
            "added member": {"added-peer-id": new_id, "added-peer-peer-urls": urls},
            "updated member": {"updated-remote-peer-id": new_id},
            "removed member": {"removed-remote-peer-id": new_id,
                               "removed-remote-peer-urls": urls},
        }.items():
            self.assertTrue(any(fields.items() <= line.items()
                                for line in lines_of(member, message)), message)


if __name__ == "__main__":
    main()
