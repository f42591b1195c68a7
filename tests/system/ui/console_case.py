"""Tests that share a browser and a cluster. Each has a new tab, in which no fault may occur."""

import base64
import json
import tempfile
import unittest
import urllib.parse

from chromium import PROGRAM, Chromium
from support.cases import member_case
from support.clients.access_client import CHEAP_HASHES, send
from support.cluster import leader_of, start_all
from support.cluster_member import make_members
from support.encoding import b64, key_value
from support.program import skip
from support.waiting import Wrong
from tab import Tab

MARKUP = '<img src=x onerror="alert(1)"><script>alert(2)<script>'


def prefix_range(prefix):
    return {"key": b64(prefix), "range_end": b64(prefix[:-1] + chr(ord(prefix[-1]) + 1))}


def protobuf(*fields):
    """A message from pairs of a field's number and its bytes."""
    def varint(number):
        rest = number >> 7
        return bytes([number & 127 | 128]) + varint(rest) if rest else bytes([number])
    return b"".join(varint(number << 3 | 2) + varint(len(data)) + data for number, data in fields)


def kubernetes_pod(namespace, name, app=b"web", manager=b"kubectl"):
    """As the API server stores it: a runtime.Unknown with the type and the object."""
    metadata = protobuf((1, name), (3, namespace), (11, protobuf((1, b"app"), (2, app))),
                        (17, protobuf((1, manager))))
    spec = protobuf((2, protobuf((1, b"web"), (2, b"nginx:1.27"))), (3, b"Always"))
    return b"k8s\0" + protobuf((1, protobuf((1, b"v1"), (2, b"Pod"))),
                               (2, protobuf((1, metadata), (2, spec))), (3, b""), (4, b""))


class ConsoleCase(unittest.TestCase):
    names = ("alpha", "beta", "gamma")
    flags = ()
    browser_flags = ()
    proxy_urls = ()  # at which the page may reach the members too
    token = None  # for the test's own requests

    @classmethod
    def setUpClass(cls):
        cls.directory = cls.enterClassContext(
            tempfile.TemporaryDirectory(prefix="quorate-ui-", ignore_cleanup_errors=True))
        cls.members = make_members(member_case.MemberCase.program, cls.directory, cls.names,
                                   CHEAP_HASHES, "--wal-segment-bytes=4000000", *cls.flags)
        for member in cls.members:
            cls.addClassCleanup(member.stop_if_running)
        cls.browser = Chromium(cls.directory, *cls.browser_flags)
        cls.addClassCleanup(cls.browser.close)
        start_all(cls.members)
        cls.member = leader_of(cls.members)

    def setUp(self):
        self.tab = Tab(self.browser)
        self.addCleanup(self.tab.close)

    def tearDown(self):
        self.tab.run("0")  # receives the last events
        self.assertEqual(self.tab.faults, [])
        urls = [*(member.url for member in self.members), *self.proxy_urls]
        own = tuple(f"{url}/{path}" for url in urls for path in ("ui", "v3/"))
        self.assertEqual([url for url, _ in self.tab.requests if not url.startswith(own)], [])

    def open(self, view, member=None, **parameters):
        query = urllib.parse.urlencode(parameters, quote_via=urllib.parse.quote)
        self.tab.open(f"{(member or self.member).url}/ui/#{view}?{query}")

    def log_in(self, user, password=None):
        self.tab.fill("[name=user]", user)
        self.tab.press("Tab")
        self.tab.type(password or f"{user}'s")
        self.tab.press("Enter")

    def sees_rows(self, *rows):
        self.tab.sees_exactly(".row", list(rows))

    def sees_selected(self, row):
        """The tree makes elements only for the rows in sight."""
        self.tab.sees_exactly("[aria-selected=true]", [row])

    def agree(self, action):
        """Confirms a change. `action` has the number of keys."""
        self.tab.sees("h2", f"{action}?")
        self.tab.click(action)

    def sees_watchers(self, count, member=None):
        """The page watches, and has not fallen back on asking again and again."""
        def watchers():
            port = (member or self.member).port
            body = send(port, "POST", "/v3/inspect/overview", {}, self.token)
            return int(json.loads(body[1]).get("watchers", 0))
        self.tab.wait(f"{count} watchers", lambda: watchers() == count)

    def sees_no_dialog(self):
        self.tab.wait("no dialog", lambda: self.tab.run("!document.querySelector('dialog')"))

    def sees_only_text_without_overflow(self):
        """No markup has become an element, and a narrow screen needs no sideways scrolling."""
        self.assertEqual(self.tab.each("main img, main script", "(e) => e.outerHTML"), [])
        self.tab.resize(360, 700)
        overflows = self.tab.each("html, #bar, main, .card", "(e) => e.scrollWidth - e.clientWidth")
        self.assertEqual(set(overflows), {0})

    # ---- The store, without the console

    @classmethod
    def ask(cls, path, **request):
        status, body = send(cls.member.port, "POST", f"/v3/{path}", request, cls.token)
        if status != 200:
            raise Wrong(f"{path} gets {status} {body[:300]}")
        return json.loads(body)

    @classmethod
    def put(cls, key, value="", **more):
        return int(cls.ask("kv/put", **key_value(key, value, **more))["header"]["revision"])

    @classmethod
    def put_all(cls, keys, value=""):
        cls.ask("kv/txn", success=[{"request_put": key_value(key, value)} for key in keys])

    def stored(self, key):
        return self.ask("kv/range", key=b64(key)).get("kvs", [None])[0]

    def value(self, key):
        found = self.stored(key)
        return found and base64.b64decode(found.get("value", ""))

    def values(self, prefix):
        return {base64.b64decode(kv["key"]).decode(): base64.b64decode(kv.get("value", "")).decode()
                for kv in self.ask("kv/range", **prefix_range(prefix)).get("kvs", [])}

    def clear(self):
        self.ask("kv/deleterange", key=b64("\0"), range_end=b64("\0"))


def main():
    if PROGRAM is None:
        skip("Chromium is not installed")
    member_case.main()
