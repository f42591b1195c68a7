"""The effects of settings. tests/unit/config/effects.txt says which test shows which setting."""

import contextlib
import glob
import http.client
import json
import os
import signal
import socket
import ssl
import struct
import subprocess

from support.cases.member_case import MemberCase, lines_of, main, stop
from support.certificates import issue, openssl
from support.clients import frames
from support.encoding import b64
from support.ports import free_port
from support.waiting import WAIT_SECONDS, Wrong, wait_for

EDIT = "PRAGMA busy_timeout = 60000; UPDATE revisions SET value = 'edited', checksum = NULL"


def page(port, path, method="GET", body=None):
    connection = http.client.HTTPConnection("127.0.0.1", port, WAIT_SECONDS)
    with contextlib.closing(connection):
        connection.request(method, path, body)
        response = connection.getresponse()
        return response.status, response.read().decode()


def thread_names(member):
    names = []
    for path in glob.glob(f"/proc/{member.process.pid}/task/*/comm"):
        with contextlib.suppress(OSError), open(path, encoding="ascii") as name:
            names.append(name.read())
    return names


class Members(MemberCase):
    def test_the_names_and_addresses_are_those_of_the_flags(self):
        member = self.member("a")
        other, metrics, peer = free_port(), free_port(), free_port()
        member.start(
            "--name=first", f"--data-dir={self.path('here')}", f"--wal-dir={self.path('log')}",
            f"--listen-client-urls={member.url}", "--advertise-client-urls=http://127.0.0.2:1",
            f"--listen-client-http-urls=http://127.0.0.1:{other}",
            f"--listen-metrics-urls=http://127.0.0.1:{metrics}",
            f"--listen-peer-urls=http://127.0.0.1:{peer}",
            "--initial-advertise-peer-urls=http://127.0.0.2:2",
            "--initial-cluster=first=http://127.0.0.2:2", "--wal-segment-bytes=65536")
        [found] = json.loads(page(peer, "/members")[1])
        self.assertEqual((found["name"], found["clientURLs"], found["peerURLs"]),
                         ("first", ["http://127.0.0.2:1"], ["http://127.0.0.2:2"]))
        self.assertEqual(page(other, "/v3/maintenance/status", "POST", "{}")[0], 200)
        self.assertEqual(page(metrics, "/metrics")[0], 200)
        self.assertTrue(os.path.exists(self.path("here", "member", "table.db")))
        self.assertEqual(os.path.getsize(self.path("log", "00000001.wal")), 65536)

    def test_the_token_changes_the_ids_and_an_existing_cluster_is_not_founded(self):
        member = self.single("--initial-cluster-token=one")
        first = member.id()
        member.kill()
        self.assertIn("has sent its member list", self.refusal(
            member, f"--data-dir={self.path('joins')}", "--initial-cluster-state=existing"))
        member.start(f"--data-dir={self.path('other')}", "--initial-cluster-token=two")
        self.assertNotEqual(member.id(), first)

    def test_the_shortest_lease_is_one_and_a_half_elections_in_whole_heartbeats(self):
        member = self.single("--heartbeat-interval=2000", "--election-timeout=10000")
        self.assertEqual(member.ask("lease/grant", {"TTL": 1})["TTL"], "14")

    def test_without_pre_vote_a_member_alone_raises_its_term(self):
        for name, flag, role in (("a", "--pre-vote=true", "pre-candidate at term 1"),
                                 ("b", "--pre-vote=false", "candidate at term 2")):
            member = self.member(name, flag)
            member.forms([member, self.member("absent")])
            member.spawn()
            member.await_line(f"became {role}")

    def test_the_number_of_learners_is_limited(self):
        member = self.single("--max-learners=2")
        for _ in range(2):
            member.ask("cluster/member/add",
                       {"peerURLs": [self.member("x").peer_url], "isLearner": True})
        with self.assertRaisesRegex(Wrong, "too many learner"):
            member.ask("cluster/member/add",
                       {"peerURLs": [self.member("x").peer_url], "isLearner": True})

    def test_only_the_strict_check_refuses_a_member_that_costs_the_quorum(self):
        members = self.cluster("ab", "--strict-reconfig-check=false")
        members[0].ask("cluster/member/add", {"peerURLs": [self.member("c").peer_url]})
        members[0].ask("cluster/member/add", {"peerURLs": [self.member("d").peer_url]})


class Storage(MemberCase):
    def test_the_numbers_of_threads(self):
        member = self.single("--reader-threads=7", "--client-threads=5")
        for _ in range(10):  # a thread begins with its first connection
            self.addCleanup(socket.create_connection((member.host, member.port)).close)

        def counts():
            names = thread_names(member)
            return [sum(name.startswith(kind) for name in names)
                    for kind in ("reader-", "connections-")]
        wait_for("there are so many threads", lambda: counts() == [7, 5])

    def test_eight_cpus_get_connection_threads_and_two_cpus_get_none(self):
        usual, small = self.member("a"), self.member("b")
        small.cpus = 2
        for member, expected in ((usual, [8, 4, 8]), (small, [2, 0, 4])):
            member.forms([member])
            line, = member.start().lines("memory budgets and threads")
            self.assertEqual([line[name] for name in ("usable-cpus", "client-threads",
                                                      "reader-threads")], expected)

    def test_without_a_cache_a_value_comes_from_the_backend(self):
        for name, flag, expected in (("a", "--value-cache-bytes=1000000", "written"),
                                     ("b", "--value-cache-bytes=0", "edited")):
            member = self.single(flag, name=name)
            member.put("key", "written")
            wait_for("the backend has the key", lambda: member.sqlite("SELECT key FROM latest"))
            member.sqlite(EDIT)
            member.put("other", "")  # the mapped file gets the edit with the next checkpoint
            wait_for(f"the value is {expected}", lambda: member.get("key") == expected)

    def test_history_is_compacted_by_time_only_in_the_periodic_mode(self):
        counted = self.single("--auto-compaction-mode=revision", "--auto-compaction-retention=1s")
        timed = self.single("--auto-compaction-mode=periodic", "--auto-compaction-retention=1s",
                            name="b")
        timed.await_line("completed auto periodic compaction")
        self.assertNotIn("starting auto", counted.log())

    def test_an_edited_value_raises_the_alarm(self):
        for names, flags, compacts in (
            ("ab", ["--corrupt-check-time=200ms"], False),
            ("cd", ["--feature-gates=CompactHashCheck=true",
                    "--compact-hash-check-time=200ms"], True),
        ):
            first, second = self.cluster(names, "--value-cache-bytes=0", *flags)
            first.put("key", "written")
            wait_for("the backend has the key", lambda: second.sqlite("SELECT key FROM latest"))
            second.stop()
            second.sqlite(EDIT)
            second.spawn("--experimental-initial-corrupt-check=false")  # may never be healthy
            if compacts:
                second.await_ready()
                first.ask("kv/compaction", {"revision": first.put("other", ""), "physical": True})
            wait_for("a leader finds the difference",
                     lambda: "hash mismatch between members" in first.log() + second.log())

    def test_no_fsync_leaves_out_the_syncs_of_writes(self):
        def syncs(name, *flags):
            member = self.single(*flags, name=name)
            trace = subprocess.Popen(
                ["strace", "-f", "-e", "trace=fdatasync", "-p", str(member.process.pid)],
                stderr=subprocess.PIPE, text=True)
            if "attached" not in trace.stderr.readline():
                trace.communicate()
                self.skipTest("strace cannot attach")
            for _ in range(20):
                member.put("key", "value")
            trace.send_signal(signal.SIGINT)
            return trace.communicate()[1].count("fdatasync(")

        try:
            self.assertGreaterEqual(syncs("a"), 20)
        except FileNotFoundError:
            self.skipTest("strace is not installed")
        self.assertLess(syncs("b", "--unsafe-no-fsync"), 10)


class V2(MemberCase):
    def test_the_api_can_be_closed(self):
        self.assertEqual(page(self.single("--enable-v2=false").port, "/v2/keys")[0], 404)

    def test_deprecation_closes_the_api_and_refuses_its_data_but_never_drops_it(self):
        member = self.single()
        stop(member)
        member.start("--v2-deprecation=write-only")
        self.assertEqual(page(member.port, "/v2/keys")[0], 404)
        stop(member)
        self.assertIn("mutually exclusive",
                      self.refusal(member, "--v2-deprecation=write-only", "--enable-v2"))
        member.start("--v2-deprecation=not-yet")
        self.assertEqual(page(member.port, "/v2/keys/k?value=v", "PUT")[0], 201)
        wait_for("the backend has the key", lambda: member.sqlite("SELECT key FROM v2"))
        stop(member)
        for stage in ("write-only", "write-only-drop-data", "gone"):
            self.assertIn("detected disallowed custom content in v2store",
                          self.refusal(member, f"--v2-deprecation={stage}"))
        member.start("--v2-deprecation=write-only-skip-check")
        self.assertEqual(page(member.port, "/v2/keys/k")[0], 404)
        self.assertEqual(member.sqlite("SELECT key FROM v2"), "/k")


class Clients(MemberCase):
    def connect(self, member, first_bytes):
        """Reads fail after 9 s, which is less than each default that these tests shorten."""
        client = socket.create_connection((member.host, member.port), 9)
        self.addCleanup(client.close)
        client.sendall(first_bytes)
        return client

    def test_slow_clients_are_cut_off(self):
        member = self.single("--client-header-timeout=1s", "--client-body-timeout=1s",
                             "--client-handshake-timeout=1s")
        clients = [self.connect(member, first_bytes) for first_bytes in (
            b"", b"GET /version HTTP/1.1\r\nHo",
            b"POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n{")]
        for client in clients:
            with contextlib.suppress(ConnectionError):
                while client.recv(4096):
                    pass

    def test_a_silent_client_is_pinged_and_then_cut_off(self):
        member = self.single("--grpc-keepalive-interval=200ms", "--grpc-keepalive-timeout=200ms",
                             "--max-concurrent-streams=77")
        reader = frames.Reader(self.connect(member, frames.PREFACE + frames.settings()))
        received = list(iter(reader.next, None))
        self.assertIn((3, 77), struct.iter_unpack(">HI", received[0][3]))
        self.assertIn((frames.PING, 0), [frame[:2] for frame in received])

    def test_frequent_pings_end_a_connection_unless_they_are_allowed(self):
        def is_cut_off(member):
            client = self.connect(member, frames.PREFACE + frames.settings() +
                                  frames.open_stream(1, frames.head(b"/etcdserverpb.Watch/Watch")))
            reader = frames.Reader(client)
            for _ in range(6):
                client.sendall(frames.frame(frames.PING, 0, 0, bytes(8)))
                for frame in iter(reader.next, None):
                    if frame[0] == frames.PING:
                        break
                else:
                    return True
            return False

        self.assertFalse(is_cut_off(self.single("--grpc-keepalive-min-time=1ms")))
        with contextlib.suppress(ConnectionError):
            self.assertTrue(is_cut_off(self.single("--grpc-keepalive-min-time=1h", name="b")))

    def test_a_quiet_watch_gets_progress_messages(self):
        member = self.single("--watch-progress-notify-interval=200ms")
        connection = http.client.HTTPConnection(member.host, member.port, WAIT_SECONDS)
        self.addCleanup(connection.close)
        connection.request("POST", "/v3/watch", json.dumps(
            {"create_request": {"key": b64("key"), "progress_notify": True}}))
        response = connection.getresponse()
        self.assertTrue(json.loads(response.readline())["result"]["created"])
        self.assertEqual(list(json.loads(response.readline())["result"]), ["header"])

    def test_passwords_are_hashed_at_the_cost_given(self):
        member = self.single("--bcrypt-cost=5")
        member.ask("auth/user/add", {"name": "u", "password": "p"})
        wait_for("the backend has the user", lambda: member.sqlite("SELECT key FROM authUsers"))
        self.assertIn(b"$2a$05$", bytes.fromhex(member.sqlite("SELECT hex(value) FROM authUsers")))


class Monitoring(MemberCase):
    def test_extensive_metrics_time_the_requests(self):
        for name, flag, is_timed in (("a", "--metrics=basic", False),
                                     ("b", "--metrics=extensive", True)):
            member = self.single(flag, name=name)
            reader = frames.Reader(client := socket.create_connection((member.host, member.port)))
            with client:
                client.sendall(frames.PREFACE + frames.settings() +
                               frames.call(1, frames.range_all()))
                next(frame for frame in iter(reader.next, None)
                     if frame[0] == frames.HEADERS and frame[1] & frames.END_STREAM)
            self.assertEqual("grpc_server_handling_seconds" in page(member.port, "/metrics")[1],
                             is_timed)

    def test_the_level_and_the_form_of_the_log(self):
        member = self.single("--log-level=warn", "--log-format=console", "--max-wals=1")
        stop(member)
        self.assertIn("\twarn\t", member.log())
        self.assertNotIn("\tinfo\t", member.log())

    def test_a_full_log_file_is_rotated(self):
        with open(self.path("out.log"), "wb") as log:
            log.write(b"\n" * (1 << 20))
        self.single(f"--log-outputs={log.name}", "--enable-log-rotation",
                    "--log-rotation-config-json=" + json.dumps({"maxsize": 1}))
        wait_for("there is a second file", lambda: len(glob.glob(self.path("out*"))) == 2)

    def test_debug_logs_every_request(self):
        member = self.single("--debug")
        member.put("key", "value")
        wait_for("the request is logged", lambda: lines_of(member, "request stats"))


class Certificates(MemberCase):

    def make(self, name, issuer=None):
        """Returns the files of a certificate for 127.0.0.1 and of its key."""
        usage = [] if issuer else ["keyUsage=keyCertSign,digitalSignature"]
        return issue(self.directory, name, issuer, "IP:127.0.0.1", days=30, extensions=usage)

    def gets_in(self, port, files=None):
        context = ssl.create_default_context(cafile=self.path("ca.crt"))
        if files:
            context.load_cert_chain(*files)
        connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=WAIT_SECONDS,
                                                 context=context)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.request("GET", "/version")
            return connection.getresponse().status == 200
        return False

    def test_clients_need_a_certificate_with_an_allowed_name(self):
        ca, _ = self.make("ca")
        (cert, key), friend = self.make("server", "ca"), self.make("friend", "ca")
        member, port = self.member("a"), free_port()
        with open(self.path("quorate.yaml"), "w", encoding="ascii") as file:
            json.dump({"data-dir": member.directory, "listen-peer-urls": member.peer_url,
                       "listen-client-urls": f"{member.url},https://127.0.0.1:{port}",
                       "client-transport-security": {
                           "cert-file": cert, "key-file": key, "trusted-ca-file": ca,
                           "allowed-cn": ["friend"]}}, file)
        member.start(f"--config-file={file.name}")
        self.assertEqual([self.gets_in(port, files) for files in (friend, (cert, key))],
                         [True, False])

    def test_demanding_certificates_keeps_out_callers_without_one(self):
        self.make("ca")
        cert, key = self.make("server", "ca")
        member, client, peer = self.member("a"), free_port(), free_port()
        member.forms([member], f"--listen-client-urls={member.url},https://127.0.0.1:{client}",
                     f"--listen-peer-urls=https://127.0.0.1:{peer}",
                     f"--cert-file={cert}", f"--key-file={key}",
                     f"--peer-cert-file={cert}", f"--peer-key-file={key}")
        for flag, expected in (("--client-cert-auth", [False, True]),
                               ("--peer-client-cert-auth", [True, False])):
            member.start(flag)
            self.assertEqual([self.gets_in(client), self.gets_in(peer)], expected)
            member.kill()

    def test_members_dial_with_their_client_certificate(self):
        ca, _ = self.make("ca")
        (cert, key), (shown, shown_key) = self.make("server", "ca"), self.make("dials", "ca")
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=ca)
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(cert, key)
        with context.wrap_socket(socket.create_server(("127.0.0.1", 0)), True) as listener:
            listener.settimeout(WAIT_SECONDS)
            member, other = self.member("a"), self.member("b")
            other.peer_url = f"https://127.0.0.1:{listener.getsockname()[1]}"
            member.forms([member, other])
            member.spawn(f"--peer-cert-file={cert}", f"--peer-key-file={key}",
                         f"--peer-trusted-ca-file={ca}", f"--peer-client-cert-file={shown}",
                         f"--peer-client-key-file={shown_key}")
            with listener.accept()[0] as connection:
                self.assertEqual(connection.getpeercert()["subject"], ((("commonName", "dials"),),))

    def test_a_certificate_made_for_peers_lasts_the_years_given(self):
        member = self.single("--peer-auto-tls", "--self-signed-cert-validity=3",
                             f"--listen-peer-urls=https://127.0.0.1:{free_port()}")
        check = f"x509 -in {member.name}/fixtures/peer/cert.pem -checkend"
        openssl(self.directory, f"{check} {1090 * 86400}")
        with self.assertRaises(subprocess.CalledProcessError):
            openssl(self.directory, f"{check} {1100 * 86400}")


if __name__ == "__main__":
    main()
