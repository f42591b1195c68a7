"""A stream or a long wait pauses while its user lacks the right to it, and ends if that lasts."""

import contextlib
import http.client
import json
import queue
import subprocess

from support.cases.access_case import AccessCase
from support.cases.member_case import main
from support.certificates import issue, make_ca
from support.clients.access_client import (CHEAP_HASHES, V2_ROOT, enable_v2, must,
                                           remove_guest_role)
from support.clients.grpc_calls import failure_of
from support.clients.plain_client import connect, watching
from support.cluster import leader_of
from support.ctl import CTL, endpoints
from support.encoding import b64, basic
from support.etcd import peer_program
from support.member import MEGABYTE
from support.ports import free_port
from support.program import skip
from support.waiting import WAIT_SECONDS, paused, wait_for

try:
    import websocket
except ImportError:
    skip("install python3-websocket")

DENIED = ("PERMISSION_DENIED", "etcdserver: permission denied")
RESUMABLE = ("UNAVAILABLE", "etcdserver: invalid auth token")
SECRET = b"secret"
NEW_PASSWORD = ("Auth/UserChangePassword", {"name": "ann", "password": "new"})
LOSSES = (
    ("Auth/UserDelete", {"name": "ann"}),
    ("Auth/UserRevokeRole", {"name": "ann", "role": "ann"}),
    ("Auth/RoleDelete", {"role": "ann"}),
    ("Auth/RoleRevokePermission", {"role": "ann", "key": b"a", "range_end": b"b"}),
    ("Auth/RoleGrantPermission",
     {"name": "ann", "perm": {"permType": "WRITE", "key": b"a", "range_end": b"b"}}),
    NEW_PASSWORD,
)
MEGABYTES = 24  # more than the buffers on the way to a client hold


def watch(caller, *ranges):
    stream = caller.stream("Watch/Watch", *({"create_request": each} for each in ranges))
    for _ in ranges:
        assert "canceled" not in next(stream)
    return stream


def value_in(response):
    return response["events"][0]["kv"]["value"]


def rest_of(lines):
    """All that arrives until the response ends or is reset."""
    text = b""
    with contextlib.suppress(http.client.IncompleteRead, ConnectionResetError):
        while line := lines.readline():
            text += line
    return text


def watcher_count(member):
    return member.metric("etcd_debugging_mvcc_watcher_total")


def fill(root):
    for number in range(MEGABYTES):
        root.put(b"a%d" % number, bytes(MEGABYTE))


class StreamCase(AccessCase):
    def open(self, member, method, path, body=None, login=None):
        connection = self.enterContext(contextlib.closing(connect(member)))
        connection.request(method, path, body, {"Authorization": login} if login else {})
        response = self.enterContext(connection.getresponse())
        self.assertEqual(response.status, 200)
        return response

    def wait_for_lock(self, root, caller, method):
        """Returns the future of a call that waits behind root, which holds "a"."""
        def waiters():
            return root.login("root").call("KV/Range", key=b"a/", range_end=b"a0")["count"]
        before = waiters()
        future = caller.begin(method, name=b"a")
        wait_for("the call waits", lambda: waiters() > before)
        return future


class V3Test(StreamCase):
    def open_routes(self, member, root, ann, password_login):
        """Returns a function for each route, which returns all that arrives until the end."""
        create = json.dumps({"create_request": {"key": b64("a"), "range_end": b64("b")}})
        root.call("Election/Campaign", name=b"a", value=b"first")
        stream = watch(ann, {"key": b"a", "range_end": b"b"})
        observed = ann.stream("Election/Observe", {"name": b"a"})
        next(observed)
        gateway = self.open(member, "POST", "/v3/watch", create, ann.token)
        socket = self.enterContext(contextlib.closing(websocket.create_connection(
            f"ws://127.0.0.1:{member.port}/v3/watch", timeout=WAIT_SECONDS,
            header=[f"Sec-WebSocket-Protocol: Bearer, {ann.token}"] if ann.token else [])))
        socket.send(create)
        socket.recv()
        plain = [self.enterContext(watching(member, "/kv/a?watch&prefix", authorization=login))
                 for login in (ann.token, password_login)]

        def of_grpc():
            responses = []
            return [failure_of(lambda: responses.extend(stream)), responses]
        return {"grpc": of_grpc, "observe": lambda: list(observed),
                "gateway": lambda: rest_of(gateway),
                "websocket": lambda: list(iter(socket.recv, "")),
                "kv, token": lambda: list(iter(plain[0].next, None)),
                "kv, password": lambda: list(iter(plain[1].next, None))}

    def lose_access(self, member, root, ann, change):
        """Makes the change, writes a secret, and returns the arguments for check_ends()."""
        routes = self.open_routes(member, root, ann, basic("ann", "ann"))
        waits = [self.wait_for_lock(root, ann, each) for each in ("Lock/Lock", "Election/Campaign")]
        change()
        root = root.login("root")
        root.put(root.call("Election/Leader", name=b"a")["kv"]["key"], SECRET)
        return routes, waits

    def check_ends(self, routes, waits):
        """Returns how each route ends. None may deliver the secret."""
        for wait in waits:
            self.assertEqual(failure_of(wait.result)[0], "UNKNOWN")
        ends = {route: rest() for route, rest in routes.items()}
        for form in (SECRET.decode(), b64(SECRET)):
            self.assertNotIn(form, str(ends))
        for route in ("gateway", "websocket", "kv, token", "kv, password"):
            self.assertIn("error", str(ends[route]))
        return ends

    def test_each_loss_ends_every_route(self):
        losses = []  # their grace periods run at the same time
        for number, (method, request) in enumerate((*LOSSES, NEW_PASSWORD)):
            flags = [self.jwt()] if number == len(LOSSES) else []
            member = self.single(CHEAP_HASHES, *flags, name=f"m{number}")
            root = self.secure(member)
            losses.append((method, request, self.lose_access(
                member, root, root.login("ann"), lambda: root.call(method, **request))))
        for method, request, calls in losses:
            with self.subTest(method):
                ends = self.check_ends(*calls)
                self.assertEqual(ends["grpc"][0], RESUMABLE if "password" in request else DENIED)

    def test_enabling_authentication_ends_every_route(self):
        member = self.single(CHEAP_HASHES)
        nobody = self.anonymous(member)
        nobody.call("Auth/UserAdd", name="root", password="root")
        nobody.call("Auth/UserGrantRole", user="root", role="root")
        self.check_ends(*self.lose_access(member, Open(nobody), nobody,
                                          lambda: nobody.call("Auth/AuthEnable")))

    def test_the_other_watches_of_a_stream_go_on(self):
        _, root = self.secured()
        stream = watch(root.login("ann"), {"key": b"a1"}, {"key": b"b", "range_end": b"c"},
                       {"key": b"a", "range_end": b"c"})
        root.call("Auth/RoleRevokePermission", role="ann", key=b"a", range_end=b"b")
        root.put(b"a1", SECRET)
        root.put(b"b1", b"kept")
        response = next(stream)
        self.assertEqual((response["watch_id"], value_in(response)), (1, b"kept"))
        root.call("Auth/AuthDisable")
        missed = {each.get("watch_id", 0): [event["kv"]["value"] for event in each["events"]]
                  for each in (next(stream), next(stream))}
        self.assertEqual(missed, {0: [SECRET], 2: [SECRET, b"kept"]})

    def miss_changes(self):
        """Returns root and ann's paused calls. A value and then the leadership await ann."""
        _, root = self.secured()
        ann = root.login("ann")
        leader = root.call("Election/Campaign", name=b"a", value=b"first")["leader"]
        stream = watch(ann, {"key": leader["key"]})
        observed = ann.stream("Election/Observe", {"name": b"a"})
        next(observed)
        wait = self.wait_for_lock(root, ann, "Election/Campaign")
        root.call("Auth/UserRevokeRole", name="ann", role="ann")
        root.call("Election/Proclaim", leader=leader, value=b"missed")
        root.call("Election/Resign", leader=leader)
        return root, stream, observed, wait

    def test_a_permission_that_returns_leaves_no_gap(self):
        root, stream, observed, wait = self.miss_changes()
        root.call("Auth/UserGrantRole", user="ann", role="ann")
        self.assertEqual(value_in(next(stream)), b"missed")
        self.assertEqual(next(observed)["kv"]["value"], b"missed")
        self.assertEqual(wait.result()["leader"]["key"], next(observed)["kv"]["key"])

    def test_paused_calls_get_nothing_and_do_not_pass_to_a_new_user_of_that_name(self):
        root, stream, observed, wait = self.miss_changes()
        root.call("Auth/UserDelete", name="ann")
        root.call("Auth/UserAdd", name="ann", password="ann")
        root.call("Auth/UserGrantRole", user="ann", role="ann")
        self.assertEqual(failure_of(lambda: next(stream)), DENIED)
        self.assertEqual(list(observed), [])
        self.assertIn("permission denied", failure_of(wait.result)[1])

    def test_a_watch_that_is_behind_pauses_without_a_gap(self):
        _, root = self.secured()
        fill(root)
        # The second watch keeps its permission, and its events mark a place in the stream.
        stream = watch(root.login("ann"), {"key": b"b"},
                       {"key": b"a", "range_end": b"b", "start_revision": 1, "fragment": True})

        def next_keys():
            return [event["kv"]["key"] for event in next(stream)["events"]]
        keys = next_keys()
        permission = {"key": b"a", "range_end": b"b"}
        root.call("Auth/RoleRevokePermission", role="ann", **permission)
        root.put(b"b")
        while (in_flight := next_keys()) != [b"b"]:
            keys += in_flight
        self.assertLess(len(keys), MEGABYTES)
        root.put(b"b")
        self.assertEqual(next_keys(), [b"b"], "the watch has not paused")
        root.call("Auth/RoleGrantPermission", name="ann", perm={"permType": "READ", **permission})
        while len(keys) < MEGABYTES:
            keys += next_keys()
        self.assertEqual(keys, [b"a%d" % number for number in range(MEGABYTES)])

    def check_goes_on(self, root, ann, meanwhile):
        leader = root.call("Election/Campaign", name=b"a", value=b"first")["leader"]
        stream = watch(ann, {"key": b"a1"})
        observed = ann.stream("Election/Observe", {"name": b"a"})
        next(observed)
        wait = self.wait_for_lock(root, ann, "Election/Campaign")
        meanwhile()
        root = root.login("root")
        root.put(b"a1", b"kept")
        root.call("Election/Resign", leader=leader)
        self.assertEqual(value_in(next(stream)), b"kept")
        self.assertEqual(wait.result()["leader"]["key"], next(observed)["kv"]["key"])

    def test_changes_that_leave_the_right_end_nothing(self):
        _, root = self.secured(self.jwt())

        def change():
            root.add_user("bob", ("READ", b"a", b"b"))
            root.call("Auth/UserGrantRole", user="ann", role="bob")
            root.call("Auth/RoleDelete", role="ann")
            root.call("Auth/UserChangePassword", name="bob", password="new")
            root.call("Auth/UserDelete", name="bob")
        self.check_goes_on(root, root.login("ann"), change)

    def test_the_same_password_ends_nothing_on_another_member(self):
        first, second, _ = self.cluster("abc", CHEAP_HASHES, self.jwt())
        root = self.secure(first)
        self.check_goes_on(root, self.anonymous(second).login("ann"),
                           lambda: root.call("Auth/UserChangePassword", name="ann", password="ann"))

    def later_watches(self, caller):
        """Opens a stream with one watch. Returns a function that adds a watch, as etcd's Go client
        does, and returns the reason for its refusal."""
        requests = queue.SimpleQueue()
        self.addCleanup(requests.put, None)
        stream = caller.converse("Watch/Watch", iter(requests.get, None))

        def add(key=b"a"):
            requests.put({"create_request": {"key": key}})
            return next(stream).get("cancel_reason")
        self.assertIsNone(add())
        return add

    def test_the_same_password_changes_nothing_for_tokens_or_later_watches(self):
        for names, flags in (("abc", []), ("def", [self.jwt()])):
            with self.subTest(flags):
                members = self.cluster(names, CHEAP_HASHES, *flags)
                self.secure(members[0])
                ann = self.anonymous(members[0]).login("ann")
                add_watch = self.later_watches(ann)
                for member in members:
                    root = self.anonymous(member).login("root")
                    root.call("Auth/UserChangePassword", name="ann", password="ann")
                    ann.put(b"a1")
                    self.assertIsNone(add_watch())
                root.call(NEW_PASSWORD[0], **NEW_PASSWORD[1])
                self.assertIsNotNone(ann.refusal("KV/Range", key=b"a"))
                self.assertEqual(failure_of(add_watch), RESUMABLE)

    def test_a_stream_with_an_outdated_jwt_takes_watches_by_the_current_permissions(self):
        _, root = self.secured(self.jwt())
        ann = root.login("ann")
        add_watch = self.later_watches(ann)
        root.call("Auth/RoleRevokePermission", role="ann", key=b"b", range_end=b"c")
        self.assertIsNone(add_watch(b"a"))
        self.assertIn("permission denied", add_watch(b"b"))
        first = next(ann.stream("Watch/Watch", {"create_request": {"key": b"a"}}))
        self.assertIn("revision of auth store is old", first["cancel_reason"])

    def test_the_end_of_a_token_ends_nothing(self):
        _, root = self.secured()
        ann = root.login("ann")

        def end_tokens():
            root.call("Auth/AuthDisable")
            root.call("Auth/AuthEnable")
            self.assertEqual(ann.refusal("KV/Range", key=b"a"), "invalid auth token")
        self.check_goes_on(root, ann, end_tokens)

    def test_a_new_password_takes_a_waiter_out_of_the_queue(self):
        _, root = self.secured()
        root.call("Lock/Lock", name=b"a")
        wait = self.wait_for_lock(root, root.login("ann"), "Lock/Lock")
        root.call(NEW_PASSWORD[0], **NEW_PASSWORD[1])
        self.assertIsNotNone(failure_of(wait.result))
        wait_for("only root is left",
                 lambda: root.call("KV/Range", key=b"a/", range_end=b"a0")["count"] == 1)

    def test_a_transfer_ends_halfway(self):
        member, root = self.secured()
        fill(root)
        root.call("Auth/UserGrantRole", user="ann", role="root")
        keys = {"key": b64("a"), "range_end": b64("b")}
        login = root.login("ann").token
        transfers = [self.open(member, "POST", path, json.dumps(body), login) for path, body in (
            ("/v3/watch", {"create_request": {**keys, "start_revision": 1}}),
            ("/v3/maintenance/snapshot", {}))]
        root.call("Auth/UserRevokeRole", name="ann", role="ann")
        root.call("Auth/UserRevokeRole", name="ann", role="root")
        snapshot = rest_of(transfers[1])
        root.call("Auth/UserDelete", name="ann")  # ends the watch's grace period
        for text in (snapshot, rest_of(transfers[0])):
            self.assertLess(len(text), MEGABYTES * MEGABYTE)
            self.assertIn(b"permission denied", text.splitlines()[-1])

    def test_a_streamed_range_ends_halfway(self):
        _, root = self.secured()
        fill(root)
        parts = root.login("ann").stream("KV/RangeStream", {"key": b"a", "range_end": b"b"})
        next(parts)
        root.call("Auth/UserDelete", name="ann")
        self.assertEqual(failure_of(lambda: list(parts)), DENIED)

    def test_a_member_may_learn_of_the_loss_from_a_snapshot(self):
        members = self.cluster("abc", CHEAP_HASHES, "--snapshot-catchup-entries=10")
        leader = leader_of(members)
        follower = next(member for member in members if member is not leader)
        stream = watch(self.anonymous(follower), {"key": b"a"})
        of_v2 = self.open(follower, "GET", "/v2/keys/a?wait=true")
        nobody = self.anonymous(leader)
        with paused(follower.process):
            # The leader has 64 MiB in flight to it, which may still arrive. It drops its own
            # entries in steps of 68 MiB, each after a write of its backend.
            for _ in range(160):
                nobody.call("KV/Txn", failure=[{"request_put": {"key": b"k",
                                                                "value": bytes(MEGABYTE)}}])
            leader.ask("inspect/usage", {})  # waits for such a write
            root = self.secure(leader)
            root.put(b"a", SECRET)
            must(leader, "PUT", "/v2/keys/a", "value=secret", root.token)
        follower.await_line("applied snapshot")
        self.assertEqual(failure_of(lambda: next(stream))[0], "UNAVAILABLE")
        self.assertEqual(rest_of(of_v2), b"")

    def test_a_certificate_outlasts_the_password_but_not_the_user(self):
        make_ca(self.directory)
        for name in ("server", "ann"):
            issue(self.directory, name, "ca", "IP:127.0.0.1")
        member, secure = self.member("a", CHEAP_HASHES), f"https://127.0.0.1:{free_port()}"
        member.forms([member])
        member.start(f"--listen-client-urls={member.url},{secure}", "--client-cert-auth",
                     f"--cert-file={self.path('server.crt')}",
                     f"--key-file={self.path('server.key')}",
                     f"--trusted-ca-file={self.path('ca.crt')}")
        watcher = self.start_watcher(
            member, CTL, f"--endpoints={secure}", f"--cacert={self.path('ca.crt')}",
            f"--cert={self.path('ann.crt')}", f"--key={self.path('ann.key')}")
        root = self.secure(member)
        root.call(NEW_PASSWORD[0], **NEW_PASSWORD[1])
        self.check_watcher(watcher, root, *LOSSES[0], "permission denied")

    def start_watcher(self, member, *command):
        before = watcher_count(member)
        watcher = self.enterContext(subprocess.Popen(
            [*command, "watch", "a"], stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(watcher.kill)
        wait_for("it watches", lambda: watcher_count(member) > before)
        return watcher

    def check_watcher(self, watcher, root, method, request, error):
        """It still gets events, and exits after the change."""
        root.put(b"a", b"kept")
        self.assertEqual([watcher.stdout.readline() for _ in range(3)][2], b"kept\n")
        root.call(method, **request)
        root.put(b"a", SECRET)
        out, err = watcher.communicate(timeout=WAIT_SECONDS)
        self.assertNotIn(SECRET, out)
        self.assertIn(error, err.decode())

    def test_a_client_watches_for_as_long_as_it_knows_the_password(self):
        member, root = self.secured()
        for program in filter(None, (CTL, peer_program("etcdctl"))):
            with self.subTest(program):
                root.call("Auth/UserChangePassword", name="ann", password="ann")
                root.put(b"b")  # etcdctl resumes with the revision at which it began
                watcher = self.start_watcher(member, program, endpoints(member), "--user=ann:ann")
                root.call("Auth/UserChangePassword", name="ann", password="ann")
                self.check_watcher(watcher, root, *NEW_PASSWORD, "authentication failed")


class Open:
    """Stands in for root before authentication is on."""

    def __init__(self, nobody):
        self.call, self._nobody = nobody.call, nobody

    def login(self, user):
        is_on = self.call("Auth/AuthStatus").get("enabled")
        return self._nobody.login(user) if is_on else self._nobody


class V2Test(StreamCase):
    def watches(self, member, login=None):
        return [self.open(member, "GET", f"/v2/keys/a?wait=true&stream={is_stream}", login=login)
                for is_stream in ("true", "false")]

    def check_ended(self, member, watches, login):
        must(member, "PUT", "/v2/keys/a", "value=secret", login)
        self.assertEqual([rest_of(each) for each in watches], [b"", b""])

    def test_each_loss_ends_a_watch(self):
        bob = basic("bob", "pw")
        ending = []  # their grace periods run at the same time
        for number, (login, *change) in enumerate((
                (bob, "DELETE", "/v2/auth/users/bob", ""),
                (bob, "PUT", "/v2/auth/users/bob", {"user": "bob", "password": "new"}),
                (bob, "PUT", "/v2/auth/users/bob", {"user": "bob", "revoke": ["app"]}),
                (bob, "PUT", "/v2/auth/roles/app",
                 {"role": "app", "revoke": {"kv": {"read": ["/*"]}}}),
                (None, "DELETE", "/v2/auth/roles/guest", ""))):
            with self.subTest(change):
                member = self.single(CHEAP_HASHES, name=f"m{number}")
                enable_v2(member)
                watches, kept = self.watches(member, login), self.watches(member, V2_ROOT)
                must(member, *change, V2_ROOT)
                must(member, "PUT", "/v2/keys/a", "value=secret", V2_ROOT)
                self.assertIn(SECRET, kept[0].readline())
                ending += watches
        self.assertEqual([rest_of(each) for each in ending], [b""] * len(ending))

    def test_a_watch_outlasts_provisioning(self):
        member = self.single(CHEAP_HASHES)
        enable_v2(member)
        stream, single = self.watches(member, basic("bob", "pw"))
        changes = ({"revoke": ["app"]}, {"password": "pw"}, {"grant": ["app"]}, {"password": "pw"})
        for number, change in enumerate(changes):
            must(member, "PUT", "/v2/auth/users/bob", {"user": "bob", **change}, V2_ROOT)
            must(member, "PUT", "/v2/keys/a", f"value={number}", V2_ROOT)
        self.assertEqual([json.loads(stream.readline())["node"]["value"] for _ in changes],
                         list("0123"))
        self.assertEqual(json.load(single)["node"]["value"], "0")

    def test_a_guest_watches_for_as_long_as_guests_may(self):
        member = self.single(CHEAP_HASHES)
        stream = self.watches(member)[0]
        enable_v2(member)
        must(member, "PUT", "/v2/keys/a", "value=kept")
        self.assertIn(b"kept", stream.readline())
        remove_guest_role(member)
        self.assertEqual(rest_of(stream), b"")

    def test_changes_in_v3_end_a_watch(self):
        member = self.single(CHEAP_HASHES, self.jwt())
        watches = self.watches(member)
        root = self.secure(member)
        self.check_ended(member, watches, root.token)
        root.call("Auth/UserGrantRole", user="ann", role="root")
        logins = [self.watches(member, login)
                  for login in (root.login("ann").token, basic("ann", "ann"))]
        root.call("Auth/UserRevokeRole", name="ann", role="root")
        must(member, "PUT", "/v2/keys/a", "value=secret", root.token)
        root.call(NEW_PASSWORD[0], **NEW_PASSWORD[1])
        root.call("Auth/UserGrantRole", user="ann", role="root")
        for watches in logins:
            self.check_ended(member, watches, root.token)

    def test_a_snapshot_ends_with_the_password_of_its_root(self):
        member = self.single(CHEAP_HASHES)
        fill(self.anonymous(member))
        enable_v2(member)
        snapshot = self.open(member, "POST", "/v3/maintenance/snapshot", "{}", V2_ROOT)
        must(member, "PUT", "/v2/auth/users/root", {"user": "root", "password": "new"}, V2_ROOT)
        self.assertIn(b"permission denied", rest_of(snapshot).splitlines()[-1])


if __name__ == "__main__":
    main()
