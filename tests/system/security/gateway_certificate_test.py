"""Over the JSON gateway, a client certificate's common name neither grants nor blocks anything."""

import contextlib
import http.client
import json
import pathlib
import re
import ssl

from support.cases.member_case import MemberCase, main
from support.certificates import issue, make_ca
from support.clients.access_client import CHEAP_HASHES, enable_v3, send
from support.encoding import b64
from support.ports import free_port
from support.waiting import WAIT_SECONDS

METHODS = pathlib.Path(__file__).resolve().parents[3] / "server" / "v3" / "methods.cc"


class GatewayCertificateTest(MemberCase):
    """The client's certificate has the common name root."""

    def setUp(self):
        super().setUp()
        ca = make_ca(self.directory)
        cert, key = issue(self.directory, "server", "ca", "IP:127.0.0.1")
        self.tls = ssl.create_default_context(cafile=ca)
        self.tls.load_cert_chain(*issue(self.directory, "root", "ca"))
        self.server, self.port = self.member("a", CHEAP_HASHES), free_port()
        self.server.forms([self.server])
        self.server.start(f"--listen-client-urls={self.server.url},https://127.0.0.1:{self.port}",
                          "--client-cert-auth", f"--cert-file={cert}", f"--key-file={key}",
                          f"--trusted-ca-file={ca}")
        enable_v3(self.server)

    def post(self, path, body, token=None):
        """Returns the status and the response's first line."""
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=WAIT_SECONDS,
                                                 context=self.tls)
        with contextlib.closing(connection):
            connection.request("POST", path, json.dumps(body),
                               {"Authorization": token} if token else {})
            response = connection.getresponse()
            return response.status, response.readline().decode()

    def test_a_token_gives_the_permissions_of_its_user(self):
        status, line = self.post("/v3/auth/authenticate", {"name": "ann", "password": "pw"})
        self.assertEqual(status, 200, line)
        token = json.loads(line)["token"]
        for prefix in ("/v3", "/v3beta", "/v3alpha"):
            self.assertEqual(self.post(f"{prefix}/kv/put", {"key": b64("a")}, token)[0], 200)
            self.assertEqual(self.post(f"{prefix}/kv/put", {"key": b64("b")}, token)[0], 403)
        watch = {"create_request": {"key": b64("a"), "start_revision": 1}}
        self.assertNotIn("cancel", self.post("/v3/watch", watch, token)[1])
        self.assertEqual(self.post("/v3/auth/user/list", {}, token)[0], 403)

    def test_wrong_credentials_do_not_fall_back_on_the_name(self):
        for password in ("", "wrong"):
            login = {"name": "root", "password": password}
            self.assertEqual(self.post("/v3/auth/authenticate", login)[0], 400)
        for token in ("guess", "Bearer", "Bearer guess"):
            self.assertEqual(self.post("/v3/kv/range", {"key": b64("a")}, token)[0], 401)

    def test_without_a_token_every_call_goes_as_for_a_client_without_a_certificate(self):
        paths = re.findall(r'"(/[a-z][a-z/-]+)"', METHODS.read_text())
        self.assertGreater(len(paths), 40)
        key = b64("a")
        body = {"key": key, "create_request": {"key": key}, "TTL": 600, "name": key,
                "success": [{"request_put": {"key": key}}]}
        for path in paths:
            with self.subTest(path):
                self.assertEqual(self.post(f"/v3{path}", body),
                                 send(self.server.port, "POST", f"/v3{path}", body))
        self.assertIn("user name is empty", self.post("/v3/kv/range", body)[1])


if __name__ == "__main__":
    main()
