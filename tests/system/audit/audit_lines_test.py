"""The lines of the audit log for each way in."""

import contextlib
import datetime
import json
import pathlib

from support.cases.audit_case import AuditCase, lines_in
from support.cases.member_case import main
from support.certificates import issue, make_ca
from support.clients.access_client import V2_ROOT, V3_ROOT, enable_v2, enable_v3, must, send, token
from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.clients.plain_client import curl, metric, path_of, put, request
from support.clients.v2_client import ask, begin
from support.cluster import lead, leader_of
from support.cluster_member import change_members
from support.encoding import b64, basic, key_value
from support.ports import free_port
from support.program import skip
from support.waiting import WAIT_SECONDS, paused, wait_for

try:
    import websocket
except ImportError:
    skip("install python3-websocket")

SECRET = "s3cr3t-value"


def put_op(key):
    return {"request_put": key_value(key, SECRET)}


def call(member, path, body, login=None):
    return json.loads(send(member.port, "POST", f"/v3/{path}", body, login)[1])


class LinesCase(AuditCase):
    def grpc(self, member):
        learn_messages(self.directory)
        return self.enterContext(contextlib.closing(Client(member)))

    def assert_no_secret(self, member, *secrets):
        written = pathlib.Path(member.audit.path).read_text()
        for secret in (SECRET, *secrets):
            self.assertNotIn(secret, written)
            self.assertNotIn(b64(secret).rstrip("="), written)


class KeysTest(LinesCase):
    def test_a_line_has_the_time_the_member_and_the_address(self):
        member = self.single()
        before = datetime.datetime.now(datetime.UTC)
        with contextlib.closing(member.new_connection()) as connection:
            connection.request("PUT", "/kv/a", "1")
            connection.getresponse().read()
            host, port = connection.sock.getsockname()
        line = member.audit.wait_for(key="a")
        self.assertRegex(line["time"], r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$")
        self.assertLessEqual(before, datetime.datetime.fromisoformat(line["time"]))
        self.assertLessEqual(datetime.datetime.fromisoformat(line["time"]),
                             datetime.datetime.now(datetime.UTC))
        self.assertEqual((line["member"], line["address"]), ("a", f"{host}:{port}"))

    def test_a_put_names_its_user_and_its_revision_on_each_way_in(self):
        member = self.single()
        enable_v3(member)
        ann = token(member, "ann", "pw")
        member.audit.take()
        self.grpc(member).call("KV/Put", {"key": b"a1", "value": SECRET.encode()},
                               metadata=[("token", ann)])
        call(member, "kv/put", put_op("a2")["request_put"], ann)
        with contextlib.closing(websocket.create_connection(
                f"ws://127.0.0.1:{member.port}/v3/kv/put", timeout=WAIT_SECONDS,
                header=[f"Sec-WebSocket-Protocol: Bearer, {ann}"])) as socket:
            socket.send(json.dumps(put_op("a3")["request_put"]))
            socket.recv()
        put(member, "/kv/a4", SECRET, authorization=basic("ann", "pw"))
        self.assertEqual(member.audit.take(), [
            {"user": "ann", "via": via, "operation": "put", "key": f"a{n}", "revision": n + 1,
             "result": "ok"} for n, via in enumerate(("grpc", "gateway", "gateway", "kv"), 1)])
        self.assert_no_secret(member, ann, "three")

    def test_only_a_line_that_made_a_revision_has_one(self):
        member = self.single()
        member.put("app/a", "1")
        member.put("app/b", "1")
        member.audit.take()
        for _ in range(2):
            request(member, "DELETE", "/kv/app/?prefix")
        call(member, "kv/put", {"key": b64("a"), "lease": 255})
        folder = {"operation": "delete", "key": "app/", "range_end": "app0", "result": "ok"}
        self.assert_lines(
            member, folder | {"deleted": 2, "revision": 4},
            folder | {"deleted": 0, "revision": None, "at_revision": 4},
            {"key": "a", "lease": "00000000000000ff", "revision": None, "result": "failed",
             "error": "etcdserver: requested lease not found"})

    def test_a_transaction_has_a_line_for_each_write_that_it_carries_out(self):
        member = self.single()
        fails = [{"key": b64("a"), "target": "VALUE", "value": b64(SECRET)}]
        inner = {"compare": fails, "success": [put_op("never")], "failure": [
            {"request_txn": {"success": [put_op("deep")]}},
            {"request_delete_range": {"key": b64("gone")}}]}
        call(member, "kv/txn", {"success": [put_op("top"), {"request_txn": inner},
                                            {"request_range": {"key": b64("read")}}],
                                "failure": [put_op("other")]})
        call(member, "kv/txn", {"compare": fails, "success": [put_op("lost")]})
        done = {"within": "txn", "result": "ok"}
        self.assert_lines(
            member, done | {"operation": "put", "key": "top", "revision": 2},
            done | {"operation": "put", "key": "deep", "revision": 2},
            done | {"operation": "delete", "key": "gone", "deleted": 0},
            {"operation": "put", "key": "lost", "result": "failed", "revision": None})
        self.assert_no_secret(member)

    def test_a_key_stays_one_line_of_text_whatever_its_bytes(self):
        member = self.single()
        texts = ['a"\n{"user":"root"}\\', "\x1b[2J\x00\x7f\x9b", "größe\u202e\u2028😀"]
        for key in texts:
            put(member, path_of(key), "1")
        put(member, path_of(b"a\xff\xc3"), "1")
        member.put("x" + "é" * 100_000, "1")
        self.assert_lines(
            member, *({"key": key, "key_base64": None} for key in texts),
            {"key": "a\ufffd\ufffd", "key_base64": b64(b"a\xff\xc3")},
            {"key": "x" + "é" * 2047, "key_bytes": 200_001, "key_base64": None})
        written = pathlib.Path(member.audit.path).read_bytes().decode()
        self.assertTrue(written.replace("\n", "").isprintable())

    def test_the_keys_of_a_lease_have_lines_when_it_is_revoked_and_when_it_expires(self):
        member = self.single()
        for lease, ttl in ((1, 600), (2, 1)):
            def has_keys():
                call(member, "lease/grant", {"ID": lease, "TTL": ttl})
                return "error" not in call(member, "kv/txn", {"success": [
                    {"request_put": {"key": b64(f"{lease}{name}"), "lease": lease}}
                    for name in "ab"]})
            wait_for("the lease has its keys before it expires", has_keys)
        call(member, "lease/revoke", {"ID": 1})
        for lease, cause, via in ((1, "lease_revoke", "gateway"), (2, "lease_expire", "server")):
            common = {"via": via, "lease": f"{lease:016x}", "result": "ok"}
            revision = member.audit.wait_for(operation=cause, deleted=2, **common)["revision"]
            for name in "ab":
                member.audit.wait_for(operation="delete", within=cause, key=f"{lease}{name}",
                                      revision=revision, **common)

    def test_locks_and_elections_name_their_keys(self):
        member = self.single()
        for lease in (1, 2):
            call(member, "lease/grant", {"ID": lease, "TTL": 600})
        member.audit.take()
        key = call(member, "lock/lock", {"name": b64("l"), "lease": 1})["key"]
        with contextlib.closing(member.new_connection()) as waiting:
            waiting.request("POST", "/v3/lock/lock", json.dumps({"name": b64("l"), "lease": 2}))
            member.audit.wait_for(operation="put", key="l/2")
        member.audit.wait_for(operation="delete", key="l/2")
        call(member, "lock/unlock", {"key": key})
        leader = call(member, "election/campaign",
                      {"name": b64("e"), "lease": 1, "value": b64(SECRET)})["leader"]
        call(member, "election/proclaim", {"leader": leader, "value": b64(SECRET)})
        call(member, "election/resign", {"leader": leader})
        call(member, "election/proclaim", {"leader": leader, "value": b64(SECRET)})
        self.assert_lines(
            member, {"operation": "put", "within": "lock", "key": "l/1", "revision": 2},
            {"operation": "lock", "name": "l", "result": "ok"},
            {"operation": "put", "within": "lock", "key": "l/2", "revision": 3},
            {"operation": "lock", "name": "l", "result": "failed"},
            {"operation": "delete", "within": "lock", "key": "l/2", "revision": 4},
            {"operation": "delete", "within": "unlock", "key": "l/1", "revision": 5},
            {"operation": "put", "within": "campaign", "key": "e/1", "revision": 6},
            {"operation": "campaign", "name": "e", "result": "ok"},
            {"operation": "put", "within": "proclaim", "key": "e/1", "revision": 7},
            {"operation": "delete", "within": "resign", "key": "e/1", "revision": 8},
            {"operation": "proclaim", "key": "e/1", "result": "failed"})
        self.assert_no_secret(member)

    def test_reads_have_lines_only_with_the_flag(self):
        def read(member):
            member.get("a")
            call(member, "kv/txn", {"compare": [{"key": b64("b")}],
                                    "success": [{"request_range": {"key": b64("c")}}]})
            call(member, "watch", {"create_request": {"key": b64("d")}})
            send(member.port, "GET", "/v2/keys/")
            return member

        self.assert_lines(read(self.single()))
        self.assert_lines(
            read(self.single("--audit-log-reads", name="b")),
            {"operation": "get", "key": "a", "at_revision": 1, "result": "ok"},
            {"operation": "compare", "within": "txn", "key": "b"},
            {"operation": "get", "within": "txn", "key": "c"},
            {"operation": "watch", "key": "d", "result": "ok"},
            {"operation": "get", "via": "v2", "key": "/"})


class AccessTest(LinesCase):
    def test_changes_of_users_and_roles_have_lines_without_passwords(self):
        member = self.single()
        enable_v3(member)
        root = token(member, "root", "three")
        call(member, "auth/user/changepw", {"name": "ann", "password": SECRET}, root)
        call(member, "auth/disable", {}, root)
        self.assert_lines(
            member, {"operation": "user_add", "target_user": "root", "user": None},
            {"operation": "user_grant_role", "target_user": "root", "role": "root"},
            {"operation": "user_add", "target_user": "ann"},
            {"operation": "role_add", "role": "app"},
            {"operation": "role_grant_permission", "role": "app", "permission": "readwrite",
             "key": "a", "range_end": "b"},
            {"operation": "user_grant_role", "target_user": "ann", "role": "app"},
            {"operation": "auth_enable", "result": "ok"},
            {"operation": "login", "user": "root", "result": "ok"},
            {"operation": "user_change_password", "user": "root", "target_user": "ann"},
            {"operation": "auth_disable", "user": "root", "result": "ok"})
        self.assert_no_secret(member, root, "three")

    def test_refusals_have_lines_even_for_reads(self):
        member = self.single("--host-whitelist=127.0.0.1")
        enable_v3(member)
        ann = token(member, "ann", "pw")
        member.audit.take()
        key = {"key": b64("x")}
        call(member, "auth/authenticate", {"name": "ann", "password": SECRET})
        request(member, "GET", "/kv/a", authorization=basic("ann", SECRET))
        call(member, "kv/range", key, ann)
        call(member, "kv/range", key, SECRET)
        call(member, "kv/put", key)
        call(member, "kv/txn", {"compare": [key], "success": [put_op("a")]}, ann)
        call(member, "watch", {"create_request": key}, ann)
        request(member, "GET", "/kv/x?watch", authorization=ann)
        send(member.port, "POST", "/v3/election/observe", {"name": b64("x")}, ann)
        call(member, "lock/lock", {"name": b64("x")})
        call(member, "maintenance/snapshot", {}, ann)
        request(member, "PUT", "/kv/a", "1", origin="http://other.example")
        request(member, "POST", "/v3/kv/put", "{}", host="other.example")
        self.assert_lines(member, *({"result": "refused"} | line for line in (
            {"operation": "login", "user": "ann", "via": "gateway"},
            {"operation": "login", "user": "ann", "via": "kv", "key": "a"},
            {"operation": "get", "user": "ann", "key": "x"},
            {"operation": "get", "user": None, "error": "etcdserver: invalid auth token"},
            {"operation": "put", "user": None, "key": "x"},
            {"operation": "compare", "within": "txn", "user": "ann", "key": "x"},
            {"operation": "put", "within": "txn", "user": "ann", "key": "a"},
            {"operation": "watch", "user": "ann", "key": "x", "via": "gateway"},
            {"operation": "watch", "user": "ann", "key": "x", "via": "kv"},
            {"operation": "observe", "user": "ann", "name": "x"},
            {"operation": "lock", "user": None, "name": "x"},
            {"operation": "snapshot", "user": "ann"},
            {"operation": "request", "path": "/kv/a"},
            {"operation": "request", "path": "/v3/kv/put"})))
        self.assert_no_secret(member, ann)

    def test_each_request_with_the_jwt_of_a_deleted_user_has_one_refusal(self):
        key = pathlib.Path(self.path("jwt.key"))
        key.write_text("k" * 64)
        member = self.single(f"--auth-token=jwt,sign-method=HS256,priv-key={key}")
        enable_v3(member)
        ann = token(member, "ann", "pw")
        call(member, "auth/user/delete", {"name": "ann"}, token(member, "root", "three"))
        member.audit.take()
        for method, path in (("GET", "a"), ("GET", "a/"), ("GET", "a?watch"), ("DELETE", "a")):
            request(member, method, f"/kv/{path}", authorization=ann)
        request(member, "PUT", "/kv/a", "1", authorization=ann, if_match='"2"')
        request(member, "PUT", "/kv/a", "1", authorization=ann, origin="http://other.example")
        call(member, "kv/range", {"key": b64("a")}, ann)
        call(member, "auth/user/list", {}, ann)
        call(member, "maintenance/snapshot", {}, ann)
        self.assert_lines(member, *(
            {"operation": operation, "user": "ann", "result": "refused"} for operation in (
                "get", "get", "watch", "delete", "put", "request", "get", "user_list", "snapshot")))

    def test_a_password_in_the_place_of_a_name_reaches_no_log(self):
        member = self.single()
        enable_v2(member)
        enable_v3(member, V2_ROOT)
        root = token(member, "root", "three")
        member.audit.take()
        for name in (f"root:{SECRET}", SECRET):
            call(member, "auth/authenticate", {"name": name})
        for path in ("/kv/a", "/v2/keys/a"):
            request(member, "GET", path, authorization=basic(SECRET, ""))
        self.assert_lines(member, *[{"user": None, "unknown_user": True, "result": "refused"}] * 4)

        call(member, "auth/user/changepw", {"name": f"ann:{SECRET}", "password": "x"}, root)
        call(member, "auth/user/add", {"name": f"ann:{SECRET}"})
        send(member.port, "DELETE", f"/v2/auth/users/ann:{SECRET}", "", V2_ROOT)
        call(member, "auth/user/add", {"name": "system:node", "options": {"no_password": True}},
             root)
        self.assert_lines(member, *[{"target_user": "ann:***"}] * 3,
                          {"target_user": "system:node", "result": "ok"})
        self.assert_no_secret(member)
        self.assertNotIn(SECRET, member.log())

    def test_a_peer_url_loses_its_login_and_its_query(self):
        member = self.single()
        place = f"127.0.0.1:{free_port()}"
        for url, shown in ((f"http://ann:{SECRET}@{place}", f"http://***@{place}"),
                           (f"http://ann:a/@{SECRET}@{place}", f"http://***@{place}"),
                           (f"http://ann:a/@?{SECRET}@{place}", "http://***"),
                           (f"http://{place}?token=a@{SECRET}", "http://***"),
                           (f"ann:{SECRET}://@{place}", f"***@{place}"),
                           (f"http://{place}?token={SECRET}", f"http://{place}?***")):
            call(member, "cluster/member/add", {"peerURLs": [url], "isLearner": True})
            call(member, "cluster/member/update", {"ID": 1, "peerURLs": [url]})
            self.assert_lines(member, *[{"peer_urls": [shown]}] * 2)
        request(member, "PUT", "/v2/members/1", json.dumps({"peerURLs": [
            f"http://ann:{SECRET}@{place}"]}), content_type="application/json")
        self.assert_lines(member, {"via": "v2", "peer_urls": [f"http://***@{place}"]})
        self.assert_no_secret(member)

    def test_a_line_names_the_certificate(self):
        make_ca(self.directory)
        for name in ("server", "ann"):
            issue(self.directory, name, "ca", "IP:127.0.0.1")
        member, secure = self.member("a"), f"https://127.0.0.1:{free_port()}"
        member.forms([member])
        member.start(f"--listen-client-urls={member.url},{secure}", "--client-cert-auth",
                     f"--cert-file={self.path('server.crt')}",
                     f"--key-file={self.path('server.key')}",
                     f"--trusted-ca-file={self.path('ca.crt')}")

        def write():
            for method, path in (("PUT", "/kv/a"), ("POST", "/v3/kv/put"), ("PUT", "/v2/keys/a")):
                curl("--cacert", self.path("ca.crt"), "--cert", self.path("ann.crt"), "--key",
                     self.path("ann.key"), "-X", method, "-d", '{"key":"YQ=="}', secure + path)

        write()
        self.assert_lines(member, *[{"certificate": "ann", "user": None, "result": "ok"}] * 3)
        enable_v3(member)
        member.audit.take()
        write()
        self.assert_lines(member, {"certificate": "ann", "user": "ann", "result": "ok"},
                          {"certificate": "ann", "user": None, "result": "refused"},
                          {"certificate": "ann", "via": "v2"})


class V2Test(LinesCase):
    def test_changes_have_their_keys_and_indexes_and_no_values(self):
        member = self.single()
        ask(member, "PUT", "/a", value=SECRET)
        queued = ask(member, "POST", "/queue", value=SECRET)["node"]
        send(member.port, "PUT", "/v2/keys/a?prevValue=other", f"value={SECRET}")
        removed = ask(member, "DELETE", "/queue", recursive="true")["node"]
        self.assert_lines(
            member, {"via": "v2", "operation": "put", "key": "/a", "result": "ok"},
            {"operation": "put", "key": queued["key"], "index": queued["modifiedIndex"]},
            {"operation": "put", "key": "/a", "result": "failed", "error": "Compare failed"},
            {"operation": "delete", "key": "/queue", "directory": True,
             "index": removed["modifiedIndex"]})
        ask(member, "PUT", "/short", value=SECRET, ttl=1)
        member.audit.wait_for(via="server", operation="delete", within="v2_expire", key="/short")
        self.assert_no_secret(member)

    def test_a_line_names_only_a_user_whose_password_was_checked(self):
        member = self.single()
        must(member, "PUT", "/v2/keys/a", "value=1", basic("root", "unchecked"))
        enable_v2(member)
        must(member, "PUT", "/v2/keys/a", "value=1", basic("bob", "pw"))
        send(member.port, "GET", "/v2/keys/a", "", basic("bob", SECRET))
        must(member, "PUT", "/v2/auth/users/bob", {"user": "bob", "password": SECRET}, V2_ROOT)
        self.assert_lines(
            member, {"operation": "put", "user": None},
            {"operation": "user_put", "target_user": "root", "sets_password": True},
            {"operation": "role_put", "role": "app", "read": ["/*"], "write": ["/*"]},
            {"operation": "role_put", "role": "guest"},
            {"operation": "user_put", "target_user": "bob", "roles": ["app"]},
            {"operation": "auth_enable", "via": "v2", "result": "ok"},
            {"operation": "put", "user": "bob", "result": "ok"},
            {"operation": "get", "user": "bob", "key": "/a", "result": "refused"},
            {"operation": "user_put", "user": "root", "target_user": "bob"})
        must(member, "POST", "/v3/maintenance/snapshot", {}, V2_ROOT)
        member.audit.wait_for(operation="snapshot", user="root")
        enable_v3(member, V2_ROOT)
        must(member, "PUT", "/v2/keys/by-v3", "value=1", V3_ROOT)
        member.audit.wait_for(key="/by-v3", user="root", result="ok")
        self.assert_no_secret(member, V2_ROOT.split()[1])

    def test_root_is_named_while_guests_are_served(self):
        member = self.single("--enable-v2", "--audit-log-reads")
        enable_v3(member)
        member.audit.take()
        for login in (V3_ROOT, basic("root", "wrong"), None):
            must(member, "PUT", "/v2/keys/a", "value=1", login)
            must(member, "GET", "/v2/members", "", login)
        self.assert_lines(member, *({"via": "v2", "user": user, "result": "ok"}
                                    for user in ("root", "root", None, None, None, None)))


class ClusterTest(LinesCase):
    def test_only_the_member_that_took_a_request_has_its_line(self):
        members = self.cluster("abc")
        for member in members:
            member.put(member.name, "1")
        added = call(members[0], "cluster/member/add",
                     {"peerURLs": [f"http://127.0.0.1:{free_port()}"], "isLearner": True})["member"]
        members[0].audit.wait_for(operation="member_add", member_id=f"{int(added['ID']):x}",
                                  peer_urls=added["peerURLs"], learner=True, result="ok")
        for member in members:
            keys = [line["key"] for line in member.audit.take() if "key" in line]
            self.assertEqual(keys, [member.name])

    def test_the_leader_has_the_lines_of_promotions_and_automatic_compactions(self):
        first = self.single("--auto-compaction-retention=1s")
        first.put("a", "1")
        joined, added = self.member("b", f"--join={first.url}"), self.member("c")
        joined.advertises(joined.peer_url)
        joined.start()
        first.audit.wait_for(via="server", operation="member_promote", member_id=f"{joined.id():x}")
        first.audit.wait_for(via="server", operation="compact", asked_revision=2)
        change_members(first, "add", {"peerURLs": [added.peer_url], "isLearner": True})
        added.forms([first, joined, added], "--initial-cluster-state=existing")
        added.spawn()
        learner = first.audit.wait_for(peer_urls=[added.peer_url], result="ok")["member_id"]
        lead(first, [first, joined])
        change_members(joined, "promote", {"ID": int(learner, 16)})
        promoted = {"operation": "member_promote", "member_id": learner, "result": "ok"}
        joined.audit.wait_for(via="gateway", **promoted)
        first.audit.wait_for(via="peer", **promoted)

    def test_a_write_that_timed_out_has_an_unknown_result(self):
        members = self.cluster("ab")
        leader = leader_of(members)
        client, frozen = self.grpc(leader), members[members[0] is leader].process
        client.call("KV/Put", {"key": b"connected"})
        self.enterContext(paused(frozen))
        with contextlib.closing(begin(leader, "PUT", "/v2/keys/old", "value=1")) as old:
            self.assertEqual(failure_of(lambda: client.call(
                "KV/Txn", {"success": [{"request_put": {"key": b"late"}}]}, timeout=1))[0],
                "DEADLINE_EXCEEDED")
            leader.audit.wait_for(operation="put", key="late", result="unknown")
            self.assertEqual(old.getresponse().status, 500)
        leader.audit.wait_for(operation="put", key="/old", result="unknown")
        self.assertFalse([line for line in lines_in(leader.audit.path)
                          if line.get("key") in ("late", "/old") and line["result"] != "unknown"])

    def test_a_write_that_commits_after_its_timeout_gets_its_revision(self):
        members = self.cluster("ab", "--election-timeout=1500")
        leader = leader_of(members)
        client, other = self.grpc(leader), members[members[0] is leader]
        client.call("KV/Put", {"key": b"gone"})
        with paused(other.process):
            calls = [client.begin("KV/Put", {"key": b"put"}),
                     client.begin("KV/DeleteRange", {"key": b"gone"}),
                     client.begin("KV/Txn", {"success": [{"request_put": {"key": b"txn"}}]})]
            self.enterContext(contextlib.closing(begin(leader, "PUT", "/v2/keys/old", "value=1")))
            for key in ("put", "gone", "txn", "/old"):
                leader.audit.wait_for(key=key, result="unknown")
        del calls
        wait_for("a write succeeds", lambda: "error" not in call(
            leader, "kv/put", {"key": b64("after")}))
        lines = [line for line in leader.audit.take() if line["result"] == "ok"]
        # A leader that steps down early leaves some of the writes out of its log.
        revisions = [line["revision"] for line in lines if "revision" in line]
        self.assertEqual(revisions, list(range(2, int(leader.status()["header"]["revision"]) + 1)))
        has_old = send(leader.port, "GET", "/v2/keys/old")[0] == 200
        self.assertEqual([line["via"] for line in lines if line.get("key") == "/old"],
                         ["v2"] * has_old)

    def test_a_write_whose_client_has_gone_gets_its_revision_later(self):
        members = self.cluster("ab", "--election-timeout=3000")
        leader = leader_of(members)
        client, frozen = self.grpc(leader), members[members[0] is leader].process
        client.call("KV/Range", {"key": b"connected"})
        with paused(frozen):
            left = client.begin("KV/Put", {"key": b"left"})
            wait_for("the put is in the log",
                     lambda: metric(leader, "etcd_server_proposals_pending") == 1)
            left.cancel()
            leader.audit.wait_for(key="left", result="unknown")
        leader.audit.wait_for(key="left", result="ok", revision=2)


if __name__ == "__main__":
    main(side_by_side=True)
