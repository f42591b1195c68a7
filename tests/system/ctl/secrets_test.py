"""Passwords and tokens stay out of the output, out of `ps`, and off connections without TLS."""

import os
import subprocess
from pathlib import Path

from support.cases.cluster_case import ENVIRONMENT, ClusterCase
from support.cases.member_case import main
from support.certificates import make_certificates
from support.cluster import form, start_all
from support.ctl import endpoints, run_ctl
from support.ports import free_port
from support.relay import Relay
from support.waiting import paused, wait_for

SECRET = "Hunter2"


def shown_by_ps(process):
    return Path(f"/proc/{process.pid}/cmdline").read_text().rstrip("\0").split("\0")


class SecretsCase(ClusterCase):
    def line(self, text, status=None, stdin="", **variables):
        """Runs a command line in the test's directory. Returns both outputs."""
        done = run_ctl(*text.split(), cwd=self.directory, status=status, input=stdin,
                       env=ENVIRONMENT | {"HOME": self.directory} | variables)
        return done.stdout + done.stderr

    def protected(self, *flags):
        """A server whose root has the password SECRET, which is in the file `password` too."""
        Path(self.path("password")).write_text(f"{SECRET} \r\nsecond line\n")
        return self.single("--bcrypt-cost=4", "--root-password-file=" + self.path("password"),
                           *flags)


class Output(SecretsCase):
    def check_masked(self, text, **variables):
        output = self.line(text, **variables)
        self.assertIn("***", output, text)
        self.assertNotIn(SECRET, output, text)

    def test_debug_and_warnings_mask_flags_and_variables(self):
        at = endpoints(self.protected()) + " --dial-timeout=30s"
        for flags in (f"--user=root:{SECRET}", f"--user root --password {SECRET}",
                      f"--auth-jwt-token={SECRET}"):
            self.check_masked(f"{at} --debug {flags} get k")
        for name in ("ETCDCTL_PASSWORD", "ETCDCTL_AUTH_JWT_TOKEN", "ETCDCTL_USER",
                     "QUORATECTL_DEFAULT_PASSWORD", "ETCDCTL_USERNAME", "ETCDCTL_PASSWD",
                     "ETCDCTL_PASWORD", "ETCDCTL_PSASWORD", "ETCDCTL_USR"):
            self.check_masked(f"{at} --debug get k", **{name: f"root:{SECRET}"})
        self.check_masked(f"{at} get k", ETCDCTL_PEERS=f"http://a:1,http://root:{SECRET}@b:1")

    def test_v2_masks_a_new_password_and_still_sets_it(self):
        at = f"--v2 {endpoints(self.protected())} --timeout=30s --total-timeout=30s"
        self.check_masked(f"{at} --debug -u root:{SECRET} user add root:{SECRET}2")
        self.line(f"{at} -u root:{SECRET} auth enable", 0)
        self.check_masked(f"{at} --debug -u root:{SECRET}2 user passwd root", stdin=SECRET + "3\n")
        self.line(f"{at} -u root:{SECRET}3 user list", 0)

    def test_commands_that_succeed_mask_the_password_of_an_endpoint(self):
        server = self.single()
        for password in (SECRET, f"a/{SECRET}", f"a@b/{SECRET}", f"{SECRET},b,{SECRET}"):
            at = f"--endpoints=http://ann:{password}@127.0.0.1:{server.port}"
            for text in ("--debug get k", "--v2 --debug ls", "endpoint status", "endpoint health",
                         "endpoint hashkv -w json", "defrag", "status --report -"):
                self.check_masked(f"{at} {text}")
        self.line(f"--endpoints={server.url}/path@nowhere get k", 0)

    def test_errors_of_usage_mask_the_word_that_they_quote(self):
        for text in (f"-uroot:{SECRET} get k", f"get k -u=root:{SECRET}",
                     f"get k ---password={SECRET}", f"--v2 -uroot:{SECRET} ls",
                     f"-p{SECRET} get k", f"get k -p={SECRET}", f"--v2 -p{SECRET} ls",
                     f"member add b --peer-urls=http://ann:{SECRET},a@b:1"):
            self.check_masked(text)
        warning = self.on_terminal("--v2", endpoints(self.single()), "ls", "/", "-u",
                                   f"root:{SECRET}")
        self.assertIn("root:***", warning)
        self.assertIn("in -prefix", self.line("get k -prefix"))

    def test_errors_of_the_server_mask_the_word_that_they_quote(self):
        for text in (f"-p{SECRET}", f"stray -p{SECRET}", f"stray -p {SECRET}",
                     f"gateway start -p{SECRET}", f"--advertise-client-urls=http://a:{SECRET}@b",
                     f"--advertise-client-urls=http://a:{SECRET}/c@b:1",
                     f"--advertise-client-urls=a:{SECRET}@b:1",
                     f"--initial-advertise-peer-urls=http://a:{SECRET},c@b:1"):
            done = subprocess.run([self.program, *text.split()], cwd=self.directory, text=True,
                                  capture_output=True, check=False)
            self.assertIn("***", done.stderr, text)
            self.assertNotIn(SECRET, done.stderr, text)

    def test_no_log_or_report_has_the_password_of_an_advertised_url(self):
        members = [self.member(name) for name in "abc"]
        for member in members:
            member.peer_url = member.peer_url.replace("//", f"//ann:{SECRET}@")
            member.flags.append("--advertise-client-urls="
                                + member.url.replace("//", f"//ann:{SECRET}@"))
        start_all(form(members))
        members[2].stop()
        for text in ("status", "status -w json", "status --report -", "--v2 cluster-health",
                     "endpoint health --cluster", "--v2 --debug ls"):
            output = self.line(f"{endpoints(members[0])} {text}")
            self.assertNotIn(SECRET, output, text)
            self.assertRegex(output, r"\*\*\*|unreachable", text)
        for member in members:
            self.assertIn("ann:***@", member.log())
            self.assertNotIn(SECRET, member.log())

    def test_masking_takes_little_time_for_a_long_list(self):
        def cpu_seconds(value):
            process = subprocess.Popen([self.quoratectl, "help", value], env=ENVIRONMENT,
                                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            _, process.returncode, usage = os.wait4(process.pid, 0)
            return usage.ru_utime
        for value in ("1," * 60000, "1," * 60000 + "@", "a:b," * 30000, "://" * 40000):
            self.assertLess(cpu_seconds(value), 2, value[:10])

    def test_the_server_log_masks_the_variables_of_clients(self):
        server = self.member("a")
        server.environment = {
            "ETCD_PASSWORD": SECRET, "ETCD_TOKEN": SECRET, "ETCD_USERNAME": f"ann:{SECRET}",
            "ETCD_ENDPOINTS": f"http://ann:{SECRET}@db:2379",
            "ETCD_HOSTS": f"ann:{SECRET}@db:2379", "ETCD_AUTH": f"ann:{SECRET}",
            "ETCD_CREDENTIALS": f"ann:{SECRET}", "ETCD_OPTS": f"--join-password {SECRET}"}
        server.forms([server])
        server.start()
        self.assertEqual(server.log().count("unrecognized environment variable"), 8)
        self.assertNotIn(SECRET, server.log())


class ProcessList(SecretsCase):
    def test_a_running_command_shows_all_but_its_secrets(self):
        server = self.single()
        at = f"{endpoints(server)} --dial-timeout=1h --command-timeout=1h"
        at_v2 = f"--v2 {endpoints(server)} --timeout=1h --total-timeout=1h"
        with paused(server.process):
            for text in (f"{at} --user root:@@ watch k", f"{at} watch k --user=root:@@",
                         f"{at} --user=root --password @@ lock L",
                         f"{at} get --auth-jwt-token=@@ k",
                         f"{at} user add ann:@@", f"{at} us a --interactive=false ann:@@",
                         f"{at} user add ann --new-user-password=@@",
                         f"{at} make-mirror {server.url} --dest-user ann --dest-password @@",
                         f"{at} migrate v2-to-v3 --prefix=/v2 --v2-user=ann:@@",
                         f"watch k --endpoints http://ann:@@@127.0.0.1:{server.port}",
                         f"{at_v2} -u root:@@ watch k", f"{at_v2} -username=root:@@ user add a:@@"):
                with self.subTest(text), subprocess.Popen(
                        [self.quoratectl, *text.replace("@@", SECRET).split()], env=ENVIRONMENT,
                        stderr=subprocess.DEVNULL) as process:
                    expected = text.replace("@@", "***").split()
                    try:
                        wait_for("the secret is hidden",
                                 lambda: shown_by_ps(process)[1:] == expected)
                    finally:
                        process.kill()

    def test_a_server_hides_its_passwords(self):
        server = self.single(f"--discovery-password={SECRET}", "-discovery-user", f"ann:{SECRET}")
        self.assertEqual(shown_by_ps(server.process),
                         [word.replace(SECRET, "***") for word in server.process.args])


class PasswordFile(SecretsCase):
    def setUp(self):
        super().setUp()
        self.at = endpoints(self.protected())
        self.line(f"context save prod {self.at} --dial-timeout=30s --command-timeout=30s "
                  "--user=root --password-file=password", 0)

    def test_a_flag_a_variable_or_a_context_names_it_in_both_apis(self):
        for user, write in (("--dial-timeout=30s --user=root", "put k v"),
                            ("--v2 --timeout=30s -u root", "set k v")):
            self.line(f"{self.at} {user} --password-file password {write}", 0)
            self.line(f"{self.at} {user} {write}", 0, ETCDCTL_PASSWORD_FILE="~/password")
        self.ctl("--context=prod", "put", "k", "v", HOME=self.directory)  # in another directory
        self.ctl("--context=prod", "--v2", "set", "k", "v", HOME=self.directory)
        self.assertIn("SUCCESS", self.line("--context=prod txn", 0, stdin="\nput k w\n\n\n"))
        for text in ("context ls", "--context=prod --debug ls"):
            self.assertNotIn(SECRET, self.line(text, 0))

    def test_a_file_without_a_password_is_an_error(self):
        Path(self.path("empty")).write_text("\n" + SECRET)
        for user in ("--user=root", "--v2 -u root"):
            for file, error in (("empty", "has no password"), ("missing", "cannot read")):
                self.assertIn(error, self.line(f"{self.at} {user} --password-file={file} get k"))

    def test_the_flag_refuses_a_second_password(self):
        for flags in ("--user=root:a", "--user=root --password=a", "--v2 -u root:a"):
            self.assertIn("given twice",
                          self.line(f"{self.at} {flags} --password-file=password get k"))

    def test_the_file_of_a_context_yields_to_flags_and_serves_no_other_user(self):
        for flags in ("--password=wrong", "--user=root:wrong"):
            self.assertIn("authentication failed", self.line(f"--context=prod {flags} get k", 2))
        self.assertIn("ETCDCTL_PASSWORD contradicts",
                      self.line("--context=prod get k", 0, ETCDCTL_PASSWORD="leftover"))
        self.assertIn("Password:", self.line("--context=prod --user=ann get k", 2, stdin="pw\n"))
        self.line("context save prod --context=prod --user=ann", 0)
        self.assertNotIn("password-file", self.line("context ls", 0))

    def test_lock_does_not_take_it_from_its_command(self):
        self.assertIn("follows the command",
                      self.line("--context=prod lock L echo --password-file password", 128))


class RecordingRelay(Relay):
    def __init__(self, port):
        self.carried = b""
        super().__init__(port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            self.carried += chunk
            yield chunk


class TlsFlags(SecretsCase):
    def setUp(self):
        super().setUp()
        make_certificates(self.directory)
        self.server = self.member("a")
        self.relay = RecordingRelay(self.server.port)
        # This is not a loopback address, but Linux connects to this machine.
        self.remote = self.relay.url.replace("127.0.0.1", "0.0.0.0")
        self.server.forms([self.server], f"--advertise-client-urls={self.remote}")
        self.server.start()

    def test_no_password_goes_to_a_remote_http_endpoint(self):
        at, local = f"--endpoints={self.remote}", endpoints(self.server)
        secure = self.remote.replace("http:", "https:")
        for text in (f"{at} --cacert=ca.crt --user=root:pw get k",
                     f"{at} --cert=user.crt --key=user.key --user=root:pw endpoint health",
                     f"{at} --insecure-skip-tls-verify --auth-jwt-token=t snapshot save s.db",
                     f"{at} --insecure-transport=false --user=root:pw status",
                     f"{at} --cacert=ca.crt user add ann:pw",
                     f"{at} --cacert=ca.crt user passwd ann --interactive=false",
                     f"{local},{secure} --cacert=ca.crt --user=root:pw get k",
                     f"--endpoints=https://127.0.0.1:{free_port()},{self.remote} --cacert=ca.crt "
                     "--user=root:pw defrag",
                     f"{local} make-mirror {self.remote} --dest-cacert=ca.crt --dest-user=root:pw",
                     f"--v2 {at} --ca-file=ca.crt -u root:pw ls",
                     f"--v2 {at} --ca-file=ca.crt --no-sync user add ann:pw",
                     f"--v2 {local} --ca-file=ca.crt -u root:pw ls"):
            self.assertIn("TLS flags are set, but", self.line(text, stdin="pw\n"), text)
        self.line(f"{at} --user=root:pw get k", 128, ETCDCTL_CACERT="ca.crt")
        self.assertEqual(self.relay.carried, b"")

    def test_no_server_sends_a_password_to_a_remote_http_url(self):
        ca, cert, key = (self.path(name) for name in ("ca.crt", "user.crt", "user.key"))
        join = (f"--join={self.remote}", "--join-user=root:pw")
        discovery = ("--discovery-user=root:pw", f"--discovery-cacert={ca}")
        for flags in ((*join, f"--join-cacert={ca}", f"--trusted-ca-file={ca}"),
                      (*join, f"--join-cert={cert}", f"--join-key={key}"),
                      (*discovery, f"--discovery-endpoints={self.remote}", "--discovery-token=t"),
                      (*discovery, f"--discovery={self.remote}/v2/keys/t")):
            member = self.member("b", *flags)
            member.advertises(member.peer_url)
            self.assertIn("TLS flags are set, but", self.refusal(member), flags)
        self.assertNotIn(b"root", self.relay.carried)
        # A member's own CA asks nothing of its connections to others.
        member = self.member("c", *join, f"--trusted-ca-file={ca}")
        member.advertises(member.peer_url)
        member.start()

    def test_a_local_endpoint_does_not_pass_the_password_to_an_advertised_one(self):
        text = f"{endpoints(self.server)} --user=root:{SECRET} endpoint status --cluster"
        self.assertIn("gets no credentials", self.line(f"{text} --cacert=ca.crt", 0))
        self.assertNotIn(SECRET.encode(), self.relay.carried)
        self.line(text, 0)
        self.assertIn(SECRET.encode(), self.relay.carried)

    def test_lines_without_the_contradiction_work(self):
        for text in (f"--endpoints={self.remote} --cacert=ca.crt get k",
                     f"--endpoints={self.remote} --user=root:pw get k",
                     f"--endpoints=http://localhost:{self.server.port} --cacert=ca.crt "
                     "--user=root:pw user add ann:pw",
                     f"--v2 --endpoints={self.remote} --ca-file=ca.crt ls",
                     f"--v2 {endpoints(self.server)} --no-sync --ca-file=ca.crt -u root:pw ls"):
            self.line(text, 0)


class EncryptedNames(SecretsCase):
    def test_no_command_writes_plain_data_under_such_a_name(self):
        server = self.single()
        server.put("k", "v")
        os.mkdir(self.path("out"))
        for command in ("snapshot save", "snapshot save --compress", "export k", "status --report"):
            for name in ("x.gpg", "x.db.PGP", "x.asc", "x.json.enc", "x.age", "x.aes"):
                self.assertIn("would not be encrypted",
                              self.line(f"{endpoints(server)} {command} out/{name}", 128))
        self.assertEqual(os.listdir(self.path("out")), [])
        os.symlink("/dev/stdout", self.path("pipe.pgp"))
        for name in ("pipe.pgp", "out/gpg.json"):
            self.line(f"{endpoints(server)} export k {name}", 0)


if __name__ == "__main__":
    main(side_by_side=True)
