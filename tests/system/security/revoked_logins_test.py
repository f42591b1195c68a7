"""A new password or the user's deletion ends a login for every call. Other changes do not."""

import contextlib

from support.cases.access_case import AccessCase
from support.cases.member_case import main
from support.clients.access_client import CHEAP_HASHES, V2_ROOT, enable_v2, must, send
from support.clients.grpc_calls import failure_of
from support.cluster import leader_of
from support.encoding import basic
from support.waiting import paused, wait_for

INVALID = "invalid auth token"
OLD = "revision of auth store is old"
CHANGES = {
    "Auth/UserChangePassword": {"name": "root", "password": "mine"},
    "Auth/UserAdd": {"name": "eve", "password": "eve"},
    "Auth/UserGrantRole": {"user": "ann", "role": "root"},
    "Auth/RoleDelete": {"role": "ann"},
    "Auth/AuthDisable": {},
    "Cluster/MemberAdd": {"peerURLs": ["http://127.0.0.1:1"], "isLearner": True},
    "Cluster/MemberUpdate": {"ID": 1, "peerURLs": ["http://127.0.0.1:1"]},
    "Cluster/MemberRemove": {"ID": 1},
    "Cluster/MemberPromote": {"ID": 1},
    "KV/Compact": {"revision": 1},
    "Maintenance/Alarm": {"action": "ACTIVATE", "alarm": "NOSPACE"},
    "Maintenance/Downgrade": {"action": "CANCEL"},
}
OF_ROOT = CHANGES | dict.fromkeys((
    "Auth/UserList", "Auth/RoleList", "Maintenance/Defragment", "Maintenance/Hash",
    "Maintenance/HashKV", "Maintenance/MoveLeader"), {})
OF_USERS = {
    "Auth/UserGet": {"name": "ann"},
    "Cluster/MemberList": {},
    "Maintenance/Status": {},
    "Inspect/Overview": {},
    "Lease/LeaseGrant": {"TTL": 60},
    "Lease/LeaseTimeToLive": {"ID": 7},
    "Lease/LeaseLeases": {},
    "Lease/LeaseRevoke": {"ID": 7},
    "Lock/Lock": {"name": b"a"},
    "Election/Proclaim": {"leader": {"key": b"a/1"}},
}


def refusals(caller, calls):
    return {method: caller.refusal(method, **request) for method, request in calls.items()}


def stream_failure(caller, method, **request):
    return failure_of(lambda: next(caller.stream(method, request)))


class RevokedLoginTest(AccessCase):
    def test_a_new_password_ends_a_jwt_for_every_call(self):
        member, leaked = self.secured(self.jwt())
        leaked.call("Lease/LeaseGrant", ID=7, TTL=600)
        leaked.call("Auth/UserChangePassword", name="root", password="new")
        for _ in ("at once", "after a restart", "after a restart without the entry"):
            calls = OF_USERS | OF_ROOT
            self.assertEqual(refusals(leaked, calls), dict.fromkeys(calls, INVALID))
            self.assertEqual(leaked.refusal("KV/Put", key=b"a"), OLD)
            for method in ("Maintenance/Snapshot", "Lease/LeaseKeepAlive"):
                self.assertIn(INVALID, stream_failure(leaked, method)[1])
            for method, path in (("GET", "/v2/keys/"), ("PUT", "/v2/auth/enable")):
                self.assertEqual(send(member.port, method, path, "", leaked.token)[0], 401)
            member.stop()
            member.start()

    def test_the_jwt_of_a_deleted_user_is_not_that_of_its_successor(self):
        _, root = self.secured(self.jwt())
        ann = root.login("ann")
        root.call("Auth/UserDelete", name="ann")
        self.assertEqual(refusals(ann, OF_USERS), dict.fromkeys(OF_USERS, INVALID))
        root.call("Auth/UserAdd", name="ann", password="ann")
        root.call("Auth/UserGrantRole", user="ann", role="root")
        self.assertEqual(refusals(ann, OF_ROOT), dict.fromkeys(OF_ROOT, INVALID))
        root.login("ann").call("Auth/UserList")

    def test_a_jwt_loses_the_role_root_with_its_user(self):
        _, root = self.secured(self.jwt())
        root.call("Auth/UserGrantRole", user="ann", role="root")
        ann = root.login("ann")
        root.call("Auth/UserRevokeRole", name="ann", role="root")
        self.assertEqual(refusals(ann, OF_ROOT), dict.fromkeys(OF_ROOT, "permission denied"))

    def test_a_script_administers_with_one_jwt(self):
        _, root = self.secured(self.jwt())
        root.add_user("bob", ("READ", b"x", b""))
        root.call("Auth/UserChangePassword", name="ann", password="new")
        root.call("Auth/UserDelete", name="bob")
        root.call("Auth/AuthDisable")
        root.call("Auth/AuthEnable")
        root.call("Lease/LeaseGrant", TTL=60)
        self.assertIsNone(stream_failure(root, "Maintenance/Snapshot"))

    def test_a_jwt_outlasts_other_changes_and_a_restart(self):
        member, root = self.secured(self.jwt())
        root.add_user("bob")
        root.call("Auth/UserChangePassword", name="root", password="root")
        for _ in ("a restart", "a restart without the entries"):
            member.stop()
            member.start()
            root.call("Auth/UserList")
            self.assertIsNone(stream_failure(root, "Maintenance/Snapshot"))
            self.assertEqual(send(member.port, "GET", "/v2/keys/", "", root.token)[0], 200)

    def check_lagging_follower(self, *flags):
        members = self.cluster("abc", CHEAP_HASHES, *flags)
        leader = leader_of(members)
        follower = next(member for member in members if member is not leader)
        root = self.secure(leader)
        root.call("Auth/UserGrantRole", user="ann", role="root")
        ann = root.login("ann")
        for method, request in CHANGES.items():
            leaked = self.anonymous(follower).login("root")
            with paused(follower.process):
                change = leaked.begin(method, **request)
                for password in ("new", "root"):
                    ann.call("Auth/UserChangePassword", name="root", password=password)
            self.assertIn(INVALID, (failure_of(change.result) or ("", method))[1])

    def test_a_follower_that_lags_proposes_nothing_for_an_old_jwt(self):
        self.check_lagging_follower(self.jwt())

    def test_a_follower_that_lags_proposes_nothing_for_an_old_simple_token(self):
        self.check_lagging_follower()

    def test_a_follower_that_lags_changes_nothing_for_an_old_password_of_v2(self):
        members = self.cluster("abc", CHEAP_HASHES)
        leader = leader_of(members)
        follower = next(member for member in members if member is not leader)
        enable_v2(leader)
        old = V2_ROOT
        for number, path in enumerate(("/v2/auth/users/bob", "/v2/members/1") * 3):
            wait_for("the follower knows the password",
                     lambda: send(follower.port, "GET", "/v2/auth/users", "", old)[0] == 200
                     and send(follower.port, "GET", "/v2/auth/users")[0] == 401)
            with contextlib.closing(follower.new_connection()) as connection:
                connection.connect()
                with paused(follower.process):
                    connection.request("DELETE", path, headers={"Authorization": old})
                    must(leader, "PUT", "/v2/auth/users/root",
                         {"user": "root", "password": str(number)}, old)
                self.assertEqual(connection.getresponse().status, 401, path)
            old = basic("root", str(number))


if __name__ == "__main__":
    main()
