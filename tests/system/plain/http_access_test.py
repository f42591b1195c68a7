"""Who may use the routes under /kv/: logins, permissions, and pages in a browser."""

import json
import os
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

from support.cases.member_case import MemberCase, main
from support.certificates import issue, make_ca
from support.clients.access_client import CHEAP_HASHES, V3_ROOT, enable_v3, must, token
from support.clients.plain_client import curl, metric, put, request, watching
from support.cluster import leader_of
from support.encoding import b64, basic
from support.ports import free_port

ANN = basic("ann", "pw")
# For a key that ann may use, and for another one.
REQUESTS = (("PUT", "/kv/{}/1"), ("PUT", "/kv/{}/1?ttl=60"), ("GET", "/kv/{}/1"),
            ("HEAD", "/kv/{}/1"), ("GET", "/kv/{}/"), ("DELETE", "/kv/{}/1"),
            ("DELETE", "/kv/{}/?prefix"))


def as_root(member, path, body):
    return json.loads(must(member, "POST", f"/v3/{path}", body, token(member, "root", "three")))


class LoginTest(MemberCase):
    def start(self, *flags):
        member = self.single(CHEAP_HASHES, *flags)
        enable_v3(member)
        return member

    def test_a_user_has_its_permissions_with_each_login(self):
        member = self.start()
        ann = token(member, "ann", "pw")
        for login in (ANN, "bASIC  " + ANN.split()[1], f"Bearer {ann}", f"bearer {ann}", ann):
            for method, path in REQUESTS:
                with self.subTest(login=login, method=method, path=path):
                    own, other = (request(member, method, path.format(key), authorization=login)
                                  for key in "ab")
                    self.assertEqual((own.status // 100, other.status), (2, 403))
            with watching(member, "/kv/a/?watch", authorization=login):
                pass
            for path in ("/kv/b?watch", "/kv/b?watch&after=999", "/kv/?watch", "/kv/"):
                self.assertEqual(request(member, "GET", path, authorization=login).status, 403)
        self.assertEqual(len(as_root(member, "lease/leases", {})["leases"]), 5)

    def test_a_missing_or_wrong_login_gets_401(self):
        member = self.start()
        as_root(member, "auth/user/add", {"name": "cert", "options": {"no_password": True}})
        wrong = (basic("ann", "wrong"), basic("ann", "pw\0"), basic("ann", ""),
                 basic("nobody", "pw"), basic("cert", ""), "Basic !", "Basic")
        self.assertEqual(request(member, "GET", "/kv/a", authorization=ANN).status, 404)
        requests = (*REQUESTS, ("GET", "/kv/{}?watch"))
        for login in (*wrong, "", "Bearer", "Bearer guess"):
            for method, path in requests:
                reply = request(member, method, path.format("a"), authorization=login)
                self.assertEqual(reply.status, 401, (login, method, path))
                self.assertIn("Basic realm=", reply.headers["www-authenticate"])
        self.assertEqual(metric(member, 'grpc_server_handled_total "Authenticate" "InvalidArg'),
                         len(wrong) * len(requests))

    def test_a_user_that_may_only_write_learns_no_value_and_no_revision(self):
        member = self.start()
        as_root(member, "auth/role/grant",
                {"name": "app", "perm": {"permType": "WRITE", "key": b64("w")}})
        statuses = [request(member, method, "/kv/w", authorization=ANN, **headers).status
                    for method, headers in (("PUT", {}), ("PUT", {}), ("GET", {}),
                                            ("PUT", {"if_match": '"1"'}), ("DELETE", {}))]
        self.assertEqual(statuses, [201, 200, 403, 403, 200])

    def test_basic_authentication_needs_no_log_entry_and_only_one_bcrypt(self):
        member = self.start("--bcrypt-cost=10")

        def hashing_ticks():
            tasks = f"/proc/{member.process.pid}/task"
            for task in os.listdir(tasks):
                with open(f"{tasks}/{task}/stat", encoding="ascii") as file:
                    fields = file.read().split()
                if "passwords" in fields[1]:
                    return int(fields[13]) + int(fields[14])
            self.fail("there is no thread for passwords")

        before = hashing_ticks()
        put(member, "/kv/a", b"1", authorization=ANN)
        ticks, entries = hashing_ticks(), metric(member, "etcd_server_proposals_committed_total")
        self.assertGreater(ticks, before)
        for _ in range(20):
            self.assertEqual(request(member, "GET", "/kv/a", authorization=ANN).body, b"1")
        self.assertLessEqual(hashing_ticks(), ticks + 1)
        self.assertEqual(metric(member, "etcd_server_proposals_committed_total"), entries)

    def test_a_follower_that_lags_takes_only_the_new_password(self):
        members = self.cluster("abc", CHEAP_HASHES)
        enable_v3(members[0])
        for member in members:
            member.status = lambda member=member: as_root(member, "maintenance/status", {})
        leader = leader_of(members)
        follower = next(member for member in members if member is not leader)
        old = ANN
        for number, method in enumerate(("PUT", "GET", "PUT")):
            put(follower, "/kv/a", b"1", authorization=old)
            change = {"name": "ann", "password": f"pw{number}"}
            new = basic(**change)
            follower.process.send_signal(signal.SIGSTOP)
            with ThreadPoolExecutor(2) as pool:
                try:
                    as_root(leader, "auth/user/changepw", change)
                    replies = [pool.submit(request, follower, method, "/kv/a", authorization=login)
                               for login in (old, new)]
                    put(leader, "/kv/a", b"2", authorization=new)
                finally:
                    follower.process.send_signal(signal.SIGCONT)
                self.assertEqual([reply.result().status for reply in replies], [401, 200])
            old = new

    def test_changes_of_other_users_fail_no_request(self):
        member = self.start()
        root, done = token(member, "root", "three"), threading.Event()

        def write():
            while not done.is_set():
                put(member, "/kv/a?ttl=60", b"1", authorization=ANN)

        with ThreadPoolExecutor(3) as pool:
            writers = [pool.submit(write) for _ in range(3)]
            try:
                for number in range(20):
                    must(member, "POST", "/v3/auth/role/add", {"name": f"r{number}"}, root)
                    put(member, "/kv/b?ttl=60", b"1", authorization=V3_ROOT)
            finally:
                done.set()
            for writer in writers:
                writer.result()

    def test_a_certificate_names_the_user_unless_there_is_another_login(self):
        make_ca(self.directory)
        for name in ("server", "ann"):
            issue(self.directory, name, "ca", "IP:127.0.0.1")
        member, secure = self.member("a", CHEAP_HASHES), f"https://127.0.0.1:{free_port()}"
        member.forms([member])
        member.start(f"--listen-client-urls={member.url},{secure}", "--client-cert-auth",
                     f"--cert-file={self.path('server.crt')}",
                     f"--key-file={self.path('server.key')}",
                     f"--trusted-ca-file={self.path('ca.crt')}")
        enable_v3(member)

        def status(key, *words):
            return curl("--cacert", self.path("ca.crt"), "--cert", self.path("ann.crt"),
                        "--key", self.path("ann.key"), "-o", os.devnull, "-XPUT", "-d", "1",
                        "-w", "%{http_version} %{http_code}", *words, f"{secure}/kv/{key}")

        self.assertEqual(status("a"), b"2 201")
        self.assertEqual(status("a", "--http1.1"), b"1.1 200")
        self.assertEqual(status("b"), b"2 403")
        self.assertEqual(status("b", "-u", "root:three"), b"2 201")
        self.assertEqual(status("a", "-u", "root:wrong"), b"2 401")
        self.assertEqual(status("a", "-H", "Authorization: Bearer"), b"2 401")


class BrowserTest(MemberCase):
    def test_no_response_can_be_run_embedded_or_cached(self):
        member = self.single()
        put(member, "/kv/a.html", b"<script>alert(1)</script>", content_type="text/html")
        with watching(member, "/kv/?watch") as events:
            found = [(events.headers, "text/event-stream")]
        for path, kind in (("/kv/a.html", "application/octet-stream"), ("/kv/", "application/json"),
                           ("/kv/a.html?%3Cscript%3E", "application/json")):
            found.append((request(member, "GET", path, accept="text/html").headers, kind))
        for headers, kind in found:
            self.assertEqual(headers["content-type"], kind)
            self.assertEqual(headers["x-content-type-options"], "nosniff")
            self.assertLessEqual({"sandbox", "default-src 'none'", "frame-ancestors 'none'"},
                                 set(headers["content-security-policy"].split("; ")))
            self.assertEqual(headers["cross-origin-resource-policy"], "same-origin")
            self.assertEqual(headers["cache-control"], "no-store")
            self.assertIsNone(headers["access-control-allow-origin"])

    def check_refused(self, member, **headers):
        for method, path in (*REQUESTS, ("OPTIONS", "/kv/{}"), ("GET", "/kv/{}?watch"),
                             ("POST", "/kv/{}/1")):
            reply = request(member, method, path.format("a"), **headers)
            self.assertEqual((reply.status, reply.headers["access-control-allow-origin"]),
                             (403, None), (method, path, headers))

    def test_by_default_no_other_site_gets_in(self):
        member = self.single()
        put(member, "/kv/a/1", b"kept")
        for origin in ("https://other.test", "null", "*", "http://127.0.0.1:1"):
            self.check_refused(member, origin=origin)
        for site in ("cross-site", "same-site"):
            self.check_refused(member, sec_fetch_site=site)
        self.assertEqual(request(member, "GET", "/kv/a/1", sec_fetch_site="none").body, b"kept")
        put(member, "/kv/a/1", b"new", origin=member.url, sec_fetch_site="same-origin")

    def test_an_origin_in_cors_gets_in(self):
        member = self.single("--cors=https://app.test:443,http://tool.test:8080")
        for origin in ("https://app.test", "http://tool.test:8080"):
            page = {"origin": origin, "sec_fetch_site": "cross-site"}
            preflight = request(member, "OPTIONS", "/kv/a?ttl=5", **page).headers
            self.assertIn("PUT", preflight["access-control-allow-methods"])
            self.assertIn("if-match", preflight["access-control-allow-headers"])
            for reply in (request(member, "PUT", "/kv/a", **page),
                          request(member, "GET", "/kv/missing", **page)):
                self.assertEqual(reply.headers["access-control-allow-origin"], origin)
                self.assertIn("etag", reply.headers["access-control-expose-headers"])
            # This response has the most headers that HTTP/2 has to carry.
            head = curl("--http2-prior-knowledge", "-I", "-H", f"Origin: {origin}",
                        f"{member.url}/kv/a")
            self.assertIn(origin.encode(), head)
        for origin in ("http://app.test", "https://app.test:44", "https://app.tes",
                       "https://app.test.other.test", "http://tool.test", "http://tool.test:80"):
            self.check_refused(member, origin=origin)

    def test_a_browser_needs_a_host_that_no_site_can_own(self):
        member = self.single("--host-whitelist=*,db.test")
        put(member, "/kv/a/1", b"kept")
        firefox = {"user_agent": "Mozilla/5.0 Gecko/20100101"}
        self.check_refused(member, host="rebound.test", origin="http://rebound.test")
        self.check_refused(member, host="rebound.test:2379", **firefox)
        for browser in ({"accept_language": ""}, firefox):
            for host in ("rebound.test:2379", "127.0.0.1.rebound.test"):
                reply = request(member, "GET", "/kv/a/1", host=host, **browser)
                self.assertEqual(reply.status, 403)
            for host in ("127.0.0.1:2379", "[::1]:2379", "localhost", "db.test:2379"):
                reply = request(member, "GET", "/kv/a/1", host=host, **browser)
                self.assertEqual(reply.body, b"kept")
        for program in ({}, {"accept_language": "*", "sec_fetch_mode": "cors"}):
            self.assertEqual(request(member, "GET", "/kv/a/1", host="any.test", **program).body,
                             b"kept")

    def test_the_host_whitelist_is_enforced(self):
        member = self.single("--host-whitelist=127.0.0.1")
        put(member, "/kv/a", b"1")
        self.assertEqual(request(member, "GET", "/kv/a", host="rebound.test").status, 421)
        self.assertEqual(curl("--http2-prior-knowledge", "-H", "Host: rebound.test", "-o",
                              os.devnull, "-w", "%{http_code}", f"{member.url}/kv/a"), b"421")


if __name__ == "__main__":
    main()
