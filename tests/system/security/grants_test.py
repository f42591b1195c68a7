"""A grant that succeeds is in effect, whatever other permissions begin at its key."""

import itertools

from support.cases.access_case import AccessCase
from support.cases.member_case import main
from support.clients.access_client import CHEAP_HASHES
from support.cluster import leader_of

RIGHTS = {"READ": {"read"}, "WRITE": {"write"}, "READWRITE": {"read", "write"}}


def begin_grant(caller, kind, key, end=b""):
    return caller.begin("Auth/RoleGrantPermission", name="ann",
                        perm={"permType": kind, "key": key, "range_end": end})


def grant(*arguments):
    begin_grant(*arguments).result()


def rights(user, key):
    return {right for right, method in (("read", "KV/Range"), ("write", "KV/Put"))
            if user.refusal(method, key=key) is None}


class GrantsTest(AccessCase):
    def test_the_last_grant_of_a_range_counts(self):
        _, root = self.secured()
        ann = root.login("ann")
        for number, kinds in enumerate(itertools.product(RIGHTS, repeat=3)):
            key = b"k%02d/" % number
            grant(root, "READ", key)
            for kind in kinds:
                grant(root, kind, key, key + b"z")
                self.assertEqual(rights(ann, key + b"x"), RIGHTS[kind], kinds)
                self.assertIn("read", rights(ann, key), "the first permission stays")

    def test_grants_through_a_follower_before_authentication_is_on(self):
        members = self.cluster("abc", CHEAP_HASHES)
        leader = leader_of(members)
        nobody = self.anonymous(next(member for member in members if member is not leader))
        nobody.add_user("ann", ("READ", b"k", b""), ("READWRITE", b"k", b"l"), ("READ", b"k", b"l"))
        nobody.enable_auth()
        for member in members:
            self.assertEqual(rights(self.anonymous(member).login("ann"), b"k1"), {"read"})

    def test_one_of_two_concurrent_grants_wins(self):
        _, root = self.secured()
        ann = root.login("ann")
        for number in range(20):
            key = b"k%02d/" % number
            grant(root, "READ", key)
            for call in [begin_grant(root, kind, key, key + b"z") for kind in ("READ", "WRITE")]:
                call.result()
            self.assertIn(rights(ann, key + b"x"), ({"read"}, {"write"}))

    def test_an_equal_grant_changes_nothing(self):
        _, root = self.secured(self.jwt())
        permissions = (("READ", b"k"), ("READWRITE", b"k", b"l"))
        for each in permissions:
            grant(root, *each)
        ann, before = root.login("ann"), root.call("Auth/RoleGet", role="ann")["perm"]
        for each in permissions:
            grant(root, *each)
        self.assertEqual(rights(ann, b"k1"), {"read", "write"}, "the JWT is still valid")
        self.assertEqual(root.call("Auth/RoleGet", role="ann")["perm"], before)

    def test_a_watch_outlasts_the_loss_of_the_right_to_write(self):
        _, root = self.secured()
        grant(root, "READ", b"k")
        grant(root, "READWRITE", b"k", b"l")
        ann = root.login("ann")
        stream = ann.stream("Watch/Watch", {"create_request": {"key": b"k1"}})
        self.assertTrue(next(stream)["created"])
        grant(root, "READ", b"k", b"l")
        root.put(b"k1", b"seen")
        self.assertEqual(next(stream)["events"][0]["kv"]["value"], b"seen")
        self.assertEqual(rights(ann, b"k1"), {"read"})


if __name__ == "__main__":
    main()
