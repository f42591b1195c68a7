"""The server carries the files of the console, guards them with headers, and can turn them off."""

import contextlib
import http.client
import pathlib

from support.cases.member_case import MemberCase, main

PAGE = pathlib.Path(__file__).resolve().parents[3] / "server" / "ui" / "page"
TYPES = {".css": "text/css", ".html": "text/html", ".js": "text/javascript",
         ".svg": "image/svg+xml"}

FIREFOX = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"
JAVA = "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"


def fetch(member, path, method="GET", accept="*/*"):
    with contextlib.closing(http.client.HTTPConnection(member.host, member.port)) as connection:
        connection.request(method, path, headers={"Accept": accept})
        response = connection.getresponse()
        return response.status, response.headers, response.read()


class Serving(MemberCase):
    def test_every_file_is_served_as_it_is_under_a_strict_policy(self):
        member = self.single()
        paths = {f"/ui/{path.relative_to(PAGE)}": path for path in PAGE.rglob("*.*")}
        for url, path in {**paths, "/ui/": PAGE / "index.html"}.items():
            with self.subTest(url):
                status, headers, body = fetch(member, url)
                self.assertEqual((status, body), (200, path.read_bytes()))
                self.assertEqual(headers.get_content_type(), TYPES[path.suffix])
                self.assertEqual(headers["x-content-type-options"], "nosniff")
                policy = dict(rule.split(None, 1)
                              for rule in headers["content-security-policy"].split(";"))
                self.assertLessEqual(set(policy.values()), {"'none'", "'self'", "'script'"})
                for rule in ("default-src", "frame-ancestors", "base-uri", "form-action"):
                    self.assertEqual(policy[rule], "'none'")

    def test_other_requests(self):
        member = self.single()
        status, headers, _ = fetch(member, "/ui")
        self.assertEqual((status, headers["location"]), (302, "ui/"))
        self.assertEqual(fetch(member, "/ui/", "HEAD")[::2], (200, b""))
        self.assertEqual(fetch(member, "/ui/", "POST")[0], 405)
        for path in ("/ui/missing.js", "/ui/embed.py", "/uix"):
            self.assertEqual(fetch(member, path)[0], 404, path)

    def test_only_a_browser_at_the_root_lands_in_the_console(self):
        member = self.single()
        status, headers, _ = fetch(member, "/", accept=FIREFOX)
        self.assertEqual((status, headers["location"]), (302, "ui/"))
        for path, method, accept in (("/", "GET", "*/*"), ("/", "GET", JAVA),
                                     ("/", "POST", FIREFOX), ("/unknown", "GET", FIREFOX)):
            self.assertEqual(fetch(member, path, method, accept)[::2],
                             (404, b"404 page not found\n"))

    def test_a_flag_turns_the_console_off(self):
        member = self.single("--enable-console=false")
        for path in ("/", "/ui", "/ui/", "/ui/index.html"):
            self.assertEqual(fetch(member, path, accept=FIREFOX)[::2],
                             fetch(member, "/unknown")[::2])
        self.assertEqual(fetch(member, "/v2/keys")[0], 200)

    def test_without_the_gateway_the_response_names_its_flag(self):
        status, _, body = fetch(self.single("--enable-grpc-gateway=false"), "/ui/")
        self.assertEqual(status, 404)
        self.assertIn(b"--enable-grpc-gateway", body)


if __name__ == "__main__":
    main()
