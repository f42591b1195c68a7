"""Files that people save with an editor and pass to quoratectl work in whatever form they were
saved; values stay the very bytes."""

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import ctl_output, endpoints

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


if __name__ == "__main__":
    main()
