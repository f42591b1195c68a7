"""Walks the table "Access by endpoint" of the manual: each path in each mode with each login.
"""

import re

from support.access_table import read_table, requests_by_path
from support.cases.member_case import MemberCase, main
from support.clients.access_client import (CHEAP_HASHES, V2_ROOT, enable_v2, enable_v3, is_admitted,
                                           remove_guest_role, token)
from support.encoding import basic
from support.ports import free_port

CLIENTS_OF = {
    "user": {"v3 user", "v3 root"},
    "root": {"v3 root"},
    "v2 user": {"v2 user", "v2 root"},
    "v2 root": {"v2 root"},
    "nobody": set(),
}


def may_use(port, request, login):
    method, path, body = request
    # v2 responds to a membership change with 500 while v3's authentication is on.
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

    def test_with_authentication_of_v3(self):
        member = self.start()
        enable_v3(member)
        self.walk(member, "v3")

    def test_with_authentication_of_v3_and_v2_open(self):
        member = self.start("--enable-v2")
        enable_v3(member)
        self.walk(member, "v3, open v2")

    def test_with_authentication_of_v2(self):
        member = self.start()
        enable_v2(member)
        remove_guest_role(member)
        self.walk(member, "v2")

    def test_with_both(self):
        member = self.start("--enable-v2")
        enable_v2(member)
        remove_guest_role(member)
        enable_v3(member, V2_ROOT)
        self.walk(member, "both")


if __name__ == "__main__":
    main()
