"""A setting that asks for a login, a certificate or backups takes effect, or a new server does not
start. An ignored data directory is never replaced by an empty one."""

import json
import os
import shutil
from pathlib import Path

from support.cases.member_case import MemberCase, main
from support.certificates import issue
from support.cluster import form, start_all
from support.ctl import ctl_output, endpoints, findings_at, run_ctl
from support.ports import free_port
from support.waiting import wait_for

REFUSED = "a new server does not start"
VARIABLE = "ETCD_ROOT_PASSWD"
ASKS = {VARIABLE: "hidden"}


class IgnoredProtection(MemberCase):
    def asking(self, name, *flags):
        member = self.member(name, *flags)
        member.environment = ASKS
        return member

    def assert_refused(self, member, setting, *flags):
        for _ in range(2):  # the first start must leave nothing that counts as data
            message = json.loads(self.refusal(member, *flags))
            self.assertRegex(str(message), f"{REFUSED}.* {setting} asks for")
            self.assertNotIn("hidden", member.log())

    def assert_reported(self, member, setting, *flags):
        done = run_ctl(endpoints(member), "--command-timeout=30s", *flags, "status", "-w", "json")
        self.assertEqual([each["problem"] for each in json.loads(done.stdout)["findings"]
                          if each["kind"] == "ignored-protection"],
                         [f"{setting} of {member.name} asks for protection, but has no effect."]
                         if setting else [])
        self.assertEqual(done.returncode, 1 if setting else 0, done.stdout)

    def with_file(self, member, text):
        """The member listens on https too. `text` continues its client-transport-security."""
        cert, key = issue(self.directory, "server", hosts="IP:127.0.0.1")
        Path(self.path("quorate.yaml")).write_text(
            f"name: {member.name}\ndata-dir: {member.directory}\n"
            f"listen-peer-urls: {member.peer_url}\nadvertise-client-urls: {member.url}\n"
            f"listen-client-urls: {member.url},https://127.0.0.1:{free_port()}\n"
            f"client-transport-security:\n  cert-file: {cert}\n  key-file: {key}\n{text}\n",
            encoding="utf-8")
        return f"--config-file={self.path('quorate.yaml')}"

    def test_each_way_to_ask_stops_a_new_server_and_is_reported_by_one_with_data(self):
        member = self.member("a")
        everywhere = f"--listen-client-urls=http://0.0.0.0:{member.port}"
        cases = (("--client-cert-auth", {}, [everywhere, "--client-cert-auth"], None),
                 ("ALLOW_NONE_AUTHENTICATION", {"ALLOW_NONE_AUTHENTICATION": "no"}, [], None),
                 (VARIABLE, ASKS, [], None),
                 ("root-pasword-file", {}, [], "root-pasword-file: password"),
                 ("--client-cert-auth", {}, ["--client-cert-auth"], ""),
                 ("client-cert-auth", {}, [], "client-cert-auth: true"),
                 ("--backup-dir", {}, [f"--backup-dir={self.path('backups')}"], ""),
                 ("ETCD_BACKUP_URL", {"ETCD_BACKUP_URL": "s3://bucket/a"}, [], ""),
                 ("backup_dir", {}, [], "backup_dir: backups"))
        for has_data in (False, True):
            for setting, member.environment, flags, text in cases:
                with self.subTest(setting=setting, text=text, has_data=has_data):
                    more = [] if text is None else [self.with_file(member, text)]
                    if has_data:
                        self.assert_reported(member.start(*flags, *more), setting)
                    else:
                        self.assert_refused(member, setting, *flags, *more)
                        self.assertFalse(os.path.exists(member.directory))
                member.kill()
            member.environment = {}
            self.assert_reported(member.start(), None)
            member.stop()

    def test_the_root_password_variable_stops_only_a_server_that_other_machines_reach(self):
        member, variable = self.member("a", "--bcrypt-cost=4"), "ETCD_ROOT_PASSWORD"
        member.environment = {variable: "hidden"}
        for flag in (f"--listen-client-urls=http://0.0.0.0:{member.port}",
                     f"--listen-peer-urls=http://0.0.0.0:{member.peer_port}"):
            self.assert_refused(member, variable, flag)
        self.assert_reported(member.start(), variable)
        self.assertIn("a setting does not enable authentication", member.log())
        for line in ("user add root:secret", "auth enable"):
            ctl_output(endpoints(member), "--command-timeout=30s", *line.split())
        self.assert_reported(member, None, "--user=root:secret", "--dial-timeout=30s")

    def test_peer_certificates_without_tls_stop_only_a_new_server_that_others_reach(self):
        member, flag = self.member("a"), "--peer-client-cert-auth"
        everywhere = f"--listen-peer-urls=http://0.0.0.0:{member.peer_port}"
        self.assert_refused(member, flag, flag, everywhere)
        self.assertEqual(findings_at(member.start(flag)), set())
        member.stop()
        self.assert_reported(member.start(flag, everywhere), None)
        self.assertEqual(findings_at(member), {("remark", "open-peer-port")})

    def test_no_empty_store_replaces_the_one_that_an_ignored_setting_names(self):
        member = self.single()
        member.put("key", "kept")
        member.stop()
        os.symlink(member.directory, self.path("mine.etcd"))
        urls = (f"listen-peer-urls: {member.peer_url}\nlisten-client-urls: {member.url}\n"
                f"advertise-client-urls: {member.url}\n")
        member.command = lambda: [self.program, "--config-file=quorate.yaml"]
        for setting, member.environment, flags, text in (
                ("--data-dir", {}, ["--data-dir=a"], ""), ("--name", {}, ["--name=mine"], ""),
                ("ETCD_DATA_DIR", {"ETCD_DATA_DIR": "a"}, [], ""),
                ("QUORATE_DEFAULT_DATA_DIR", {"QUORATE_DEFAULT_DATA_DIR": "a"}, [], ""),
                ("data_dir", {}, [], "data_dir: a"), ("dat-dir", {}, [], "dat-dir: 'a'"),
                ("etcd/data-dir", {}, [], "etcd:\n  data-dir: a")):
            with self.subTest(setting):
                Path(self.path("quorate.yaml")).write_text(urls + text, encoding="ascii")
                member.spawn(*flags, cwd=self.directory)
                member.await_line(f"{setting} has no effect, so the server would create an empty")
                self.assertEqual(member.process.wait(), 1)
                self.assertFalse(os.path.exists(self.path("default.etcd")))
        # The ignored setting names no store; the file names a directory; the default has a store.
        for flag, text in (("--data-dir=none", ""), ("--data-dir=a", "data-dir: other"),
                           ("--data-dir=a", "")):
            Path(self.path("quorate.yaml")).write_text(urls + text, encoding="ascii")
            self.assertIsNone(member.start(flag, cwd=self.directory).get("key"))
            member.stop()

    def test_the_refusal_of_another_programs_setting_names_ours(self):
        member = self.member("a")
        for text, flag in (("root-password: hidden", "--root-password-file"),
                           ("  ca-file: ca.crt", "--trusted-ca-file")):
            self.assertIn(flag, self.refusal(member, self.with_file(member, text)))

    def test_a_server_that_should_start_from_a_snapshot_does_not_start_empty(self):
        member = self.member("a")
        member.environment = {"ETCD_START_FROM_SNAPSHOT": "yes"}
        self.assertIn("would start empty", self.refusal(member))
        self.assertFalse(os.path.exists(member.directory))
        for value in ("no", "yes"):  # the second start has data
            member.environment = {"ETCD_START_FROM_SNAPSHOT": value}
            member.start().stop()

    def test_a_scripts_directory_of_certificates_asks_for_nothing(self):
        member = self.member("a")
        member.environment = {"ETCD_CERT_PATH": "certs"}
        self.assertNotIn("a setting does not", member.start(self.with_file(member, "")).log())

    def test_a_request_for_a_login_is_reported_only_while_authentication_is_off(self):
        member = self.single("--bcrypt-cost=4")
        member.stop()
        member.environment = ASKS
        self.assert_reported(member.start(), VARIABLE)
        member.stop()
        Path(self.path("password")).write_text("secret", encoding="ascii")
        member.start(f"--root-password-file={self.path('password')}")
        root = ("--user=root:secret", "--dial-timeout=30s")
        self.assert_reported(member, None, *root)
        member.stop()
        self.assert_reported(member.start(), None, *root)
        ctl_output(endpoints(member), *root, "auth", "disable")
        member.stop()
        member.start(f"--root-password-file={self.path('password')}")
        self.assert_reported(member, "--root-password-file")

    def test_a_self_signed_certificate_does_not_count_as_data(self):
        member = self.asking("a", "--peer-auto-tls",
                             f"--listen-peer-urls=https://127.0.0.1:{free_port()}")
        self.assert_refused(member, VARIABLE)
        self.assertTrue(os.path.exists(self.path("a", "fixtures")))

    def test_bootstrap_expect_founds_no_cluster_but_a_wiped_machine_joins(self):
        a, b, c = members = [self.member(name, "--bootstrap-expect=3") for name in "abc"]
        for member in members:
            member.flags.append("--join=" + ",".join(each.url for each in members))
        b.spawn()
        c.spawn()
        a.environment = ASKS
        self.assert_refused(a, VARIABLE)
        a.environment = {}
        a.start().put("key", "kept")
        for member in (b, c):
            member.await_ready()
        a.kill()
        shutil.rmtree(a.directory)
        a.environment = ASKS
        a.spawn()
        wait_for("the wiped machine votes again", lambda: a.responds("/readyz?include=peers"))
        self.assertEqual(a.await_ready().get("key"), "kept")
        self.assert_reported(a, VARIABLE)

    def test_an_initial_member_starts_only_if_its_cluster_runs(self):
        a, b, late = form([self.member("a"), self.member("b"), self.asking("c")])
        self.assert_refused(late, VARIABLE)
        start_all([a, b])
        self.assertEqual(late.start().metric("quorate_protection_ignored", VARIABLE), 1)

    def test_an_added_member_starts(self):
        first, added = self.single(), self.asking("b")
        first.ask("cluster/member/add", {"peerURLs": [added.peer_url]})
        added.forms([first, added], "--initial-cluster-state=existing")
        self.assertEqual(added.start().metric("quorate_protection_ignored", VARIABLE), 1)

    def test_a_member_repairs_itself(self):
        *_, member = self.cluster("abc", "--auto-repair")
        member.put("key", "kept")
        former = member.id()
        member.stop()
        Path(member.directory, "member", "table.db").write_bytes(b"corrupt!" * 1024)
        member.environment = ASKS
        member.spawn()
        wait_for("the member votes again", lambda: member.responds("/readyz?include=peers"))
        self.assertEqual(member.await_ready().get("key"), "kept")
        self.assertNotEqual(member.id(), former)
        self.assertEqual(member.metric("quorate_protection_ignored", VARIABLE), 1)

    def test_a_restored_member_starts(self):
        old, member = self.single(name="old"), self.asking("default")
        ctl_output(endpoints(old), "--command-timeout=30s", "snapshot", "save", self.path("a.db"))
        ctl_output("snapshot", "restore", self.path("a.db"), "--data-dir", member.directory)
        self.assert_reported(member.start(), VARIABLE)

    def test_a_refused_machine_does_not_register_for_discovery(self):
        service = self.single(name="service")
        service.put("/_etcd/registry/token/_config/size", "1")
        before = service.status()["header"]["revision"]
        self.assert_refused(self.asking("a"), VARIABLE, f"--discovery-endpoints={service.url}",
                            "--discovery-token=token")
        self.assertEqual(service.status()["header"]["revision"], before)


if __name__ == "__main__":
    main()
