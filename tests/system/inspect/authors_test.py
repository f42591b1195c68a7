"""Members remember who made revisions."""

from support.cases.inspect_case import InspectCase
from support.cases.member_case import main, stop
from support.clients.access_client import CHEAP_HASHES
from support.waiting import wait_for


def authors_at(caller, revisions):
    found = caller.call("Inspect/Times", revisions=list(revisions))["authors"]
    return [each.get("user") or each.get("kind", "UNKNOWN") for each in found]


class AuthorsTest(InspectCase):
    def test_each_member_knows_the_user_and_tells_an_expiry_from_a_revocation(self):
        members = self.cluster("abc", CHEAP_HASHES)
        anybody = self.caller(members[0])
        first = anybody.put(b"a")
        anybody.add_user("ann", ("READWRITE", b"a", b"b"))
        root = anybody.enable_auth()
        ann = self.caller(members[1]).login("ann")
        revoked = root.call("Lease/LeaseGrant", TTL=600)["ID"]
        ann.put(b"a", lease=revoked)
        root.call("Lease/LeaseRevoke", ID=revoked)
        for member in members:
            caller = self.caller(member)
            self.assertEqual(authors_at(caller.login("root"), range(first, first + 4)),
                             ["NO_AUTH", "ann", "root", "UNKNOWN"])
        history = ann.call("Inspect/History", key=b"a")
        self.assertEqual([each["kind"] for each in history["authors"]],
                         ["HIDDEN", "USER", "NO_AUTH"])
        self.assertNotIn("root", str(history))

        def put_with_short_lease():  # on a slow machine, the lease may expire before the put
            lease = root.call("Lease/LeaseGrant", TTL=1)["ID"]
            return root.refusal("KV/Put", key=b"a", lease=lease) is None
        wait_for("the key has a short lease", put_with_short_lease)
        wait_for("the lease has expired", lambda: not root.call("KV/Range", key=b"a").get("kvs"))
        for member in members:
            self.assertEqual(authors_at(self.caller(member).login("ann"), [first + 4]), ["EXPIRY"])

    def test_the_authors_outlast_a_replay_a_compaction_and_a_snapshot(self):
        member = self.single(CHEAP_HASHES, "--snapshot-catchup-entries=1", "--snapshot-count=1")
        root = self.caller(member).enable_auth()
        revisions = [root.put(key) for key in (b"old", b"busy", b"busy")]
        root.call("Auth/AuthDisable")
        member.kill()
        member.start()
        anybody = self.caller(member)
        revisions = [revisions[0], revisions[2], anybody.put(b"new")]
        anybody.call("KV/Compact", revision=revisions[-1], physical=True)
        anybody.call("Maintenance/Defragment")
        stop(member)
        member.start()
        for _ in range(20):
            member.put("filler", "value")
        second = self.member("b", f"--join={member.url}")
        second.advertises(second.peer_url)
        second.start()
        second.await_line("receiving database snapshot")
        wait_for("the new member votes", lambda: not second.status().get("isLearner"))
        for each in (member, second):
            self.assertEqual(authors_at(self.caller(each), revisions), ["root", "root", "NO_AUTH"])

    def test_the_manifest_does_not_cover_the_authors_as_earlier_releases_expect(self):
        member = self.single()
        before = member.put("key", "value")
        stop(member)
        member.sqlite("DROP TABLE revision_authors")
        member.start()
        after = member.put("key", "value")
        self.assertEqual(authors_at(self.caller(member), [before, after]), ["UNKNOWN", "NO_AUTH"])


if __name__ == "__main__":
    main()
