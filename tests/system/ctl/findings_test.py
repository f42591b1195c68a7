"""The thresholds of the findings, which `quoratectl status` shares with the console.

A real member would need hours to reach the thresholds, so a stub sends each case's Overview.
"""

import importlib
import json
import time
from concurrent.futures import ThreadPoolExecutor

from support.cases.member_case import MemberCase, main
from support.clients.grpc_calls import grpc, learn_messages
from support.ctl import run_ctl

NOW, HOUR, DAY = int(time.time()), 3600, 86400
LATE = HOUR + HOUR // 2 + 600  # as documented: half an interval and ten minutes of grace
IDS = {"a": 1, "b": 2, "c": 3}


def backup(age, **more):
    return {"backup": {"interval_seconds": HOUR, "last_time": age and NOW - age, **more}}


def bucket(age, **more):
    return {"backup": {"bucket": {"url": "s3://b/p", "interval_seconds": HOUR, "age_seconds": age,
                                  "restorable": age is not None, **more}}}


def certificate(left):
    return {"certificates": [{"purpose": "peer", "subject": "a", "not_after": NOW + left}]}


def gaps(percent_in_use, **more):
    return {"quota": 10**8, "file_bytes": percent_in_use * 10**6, "file_gap_bytes": 2 * 10**7,
            "db_size_in_use": (percent_in_use - 20) * 10**6, **more}


def up(seconds):
    return {"uptime_seconds": seconds}


# How the Overview of the leader, a, differs from a healthy one; a member's name stands for its
# MemberView. Then the health, and for each finding some of its words.
CASES = [
    ({}, "healthy"),
    (backup(LATE), "healthy"),
    (backup(LATE + 1), "warning", "backup"),
    (backup(600, interval_seconds=60), "healthy"),
    (backup(DAY) | up(600), "healthy"),
    (backup(DAY) | up(601), "warning", "backup"),
    (backup(None) | up(LATE), "healthy"),
    (backup(None) | up(LATE + 1), "warning", "backup"),
    (backup(1, last_error="no space"), "warning", "need attention"),
    (bucket(LATE), "healthy"),
    (bucket(LATE + 1), "warning", "changes"),
    (bucket(60, continuous=True), "healthy"),
    (bucket(61, continuous=True), "warning", "changes"),
    (bucket(DAY, continuous=True) | up(60), "healthy"),
    (bucket(None) | up(600), "healthy"),
    (bucket(None) | up(601), "warning", "changes"),
    (bucket(0, error="denied"), "warning", "need attention"),
    (bucket(0, encryption_dropped=True), "warning", "which holds encrypted backups"),
    ({"version": "0.10.0+ec4945e"}, "warning",
     "a runs Quorate 0.10.0+ec4945e, a release before 0.11"),
    *(({"version": version}, "healthy") for version in ("0.11.0", "0.12.0+ec4945e", "1.0.0")),
    ({"audit_lines_lost": 2}, "warning", "has lost 2 lines"),
    (certificate(30 * DAY + HOUR), "healthy"),
    (certificate(30 * DAY - 1), "warning", "expires in"),
    (certificate(-1), "warning", "expired"),
    ({"db_size_in_use": 799}, "healthy"),
    ({"db_size_in_use": 800}, "warning", "quota"),
    (gaps(99), "healthy"),
    (gaps(100), "warning", "quota"),
    (gaps(80, repack_obstacle="a link"), "warning", "a cannot repack its backend: a link"),
    (gaps(30, repack_obstacle="a link", a={"disk_full": True}), "warning", "a is full", "repack"),
    ({"erasure_failure": "the disk is full"}, "warning", "compacted values on its disk: the disk"),
    ({"db_size_in_use": 1000, "alarms": [{"memberID": 1, "alarm": "NOSPACE"}]}, "failing",
     "NOSPACE"),
    ({"alarms": [{"memberID": 2, "alarm": "CORRUPT"}]}, "failing", "CORRUPT"),
    ({"b": {"damaged": True, "read_errors": True}}, "warning", "corruption"),
    ({"b": {"read_errors": True}}, "warning", "b cannot read its disk"),
    ({"b": {"disk_full": True, "disk_stalled": True}}, "warning", "disk of b is full"),
    (dict.fromkeys("abc", {"disk_full": True}), "failing", "a is full", "b is full", "c is full"),
    ({"b": {"disk_stalled": True}}, "warning", "b has stalled"),
    (dict.fromkeys("bc", {"disk_stalled": True}), "failing", "b has stalled", "c has stalled"),
    ({"b": {"data_moved": True}}, "warning", "directory of b was moved"),
    ({"b": {"root_password_unused": True}}, "warning", "of b protects nothing"),
    ({"b": {"reads_wait": True, "clients_shed": 3}}, "warning", "b delays reads"),
    ({"b": {"clients_shed": 3}}, "warning", "b has recently cut off 3 clients"),
    ({"b": {"lag_known": True, "lag_entries": 5001, "lagging": True}}, "warning", "entries behind"),
    ({"b": {"cannot_dial": [3]}}, "warning", "b cannot dial c"),
    (dict.fromkeys("ac", {"cannot_dial": [2]}) | {"b": {"connected": False, "client_urls": []}},
     "warning", "b was added, but has not started"),
]


class Findings(MemberCase):
    def setUp(self):
        super().setUp()
        learn_messages(self.directory)
        self.response_type = importlib.import_module("inspect_pb2").OverviewResponse
        self.urls = {name: self.stub(name) for name in IDS}

    def stub(self, name):
        overview = grpc.unary_unary_rpc_method_handler(
            lambda *_: self.overview(name).SerializeToString())
        server = grpc.server(ThreadPoolExecutor(1), [
            grpc.method_handlers_generic_handler("quoratepb.Inspect", {"Overview": overview})])
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        self.addCleanup(server.stop, None)
        return f"http://127.0.0.1:{port}"

    def overview(self, name):
        members = [{"id": number, "name": each, "client_urls": [self.urls[each]], "connected": True,
                    "dials": set(IDS.values()) - {number}} | self.case.get(each, {})
                   for each, number in IDS.items()]
        own = {field: self.case[field] for field in self.case.keys() - IDS if name == "a"}
        return self.response_type(header={"cluster_id": 1, "member_id": IDS[name]}, members=members,
                                  leader=1, time=NOW, **{"quota": 1000} | up(DAY) | own)

    def status(self):
        done = run_ctl(f"--endpoints={self.urls['a']}", "--command-timeout=30s", "status", "-w",
                       "json", text=False)
        return json.loads(done.stdout)

    def test_each_case_of_the_table(self):
        for self.case, health, *words in CASES:
            with self.subTest(case=self.case):
                found = self.status()
                problems = [each["problem"] for each in found["findings"]]
                self.assertEqual((found["health"], len(problems)), (health, len(words)), problems)
                for each, problem in zip(words, problems):
                    self.assertIn(each, problem)

    def test_a_peer_url_is_quoted_in_a_command(self):
        self.case = {"b": {"peer_urls": ["http://[::1]:72380"]}}
        finding, = self.status()["findings"]
        self.assertEqual(finding["advice"],
                         'Run `quoratectl member update 2 --peer-urls="http://[::1]:6844"`.')


if __name__ == "__main__":
    main()
