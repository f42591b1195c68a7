"""CAs, CRLs and token keys change while the members run. The steps are those
of docs/security.md."""

import contextlib
import datetime
import http.client
import json
import os
import pathlib
import re
import ssl
import tempfile

from support.cases.member_case import MemberCase, lines_of, main, stop
from support.certificates import issue, make_ca, openssl, revoke
from support.cluster import start_all
from support.cluster_member import await_same_hash, write_again
from support.encoding import b64
from support.ports import free_port
from support.waiting import WAIT_SECONDS, Wrong, wait_for

CURVE = "-pkeyopt ec_paramgen_curve:P-256"
UNUSABLE = ("a credential file cannot be used; its last valid content stays in use until "
            "you fix the file")
USABLE = "the credential files are usable again"
LOADED = "loaded the changed token keys"


class FilesCase(MemberCase):
    def openssl(self, words):
        openssl(self.directory, words)

    def read(self, *names):
        return "".join(pathlib.Path(self.path(name)).read_text() for name in names)

    def mount(self, folder, **files):
        """Replaces these files of the folder at once, as Kubernetes does with a secret."""
        place = pathlib.Path(self.path(folder))
        place.mkdir(exist_ok=True)
        fresh = pathlib.Path(tempfile.mkdtemp(dir=place))
        old = {file.name: file.read_text() for file in place.glob("..data/*")}
        for name, content in {**old, **files}.items():
            (fresh / name).write_text(content)
            if not (place / name).is_symlink():
                (place / name).symlink_to(f"..data/{name}")
        (place / "..new").symlink_to(fresh.name)
        (place / "..new").rename(place / "..data")


class Certificates(FilesCase):
    def setUp(self):
        super().setUp()
        for age in ("old", "new"):
            make_ca(self.directory, f"{age}-ca", days=90)
            issue(self.directory, age, f"{age}-ca", "IP:127.0.0.1", days=90)
        pathlib.Path(self.path("ca.cnf")).write_text(
            "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\nnew_certs_dir=.\n"
            "rand_serial=yes\npolicy=any\n[any]\ncommonName=supplied\n")
        pathlib.Path(self.path("index")).touch()

    def secure_member(self, name, *flags):
        """Has TLS for its peers, and on a second port for clients."""
        self.mount(f"{name}.tls", ca=self.read("old-ca.crt"), crt=self.read("old.crt"),
                   key=self.read("old.key"))
        files = [f"--{side}{flag}-file={self.path(f'{name}.tls', file)}" for side in ("", "peer-")
                 for flag, file in (("trusted-ca", "ca"), ("cert", "crt"), ("key", "key"))]
        member = self.member(name, *files, *flags)
        member.peer_url = member.peer_url.replace("http:", "https:")
        member.tls_port = free_port()
        member.listens = f"--listen-client-urls={member.url},https://127.0.0.1:{member.tls_port}"
        return member

    def single_secure(self, *flags):
        member = self.secure_member("a", *flags)
        member.forms([member], member.listens)
        member.start()
        return member

    def client(self, age):
        context = ssl.create_default_context(cadata=self.read("old-ca.crt", "new-ca.crt"))
        context.load_cert_chain(self.path(f"{age}.crt"), self.path(f"{age}.key"))
        return context

    def visit(self, member, context, session=None):
        """Returns the TLS session and whether it was resumed, or None if the client is refused."""
        connection = http.client.HTTPConnection(member.host, member.tls_port, timeout=WAIT_SECONDS)
        connection.connect()
        with contextlib.closing(connection), contextlib.suppress(ConnectionError, ssl.SSLError):
            connection.sock = context.wrap_socket(connection.sock, server_hostname=member.host,
                                                  session=session)
            connection.request("GET", "/version")
            connection.getresponse().read()
            return connection.sock.session, connection.sock.session_reused
        return None

    def admitted(self, member):
        return [age for age in ("old", "new") if self.visit(member, self.client(age))]

    def test_the_ca_of_a_running_cluster(self):
        members = [self.secure_member(name) for name in "abc"]
        for member in members:
            member.forms(members, member.listens)
        start_all(members)
        steps = (({"ca": self.read("old-ca.crt", "new-ca.crt")}, ["old", "new"]),
                 ({"crt": self.read("new.crt"), "key": self.read("new.key")}, ["old", "new"]),
                 ({"ca": self.read("new-ca.crt")}, ["new"]))
        self.assertEqual(self.admitted(members[0]), ["old"])
        for files, expected in steps:
            for member in members:
                self.mount(f"{member.name}.tls", **files)
                self.assertEqual(self.admitted(member), expected)
            # One member makes all its connections anew. The two others never restart.
            stop(members[0])
            members[0].start()
            for member in members:
                write_again([member])
        await_same_hash(members)

    def test_a_ticket_ends_with_its_ca(self):
        member = self.single_secure()
        old = self.client("old")
        session, is_resumed = self.visit(member, old, self.visit(member, old)[0])
        self.assertTrue(is_resumed)
        self.mount("a.tls", ca=self.read("new-ca.crt"))
        self.assertIsNone(self.visit(member, old, session))

    def test_bad_files_change_nothing_and_are_reported_once(self):
        both = self.read("old-ca.crt", "new-ca.crt")
        revoke(self.directory, "new", "new-ca", "list")
        self.mount("a.tls", crl=self.read("list"))
        member = self.single_secure(f"--client-crl-file={self.path('a.tls', 'crl')}")
        self.mount("a.tls", ca=both)
        self.assertEqual(self.admitted(member), ["old"])  # the new one is revoked

        def logged(message):
            return [line for line in lines_of(member, message) if line["purpose"] == "client"]
        for count, (name, bad) in enumerate((("ca", self.read("new-ca.crt", "old-ca.crt")[:-200]),
                                             ("crl", ""), ("key", self.read("new.key"))), 1):
            good = self.read(f"a.tls/{name}")
            self.mount("a.tls", **{name: bad})
            wait_for("a warning", lambda: len(logged(UNUSABLE)) >= count)
            self.assertIn(self.path("a.tls", name), logged(UNUSABLE)[-1]["error"])
            self.assertEqual(self.admitted(member), ["old"])
            self.mount("a.tls", **{name: good})
            wait_for("the end of the trouble", lambda: len(logged(USABLE)) >= count)
            self.assertEqual(len(logged(UNUSABLE)), count)
        os.remove(self.path("a.tls", "..data"))
        self.assertEqual(self.admitted(member), ["old"])

    def test_a_ca_that_ends_soon(self):
        member = self.single_secure()
        now = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)
        begin, end = now - datetime.timedelta(days=360), now + datetime.timedelta(days=5, hours=12)
        self.openssl("req -new -key new-ca.key -subj /CN=ending -out ending.csr")
        self.openssl("ca -batch -notext -config ca.cnf -selfsign -keyfile new-ca.key "
                     f"-startdate {begin:%y%m%d%H%M%SZ} -enddate {end:%y%m%d%H%M%SZ} "
                     "-in ending.csr -out ending.crt")
        self.mount("a.tls", ca=self.read("old-ca.crt", "ending.crt"))
        soon = "a certificate expires soon; replace its file, no restart is needed"
        member.await_line(soon, 2)
        self.assertEqual(sorted((line["purpose"], line["subject"], line["days-left"])
                                for line in lines_of(member, soon)),
                         [("client authority", "CN=ending", 5), ("peer authority", "CN=ending", 5)])
        with contextlib.closing(http.client.HTTPConnection(member.host, member.port)) as connection:
            connection.request("GET", "/metrics")
            page = connection.getresponse().read().decode()
        ends = {purpose: float(value) for purpose, value in re.findall(
            r'quorate_certificate_expiry_timestamp_seconds\{.*purpose="([^"]+)".*\} (\S+)', page)}
        self.assertEqual(ends["peer authority"], end.timestamp())
        self.assertEqual(round((ends["client"] - now.timestamp()) / 86400), 90)


class TokenKeys(FilesCase):
    def start_with(self, names, options):
        flag = f"--auth-token=jwt,ttl=1h,{options}"
        members = [self.member(name, "--bcrypt-cost=4", flag.format(self.path(f"{name}.jwt")))
                   for name in names]
        for member in members:
            member.forms(members)
        start_all(members)
        members[0].ask("auth/user/add", {"name": "root", "password": "pw"})
        members[0].ask("auth/user/grant", {"user": "root", "role": "root"})
        members[0].ask("auth/enable", {})
        for member in members:
            wait_for("authentication is on", lambda: member.ask("auth/status", {}).get("enabled"))
        return members

    def log_in(self, member):
        return member.ask("auth/authenticate", {"name": "root", "password": "pw"})["token"]

    def accepts(self, member, token):
        connection = http.client.HTTPConnection(member.host, member.port, timeout=WAIT_SECONDS)
        with contextlib.closing(connection):
            request = json.dumps({"key": b64("k"), "serializable": True})
            connection.request("POST", "/v3/kv/range", request, {"Authorization": token})
            response = connection.getresponse()
            if response.status != 200 and b"invalid auth token" not in response.read():
                raise Wrong(f"a range gets {response.status}")
            return response.status == 200

    def change(self, member, message=LOADED, **files):
        before = member.log().count(message)
        self.mount(f"{member.name}.jwt", **files)
        member.await_line(message, before + 1)

    def make_keys(self, *names):
        for age in ("old", "new"):
            self.openssl(f"genpkey -algorithm EC {CURVE} -out {age}.key")
            self.openssl(f"pkey -in {age}.key -pubout -out {age}.pub")
        for name in names:
            self.mount(f"{name}.jwt", key=self.read("old.key"), pub=self.read("old.pub"))
        return self.start_with(names, "sign-method=ES256,priv-key={0}/key,pub-key={0}/pub")

    def test_no_request_fails_in_three_steps(self):
        members = self.make_keys("a", "b")
        tokens = [self.log_in(members[0])]
        for files in ({"pub": self.read("old.pub", "new.pub")}, {"key": self.read("new.key")}):
            for member in members:
                self.change(member, **files)
                tokens.append(self.log_in(member))
                self.assertTrue(all(self.accepts(m, token) for m in members for token in tokens))
        self.change(members[0], pub=self.read("new.pub"))
        self.assertEqual([self.accepts(members[0], token) for token in tokens],
                         [False, False, False, True, True])

    def test_the_two_keys_change_one_after_the_other(self):
        (member,) = self.make_keys("a")
        self.change(member, UNUSABLE, key="")
        self.change(member, UNUSABLE, key=self.read("new.key"))
        self.assertTrue(self.accepts(member, self.log_in(member)))
        self.change(member, pub=self.read("new.pub"))
        token = self.log_in(member)
        stop(member)
        member.start()  # it knows only the new key
        self.assertTrue(self.accepts(member, token))

    def test_a_shared_secret(self):
        for name in "ab":
            self.mount(f"{name}.jwt", key="the old secret")
        first, second = self.start_with("ab", "sign-method=HS256,priv-key={0}/key")
        self.change(first, key="the new secret")
        token = self.log_in(first)
        self.assertFalse(self.accepts(second, token))
        self.change(second, key="the new secret")
        self.assertTrue(self.accepts(second, token))


if __name__ == "__main__":
    main(side_by_side=True)
