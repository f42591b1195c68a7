"""Overview and Activity, and the calls of Inspect in a cluster."""

import contextlib
import http.client
import json
import os
import re
import signal
import time
import urllib.request

from support.cases.inspect_case import InspectCase
from support.cases.member_case import main, stop
from support.certificates import issue
from support.clients.access_client import CHEAP_HASHES, enable_v2, must, send
from support.clients.grpc_calls import failure_of
from support.clients.plain_client import request, watching
from support.cluster import leader_of
from support.encoding import basic
from support.ports import free_port
from support.waiting import WAIT_SECONDS, wait_for

DAY = 24 * 3600


def views_of(caller, **request):
    members = caller.call("Inspect/Overview", **request)["members"]
    return {each.get("name"): each for each in members}


def early_overview(member):
    """The status and the response of a member that may not be ready. None until it listens."""
    with contextlib.suppress(OSError, http.client.HTTPException):
        status, body = send(member.port, "POST", "/v3/inspect/overview", {})
        return status, json.loads(body)
    return None


def rates_of(entries):
    return {each["name"]: (each.get("reads_per_second", 0), each.get("writes_per_second", 0))
            for each in entries}


class ClusterTest(InspectCase):
    def test_the_report_follows_a_cluster_as_its_members_fail(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        gone, follower = (member for member in members if member is not leader)
        at_leader, at_follower = self.caller(leader), self.caller(follower)
        wait_for("all members are connected and have all entries", lambda: all(
            view.get("connected") and view.get("lag_known") and "lag_entries" not in view
            for view in views_of(at_leader).values()))
        self.assertEqual({name for name, view in views_of(at_follower).items()
                          if view.get("lag_known")}, {follower.name})
        self.assertEqual(views_of(at_follower)[gone.name]["client_urls"], [gone.url])
        self.assertEqual(at_follower.call("Inspect/Overview")["leader"], leader.id())

        gone.kill()
        for count in range(1, 11):  # a follower shows each write at once
            at_leader.put(b"k/%d" % count)
            self.assertEqual(at_follower.call("Inspect/Usage")["total"]["keys"], count)
        wait_for("the leader misses the member",
                 lambda: not views_of(at_leader)[gone.name].get("connected"))
        self.assertGreaterEqual(views_of(at_leader)[gone.name]["lag_entries"], 10)

        leader.kill()
        wait_for("there is no leader", lambda: "leader" not in at_follower.call("Inspect/Overview"))
        self.assertEqual(len(at_follower.call("Inspect/List", serializable=True)["entries"]), 10)
        self.assertIsNotNone(at_follower.refusal("Inspect/List"))

        stop(follower)
        follower.spawn()
        wait_for("the member listens", lambda: early_overview(follower))
        status, overview = early_overview(follower)
        self.assertEqual((status, overview["starting"]), (200, True))
        self.assertEqual([each["name"] for each in overview["members"] if each.get("connected")],
                         [follower.name])

    def test_a_follower_that_asks_the_others_knows_which_member_lags(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        gone, follower = (member for member in members if member is not leader)
        at_leader, at_follower = self.caller(leader), self.caller(follower)

        def view_of(member):
            return views_of(at_follower, ask_members=True)[member.name]

        def lagging():
            return {member.name for member in members if view_of(member).get("lagging")}
        gone.kill()
        at_leader.put(b"k")
        wait_for("the follower knows the lag", lambda: view_of(gone).get("lag_entries"))
        self.assertEqual(lagging(), set())
        for _ in range(10):
            for put in [at_leader.begin("KV/Put", key=b"k") for _ in range(500)]:
                put.result()
        wait_for("the member lacks more than 5,000 entries", lambda: lagging() == {gone.name})
        leader.process.send_signal(signal.SIGSTOP)
        self.addCleanup(leader.process.send_signal, signal.SIGCONT)
        self.assertTrue(view_of(follower)["connected"])  # the response does not wait for the leader

    def test_a_starting_member_asks_for_a_login(self):
        members = self.cluster("ab", CHEAP_HASHES)
        self.caller(members[0]).enable_auth()
        members[1].kill()
        stop(members[0])
        members[0].spawn()
        wait_for("the member listens", lambda: early_overview(members[0]))
        self.assertIn("user name is empty", early_overview(members[0])[1]["message"])
        refusal = send(members[0].port, "POST", "/v3/inspect/overview", {}, "unknown.999")[1]
        self.assertIn("no leader", refusal)

    def test_a_learner_that_began_with_a_snapshot(self):
        voter, learner = self.single(), self.member("b")
        voter.put("k", "value")
        voter.ask("cluster/member/add", {"peerURLs": [learner.peer_url], "isLearner": True})
        learner.forms([voter, learner], "--initial-cluster-state=existing")
        learner.spawn()
        learner.await_line("ready to serve client requests")
        caller = self.caller(learner)
        self.assertTrue(views_of(caller)["b"]["learner"])
        self.assertIsNone(caller.refusal("Inspect/Activity"))
        self.assertEqual(caller.call("Inspect/List", serializable=True)["entries"][0]["key"], b"k")
        for method in ("List", "Usage"):
            self.assertEqual(caller.refusal(f"Inspect/{method}"), "rpc not supported for learner")
        at_voter, member = self.caller(voter), views_of(caller)["b"]["id"]
        wait_for("the learner is promoted",
                 lambda: not at_voter.refusal("Cluster/MemberPromote", ID=member))
        wait_for("the learner knows it", lambda: not views_of(caller)["b"].get("learner"))
        self.assertEqual(caller.call("Inspect/Usage")["total"], {"keys": 1, "bytes": 6})

    def test_usages_under_way_meet_a_snapshot_and_a_stop(self):
        members = self.cluster("abc", "--max-txn-ops=20000", "--snapshot-catchup-entries=10")
        leader = leader_of(members)
        follower, successor = (member for member in members if member is not leader)
        at_leader, at_follower = self.caller(leader), self.caller(follower)
        at_leader.put_all([b"k/%05d" % number for number in range(10000)], b"v")
        total = {"key": b"k/", "keys": 10000, "bytes": 80000}

        def begin_usages():
            calls = [at_follower.begin("Inspect/Usage", prefix=b"k/") for _ in range(40)]
            self.assertEqual(calls[0].result()["total"], total)
            return calls

        calls = begin_usages()
        follower.process.send_signal(signal.SIGSTOP)
        # A leader keeps its log for a follower that it was streaming to. A new leader does not.
        at_leader.call("Maintenance/MoveLeader", targetID=successor.id())
        at_leader = self.caller(successor)
        for _ in range(50):  # the leader trims its log in steps of a thousand entries
            for call in [at_leader.begin("KV/Put", key=b"other") for _ in range(50)]:
                call.result()
        follower.process.send_signal(signal.SIGCONT)
        follower.await_line("applied snapshot")
        for call in calls:
            if failure := failure_of(call.result):
                self.assertRegex(failure[1], "taken over a snapshot|timed out")
            else:
                self.assertEqual(call.result()["total"], total)

        begin_usages()[-1].cancel()
        follower.process.terminate()
        follower.await_line("received signal")
        follower.process.send_signal(signal.SIGINT)  # the second signal stops at once
        self.assertIn(follower.process.wait(WAIT_SECONDS), (-signal.SIGTERM, -signal.SIGINT))


class OverviewTest(InspectCase):
    def test_counts_sizes_and_alarms(self):
        member = self.single("--quota-backend-bytes=50000000")
        caller = self.caller(member)
        caller.put(b"a")
        caller.call("KV/Compact", revision=caller.put(b"b"))
        caller.call("Maintenance/Alarm", action="ACTIVATE", alarm="NOSPACE", memberID=member.id())
        overview = caller.call("Inspect/Overview")
        expected = {"keys": 2, "quota": 50000000, "compact_revision": 3, "backup": {},
                    "alarms": [{"memberID": member.id(), "alarm": "NOSPACE"}]}
        self.assertEqual({name: overview[name] for name in expected}, expected)
        self.assertNotIn("starting", overview)
        self.assertGreaterEqual(overview["client_connections"], 2)
        self.assertGreaterEqual(overview["db_size"], overview["db_size_in_use"])
        self.assertAlmostEqual(overview["time"], time.time(), delta=WAIT_SECONDS)

    def test_the_newest_backup_also_after_a_restart(self):
        member, folder = self.single(), self.path("backups")
        caller = self.caller(member)

        def restart(*flags):
            stop(member)
            member.start(*flags)

        def backup_with(field):
            wait_for(field, lambda: field in caller.call("Inspect/Overview")["backup"])
            return caller.call("Inspect/Overview")["backup"]

        revision = caller.put(b"k")
        flags = (f"--backup-dir={folder}", "--backup-interval=1h", "--backup-continuous")
        restart(*flags)
        made = backup_with("last_time")
        file, = (each for each in os.scandir(folder) if each.name.endswith(".db"))
        self.assertEqual((made["last_revision"], made["last_bytes"], made["interval_seconds"]),
                         (revision, file.stat().st_size, 3600))
        self.assertAlmostEqual(made["last_time"], file.stat().st_mtime, delta=WAIT_SECONDS)
        revision = caller.put(b"k")
        wait_for("the archive has the put",
                 lambda: backup_with("archived_revision")["archived_revision"] == revision)
        restart(*flags)
        self.assertEqual(backup_with("archived_revision"), {**made, "archived_revision": revision})
        restart(f"--backup-dir={file.path}/below-a-file")
        self.assertIn(file.path, backup_with("last_error")["last_error"])

    def issue(self, name, days):
        issue(self.directory, name, days=days)

    def test_the_certificates_in_use(self):
        member = self.member("a")
        member.forms([member])
        self.issue("own", 5)
        self.issue("ca", 90)
        member.start(f"--listen-client-urls={member.url},https://127.0.0.1:{free_port()}",
                     f"--cert-file={self.path('own.crt')}", f"--key-file={self.path('own.key')}",
                     f"--trusted-ca-file={self.path('ca.crt')}", "--peer-auto-tls")
        caller = self.caller(member)

        def days_left():
            return {each["purpose"]: round((each["not_after"] - time.time()) / DAY)
                    for each in caller.call("Inspect/Overview")["certificates"]}

        self.assertEqual(days_left(), {"client": 5, "client authority": 90, "peer": 365})
        self.issue("own", 30)
        self.issue("ca", 200)
        self.assertEqual(days_left(), {"client": 30, "client authority": 200, "peer": 365})
        os.remove(self.path("own.crt"))
        self.assertEqual(days_left()["client"], 30)
        self.assertEqual(caller.call("Inspect/Overview")["certificates"][0]["subject"], "CN=own")


class ActivityTest(InspectCase):
    def test_methods_agree_with_the_metrics(self):
        member = self.single()
        caller = self.caller(member)
        for _ in range(5):
            caller.put(b"k")
        caller.refusal("KV/Put")
        caller.call("KV/Txn", success=[{"request_range": {"key": b"k"}}])
        caller.put_all([b"k"])
        activity = caller.call("Inspect/Activity")
        methods = {each["method"]: each for each in activity["methods"]}
        self.assertEqual((methods["Put"]["requests"], methods["Put"]["failures"]), (6, 1))
        self.assertEqual(methods["Txn"]["requests"], 2)
        counts, bounds = methods["Put"]["latency_counts"], activity["latency_bounds"]
        self.assertEqual((sum(counts), len(counts)), (6, len(bounds) + 1))
        with urllib.request.urlopen(f"{member.url}/metrics") as response:
            page = response.read().decode()
        for bound in (0.001, 0.004):
            series = rf'request_duration_seconds_bucket{{.*type="Put",le="{bound}"}} (\d+)'
            self.assertEqual(sum(map(int, re.findall(series, page))),
                             sum(counts[:bounds.index(bound) + 1]))
        self.assertIn('grpc_server_started_total{grpc_method="Activity",'
                      'grpc_service="quoratepb.Inspect",grpc_type="unary"} 1', page)

    def test_only_root_sees_the_busiest(self):
        anybody = self.caller(self.single(CHEAP_HASHES))
        anybody.add_user("ann", ("READWRITE", b"/", b"0"))
        root, ann = anybody.enable_auth(), anybody.login("ann")
        ann.call("Inspect/Activity")
        ann.put(b"/before/anybody/asks")
        self.assertNotIn("prefixes", root.call("Inspect/Activity"))
        calls = [ann.begin("KV/Range", key=b"/registry/pods/%d" % n) for n in range(6)]
        calls += [ann.begin("KV/Txn", success=[{"request_put": {"key": b"/registry/pods/a/b"}}])
                  for _ in range(2)]
        calls.append(root.begin("KV/Put", key=b"\xff\x00/k"))
        for call in calls:
            call.result()
        activity = root.call("Inspect/Activity")
        prefixes, clients = rates_of(activity["prefixes"]), rates_of(activity["clients"])
        self.assertEqual(list(prefixes), [b"/registry/pods/", b"\xff\x00/"])
        self.assertEqual(list(clients), [b"ann@127.0.0.1", b"root@127.0.0.1"])
        one = prefixes[b"\xff\x00/"][1]
        for rates in (prefixes[b"/registry/pods/"], clients[b"ann@127.0.0.1"]):
            self.assertEqual([round(rate / one) for rate in rates], [6, 2])
        self.assertEqual({"methods", "prefixes", "clients", "open"}
                         & set(ann.call("Inspect/Activity")), {"methods"})

    def test_bytes_count_on_every_way(self):
        member, size = self.single(CHEAP_HASHES), 100_000
        anybody = self.caller(member)
        anybody.put(b"/big", b"x" * size)
        ways = {
            "direct": lambda me: me.call("KV/Range", key=b"/big"),
            "txn": lambda me: me.call("KV/Txn", success=[{"request_range": {"key": b"/big"}}]),
            "watch": lambda me: any("events" in each for each in me.stream(
                "Watch/Watch", {"create_request": {"key": b"/big", "start_revision": 2}})),
            "gateway": lambda me: must(member, "POST", "/v3/kv/range", {"key": "L2JpZw=="},
                                       me.token),
            "plain": lambda me: request(member, "GET", "/kv//big", authorization=me.token),
            "events": lambda me: self.enterContext(
                watching(member, "/kv//big?watch&after=1", authorization=me.token)).next(),
            "writer": lambda me: me.put(b"/other", b"x" * size)}
        for name in ways:
            anybody.add_user(name, ("READWRITE", b"/", b"0"))
        root = anybody.enable_auth()
        users = {name: anybody.login(name) for name in ways}  # a login would count as a read
        for name, use in ways.items():
            def counted(use=use, name=name):
                root.call("Inspect/Activity")
                use(users[name])
                return next((each for each in root.call("Inspect/Activity").get("clients", [])
                             if each["name"] == f"{name}@127.0.0.1".encode()), None)
            found = wait_for(f"{name} is counted", counted)
            kind, moved = ("writes", "written") if name == "writer" else ("reads", "read")
            self.assertAlmostEqual(
                found[f"{moved}_bytes_per_second"] / found[f"{kind}_per_second"], size, delta=500,
                msg=name)

    def test_the_calls_of_v2_count(self):
        member = self.single(CHEAP_HASHES, "--enable-v2")
        enable_v2(member)
        caller, bob = self.caller(member), basic("bob", "pw")
        must(member, "GET", "/v2/keys/", login=bob)
        self.assertNotIn("v2", str(caller.call("Inspect/Activity")))
        request(member, "PUT", "/v2/keys/app/big", "value=" + "x" * 100_000, authorization=bob,
                content_type="application/x-www-form-urlencoded")
        for path, login in (("big", bob), ("none", bob), ("big", basic("bob", "wrong"))):
            request(member, "GET", f"/v2/keys/app/{path}", authorization=login)
        activity = caller.call("Inspect/Activity")
        self.assertEqual({each["method"]: (each["requests"], each.get("failures", 0))
                          for each in activity["methods"] if each["method"].startswith("v2")},
                         {"v2 PUT": (1, 0), "v2 GET": (3, 1)})
        self.assertEqual(list(rates_of(activity["prefixes"])), [b"/v2/keys/app/"])
        found = activity["clients"][0]
        self.assertEqual(found["name"], b"bob@127.0.0.1")
        self.assertEqual([round(found[f"{kind}_bytes_per_second"] / found["writes_per_second"], -4)
                          for kind in ("read", "written")], [200_000, 100_000])

    def test_the_line_of_a_slow_request_names_its_user(self):
        member = self.single(CHEAP_HASHES, "--warning-unary-request-duration=1ns")
        anybody = self.caller(member)
        anybody.add_user("ann", ("READWRITE", b"/", b"0"))
        anybody.enable_auth()
        ann = anybody.login("ann")
        ann.put(b"/k")
        ann.call("KV/Range", key=b"/k")
        request(member, "DELETE", "/kv//k", authorization=f"Bearer {ann.token}")
        wait_for("all lines name the user", lambda: {
            line["response type"].split("/")[-1] for line in member.lines("request stats")
            if line["user"] == "ann"} == {"Authenticate", "Put", "Range", "DeleteRange"})

    def test_requests_within_streams_count_for_their_client(self):
        anybody = self.caller(self.single(CHEAP_HASHES))
        for name in ("ann", "bob"):
            anybody.add_user(name, ("READ", b"/", b"0"))
        root, ann, bob = anybody.enable_auth(), anybody.login("ann"), anybody.login("bob")
        watches = ann.stream("Watch/Watch", *[{"create_request": {"key": b"/k"}}] * 3)
        self.assertTrue(all(next(watches)["created"] for _ in range(3)))
        self.assertEqual({each["name"]: each["watches"] for each in
                          root.call("Inspect/Activity")["open"] if "watches" in each},
                         {b"ann@127.0.0.1": 3})
        next(bob.stream("Lease/LeaseKeepAlive", {"ID": 7}))
        anybody.login("ann")
        self.assertEqual(set(rates_of(root.call("Inspect/Activity")["clients"])),
                         {b"ann@127.0.0.1", b"bob@127.0.0.1"})


if __name__ == "__main__":
    main(side_by_side=True)
