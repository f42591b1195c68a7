"""A member serves beside a peer from before 0.9, and its log names the upgrade.

The old peer is today's server behind a relay, which takes the quota out of its position.
"""

from support.cases import member_case
from support.cluster import form, start_all
from support.relay import Relay

WARNING = "runs a release before 0.9; upgrade it"


class OldPosition(Relay):
    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            yield chunk.replace(b'"quota_bytes"', b'"other_bytes"')


class OldPeer(member_case.MemberCase):
    def test_only_the_old_member_is_named_whenever_it_connects(self):
        new, unlimited, old = members = [
            self.member("a"), self.member("b", "--quota-backend-bytes=-1"), self.member("c")]
        listens_at, old.peer_url = old.peer_url, OldPosition(old.peer_port).url
        old.flags.append(f"--listen-peer-urls={listens_at}")
        start_all(form(members))
        for times in (1, 2, 3):
            new.await_line(WARNING, times)
            new.put("key", str(times))
            old.stop()
            old.start()
        new.await_line("member c " + WARNING)
        self.assertEqual({int(line["remote-peer-id"], 16) for member in members
                          for line in member.lines() if WARNING in line["msg"]}, {old.id()})
        self.assertEqual(unlimited.get("key"), "3")


if __name__ == "__main__":
    member_case.main()
