"""GET /v3/maintenance/snapshot returns the snapshot file, or makes the client fail."""

import contextlib
import hashlib
import subprocess

from support.cases.audit_case import AuditCase
from support.cases.member_case import main
from support.cases.snapshot_case import SnapshotCase
from support.clients.access_client import V2_ROOT, V3_ROOT, enable_v2, enable_v3, must, token
from support.clients.plain_client import connect, curl, put, request
from support.encoding import basic
from support.member import MEGABYTE
from support.waiting import WAIT_SECONDS, wait_for

PATH = "/v3/maintenance/snapshot"
PROTOCOLS = ("--http1.0", "--http1.1", "--http2-prior-knowledge")


class SnapshotTest(AuditCase, SnapshotCase):
    def assert_whole(self, content):
        self.assertEqual(hashlib.sha256(content[:-32]).digest(), content[-32:], content[:200])

    def large_member(self):
        """Its snapshot does not fit into the buffers of a connection."""
        member = self.single()
        for number in range(24):
            put(member, f"/kv/{number}", bytes(MEGABYTE))
        return member

    def test_each_protocol_gets_the_file_and_an_audit_line(self):
        member = self.single()
        put(member, "/kv/a", b"v" * MEGABYTE)
        member.audit.take()
        saved = self.save(member)
        lines = [{**line, "via": "kv"} for line in member.audit.take()]
        self.assertTrue(lines)
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                curl(protocol, "-fo", self.path("backup.db"), member.url + PATH)
                self.assertTrue(self.read("backup.db") == saved)
                self.assertEqual(member.audit.take(), lines)
        self.ctl("snapshot", "restore", "backup.db", "--data-dir=restored")

    def test_the_connection_serves_further_requests(self):
        with contextlib.closing(connect(self.single())) as connection:
            for prefix in ("/v3", "/v3beta", "/v3alpha"):
                connection.request("GET", PATH.replace("/v3", prefix))
                self.assert_whole(connection.getresponse().read())

    def test_other_requests_still_reach_the_gateway(self):
        member = self.single()
        self.assertTrue(request(member, "POST", PATH).body.startswith(b'{"result":'))
        self.assertEqual(request(member, "HEAD", PATH).status, 405)
        upgrade = request(member, "GET", PATH, connection="upgrade", upgrade="websocket",
                          sec_websocket_version="13", sec_websocket_key="A" * 22 + "==")
        self.assertEqual(upgrade.status, 101)

    def test_a_wrong_method_gets_the_allowed_ones(self):
        member = self.single()
        for method, path, allowed in (
                ("HEAD", PATH, "GET, POST"), ("PUT", "/v3beta/maintenance/snapshot", "GET, POST"),
                ("GET", "/v3/kv/range", "POST"), ("DELETE", "/v2/members", "GET,POST")):
            reply = request(member, method, path)
            self.assertEqual((reply.status, reply.headers.get("allow")), (405, allowed), path)
        for words in (["--http2-prior-knowledge", "-H", "content-type: application/grpc",
                       member.url + "/etcdserverpb.KV/Range"], [member.peer_url + "/leases"]):
            self.assertRegex(curl("-i", *words).decode().lower(), r"(?s) 405 .*\nallow: post\r")

    def test_a_member_without_a_quorum_serves_only_a_rescue(self):
        a, b = self.cluster("ab", "--bcrypt-cost=4")
        enable_v3(a)
        b.kill()
        refusal = request(a, "GET", PATH, authorization=V3_ROOT)
        self.assertEqual((refusal.status, "?serializable" in refusal.error()), (503, True))
        self.assert_whole(request(a, "GET", PATH + "?serializable", authorization=V3_ROOT).body)
        self.assertEqual(request(a, "GET", PATH + "?serializable").status, 401)

    def test_it_is_off_with_the_gateway(self):
        member = self.single("--enable-grpc-gateway=false")
        self.assertEqual(request(member, "GET", PATH).status, 404)

    def test_two_snapshots_are_never_spliced(self):
        member = self.single()
        refusal = request(member, "GET", PATH, range="bytes=4096-")
        self.assertEqual((refusal.status, "cannot resume" in refusal.error()), (400, True))
        self.assert_whole(request(member, "GET", PATH, range="bytes=0-").body)

    def test_only_root_gets_it(self):
        member = self.single()

        def statuses(*logins):
            return [request(member, "GET", PATH, authorization=each).status for each in logins]

        enable_v2(member)
        self.assertEqual(statuses("", basic("bob", "pw"), V3_ROOT, V2_ROOT), [403, 403, 403, 200])
        enable_v3(member, V2_ROOT)
        self.assertEqual(statuses("", V2_ROOT, basic("ann", "pw"), token(member, "ann", "pw")),
                         [401, 401, 403, 403])
        self.assertEqual(statuses(V3_ROOT, "Bearer " + token(member, "root", "three")), [200, 200])
        member.audit.wait_for(operation="snapshot", user="ann", result="refused")

    def test_a_page_needs_its_origin_in_cors(self):
        member = self.single("--cors=https://app.test:443")
        for page in ({"origin": "https://other.test"}, {"sec_fetch_site": "cross-site"},
                     {"host": "rebound.test", "accept_language": "en"}):
            self.assertEqual(request(member, "GET", PATH, **page).status, 403)
        headers = request(member, "GET", PATH, origin="https://app.test").headers
        self.assertEqual(headers.get_all("access-control-allow-origin"), ["https://app.test"])
        self.assertEqual(headers["cache-control"], "no-store")

    def test_it_shares_the_four_slots_and_frees_its_own(self):
        member = self.large_member()
        connections = [self.enterContext(contextlib.closing(connect(member))) for _ in range(4)]
        for connection, method in zip(connections, ("GET", "GET", "GET", "POST")):
            connection.request(method, PATH)
        responses = [connection.getresponse() for connection in connections]
        self.assertEqual(request(member, "GET", PATH).status, 429)
        connections[0].close()
        wait_for("a slot is free", lambda: request(member, "GET", PATH).status == 200)
        self.assert_whole(responses[1].read())

    def check_curl_fails(self, member, interrupt, *flags):
        downloads = [self.enterContext(subprocess.Popen(
            ["curl", "-fs", "--noproxy", "*", protocol, *flags, member.url + PATH],
            stdout=subprocess.PIPE)) for protocol in PROTOCOLS]
        for download in downloads:
            self.assertTrue(download.stdout.read(1))
        interrupt()
        for download in downloads:
            download.communicate(timeout=WAIT_SECONDS)
            self.assertNotEqual(download.returncode, 0, download.args)

    def test_curl_fails_if_the_password_changes(self):
        member = self.large_member()
        enable_v3(member)
        change = ("/v3/auth/user/changepw", {"name": "root", "password": "new"},
                  token(member, "root", "three"))
        self.check_curl_fails(member, lambda: must(member, "POST", *change), "-u", "root:three")

    def test_curl_fails_if_the_server_stops(self):
        member = self.large_member()
        self.check_curl_fails(member, member.stop)


class MainThreadTest(SnapshotTest):
    def member(self, name, *flags):
        return super().member(name, "--client-threads=0", *flags)


if __name__ == "__main__":
    main()
