"""--root-password-file: a store is closed before it serves its first client."""

import contextlib
import json
import os
import shutil
from pathlib import Path

from support.cases.member_case import MemberCase, main
from support.cluster import form, start_all
from support.ctl import ctl_output, endpoints, run_ctl
from support.encoding import b64
from support.etcd import ETCD, etcd_version, needs_etcd
from support.waiting import Wrong, wait_for

PASSWORD = "open sésame"
ROOT = f"--user=root:{PASSWORD}"
CHEAP = "--bcrypt-cost=4"
MARKER = "quorate-root-setup"
NOBODY = "user name is empty"
IN_IMAGE = {"QUORATE_IMAGE_DATA_DIR": "/var/lib/quorate", "ETCD_ROOT_PASSWORD": PASSWORD + "\n"}


def files_with(member, words):
    def has_words(path):
        with contextlib.suppress(FileNotFoundError):
            return path.is_file() and words.encode() in path.read_bytes()
        return False
    return list(filter(has_words, Path(member.directory).rglob("*")))


def send(member, path, body):
    """Sends a request as soon as the port is open. Returns the connection."""
    wait_for(f"{member.name} is alive", lambda: member.responds("/livez"))
    connection = member.new_connection()
    connection.request("POST", path, json.dumps(body))
    return connection


class RootPassword(MemberCase):
    def member(self, name, *flags):
        return super().member(name, CHEAP, *flags)

    def flag(self, content=PASSWORD.encode() + b"\n"):
        Path(self.path("password")).write_bytes(content)
        return f"--root-password-file={self.path('password')}"

    def run_ctl(self, member, *words, stdin=None):
        return run_ctl(endpoints(member), "--dial-timeout=30s", "--command-timeout=30s", *words,
                       stdin=stdin)

    def ctl(self, member, *words):
        done = self.run_ctl(member, *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.split()

    def assert_closed(self, member):
        with self.assertRaisesRegex(Wrong, NOBODY):
            member.another_connection().get("key")
        self.assertEqual(self.ctl(member, ROOT, "user", "list"), ["root"])
        self.assertEqual(self.ctl(member, ROOT, "role", "list"), ["root"])

    def test_three_initial_members_close_their_cluster_and_a_wiped_one_joins_again(self):
        members = [self.member(name, "--bootstrap-expect=3", self.flag(),
                               "--wal-segment-bytes=1048576") for name in "abc"]
        for member in members:
            member.flags.append("--join=" + ",".join(each.url for each in members))
        start_all(members)
        for member in members:
            self.assert_closed(member)
        self.ctl(members[0], ROOT, "put", "key", "kept")
        wiped = members[2]
        wiped.kill()
        shutil.rmtree(wiped.directory)
        wiped.spawn()
        wait_for("the wiped member votes again", lambda: wiped.responds("/readyz"))
        self.assertEqual(self.ctl(wiped, ROOT, "get", "key"), ["key", "kept"])
        for member in members:
            self.assertNotIn("sésame", member.log())
            self.assertNotIn("does not hold root's password", member.log())
            self.assertEqual(files_with(member, PASSWORD), [])

    def test_a_new_cluster_serves_without_its_last_member_and_stores_only_hashes(self):
        members = a, b, late = form([
            self.member(name, self.flag(), "--wal-segment-bytes=1048576") for name in "abc"])
        start_all([a, b])
        self.assert_closed(a)
        self.ctl(b, ROOT, "user", "add", f"early-user:{PASSWORD}")
        self.ctl(late.start(), f"--user=early-user:{PASSWORD}", "user", "get", "early-user")
        for member in members:
            wait_for("the files have the user", lambda each=member: files_with(each, "early-user"))
            self.assertEqual(files_with(member, PASSWORD), [])

    def test_a_late_etcd_that_ignores_hashes_gets_a_warning_whose_advice_works(self):
        if etcd_version() != (3, 4):
            self.skipTest("needs etcd 3.4")
        a, b, late = form([*(self.member(name, self.flag()) for name in "ab"), self.member("c")])
        start_all([a, b])
        late.program = ETCD
        late.spawn()
        a.await_line("may accept an empty password")
        ctl_output(endpoints(a), ROOT, "--dial-timeout=30s", "--command-timeout=30s", "user",
                   "passwd", "root", "--interactive=false", input="new\n")
        wait_for("etcd has the password",
                 lambda: self.run_ctl(late, "--user=root:new", "get", "k").returncode == 0)

    def test_requests_that_come_before_the_quorum_are_refused(self):
        a, b = form([self.member(name, self.flag()) for name in "ab"])
        a.spawn()
        early = [send(a, "/v3/kv/put", {"key": b64("key")}),
                 send(a, "/v3/auth/user/add", {"name": "root", "password": "first"})]
        self.assertEqual(send(a, "/v3/inspect/overview", {}).getresponse().status, 503)
        b.spawn()
        for connection in early:
            self.assertIn(NOBODY, connection.getresponse().read().decode())
        self.assertEqual(send(a, "/v2/keys/key", {}).getresponse().status, 401)
        self.assert_closed(a)

    def test_a_server_that_is_killed_while_it_hashes_the_password_has_served_nobody(self):
        member, = form([self.member("a", self.flag(), "--wal-segment-bytes=1048576")])
        member.spawn("--bcrypt-cost=31")  # takes days
        early = send(member, "/v3/kv/put", {"key": b64("key")})
        wait_for("the first step is in the log", lambda: files_with(member, MARKER))
        self.assertTrue(member.responds("/livez"))
        self.assertFalse(member.responds("/readyz"))
        member.kill()
        self.assertRaises(OSError, early.getresponse)
        self.assert_closed(member.start())
        self.assertEqual(self.ctl(member, ROOT, "get", "key"), [])

    def test_a_start_goes_on_after_each_step_of_an_earlier_start(self):
        steps = [("role/add", {"name": MARKER}),
                 ("user/add", {"name": "root", "password": PASSWORD}),
                 ("role/add", {"name": "root"}),
                 ("user/grant", {"user": "root", "role": "root"}),
                 ("enable", {})]
        for count in range(1, len(steps) + 1):
            with self.subTest(count=count):
                member = self.single(name=f"m{count}")
                for path, request in steps[:count]:
                    member.ask(f"auth/{path}", request)
                member.kill()
                self.assert_closed(member.start(self.flag()))
                member.kill()

    def used_by_v2_guests(self):
        member = self.single()
        with contextlib.closing(member.new_connection()) as connection:
            connection.request("PUT", "/v2/keys/key?value=1")
            self.assertEqual(connection.getresponse().status, 201)
        return member

    def test_v2_is_closed_although_guests_have_used_it(self):
        member = self.used_by_v2_guests()
        member.stop()
        self.assert_closed(member.start(self.flag()))
        self.assertFalse(member.responds("/v2/keys/key"))
        member.stop()
        self.assertFalse(member.start().responds("/v2/keys/key"))
        member.stop()
        self.assertTrue(member.start("--enable-v2").responds("/v2/keys/key"))

    def test_v2_is_closed_if_authentication_was_on_before(self):
        member = self.used_by_v2_guests()
        member.ask("auth/user/add", {"name": "root", "password": PASSWORD})
        member.ask("auth/role/add", {"name": "root"})
        member.ask("auth/user/grant", {"user": "root", "role": "root"})
        member.ask("auth/enable", {})
        member.stop()
        self.assert_closed(member.start(self.flag()))
        self.assertFalse(member.responds("/v2/keys/key"))

    def test_a_store_with_users_stays_as_it_is(self):
        member = self.single()
        member.ask("auth/user/add", {"name": "root", "password": "own"})
        member.ask("auth/user/grant", {"user": "root", "role": "root"})
        before = member.ask("auth/status", {})["authRevision"]
        member.stop()
        member.start(self.flag()).await_line("authentication is disabled despite")
        status = member.ask("auth/status", {})
        self.assertEqual((status.get("enabled"), status["authRevision"]), (None, before))

        member.ask("auth/enable", {})
        member.stop()
        member.start(self.flag()).await_line("does not hold root's password")
        self.ctl(member, "--user=root:own", "get", "key")
        joiner = self.member("b", f"--join={member.url}", self.flag())
        self.assertIn("--root-password-file", self.refusal(joiner))
        joiner.start("--join-user=root:own")

    def test_the_audit_log_has_each_step(self):
        self.single(self.flag(), f"--audit-log={self.path('audit')}").stop()
        lines = map(json.loads, Path(self.path("audit")).read_text(encoding="utf-8").splitlines())
        self.assertEqual(
            [(each["via"], each["operation"], each.get("target_user"), each.get("role"))
             for each in lines if each["operation"] not in ("start", "stop")],
            [("server", "role_add", None, MARKER), ("server", "user_add", "root", None),
             ("server", "role_add", None, "root"), ("server", "user_grant_role", "root", "root"),
             ("server", "auth_enable", None, None), ("server", "role_delete", None, MARKER)])

    def test_authentication_stays_off_after_auth_disable(self):
        member = self.single(self.flag())
        self.ctl(member, ROOT, "auth", "disable")
        member.stop()
        member.start().put("key", "open")

    def test_a_restored_store_without_users_is_closed(self):
        old = self.single(name="old")
        old.put("key", "kept")
        self.ctl(old, "snapshot", "save", self.path("backup.db"))
        member = self.member("default", self.flag())
        self.ctl(old, "snapshot", "restore", self.path("backup.db"), "--data-dir", member.directory)
        self.assert_closed(member.start())
        self.assertEqual(self.ctl(member, ROOT, "get", "key"), ["key", "kept"])

    @needs_etcd
    def test_the_first_member_that_moves_closes_a_cluster_of_etcd(self):
        members = a, b, c = form([self.member(name) for name in "abc"])
        for member in members:
            member.use(ETCD)
        start_all(members)
        a.put("key", "kept")
        a.stop()
        a.use(self.program)
        self.assert_closed(a.start(self.flag()))
        for member in (b, c):
            wait_for("etcd has applied the steps", lambda each=member: self.run_ctl(
                each, ROOT, "role", "list").stdout == "root\n")
            self.assertEqual(self.ctl(member, ROOT, "get", "key"), ["key", "kept"])
            with self.assertRaisesRegex(Wrong, "authentication failed"):
                member.ask("auth/authenticate", {"name": "root", "password": ""})

    def test_the_file_may_come_from_any_editor(self):
        # Windows' `echo secret > file` leaves a blank before the line end.
        for number, content in enumerate((PASSWORD.encode(), f"{PASSWORD}\r\n".encode("utf-8-sig"),
                                          f"{PASSWORD}\r\n\r\n".encode("utf-16"),
                                          f"\t{PASSWORD} \r\n".encode())):
            with self.subTest(content=content):
                member = self.single(self.flag(content), name=f"m{number}")
                self.assert_closed(member)
                with open(self.path("password"), "rb") as file:
                    done = self.run_ctl(member, "--user=root", "user", "list", stdin=file)
                self.assertEqual(done.returncode, 0, done.stderr)

    def findings(self, member, *flags):
        status = json.loads(self.run_ctl(member, *flags, "status", "-w", "json").stdout)
        return [finding["kind"] for finding in status["findings"]]

    def join_in_image(self, member):
        joiner = self.member("joiner", f"--join={member.url}")
        joiner.environment = IN_IMAGE
        joiner.start()
        wait_for("the joiner votes", lambda: joiner.responds("/readyz"))
        return joiner

    def test_in_the_image_the_variable_closes_a_new_cluster_even_after_a_crash(self):
        a, b = form([self.member(name) for name in "ab"])
        a.environment = b.environment = IN_IMAGE
        a.spawn()
        a.await_line("starting local member")
        a.kill()
        start_all([a, b])
        for member in (a, b, self.join_in_image(a)):
            self.assert_closed(member)
            self.assertNotIn("sésame", member.log())
            self.assertNotIn("ETCD_ROOT_PASSWORD", member.log())
        self.assertNotIn("root-password", self.findings(a, ROOT))

    def test_in_the_image_the_variable_leaves_an_open_store_open(self):
        for name, write in (("a", ["put"]), ("b", ["--v2", "set"])):
            with self.subTest(write):
                member = self.single(name=name)
                ctl_output(endpoints(member), *write, "key", "1")
                member.stop()
                member.environment = IN_IMAGE
                member.start().put("key", "2")
                self.assertEqual(self.findings(member), ["root-password"])
                self.ctl(member, "user", "add", f"root:{PASSWORD}")
                self.ctl(member, "auth", "enable")
                self.assertEqual(self.findings(member, ROOT), [])

    def test_in_the_image_a_joiner_with_the_variable_leaves_its_cluster_open(self):
        member = self.single()
        member.put("key", "1")
        self.join_in_image(member).await_line("disabled despite ETCD_ROOT_PASSWORD")
        self.assertEqual(member.get("key"), "1")

    def test_in_the_image_an_unusable_variable_stops_only_a_new_store_without_a_file(self):
        member, = form([self.member("a")])
        member.environment = IN_IMAGE | {"ETCD_ROOT_PASSWORD": "caf\udce9"}  # in Latin-1
        self.assertIn("in UTF-8", self.refusal(member))
        member.environment = IN_IMAGE | {"ETCD_ROOT_PASSWORD": "x" * 73}
        self.assertIn("ETCD_ROOT_PASSWORD needs a password of at most 72", self.refusal(member))
        member.start(self.flag()).stop()
        self.assertIn("ETCD_ROOT_PASSWORD has no effect", member.log())
        self.assert_closed(member.start())

    def test_a_useless_setting_is_refused_before_a_directory_is_made(self):
        member, = form([self.member("a")])
        for content, words in ((b"", "has no password"), (b" \nsecond", "has no password"),
                               (b"x" * 73, "at most 72 bytes"), (b"a\0b", "NUL byte")):
            with self.subTest(content=content):
                self.assertIn(words, self.refusal(member, self.flag(content)))
        self.assertIn("cannot read --root-password-file", self.refusal(member, self.flag() + "x"))
        self.assertIn("without authentication", self.refusal(member, "--root-password-file="))
        settings = Path(self.path("settings.yaml"))
        settings.write_text(f"data-dir: {member.directory}\n", encoding="utf-8")
        self.assertIn("without authentication",
                      self.refusal(member, self.flag(), f"--config-file={settings}"))
        member.environment = {"ETCD_ROOT_PASSWORD": "hidden", "ETCD_ROOT_PASSWORD_FILE": ""}
        self.assertIn("without authentication", self.refusal(member))
        self.assertNotIn("hidden", member.log())
        self.assertFalse(os.path.exists(member.directory))

    def test_commands_for_each_member_go_on_past_one_that_cannot_take_the_login(self):
        down, up, _ = self.cluster("abc", self.flag())
        down.stop()
        wait_for("the others serve", up.is_ready)
        at = (f"--endpoints={up.url}", "--dial-timeout=5s")  # after the one that is down
        for words in (["endpoint", "status"], ["endpoint", "hashkv"], ["defrag"]):
            with self.subTest(words):
                done = self.run_ctl(down, *at, ROOT, *words)
                self.assertEqual(done.returncode, 1, done.stderr)
                self.assertIn(up.url, done.stdout)
                self.assertRegex(done.stderr, f"Failed to .*{down.url}")
                self.assertEqual(self.run_ctl(up, "--user=root:wrong", *words).returncode, 2)

    def test_endpoint_health_needs_no_login_and_still_sees_problems(self):
        a, b = self.cluster("ab", self.flag())
        self.assertIn("healthy:", self.ctl(a, "endpoint", "health"))
        token = a.ask("auth/authenticate", {"name": "root", "password": PASSWORD})["token"]
        with contextlib.closing(a.new_connection()) as connection:
            connection.request("POST", "/v3/maintenance/alarm", headers={"Authorization": token},
                               body='{"action": "ACTIVATE", "memberID": 1, "alarm": "NOSPACE"}')
            self.assertEqual(connection.getresponse().status, 200)
        done = self.run_ctl(a, "endpoint", "health")
        self.assertEqual((done.returncode, "NOSPACE" in done.stderr), (1, True), done.stderr)
        self.ctl(a, ROOT, "alarm", "disarm")
        b.kill()
        done = self.run_ctl(a, "--command-timeout=1s", "endpoint", "health")
        self.assertEqual(done.returncode, 1)


if __name__ == "__main__":
    main()
