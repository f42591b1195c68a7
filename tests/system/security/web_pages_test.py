"""A page of another site can neither read nor change a server: each route, method and sender.

The requests have the headers that browsers send. ui/other_sites_test.py uses a real browser.
"""

import contextlib
import http.client
import re
import shlex
import ssl

from support.access_table import read_table, requests_by_path
from support.cases.member_case import MemberCase, main
from support.certificates import issue
from support.clients.plain_client import curl
from support.ports import free_port
from support.waiting import WAIT_SECONDS, wait_for

PUBLIC = ("/health", "/livez", "/readyz", "/metrics", "/version")
METHODS = ("GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS")
PROTECTIVE = {"x-content-type-options": "nosniff", "cache-control": "no-store",
              "cross-origin-resource-policy": "same-origin",
              "content-security-policy": "sandbox; default-src 'none'; frame-ancestors 'none'"}
HANDSHAKE = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
             "Sec-WebSocket-Key": "A" * 22 + "=="}
BROWSER = {"User-Agent": "Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/140.0",
           "Accept-Language": "en"}


def page(origin, host="127.0.0.1:2379", site=None, **more):
    headers = {**BROWSER, "Origin": origin, "Host": host, "Sec-Fetch-Site": site, **more}
    return {name: value for name, value in headers.items() if value is not None}


OTHER_SITES = {
    "a fetch": page("https://other.test", site="cross-site"),
    "a fetch over plain HTTP": page("http://other.test"),
    "an image or a link": page(None, site="cross-site"),
    "another port": page("http://127.0.0.1:8080", site="same-site"),
    "another port over plain HTTP": page("http://127.0.0.1:8080"),
    "the default port": page("http://127.0.0.1"),
    "a sandbox or a file": page("null"),
    "a forged proxy": page("http://other.test", **{
        "X-Forwarded-Host": "other.test", "Forwarded": "host=other.test"}),
}
REBOUND = {
    "with an origin": page("http://other.test:2379", "other.test:2379"),
    "without an origin": page(None, "other.test:2379"),
    "a name that begins as an address": page(None, "127.0.0.1.other.test"),
    "a name that begins as localhost": page(None, "localhost.other.test"),
    "a forged proxy": page("http://other.test", "other.test", **{
        "X-Forwarded-Proto": "https", "X-Forwarded-Host": "localhost"}),
}
OWN_PAGES = {
    "the address bar": page(None, "localhost:2379", "none"),
    "localhost": page("http://localhost:2379", "localhost:2379"),
    "an IPv4 address": page("http://10.0.0.1:2379", "10.0.0.1:2379"),
    "an IPv6 address": page("http://[::1]:2379", "[::1]:2379"),
    "a listed name": page("http://listed.test", "listed.test:80"),
    "the name of the client URL": page("http://own.test:1", "own.test:1"),
    "a proxy with TLS": page("https://proxy.test", "upstream", "same-origin"),
    "a WebSocket through a proxy with TLS": page("https://proxy.test", "proxy.test"),
}
PROGRAMS = {
    "curl": {"User-Agent": "curl/8.14.1"},
    "Node's fetch": {"User-Agent": "node", "Accept-Language": "*", "Sec-Fetch-Mode": "cors"},
    "PowerShell 5": {"User-Agent": "Mozilla/5.0 (Windows NT; Windows NT 10.0; en-US) "
                                   "WindowsPowerShell/5.1.19041.4648"},
    "PowerShell 7": {"User-Agent": "Mozilla/5.0 (Windows NT 10.0; Microsoft Windows 10.0.19045; "
                                   "en-US) PowerShell/7.4.6"},
}


def head_of(port, method, path, headers, body=None, tls=None):
    """Does not wait for the body of the response, which may be endless."""
    connection = (http.client.HTTPSConnection("127.0.0.1", port, timeout=WAIT_SECONDS, context=tls)
                  if tls else http.client.HTTPConnection("127.0.0.1", port, timeout=WAIT_SECONDS))
    with contextlib.closing(connection):
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        response.text = response.read().decode() if response.status == 403 else ""
        response.close()
        return response


class WebPagesTest(MemberCase):
    def routes(self, member, *ports):
        """The port and path of each route of "Access by endpoint" that is not public."""
        numbers = {"client": member.port, "peer": member.peer_port}
        requests = requests_by_path(member)
        found = [(row["port"], requests.get(path, ("GET", path))[1])
                 for row in read_table() for path in re.findall("`(/[^`]*)`", row["path"])]
        found += [("client", path) for path in (
            "/founding/address", "/v3beta/kv/range", "/v3alpha/kv/range", "/v3/ui/decode",
            "/debug/pprof/", "/%76%32/keys/a", "/health/../v2/keys/a", "/unknown")]
        found += [("peer", "/founding"), ("peer", "/raft/snapshot")]
        return [(numbers[port], path) for port, path in found
                if port in ports and path not in (*PUBLIC, "/ui/")]

    def check_protected(self, response):
        self.assertEqual({name: response.headers[name] for name in PROTECTIVE}, PROTECTIVE)

    def check_refused(self, routes, senders, words):
        for name, headers in senders.items():
            for port, path in routes:
                with self.subTest(sender=name, port=port, path=path):
                    responses = [head_of(port, method, path, headers) for method in METHODS]
                    if "Origin" in headers:
                        responses.append(head_of(port, "GET", path, headers | HANDSHAKE))
                    self.assertEqual({each.status for each in responses}, {403})
                    self.assertRegex(responses[0].text, words)
                    for each in responses:
                        self.assertIsNone(each.headers["access-control-allow-origin"])
                        self.check_protected(each)

    def test_other_sites_are_refused_on_every_route(self):
        for name, flags in (("a", ()), ("b", ("--cors=http://panel.test:8080",))):
            member = self.single(*flags, name=name)
            routes = self.routes(member, "client", "peer")
            self.check_refused(routes, OTHER_SITES, "--cors|for members")
            self.check_refused(routes, REBOUND, r"--host-whitelist '\*,[.\w]*other.test'")

    def test_a_refusal_names_the_request_and_the_flag_that_admits_it(self):
        member = self.single("--cors=http://panel.test:8080")
        for headers in (page("https://proxy.test", "upstream:2379"),
                        page("https://proxy.test:8443", "proxy.test"), page("http://[::1]"),
                        page("http://db.test:2379", "db.test:2379")):
            before = len(member.lines("refused a browser"))
            text, = {head_of(member.port, "GET", "/v3/watch", headers | HANDSHAKE).text
                     for _ in range(20)}
            self.assertIn(f'host "{headers["Host"]}" and the origin "{headers["Origin"]}"', text)
            flag = shlex.split(re.search(r"the server with (--\S+ \S+)", text)[1])
            member.stop()
            logged = member.lines("refused a browser")[before:]
            self.assertEqual(logged[0]["error"], text.strip())
            self.assertLess(len(logged), 10)
            member.start(*flag)
            for each in (headers, page("http://panel.test:8080")):
                self.assertEqual(head_of(member.port, "GET", "/v3/watch", each | HANDSHAKE).status,
                                 101)
            member.stop()
            member.start()

    def test_own_pages_get_the_protective_headers(self):
        member = self.single("--host-whitelist=*,listed.test",
                             "--advertise-client-urls=http://Own.test:2379")
        for name, headers in OWN_PAGES.items():
            for port, path in self.routes(member, "client", "peer"):
                with self.subTest(sender=name, port=port, path=path):
                    response = head_of(port, "GET", path, headers)
                    self.assertEqual(response.status, head_of(port, "GET", path, {}).status)
                    self.assertIsNone(response.headers["access-control-allow-origin"])
                    self.check_protected(response)
            stream = head_of(member.port, "POST", "/v3/watch", headers, '{"create_request":{}}')
            self.assertEqual(stream.status, 200)
            self.check_protected(stream)
            self.assertEqual(head_of(member.port, "GET", "/v3/watch", headers | HANDSHAKE).status,
                             101)

    def test_programs_at_any_name_get_the_headers_of_etcd(self):
        member = self.single()
        writes = (("POST", "/v3/kv/put", '{"key":"YQ=="}'), ("PUT", "/v2/keys/a", None))
        cases = [(headers, request) for headers in PROGRAMS.values()
                 for request in (*writes, ("GET", "/v2/keys/a", None))]
        # A browser would send an Origin with these methods.
        cases += [({"Accept-Language": "en"}, request) for request in writes]
        for headers, (method, path, body) in cases:
            with self.subTest(headers=headers, path=path):
                response = head_of(member.port, method, path, headers | {"Host": "db.test"}, body)
                self.assertIn(response.status, (200, 201))
                self.assertEqual(response.headers["access-control-allow-origin"], "*")
                self.assertIsNone(response.headers["cache-control"])

    def test_a_page_that_replaces_its_user_agent_is_refused(self):
        member = self.single()
        headers = {"Host": "other.test", "User-Agent": "curl/8.14.1", "Accept-Language": ""}
        self.assertEqual(head_of(member.port, "GET", "/v2/keys/", headers).status, 403)
        headers["Origin"] = "http://other.test"
        self.assertEqual(head_of(member.port, "POST", "/v3/kv/range", headers).status, 403)

    def test_health_metrics_the_version_and_the_files_of_the_console_are_public(self):
        metrics_port = free_port()
        member = self.single(f"--listen-metrics-urls=http://127.0.0.1:{metrics_port}")
        routes = [(member.port, path) for path in (*PUBLIC, "/readyz/data_corruption", "/ui/")]
        routes += [(metrics_port, path) for path in PUBLIC if path != "/version"]
        for headers in (*OTHER_SITES.values(), *REBOUND.values()):
            for port, path in (*routes, (member.peer_port, "/version")):
                self.assertEqual(head_of(port, "GET", path, headers).status, 200, (path, headers))

    def test_a_named_origin_may_use_only_the_client_port(self):
        member = self.single("--cors=https://panel.test:443")
        headers = page("https://panel.test", "db.test:2379", "cross-site")
        for method, path, body in (("OPTIONS", "/v3/kv/put", None), ("PUT", "/v2/keys/a", None),
                                   ("POST", "/v3/kv/put", '{"key":"YQ=="}')):
            response = head_of(member.port, method, path, headers, body)
            self.assertIn(response.status, (200, 201))
            self.assertEqual(response.headers["access-control-allow-origin"], "https://panel.test")
            self.check_protected(response)
        self.assertEqual(head_of(member.port, "GET", "/v3/watch", headers | HANDSHAKE).status, 101)
        self.check_refused(self.routes(member, "peer"), {"named": headers}, "for members")

    def test_a_star_opens_the_routes_of_etcd_on_the_client_port(self):
        member = self.single("--cors=*")
        for headers in (*OTHER_SITES.values(), *REBOUND.values()):
            for method, path, body in (("POST", "/v3/kv/range", '{"key":"YQ=="}'),
                                       ("GET", "/v2/keys/", None)):
                response = head_of(member.port, method, path, headers, body)
                self.assertEqual((response.status, response.headers["access-control-allow-origin"]),
                                 (200, "*"))
            self.assertEqual(head_of(member.port, "POST", "/v3/ui/decode", headers).status,
                             head_of(member.port, "POST", "/v3/ui/decode", {}).status)
            self.assertEqual(head_of(member.port, "GET", "/v3/watch", headers | HANDSHAKE).status,
                             101)
        self.check_refused([(member.port, "/kv/a"), (member.peer_port, "/members")],
                           OTHER_SITES | REBOUND, "--cors|for members|--host-whitelist")

    def test_a_machine_that_is_not_a_member_yet_refuses_other_sites(self):
        machine = self.member("a", "--bootstrap-expect=3", f"--join=127.0.0.1:{free_port()}")
        machine.advertises(machine.peer_url)
        machine.spawn()
        wait_for("the machine listens", lambda: machine.responds("/livez"))
        routes = [(machine.peer_port, "/founding"), (machine.port, "/founding/address")]
        self.check_refused(routes, OTHER_SITES, "for members")
        self.check_refused(routes, REBOUND, "--host-whitelist")
        for port, path in routes:
            self.assertEqual(head_of(port, "GET", path, {"Host": "db.test"}).status, 200)
            self.assertEqual(head_of(port, "GET", "/livez", OTHER_SITES["a fetch"]).status, 200)

    def test_tls_needs_no_listed_name_and_refuses_other_sites_over_http2(self):
        certificate, key = issue(self.directory, "server", hosts="IP:127.0.0.1")
        port = free_port()
        member = self.member("a", f"--cert-file={certificate}", f"--key-file={key}",
                             "--cors=https://panel.test:443")
        member.forms([member], f"--listen-client-urls={member.url},https://127.0.0.1:{port}")
        member.start()
        tls = ssl.create_default_context(cafile=certificate)
        for origin, status in (("https://db.test", 101), ("http://db.test", 403),
                               ("https://other.test", 403)):
            headers = page(origin, "db.test") | HANDSHAKE
            self.assertEqual(head_of(port, "GET", "/v3/watch", headers, tls=tls).status, status)

        def status_of(path, origin, *words, body=b""):
            return curl("--http2", "--cacert", certificate, "-o", self.path("body"), "-w",
                        "%{http_version} %{http_code}", "-H", f"Origin: {origin}", *words,
                        "--data-binary", "@-", f"https://127.0.0.1:{port}{path}", stdin=body)
        for origin, status in (("https://other.test", b"2 403"), ("https://panel.test", b"2 200")):
            for method in ("Range", "Put"):
                self.assertEqual(status_of(f"/etcdserverpb.KV/{method}", origin, "-H",
                                           "Content-Type: application/grpc",
                                           body=b"\0\0\0\0\3\n\1a"), status)
        # This response has the most headers that HTTP/2 has to carry.
        self.assertEqual(status_of("/v2/keys/a", "https://panel.test", "-XPUT"), b"2 201")


if __name__ == "__main__":
    main()
