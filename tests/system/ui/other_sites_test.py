"""Pages of other sites try the server in a real browser. The console works where it is allowed."""

import http.server
import json
import threading

from console_case import ConsoleCase, main
from support.clients.plain_client import request
from support.encoding import b64

# Each attempt resolves to the text that the page has got, or to "failed".
ATTEMPTS = """
const all = '{"key":"AA==","range_end":"AA=="}';
const read = (url, options) => fetch(url, options).then((got) => got.text(), () => 'failed');
const socket = (url) => new Promise((resolve) => {
  const made = new WebSocket(url.replace('http', 'ws'));
  made.onopen = () => made.send(all);
  made.onmessage = ({data}) => resolve(data);
  made.onerror = () => resolve('failed');
});
const add = (tag, fields) => document.body.appendChild(
  Object.assign(document.createElement(tag), fields));
const script = (src) => new Promise((resolve) => add('script',
  {src, onload: () => resolve('loaded'), onerror: () => resolve('failed')}));
const form = (action, name, value, enctype) => new Promise((resolve) => {
  const frame = add('iframe', {name: action});
  frame.onload = resolve;
  const made = add('form', {action, enctype, method: 'POST', target: action});
  made.append(add('input', {name, value}));
  made.submit();
});
const sandboxed = (url) => new Promise((resolve) => {
  onmessage = ({data}) => resolve(data);
  add('iframe', {sandbox: 'allow-scripts', srcdoc: `<script>
    (${read})('${url}', {method: 'POST', body: '${all}'})
      .then((text) => parent.postMessage(text, '*'))</script>`});
});
"""


class EmptyPage(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<!doctype html><body>")

    def log_message(self, *_):
        pass


class OtherSites(ConsoleCase):
    names = ("alone",)

    @classmethod
    def setUpClass(cls):
        site = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), EmptyPage))
        threading.Thread(target=site.serve_forever, daemon=True).start()
        cls.addClassCleanup(site.shutdown)
        cls.site_port = site.server_port
        cls.flags = (f"--cors=http://panel.test:{cls.site_port}", "--host-whitelist=*,db.test")
        super().setUpClass()
        cls.put("password", "secret")
        request(cls.member, "PUT", "/v2/keys/password?value=secret")

    def setUp(self):
        super().setUp()
        self.tab.expects_errors = True

    def tearDown(self):
        self.assertEqual(self.value("password"), b"secret")
        nodes = request(self.member, "GET", "/v2/keys/").json()["node"]["nodes"]
        self.assertEqual([node.get("value") for node in nodes], ["secret"])

    def visit(self, url):
        self.tab.open(url)
        self.tab.wait("the page has loaded", lambda: self.tab.run(
            f"location.href === {json.dumps(url)} && document.readyState === 'complete'"))
        self.tab.run(ATTEMPTS)

    def url_at(self, name):
        return f"http://{name}:{self.member.port}"

    def reads(self, server):
        return [self.tab.run(attempt) for attempt in (
            f"read('{server}/v3/kv/range', {{method: 'POST', body: all}})",
            f"socket('{server}/v3/kv/range')", f"read('{server}/v2/keys/password')")]

    def test_another_site_neither_reads_nor_writes(self):
        self.visit(f"http://other.test:{self.site_port}/")
        # Chromium sends Sec-Fetch-Site to the address, but not to the name.
        for server in (self.member.url, self.url_at("db.test")):
            self.assertEqual(self.reads(server), ["failed"] * 3)
            delete = f"'{server}/v3/kv/deleterange'"
            for attempt in (f"script('{server}/v2/keys/password')", f"socket({delete})",
                            f"sandboxed({delete})",
                            f"read('{server}/v2/keys/password', {{method: 'DELETE'}})"):
                self.assertEqual(self.tab.run(attempt), "failed", attempt)
            for attempt in (
                    f"read({delete}, {{method: 'POST', body: all, mode: 'no-cors'}})",
                    f"""form({delete}, '{{"key":"AA==","range_end":"AA', '="}}', 'text/plain')""",
                    f"form('{server}/v2/keys/', 'value', 'planted', '')"):
                self.tab.run(f"{attempt}.then(() => 0)")

    def test_a_page_whose_name_was_rebound_neither_reads_nor_writes(self):
        server = self.url_at("other.test")
        self.visit(f"{server}/health")
        by_post, by_socket, by_get = self.reads(server)
        self.assertEqual(by_socket, "failed")
        for text in (by_post, by_get, *map(self.tab.run, (
                "read('/v3/kv/deleterange', {method: 'POST', body: all})",
                "read('/v2/keys/password', {headers: {'Accept-Language': '', 'User-Agent': 'x'}})",
                "read('/debug/vars')"))):
            self.assertIn("--host-whitelist", text)
        self.visit(f"http://other.test:{self.member.peer_port}/version")
        self.assertIn("--host-whitelist", self.tab.run("read('/members')"))

    def test_a_named_origin_reads(self):
        self.visit(f"http://panel.test:{self.site_port}/")
        for text, value in zip(self.reads(self.url_at("unlisted.test")),
                               (b64("secret"), b64("secret"), "secret")):
            self.assertIn(value, text)

    def test_a_link_from_another_site_opens_the_console(self):
        for server in (self.member.url, self.url_at("db.test")):
            self.visit(f"http://other.test:{self.site_port}/")
            self.tab.run(f"add('a', {{href: '{server}/ui/#keys?key=password'}}).click()")
            self.tab.sees("pre", "secret")

    def test_the_console_at_an_unlisted_name_names_the_flag(self):
        self.tab.open(f"{self.url_at('unlisted.test')}/ui")
        self.tab.sees("#notice", "--host-whitelist '*,db.test,unlisted.test'")


if __name__ == "__main__":
    main()
