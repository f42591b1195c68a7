"""Files that people save with an editor and pass to either program work in whatever form they were
saved; values stay the very bytes."""

import subprocess
from pathlib import Path

from support.cases.cluster_case import ENVIRONMENT, ClusterCase
from support.cases.member_case import main
from support.certificates import make_certificates
from support.ctl import ctl_output, endpoints, run_ctl
from support.ports import free_port
from support.server import Server
from support.waiting import WAIT_SECONDS

TXN = 'version("größe") = "0"\n\nput größe "1 m"\n\nput größe "2 m"\n'
PASSWORD = "geheim€\n"
FORMS = {
    "plain": lambda text: text.encode(),
    "no last newline": lambda text: text.rstrip("\n").encode(),
    "lines of Windows": lambda text: text.replace("\n", "\r\n").encode(),
    "UTF-8 with a mark": lambda text: text.encode("utf-8-sig"),
    "UTF-16 of Windows": lambda text: b"\xff\xfe" + text.replace("\n", "\r\n").encode("utf-16-le"),
    "UTF-16, big end first": lambda text: b"\xfe\xff" + text.encode("utf-16-be"),
    "UTF-16 without a last newline": lambda text: text.rstrip("\n").encode("utf-16"),
}
REFUSED_FORMS = ("utf-16-le", "utf-16-be", "utf-32")
ADVICE = "use UTF-8, or UTF-16 with a byte-order mark"
RECIPIENT = "age14qfm3m9vnddw9e0x8urn58qa7rr8s54jk2fmgzf0trm03dcnlqjsa7t3hp"
IDENTITY = "AGE-SECRET-KEY-1GV55UUM5QDCVXE0SL8M9ZK0MH7KRNP3D55NJGGF630DFLT6WPSVS22CREM"
# Each stores "1 €" in the key größe. The file is also the standard input.
WRITING_FILES = (
    ("t.txn", ("txn", "--file", "t.txn"), 'version("größe") = "1"\n\n\nput größe "1 €"\n'),
    ("t.txn", ("txn",), 'version("größe") = "1"\n\n\nput größe "1 €"\n'),
    ("i.ndjson", ("import", "i.ndjson"), '{"key": "größe", "value": "1 €"}\n'),
    ("i.json", ("import", "i.json"), '{\n  "größe": "1 €"\n}\n'),
    ("i.yaml", ("import", "i.yaml"), "# für uns\ngröße: 1 €\n"),
    ("i.yaml", ("import", "-"), "# für uns\ngröße: 1 €\n"),
    ("i.properties", ("import", "i.properties"), "# für uns\ngröße = 1 \\\n  \\u20ac\n"),
)


class SavedFilesTest(ClusterCase):
    def setUp(self):
        super().setUp()
        self.server = self.lone_server("a")

    def ctl(self, *words, stdin=b""):
        return ctl_output(endpoints(self.server), *words, input=stdin, text=False, timeout=60)

    def test_transactions(self):
        for name, form in FORMS.items():
            with self.subTest(name):
                self.ctl("del", "größe")
                self.assertEqual(self.ctl("txn", stdin=form(TXN)), b"SUCCESS\n\nOK\n")
                self.assertEqual(self.ctl("txn", stdin=form(TXN)), b"FAILURE\n\nOK\n")
                self.assertEqual(self.ctl("get", "größe"), "größe\n2 m\n".encode())

    def test_passwords(self):
        self.ctl("user", "add", "root:root")
        self.ctl("user", "add", "eva:x")
        self.ctl("user", "grant-role", "eva", "root")
        self.ctl("auth", "enable")
        root = "--user=root:root"
        for name, form in FORMS.items():
            with self.subTest(name):
                self.ctl(root, "user", "passwd", "eva", "--interactive=false",
                         stdin=form(PASSWORD))
                self.ctl("--user=eva:geheim€", "get", "x")
                self.ctl("--user=eva", "get", "x", stdin=form(PASSWORD))
        self.ctl(root, "auth", "disable")

    def test_values_are_the_very_bytes(self):
        for name, form in FORMS.items():
            with self.subTest(name):
                self.ctl("put", "value", stdin=form(TXN))
                self.assertEqual(self.ctl("get", "value", "--print-value-only"),
                                 form(TXN) + b"\n")

    def test_a_transaction_on_standard_input_may_hold_any_bytes(self):
        self.ctl("txn", stdin=b"\nput binary gr\xf6\xdfe\xff\xfe\n\n\n")
        self.assertEqual(self.ctl("get", "binary"), b"binary\ngr\xf6\xdfe\xff\xfe\n")


class KindsOfFileTest(ClusterCase):
    def save(self, name, content):
        Path(self.path(name)).write_bytes(content)
        return content

    def run_here(self, *words, stdin=b"", status=0):
        return run_ctl(*words, input=stdin, status=status, text=False, cwd=self.directory,
                       env=ENVIRONMENT | {"XDG_CONFIG_HOME": self.directory}, timeout=WAIT_SECONDS)

    def assert_advised(self, *words, stdin=b""):
        done = self.run_here(*words, stdin=stdin, status=None)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(ADVICE, done.stderr.decode(errors="replace"))

    def test_files_that_write_keys(self):
        at = endpoints(self.lone_server("a"))
        dotenv = ("i.env", ("import", "i.env"), '# für uns\nexport SIZE="1 €"\n')
        for file, words, text in (*WRITING_FILES, dotenv):
            key = "SIZE" if file == "i.env" else "größe"
            for name, form in FORMS.items():
                with self.subTest(words=words, form=name):
                    self.run_here(at, *words, stdin=self.save(file, form(text)))
                    deleted = self.run_here(at, "del", key, "--prev-kv").stdout
                    self.assertEqual(deleted.decode(), f"1\n{key}\n1 €\n")
            for encoding in REFUSED_FORMS:
                with self.subTest(words=words, form=encoding):
                    self.assert_advised(at, *words, stdin=self.save(file, text.encode(encoding)))

    def test_contexts_and_age_keys(self):
        server = self.lone_server("a")
        Path(self.path("quorate")).mkdir()
        files = (
            ("quorate/contexts.ini", f"# für uns\n[a]\nendpoints = {server.url}\n",
             ("--context=a", "get", "k")),
            ("public.txt", f"# für uns\n{RECIPIENT}\n",
             (endpoints(server), "snapshot", "save", "s.age", "--recipients=public.txt")),
            ("private.txt", f"# für uns\n{IDENTITY}\n",
             ("snapshot", "status", "s.age", "--identity=private.txt")),
        )
        for file, text, words in files:
            for encoding in REFUSED_FORMS:
                with self.subTest(file=file, form=encoding):
                    self.save(file, text.encode(encoding))
                    self.assert_advised(*words)
            for name, form in FORMS.items():
                with self.subTest(file=file, form=name):
                    self.save(file, form(text))
                    self.run_here(*words)

    def test_configuration_certificates_and_passwords(self):
        make_certificates(self.directory)
        texts = {name: "# für uns\n" + Path(self.path(name)).read_text(encoding="ascii")
                 for name in ("ca.crt", "server.crt", "server.key", "user.crt", "user.key")}
        texts["password"] = PASSWORD
        for number, (name, form) in enumerate(FORMS.items()):
            url = f"https://127.0.0.1:{free_port()}"
            texts["settings.yaml"] = (
                f"name: größe\ndata-dir: data{number}\nroot-password-file: password\n"
                f"listen-client-urls: {url}\nadvertise-client-urls: {url}\n"
                f"listen-peer-urls: http://127.0.0.1:{free_port()}\nbcrypt-cost: 4\n"
                "client-transport-security:\n  cert-file: server.crt\n  key-file: server.key\n"
                "  trusted-ca-file: ca.crt\n  client-cert-auth: true\n")
            for file, text in texts.items():
                self.save(file, form(text))
            client = (f"--endpoints={url}", "--cacert=ca.crt", "--cert=user.crt", "--key=user.key",
                      "member", "list")
            server = Server(self.program, self.directory, f"server{number}", "--config-file",
                            "settings.yaml")
            with self.subTest(name), server:
                server.spawn(cwd=self.directory)
                server.await_line("ready to serve client requests")
                for password in ("--password-file=password", "--password=" + PASSWORD.strip()):
                    members = self.run_here(*client, "--user=root", password).stdout
                    self.assertIn(", größe, ", members.decode())

        texts["settings.yaml"] = texts["settings.yaml"].replace(f"data{number}", "new")
        self.save("settings.yaml", texts["settings.yaml"].encode())
        for file, text in texts.items():
            with self.subTest(file=file, form="no mark"):
                self.save(file, text.encode("utf-16-le"))
                if not file.startswith(("server", "settings")):
                    self.assert_advised(*client, "--user=root", "--password-file=password")
                if not file.startswith("user"):
                    done = subprocess.run(
                        [self.program, "--config-file=settings.yaml"], cwd=self.directory,
                        capture_output=True, check=False, timeout=WAIT_SECONDS)
                    self.assertIn(ADVICE, done.stderr.decode())
            self.save(file, text.encode())


if __name__ == "__main__":
    main()
