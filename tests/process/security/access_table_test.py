#!/usr/bin/python3 -B
"""Walks the table "Who may use what" of docs/security.md: each path in each mode with each login.

    access_table_test.py --server PROGRAM
"""

import pathlib
import re

from access_client import (CHEAP_HASHES, V2_ROOT, basic, enable_v2, enable_v3, is_admitted,
                           remove_guest_role, token)
from member import free_port, text
from member_case import MemberCase, main

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs" / "security.md"
CLIENTS_OF = {
    "user": {"v3 user", "v3 root"},
    "root": {"v3 root"},
    "v2 user": {"v2 user", "v2 root"},
    "v2 root": {"v2 root"},
    "nobody": set(),
}


def read_table():
    """The rows, each as a dictionary by the column's title."""
    section = PAGE.read_text().split("## Who may use what")[1]
    lines = re.search(r"(^\|.*\n)+", section, re.MULTILINE).group().splitlines()
    titles, _, *rows = ([cell.strip() for cell in line.strip("|").split("|")] for line in lines)
    return [dict(zip(titles, row, strict=True)) for row in rows]


def requests_by_path(member):
    """A harmless request for each path of the table that needs more than a plain GET."""
    key = {"key": text("a")}
    urls = {"peerURLs": [member.peer_url]}
    posts = {
        "/v3/kv/*": ("/v3/kv/range", key),
        "/v3/watch": ("/v3/watch", {"create_request": key}),
        "/v3/lease/*": ("/v3/lease/grant", {"TTL": 600}),
        "/v3/lock/*": ("/v3/lock/unlock", key),
        "/v3/election/*": ("/v3/election/leader", {"name": text("a")}),
        "/v3/inspect/*": ("/v3/inspect/list", {}),
        "/v3/maintenance/status": ("/v3/maintenance/status", {}),
        "/v3/cluster/member/list": ("/v3/cluster/member/list", {}),
        "/v3/kv/compaction": ("/v3/kv/compaction", {"revision": 1000}),
        "/v3/maintenance/*": ("/v3/maintenance/hash", {}),
        "/v3/cluster/*": ("/v3/cluster/member/remove", {"ID": 1}),
        "/v3/auth/*": ("/v3/auth/user/list", {}),
        "/v3/maintenance/snapshot": ("/v3/maintenance/snapshot", {}),
        "/v3/cluster/member/add": ("/v3/cluster/member/add", urls),
        "/v3/cluster/member/update": ("/v3/cluster/member/update", {"ID": 1, **urls}),
        "/v3/auth/authenticate": ("/v3/auth/authenticate", {"name": "ann", "password": "pw"}),
        "/v3/auth/status": ("/v3/auth/status", {}),
        "/v3/*": ("/v3/kv/range", key),
    }
    return {
        **{path: ("POST", *request) for path, request in posts.items()},
        "/kv/*": ("PUT", "/kv/a", "1"),
        "/v2/keys/*": ("PUT", "/v2/keys/a", "value=1"),
        "/v2/stats/*": ("GET", "/v2/stats/self", ""),
        "/v2/auth/*": ("PUT", "/v2/auth/roles/new", {"role": "new"}),
        "/v2/members/*": ("DELETE", "/v2/members/1", ""),
        "/v2/*": ("GET", "/v2/members", ""),
        "/raft/*": ("GET", "/raft/probing", ""),
        "/members/*": ("GET", "/members/hashkv", ""),
        "/leases/*": ("GET", "/leases/internal", ""),
    }


def may_use(port, request, login):
    method, path, body = request
    # Version 2 responds to a membership change with 500 while version 3's authentication is on.
    more = ("Internal Server Error",) if path.startswith("/v2/members/") else ()
    return is_admitted(port, method, path, body, login, more_refusals=more)


class AccessTableTest(MemberCase):
    def start(self, *flags):
        self.metrics_port = free_port()
        return self.single(CHEAP_HASHES, *flags,
                           f"--listen-metrics-urls=http://127.0.0.1:{self.metrics_port}")

    def walk(self, member, mode):
        logins = {"guest": None, "v2 user": basic("bob", "pw"), "v2 root": V2_ROOT}
        if mode not in ("none", "v2"):
            logins["v3 user"] = token(member, "ann", "pw")
            logins["v3 root"] = token(member, "root", "three")
        ports = {"client": member.port, "metrics": self.metrics_port,
                 "peer": int(member.peer_url.rsplit(":", 1)[1])}
        requests = requests_by_path(member)
        rows = read_table()
        self.assertEqual({row["port"] for row in rows}, set(ports))
        for row in rows:
            for path in re.findall("`(/[^`]*)`", row["path"]):
                with self.subTest(port=row["port"], path=path):
                    request = requests.get(path, ("GET", path, ""))
                    self.check_cell(row[mode], ports[row["port"]], request, logins)

    def check_cell(self, cell, port, request, logins):
        if cell == "anybody":
            self.assertTrue(may_use(port, request, None))
            return
        expected = set().union(*(CLIENTS_OF[word] for word in cell.split(", ")))
        admitted = {name for name, login in logins.items() if may_use(port, request, login)}
        self.assertEqual(admitted, expected)

    def test_without_authentication(self):
        self.walk(self.start(), "none")

    def test_with_authentication_of_version_3(self):
        member = self.start()
        enable_v3(member)
        self.walk(member, "v3")

    def test_with_authentication_of_version_3_and_version_2_open(self):
        member = self.start("--enable-v2")
        enable_v3(member)
        self.walk(member, "v3, open v2")

    def test_with_authentication_of_version_2(self):
        member = self.start()
        enable_v2(member)
        remove_guest_role(member)
        self.walk(member, "v2")

    def test_with_both(self):
        member = self.start()
        enable_v2(member)
        remove_guest_role(member)
        enable_v3(member, V2_ROOT)
        self.walk(member, "both")


if __name__ == "__main__":
    main()
