"""Neither version of the API is a way around the other one's authentication or quota."""

import json
import os
import pathlib
import subprocess

from support.cases.member_case import MemberCase, main, stop
from support.clients.access_client import (CHEAP_HASHES, V2_ROOT, V3_ROOT, enable_v2, enable_v3,
                                           must, remove_guest_role, send, token)
from support.ctl import endpoints, run_ctl
from support.encoding import basic, key_value

WARNING = "does not cover the v2 API"
QUOTA = "--quota-backend-bytes=1000000"
VALUE = "v" * 100_000


def ctl(member, *words):
    return run_ctl(endpoints(member), *words)


def set_key(member, key="a", value="1", login=None):
    return send(member.port, "PUT", f"/v2/keys/{key}", f"value={value}", login)[0]


def put(member, value, login=None):
    return send(member.port, "POST", "/v3/kv/put", key_value("a", value), login)[0]


def restart(member, *flags):
    stop(member)
    member.start(*flags)


def await_backend(member, login=None):
    """Requests a snapshot, which waits until the backend has all changes for the quota to count."""
    must(member, "POST", "/v3/maintenance/snapshot", {}, login)


class GuestsTest(MemberCase):
    def test_an_unused_v2_is_closed_without_a_warning(self):
        member = self.single(CHEAP_HASHES)
        ctl(member, "user", "add", "root:three")
        enabled = ctl(member, "auth", "enable")
        self.assertEqual((enabled.returncode, enabled.stderr), (0, ""))
        status, line = send(member.port, "PUT", "/v2/keys/a", "value=1")
        self.assertEqual((status, json.loads(line)["errorCode"]), (401, 110))
        self.assertIn("--enable-v2", line)
        self.assertEqual(set_key(member, login=basic("root", "wrong")), 401)
        self.assertNotIn(WARNING, member.log())

    def test_a_used_v2_is_closed_too(self):
        member = self.single(CHEAP_HASHES)
        self.assertEqual(set_key(member), 201)
        ctl(member, "user", "add", "root:three")
        self.assertEqual(ctl(member, "auth", "enable").stderr, "")
        for _ in ("at once", "after a restart"):
            for method, path in (("GET", "keys/a"), ("GET", "keys/a?quorum=false"),
                                 ("GET", "keys/a?quorum=true"), ("GET", "keys/a?wait=true"),
                                 ("PUT", "keys/a"), ("DELETE", "keys/a"), ("GET", "members"),
                                 ("GET", "machines"), ("GET", "stats/self"),
                                 ("GET", "auth/enable")):
                status, line = send(member.port, method, f"/v2/{path}")
                self.assertEqual(status, 401, path)
                self.assertIn("--enable-v2", line)
            restart(member)
        for words in (["cluster-health"], ["member", "list"]):
            self.assertIn("--enable-v2", ctl(member, "--v2", *words).stderr)
        self.assertIn('"value":"1"', must(member, "GET", "/v2/keys/a", login=V3_ROOT))
        self.assertNotIn(WARNING, member.log())

    def test_with_the_flag_guests_are_served_with_warnings(self):
        member = self.single(CHEAP_HASHES, "--enable-v2")
        ctl(member, "user", "add", "root:three")
        self.assertIn("the v2 API", ctl(member, "auth", "enable").stderr)
        member.await_line(WARNING)
        restart(member)
        member.await_line(WARNING, times=2)
        self.assertEqual(set_key(member), 201)
        user = {"user": "root", "password": "mine"}
        self.assertEqual(send(member.port, "PUT", "/v2/auth/users/root", user)[0], 401)

    def test_users_of_v2_still_log_in_but_its_role_guest_needs_the_flag(self):
        member = self.single(CHEAP_HASHES)
        enable_v2(member)
        enable_v3(member, V2_ROOT)
        self.assertEqual(set_key(member), 401)
        self.assertEqual(ctl(member, "--v2", "-u", "bob:pw", "set", "a", "2").stdout, "2\n")
        restart(member, "--enable-v2")
        member.await_line("keep the v2 role guest without permissions")
        self.assertEqual(set_key(member), 200)

    def test_the_keys_and_users_of_root_let_no_guest_in_on_any_member(self):
        members = self.cluster("abc", CHEAP_HASHES)
        enable_v3(members[0])
        self.assertEqual(set_key(members[0], login=V3_ROOT), 201)
        enable_v2(members[0], V3_ROOT)
        restart(members[1])
        for member in members:
            must(member, "GET", "/health")  # it has caught up
            self.assertEqual(send(member.port, "GET", "/v2/keys/a")[0], 401)
            self.assertEqual(set_key(member, login=basic("bob", "pw")), 200)

    def test_guests_are_served_only_while_authentication_is_off(self):
        member = self.single(CHEAP_HASHES)
        enable_v3(member)
        self.assertEqual(set_key(member, login=V3_ROOT), 201)
        must(member, "POST", "/v3/auth/disable", {}, token(member, "root", "three"))
        self.assertEqual(set_key(member), 200)
        must(member, "POST", "/v3/auth/enable", {})
        self.assertEqual(set_key(member), 401)

    def test_root_of_v3_takes_v2_back(self):
        member = self.single(CHEAP_HASHES)
        enable_v2(member)
        enable_v3(member, V2_ROOT)
        self.assertEqual(send(member.port, "DELETE", "/v2/auth/enable", login=V3_ROOT)[0], 200)


class GuestRoleTest(MemberCase):
    def setUp(self):
        super().setUp()
        self.server = self.single(CHEAP_HASHES)
        self.assertEqual(set_key(self.server), 201)
        self.as_root("user add root:two", "auth enable")

    def as_root(self, *lines, status=0):
        for line in lines:
            done = ctl(self.server, "--v2", "-u", "root:two", *line.split())
            self.assertEqual(done.returncode, status, f"{line}: {done.stderr}")

    def statuses_of_a_guest(self):
        return [send(self.server.port, method, "/v2/keys/a")[0] for method in ("GET", "PUT")]

    def test_it_begins_without_permissions_and_keeps_what_it_is_granted(self):
        self.assertEqual(self.statuses_of_a_guest(), [401, 401])
        self.as_root("role grant guest --path /* --read", "auth disable", "auth enable")
        self.assertEqual(self.statuses_of_a_guest(), [200, 401])

    def test_the_recipes_for_etcd_succeed(self):
        for access in ("write", "read", "rw"):
            self.as_root(f"role revoke guest --path /* --{access}")
        self.assertEqual(self.statuses_of_a_guest(), [401, 401])
        self.as_root("role remove guest")

    def test_the_commands_and_the_refusal_name_the_grant_while_guests_cannot_read(self):
        grant = "role grant guest --path '/*' --read"

        def names_grant(line):
            done = ctl(self.server, "--v2", *line.split())
            self.assertEqual(done.returncode, 0, done.stderr)
            return grant in done.stderr
        revoke = "-u root:two role revoke guest --path /* --write"
        self.assertTrue(names_grant(revoke))
        self.assertIn(grant, send(self.server.port, "GET", "/v2/keys/a")[1])
        self.assertNotIn(grant, send(self.server.port, "PUT", "/v2/keys/a")[1])
        for login in ("", "-u root:two"):
            self.as_root("auth disable")
            self.assertTrue(names_grant(f"{login} auth enable"))
        self.as_root("role grant guest --path /public/* --read", "auth disable")
        self.assertFalse(names_grant("auth enable"))
        self.assertFalse(names_grant(revoke))
        self.assertNotIn(grant, send(self.server.port, "GET", "/v2/keys/a")[1])

    def test_other_revocations_without_an_effect_still_fail(self):
        self.as_root("role grant guest --path /* --rw", "role add app",
                     "role grant app --path /a --rw")
        self.as_root("role revoke guest --path /a --rw", "role revoke app --path /* --rw", status=1)


class SecretsTest(MemberCase):
    def protected(self):
        member = self.single(CHEAP_HASHES)
        set_key(member, value="SECRET")
        enable_v2(member)
        remove_guest_role(member)
        return member

    def test_only_root_of_v2_saves_a_snapshot_and_it_is_whole(self):
        member = self.protected()
        file = self.path("snapshot.db")
        for flags in ([], ["--enable-v2=false"]):
            restart(member, *flags)
            for login in ([], ["--user=bob:pw"], ["--user=root:wrong"]):
                saved = ctl(member, *login, "snapshot", "save", file)
                self.assertIn("the v2 root user", saved.stderr)
                self.assertNotEqual(saved.returncode, 0)
                self.assertFalse(os.path.exists(file))
        self.assertEqual(ctl(member, "--user=root:two", "snapshot", "save", file).returncode, 0)
        self.assertIn(b"SECRET", pathlib.Path(file).read_bytes())

    def test_a_guest_cannot_become_root_of_v3(self):
        member = self.protected()

        def status(path, login=None, **request):
            return send(member.port, "POST", f"/v3/auth/user/{path}", request, login)[0]

        self.assertEqual(status("add", name="root", password="mine"), 403)
        self.assertEqual(status("add", name="root", options={"no_password": True}), 403)
        self.assertEqual(status("add", name="root", password="two"), 200)  # v2's password
        self.assertEqual(status("grant", user="root", role="root"), 200)
        self.assertEqual(status("changepw", name="root", password="mine"), 403)
        self.assertEqual(status("add", name="eve", password="mine"), 200)
        self.assertEqual(status("grant", user="eve", role="root"), 403)
        self.assertEqual(status("grant", V2_ROOT, user="eve", role="root"), 200)
        self.assertEqual(status("changepw", name="eve", password="other"), 403)

    def test_the_variables_show_no_password_of_the_command_line(self):
        member = self.single("--discovery-password=SECRET", "-discovery-user", "ann:SECRET",
                             "--discovery-proxy=ann:SECRET@proxy.test")
        page = subprocess.check_output(["curl", "-s", f"{member.url}/debug/vars"], text=True)
        self.assertIn("--discovery-password", page)
        self.assertNotIn("SECRET", page)


class QuotaTest(MemberCase):
    def test_a_full_v2_leaves_v3_its_whole_quota_and_no_more(self):
        member = self.single(CHEAP_HASHES, QUOTA, "--enable-v2")
        enable_v3(member)
        self.assertIn(500, [set_key(member, f"k{n}", VALUE) for n in range(12)])
        await_backend(member, token(member, "root", "three"))
        self.assertEqual(put(member, VALUE * 4, token(member, "root", "three")), 200)
        restart(member)
        root = token(member, "root", "three")
        self.assertEqual(put(member, VALUE * 4, root), 200)
        self.assertEqual(put(member, VALUE * 4, root), 429)

    def test_deleting_a_key_of_v2_frees_its_space_and_keeps_its_events(self):
        member = self.single(QUOTA)
        first = json.loads(must(member, "PUT", "/v2/keys/a", f"value={VALUE * 8}"))
        for _ in range(3):
            self.assertEqual(set_key(member, value=VALUE * 8), 200)
        must(member, "DELETE", "/v2/keys/a")
        await_backend(member)
        self.assertEqual(put(member, VALUE * 4), 200)
        restart(member)
        self.assertEqual(set_key(member, "b", VALUE * 4), 201)
        index = first["node"]["modifiedIndex"]
        event = must(member, "GET", f"/v2/keys/a?wait=true&waitIndex={index}")
        self.assertEqual(json.loads(event), first)


if __name__ == "__main__":
    main()
