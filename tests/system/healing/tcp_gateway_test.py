"""`gateway start` passes connections on. The test has a network and a name server of its own."""

import collections
import contextlib
import hashlib
import os
import socket
import socketserver
import ssl
import struct
import subprocess
import sys
import threading

from support import own_names
from support.cases.member_case import MemberCase, lines_of, main
from support.certificates import issue, make_ca
from support.cluster_member import ClusterMember
from support.member import MEGABYTE
from support.ports import free_port
from support.waiting import WAIT_SECONDS, wait_for

READY = "ready to proxy client requests"
RECORDS = {}


class Gateway(ClusterMember):
    def command(self):
        return [self.program, "gateway", "start", f"--listen-addr=127.0.0.1:{self.port}",
                *self.flags]

    def dial(self):
        return socket.create_connection((self.host, self.port), WAIT_SECONDS)

    def names(self, count):
        """Connects `count` times, and counts what the endpoints say."""
        said = collections.Counter()
        for _ in range(count):
            with self.dial() as connection:
                said[read_all(connection).decode()] += 1
        return said

    def endpoints(self):
        return lines_of(self, READY)[0]["endpoints"]


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


def read_all(connection):
    return b"".join(iter(lambda: connection.recv(MEGABYTE), b""))


class Case(MemberCase):
    def unstarted(self, *flags):
        gateway = Gateway(self.program, self.directory, f"gateway{free_port()}", *flags)
        self.addCleanup(gateway.stop_if_running)
        return gateway

    def gateway(self, *flags):
        gateway = self.unstarted(*flags)
        gateway.spawn()
        wait_for("the gateway is ready", lambda: gateway.check_alive() or lines_of(gateway, READY))
        return gateway

    def serve(self, handle, port=0):
        server = self.enterContext(Server(("127.0.0.1", port), lambda client, *_: handle(client)))
        threading.Thread(target=server.serve_forever, args=(0.02,)).start()
        self.addCleanup(server.shutdown)
        return server.server_address[1]

    def named(self, name, port=0):
        """An endpoint that says its name."""
        return self.serve(lambda client: client.sendall(name.encode()), port)

    def pair(self):
        """Returns the two ends of one connection through a gateway."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(WAIT_SECONDS)
        gateway = self.gateway(f"--endpoints=127.0.0.1:{listener.getsockname()[1]}")
        client = self.enterContext(gateway.dial())
        endpoint = self.enterContext(listener.accept()[0])
        endpoint.settimeout(WAIT_SECONDS)
        return client, endpoint


class Bytes(Case):
    def test_a_client_reaches_a_member_and_systemd_hears_of_the_start(self):
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(self.path("notify"))
        manager.settimeout(WAIT_SECONDS)
        member = self.single()
        gateway = self.unstarted(f"--endpoints={member.url}")
        gateway.environment = {"NOTIFY_SOCKET": self.path("notify")}
        gateway.spawn()
        self.assertEqual(manager.recv(100), b"READY=1")
        gateway.dial().close()
        gateway.await_ready()
        gateway.put("key", "value")
        self.assertEqual(member.get("key"), "value")

    def test_either_side_may_close_its_half_first(self):
        for order in (1, -1):
            first, second = self.pair()[::order]
            first.sendall(b"request")
            first.shutdown(socket.SHUT_WR)
            self.assertEqual(read_all(second), b"request")
            second.sendall(b"response")
            second.close()
            self.assertEqual(read_all(first), b"response")

    def test_a_reset_does_not_look_like_the_end(self):
        client, endpoint = self.pair()
        client.sendall(b"x")
        endpoint.recv(1)
        endpoint.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        endpoint.close()
        self.assertRaises(ConnectionResetError, read_all, client)

    def test_a_slow_reader_blocks_the_sender_and_loses_no_bytes(self):
        client, endpoint = self.pair()
        block, sent, size = os.urandom(MEGABYTE), hashlib.sha256(), 0
        endpoint.settimeout(0.5)
        with contextlib.suppress(TimeoutError):
            while size < 256 * MEGABYTE:
                count = endpoint.send(block)
                sent.update(block[:count])
                size += count
        self.assertLess(size, 256 * MEGABYTE)
        endpoint.settimeout(WAIT_SECONDS)
        client.sendall(b"!")
        self.assertEqual(endpoint.recv(1), b"!")  # the other direction is free
        endpoint.close()
        self.assertEqual(hashlib.sha256(read_all(client)).digest(), sent.digest())


class Choice(Case):
    def test_endpoints_take_turns_and_a_dead_one_returns_after_the_delay(self):
        dead = free_port()
        flags = [f"--endpoints=localhost:{self.named('a')},https://127.0.0.1:{dead}",
                 "--endpoints", f"127.0.0.1:{self.named('c')}"]
        quick, slow = (self.gateway(*flags, f"--retry-delay={delay}") for delay in ("50ms", "1h"))
        for gateway in (quick, slow):
            self.assertEqual(set(gateway.names(6)), {"a", "c"})
            gateway.await_line("deactivated endpoint")
        quick.await_line("the endpoint is still unreachable")
        self.named("b", dead)
        quick.await_line('"activated"')
        self.assertEqual(quick.names(6), {"a": 2, "b": 2, "c": 2})
        self.assertEqual(slow.names(6), {"a": 3, "c": 3})

    def test_the_gateway_skips_the_retry_delay_when_no_endpoint_is_active(self):
        port = free_port()
        gateway = self.gateway(f"--endpoints=127.0.0.1:{port}", "--retry-delay=1h")
        self.assertEqual(gateway.names(2), {"": 2})
        self.named("a", port)
        self.assertEqual(gateway.names(1), {"a": 1})

    def test_priority_comes_before_weight(self):
        RECORDS["_etcd-client-blue._tcp.ranks.test"] = [
            ("a.test", free_port(), 1, 1), ("a.test", self.named("heavy"), 2, 9),
            ("a.test", self.named("light"), 2, 1), ("a.test", self.named("last"), 3, 1000)]
        gateway = self.gateway("--discovery-srv=ranks.test", "--discovery-srv-name=blue",
                               "--insecure-discovery")
        said = gateway.names(300)  # the bounds fail less than once in 10^12 runs
        self.assertEqual(set(said), {"heavy", "light"})
        self.assertLess(said["light"], 90)

    def secure(self, name, ca="ca"):
        issue(self.directory, name, ca, f"DNS:{name}")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.path(f"{name}.crt"), self.path(f"{name}.key"))

        def shake_hands(client):
            with contextlib.suppress(OSError), context.wrap_socket(client, True) as secure:
                secure.recv(1)
        return self.serve(shake_hands)

    def test_records_need_tls_and_with_a_ca_file_a_name_in_the_domain(self):
        make_ca(self.directory)
        make_ca(self.directory, "other")
        good = [("a.test", self.secure("tls.test")), ("m.tls.test", self.secure("m.tls.test"))]
        bad = [("a.test", self.secure("a.test")), ("m.tls.test", self.secure("tls.test", "other"))]
        RECORDS["_etcd-client-ssl._tcp.tls.test"] = good + bad
        RECORDS["_etcd-client._tcp.tls.test"] = [("a.test", self.named("plain"))]
        trust = f"--trusted-ca-file={self.path('ca.crt')}"
        for flags, hosts in (([], good + bad), ([trust], good)):
            self.assertEqual(self.gateway("--discovery-srv=tls.test", *flags).endpoints(),
                             [f"{host}:{port}" for host, port in hosts])
        del RECORDS["_etcd-client-ssl._tcp.tls.test"]
        self.assertEqual(self.gateway("--discovery-srv=tls.test").endpoints(), ["127.0.0.1:2379"])


class Words(Case):
    def said(self, status, *words):
        done = subprocess.run([self.program, *words], capture_output=True, text=True, check=False,
                              timeout=WAIT_SECONDS, cwd=self.directory)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def test_a_loop_to_itself_is_refused(self):
        for listen, endpoint in (("127.0.0.1", "localhost"), ("0.0.0.0", "127.0.0.7"),
                                 ("localhost", "0.0.0.0"), ("", "a.test")):
            self.assertIn("is this gateway's own address", self.said(
                1, "gateway", "start", f"--listen-addr={listen}:7", f"--endpoints={endpoint}:7"))
        self.gateway("--listen-addr=127.0.0.1:7", "--endpoints=127.0.0.2:7")

    def test_bad_words_are_refused(self):
        for word, expected in (("--endpoints=a.test", "error parsing endpoint"),
                               ("--endpoints=a.test:70000", "error parsing endpoint"),
                               ("--endpoints=http://ann:pw@a.test:1", '"***@a.test:1"'),
                               ("--endpoints=", "no endpoints found"),
                               ("--endpoints=nobody.test:1", "failed to resolve endpoint host"),
                               ("--discovery-srv=nobody.test", "dns lookup errors"),
                               ("--listen-addr=7", "failed to validate listen address"),
                               ("--retry-delay=1", "with the unit"), ("--name=a", "unknown flag"),
                               ("now", "unknown command")):
            self.assertIn(expected, self.said(1, "gateway", "start", word))

    def test_help(self):
        self.assertIn("gateway start", self.said(0, "--help"))
        for words in (["gateway"], ["gateway", "start", "-h"]):
            self.assertIn("--retry-delay '1m0s'", self.said(0, *words))

    def test_the_server_names_the_proxies_that_it_lacks(self):
        self.assertIn("etcd's own grpc-proxy works", self.said(1, "grpc-proxy", "start"))
        for mode in ("on", "readonly"):
            self.assertIn("etcd's own proxy works", self.said(2, "--proxy", mode))


def run():
    own_names.use_own_names("127.0.0.1 a.test m.tls.test\n")
    own_names.serve_services(RECORDS)
    main()


if __name__ == "__main__":
    sys.exit(own_names.run_inside(run))
