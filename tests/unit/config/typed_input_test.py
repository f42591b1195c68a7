"""Passwords, paths, names and certificates, as scripts and editors hand them to both programs."""

import http.server
import os
import pathlib
import socket
import subprocess
import threading

from support.cases.member_case import MemberCase, main
from support.certificates import issue, openssl, revoke
from support.ctl import run_ctl
from support.ports import free_port
from support.waiting import WAIT_SECONDS


class CtlCase(MemberCase):
    def ctl(self, url, *words, stdin=""):
        return run_ctl(*words[:1 if words[0] == "--v2" else 0], f"--endpoints={url}",
                       *(word for word in words if word != "--v2"), input=stdin,
                       timeout=WAIT_SECONDS, cwd=self.directory,
                       variables={"HOME": self.path("home")})

    def succeeds(self, *arguments, **more):
        done = self.ctl(*arguments, **more)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def fails(self, text, *arguments, **more):
        done = self.ctl(*arguments, **more)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(text, done.stderr)
        return done


class CommandLine(CtlCase):
    def test_a_password_from_a_pipe_is_its_whole_line_and_never_empty_for_root(self):
        url = self.single("--bcrypt-cost=4").url
        self.fails("empty password", url, "user", "add", "root:")
        self.succeeds(url, "user", "add", "root", "--interactive=false", stdin="two words\r\n")
        self.succeeds(url, "user", "grant-role", "root", "root")
        self.succeeds(url, "auth", "enable")
        root = "--user=root:two words"
        for stdin in ("", "\n", " \r\n"):
            self.fails("empty password", url, root, "user", "passwd", "root",
                       "--interactive=false", stdin=stdin)
        self.succeeds(url, root, "user", "list")

    def test_another_user_than_root_may_get_an_empty_password(self):
        url = self.single("--bcrypt-cost=4").url
        self.fails("empty password", url, "user", "add", "root", "--interactive=false", stdin="\n")
        for command in ("add", "passwd"):
            done = self.succeeds(url, "user", command, "ann", "--interactive=false", stdin="\n")
            self.assertIn("Warning: the password is empty", done.stderr)
        self.assertEqual(self.succeeds(url, "user", "list").stdout, "ann\n")
        for user in ("ann:pw", "root:pw"):
            self.succeeds(url, "--v2", "user", "add", user)
        self.fails("empty password", url, "--v2", "user", "passwd", "root", stdin="\n")
        done = self.succeeds(url, "--v2", "user", "passwd", "ann", stdin="\n")
        self.assertIn("the password is unchanged", done.stderr)

    def test_member_add_takes_any_name_if_it_prints_no_settings(self):
        self.succeeds(self.single().url, "member", "add", "", "--learner", "-w", "json",
                      f"--peer-urls=http://127.0.0.1:{free_port()}")

    def test_a_value_that_is_too_large_is_not_blamed_on_the_network(self):
        done = self.fails("larger than max", self.single().url, "put", "k", stdin="x" * 2_200_000)
        self.assertNotIn("cannot reach", done.stderr)

    def test_a_shell_reads_the_settings_of_member_add_as_they_were_given(self):
        url = self.single("--strict-reconfig-check=false").url
        name = 'a$(touch run)`touch run`$HOME"\\!'
        peer = f"http://127.0.0.1:{free_port()}"
        self.fails("no comma", url, "member", "add", "a,b", f"--peer-urls={peer}")
        added = self.succeeds(url, "member", "add", name, "--learner", f"--peer-urls={peer}")
        script = added.stdout.partition("\n\n")[2]
        script += 'printf "%s\\n" "$ETCD_NAME" "$ETCD_INITIAL_CLUSTER"'
        seen = subprocess.check_output(["sh", "-c", script], text=True, cwd=self.directory)
        self.assertEqual(seen.splitlines()[0], name)
        self.assertIn(f"{name}={peer}", seen.splitlines()[1])
        self.assertFalse(os.path.exists(self.path("run")))

    def test_paths_lose_their_line_end_and_begin_at_home(self):
        url = self.single().url
        os.mkdir(self.path("home"))
        self.succeeds(url, "snapshot", "save", "copy.db\r")
        self.succeeds(url, "snapshot", "restore", "copy.db", "--data-dir=~/new")
        self.assertTrue(os.path.isdir(self.path("home", "new", "member")))
        self.fails("needs a path", url, "snapshot", "restore", "copy.db", "--data-dir", "--name=a")
        self.fails("needs a path", url, "status", "--report", "-w=json")

    def test_a_number_is_not_read_as_octal_and_a_condition_is_not_dropped(self):
        url = self.single().url
        self.fails("write 10", url, "get", "k", "--rev=010")
        self.fails("write 60", url, "--v2", "set", "--ttl", "060", "k", "v")
        self.succeeds(url, "--v2", "set", "k", "v")
        self.fails("is empty", url, "--v2", "set", "--swap-with-value", "", "k", "other")
        self.fails("is empty", url, "--v2", "rm", "--with-value", "", "k")
        self.assertEqual(self.succeeds(url, "--v2", "get", "k").stdout, "v\n")


class Comments(MemberCase):
    """systemd and `docker --env-file` keep a comment that follows a value."""

    WARNING = "The # and the text after it are part of the value"

    def with_variables(self, **variables):
        """A member that gets its name and its directories only from the variables."""
        member = self.member("a")
        program, _name, _directory, *flags = member.command()
        member.command = lambda: ["env", "-C", self.directory, os.path.abspath(program), *flags]
        member.environment = variables
        return member

    def test_a_comment_does_not_hide_the_data_behind_an_empty_directory(self):
        for number, (variable, value, more) in enumerate((
                ("ETCD_DATA_DIR", "data", {}),
                ("ETCD_DATA_DIR", "disk #1", {"ETCD_WAL_DIR": "wal1"}),
                ("ETCD_DATA_DIR", "", {}),
                ("ETCD_WAL_DIR", "wal", {"ETCD_DATA_DIR": "data2"}),
                ("ETCD_WAL_DIR", "", {"ETCD_DATA_DIR": "data3"}),
                ("ETCD_NAME", "m1", {}))):
            with self.subTest(number):
                member = self.with_variables(**{variable: value}, **more).start()
                member.stop()
                files = sorted(os.listdir(self.directory))
                for form in ("{} # the fast disk", "{}\t#fast\r", '"{}" # fast', "{}# fast"):
                    member.environment[variable] = form.format(value or " ")
                    if value or form.startswith("{} "):
                        self.assertIn("Move the comment", self.refusal(member))
                self.assertEqual(sorted(os.listdir(self.directory)), files)

    def test_a_directory_may_really_have_such_a_name(self):
        odd = self.with_variables(ETCD_DATA_DIR="data # 2", ETCD_BACKUP_DIR="backups # nfs").start()
        odd.put("k", "v")
        odd.stop()
        self.assertEqual(odd.log().count(self.WARNING), 2)
        plain = self.with_variables(ETCD_DATA_DIR="data").start()
        plain.stop()
        self.assertEqual(odd.start().get("k"), "v")
        odd.stop()
        self.with_variables(ETCD_DATA_DIR="data#3").start().stop()
        self.assertEqual(odd.log().count(self.WARNING), 4)


class Repeating(CtlCase):
    def endpoint(self, status):
        """Starts a server that responds to each request with `status`, or hangs up if that is
        None."""
        requests = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def serve(self):
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                requests.append(self.command)
                if status is not None:
                    self.send_response(status)
                    self.end_headers()
                    self.wfile.write(b'{"action":"set","node":{"key":"/k","value":"v"}}')

            do_GET = do_PUT = do_POST = do_DELETE = serve

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}", requests

    def test_a_request_that_may_have_been_carried_out_is_not_repeated(self):
        good, requests = self.endpoint(200)
        for status in (None, 500):
            urls = f"{self.endpoint(status)[0]},{good}"
            for words in ("mk --in-order k v", "set --swap-with-value old k v", "setdir k",
                          "member add m http://127.0.0.1:1", "auth enable"):
                self.fails("may have been applied", urls, "--v2", "--no-sync", *words.split())
        self.assertEqual(requests, [])

    def test_an_idempotent_request_is_repeated(self):
        good, requests = self.endpoint(200)
        urls = f"{self.endpoint(None)[0]},{good}"
        for words in ("get k", "set k v", "update k v"):
            self.succeeds(urls, "--v2", "--no-sync", *words.split())
        self.assertEqual(requests, ["GET", "PUT", "PUT"])

    def test_an_unsent_request_goes_to_the_next_endpoint(self):
        good, requests = self.endpoint(200)
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        urls = f"http://127.0.0.1:{closed.getsockname()[1]},{good}"
        for words in ("mk --in-order k v", "mk k v"):
            self.succeeds(urls, "--v2", "--no-sync", *words.split())
        self.assertEqual(requests, ["POST", "PUT"])


class Certificates(CtlCase):
    def read(self, name):
        return pathlib.Path(self.path(name)).read_text(encoding="ascii")

    def write(self, name, text, encoding="ascii"):
        pathlib.Path(self.path(name)).write_text(text, encoding=encoding)
        return self.path(name)

    def setUp(self):
        """Each of the three certificates is its own CA."""
        super().setUp()
        for name in "abc":
            issue(self.directory, name, hosts="IP:127.0.0.1")

    def secure(self, *flags):
        member = self.member("m", f"--cert-file={self.path('a.crt')}",
                             f"--key-file={self.path('a.key')}", *flags)
        member.forms([member])
        member.url = member.url.replace("http:", "https:")
        return member

    def put_as(self, member, name, *flags):
        return self.ctl(member.url, "--cacert=a.crt", f"--cert={name}.crt", f"--key={name}.key",
                        f"--command-timeout={WAIT_SECONDS}s", *flags, "put", "k", "v")

    def revocation_of(self, name):
        revoke(self.directory, name, name, "list")
        return self.read("list")

    def test_every_block_of_a_file_counts_however_it_was_saved(self):
        indented = "".join(f"  {line}\r\n" for line in self.read("b.crt").splitlines())
        bundle = indented + self.read("a.crt").rstrip() + self.read("c.crt")
        member = self.secure("--trusted-ca-file=" + self.write("all.crt", bundle),
                             "--key-file=" + self.write("wide.key", self.read("a.key"), "utf-16"))
        member.spawn()
        member.await_line("ready to serve")
        for name in "bc":
            self.assertEqual(self.put_as(member, name).stdout, "OK\n")

    def test_every_crl_of_a_file_counts(self):
        bundle = "".join(self.read(f"{name}.crt") for name in "abc")
        lists = self.revocation_of("b") + self.revocation_of("c")
        member = self.secure("--trusted-ca-file=" + self.write("all.crt", bundle),
                             "--client-crl-file=" + self.write("all.crl", lists))
        member.spawn()
        member.await_line("ready to serve")
        self.assertEqual(self.put_as(member, "a").stdout, "OK\n")
        for name in "bc":
            self.assertNotEqual(self.put_as(member, name, "--command-timeout=500ms").returncode, 0)
            member.await_line(f'"common-name":"{name}"')

    def test_a_key_of_another_algorithm_is_refused_at_once(self):
        openssl(self.directory, "genpkey -algorithm ed25519 -out other.key")
        member = self.secure(f"--key-file={self.path('other.key')}")
        self.assertIn("other.key", self.refusal(member))
        self.fails("is not the key of", member.url, "--cert=a.crt", "--key=other.key", "get", "k")


if __name__ == "__main__":
    main()
