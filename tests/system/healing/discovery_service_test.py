"""New members find each other through a discovery service, by both of etcd's protocols.

The etcd in QUORATE_PEERS takes part in the protocols that it knows: v2 up to 3.6, v3 from 3.6 on.
"""

import base64
import contextlib
import http.server
import os
import select
import shutil
import signal
import socket
import threading
import urllib.parse

from support.cases.member_case import MemberCase, lines_of, main, stop
from support.certificates import issue, make_ca
from support.clients.v2_client import ask
from support.cluster import start_all
from support.cluster_member import check_everywhere
from support.encoding import b64
from support.etcd import ETCD, etcd_version
from support.namespaces import can_unshare, unshare
from support.ports import free_port
from support.relay import tunnel
from support.waiting import WAIT_SECONDS, wait_for

WAITING = "waiting for peers from discovery service"
RETRY = "retry connecting to discovery service"


class Case(MemberCase):
    def newcomer(self, name, *flags):
        member = self.member(name, *flags)
        member.advertises(member.peer_url)
        return member

    def waiting(self, name, *flags):
        member = self.newcomer(name, *flags)
        member.spawn()
        member.await_line(WAITING)
        return member

    def etcd_service(self, *flags):
        service = self.member("service", *flags)
        service.use(ETCD)
        service.forms([service])
        service.start()
        return service

    def secure_service(self):
        """Returns a service with a second, https address that wants a client certificate."""
        make_ca(self.directory, days=30)
        issue(self.directory, "own", "ca", "IP:127.0.0.1", days=30)
        service, address = self.member("service"), f"127.0.0.1:{free_port()}"
        service.forms([service])
        service.start(f"--listen-client-urls={service.url},https://{address}", "--client-cert-auth",
                      f"--cert-file={self.path('own.crt')}", f"--key-file={self.path('own.key')}",
                      f"--trusted-ca-file={self.path('ca.crt')}")
        return service, address

    def retries(self, error, name, *flags):
        """Starts a member, which must try again after `error`."""
        member = self.newcomer(name, *flags)
        member.spawn()
        wait_for(f"{name} tries again after {error}",
                 lambda: any(error in line["error"] for line in lines_of(member, RETRY)))
        member.kill()


class BothProtocols:
    """A subclass says how to set the size, name the service, and list the registrations."""

    def token(self, size, service=None):
        self.service = service or self.single(name="service")
        self.set_size(size)
        return self.flags()

    def form_beside_etcd(self, service):
        flags = self.token(3, service)
        members = [self.newcomer(name, *flags) for name in "abc"]
        members[1].use(ETCD)
        start_all(members)
        members[1].put("key", "value")
        check_everywhere(members, {"key": "value"})
        self.assertEqual({f"{each.id():x}" for each in members}, set(self.registered()))

    def test_the_first_members_form_a_cluster_and_it_is_full(self):
        flags = self.token(3)
        first = self.waiting("a", *flags)
        second = self.waiting("b", *flags)
        wait_for("the first one says who is there", lambda: [
            line for line in lines_of(first, WAITING)
            if (line["registered"], line["needed-peers"]) == (["a", "b"], 1)])
        members = [first, second, self.newcomer("c", *flags)]
        members[2].spawn()
        for member in members:
            member.await_ready()
        first.put("key", "value")
        check_everywhere(members, {"key": "value"})
        late = self.newcomer("late", *flags, "--discovery-fallback=exit")
        self.assertIn("discovery: cluster is full", self.refusal(late))
        self.assertFalse(os.path.exists(late.directory))
        self.assertEqual(self.registered(),
                         {f"{each.id():x}": f"{each.name}={each.peer_url}" for each in members})
        self.service.kill()
        stop(first)
        first.start()
        self.assertEqual(first.get("key"), "value")

    def test_an_interrupted_member_resumes_but_a_wiped_member_is_refused(self):
        flags = self.token(2)
        first = self.waiting("a", *flags)
        stop(first)
        self.assertEqual(first.process.returncode, -signal.SIGTERM)
        shutil.rmtree(first.directory)  # harmless while the cluster is incomplete
        os.remove(first.log_file)
        first.spawn()
        first.await_line(WAITING)
        first.kill()
        second = self.newcomer("b", *flags)
        second.spawn()
        second.await_line("all initial members have registered")
        first.start()
        first.put("key", "value")
        first.kill()
        second.kill()  # nobody can tell the first member that it has run
        shutil.rmtree(os.path.join(first.directory, "member", "wal"))
        for ending in ("", "-wal", "-shm"):
            with contextlib.suppress(FileNotFoundError):
                os.remove(first.backend + ending)
        for _ in range(2):
            self.assertIn("has registered before and may have voted", self.refusal(first))

    def test_a_mistake_does_not_spoil_the_token(self):
        self.service = self.single(name="service")
        other = self.newcomer("b", *self.flags())
        self.assertIn("discovery: size key not found", self.refusal(other))
        for size in ("three", 0):
            self.set_size(size)
            self.assertIn("discovery: size key is bad", self.refusal(other))
        self.set_size(2)
        first = self.waiting("a", *self.flags())
        self.assertIn("discovery: found duplicate name", self.refusal(other, "--name=a"))
        same = f"--initial-advertise-peer-urls={first.peer_url}"
        self.assertIn("discovery: found duplicate id", self.refusal(other, same))
        self.assertIn("has duplicate url", self.refusal(other, f"{same},{other.peer_url}"))
        self.assertEqual(list(self.registered().values()), [f"a={first.peer_url}"])

    def test_members_wait_for_a_service_that_is_away(self):
        flags = self.token(2)
        members = [self.waiting("a", *flags), self.newcomer("b", *flags)]
        self.service.kill()
        members[1].spawn()
        for member in members:
            member.await_line(RETRY)
        self.service.start()
        for member in members:
            member.await_ready()


class V3(BothProtocols, Case):
    def set_size(self, size):
        self.service.put("/_etcd/registry/blue/_config/size", str(size))

    def flags(self, address=None):
        nobody = f"127.0.0.1:{free_port()}"
        return [f"--discovery-endpoints={address or f'{nobody},{self.service.url}'}",
                "--discovery-token=blue", "--discovery-request-timeout=2s"]

    def registered(self):
        found = self.service.ask("kv/range", {"key": b64("/_etcd/registry/blue/members/"),
                                              "range_end": b64("/_etcd/registry/blue/members0")})
        return {base64.b64decode(pair["key"]).decode().rpartition("/")[2]:
                base64.b64decode(pair["value"]).decode() for pair in found["kvs"]}

    def test_beside_a_member_of_etcd(self):
        if etcd_version() < (3, 6):
            self.skipTest("no etcd with this protocol")
        self.form_beside_etcd(None)

    def test_etcd_as_the_service(self):
        if not etcd_version():
            self.skipTest("no etcd")
        if etcd_version() >= (3, 6):
            return self.form_beside_etcd(self.etcd_service())
        flags = self.token(2, self.etcd_service())
        first = self.waiting("a", *flags)
        self.newcomer("b", *flags).start()
        return first.await_ready()

    def test_login(self):
        self.token(9)
        flags = ["--discovery-token=blue", f"--discovery-endpoints={self.service.url}",
                 "--discovery-request-timeout=1m"]
        self.waiting("early", *flags, "--discovery-user=root:secret").kill()
        self.service.ask("auth/user/add", {"name": "root", "password": "secret"})
        self.service.ask("auth/role/add", {"name": "root"})
        self.service.ask("auth/user/grant", {"user": "root", "role": "root"})
        self.service.ask("auth/enable", {})
        first = self.newcomer("a", *flags)
        self.assertIn("user name is empty. Check --discovery-user", self.refusal(first))
        self.assertIn("authentication failed", self.refusal(first, "--discovery-user=root:wrong"))
        first.spawn("--discovery-user=root", "--discovery-password=secret")
        first.await_line(WAITING)
        self.waiting("b", *flags, "--discovery-user=root:secret")
        first.await_line(WAITING, 2)
        self.assertEqual(lines_of(first, RETRY), [])

    def test_tls(self):
        service, address = self.secure_service()
        self.token(9, service)
        flags = self.flags(address)
        pair = [f"--discovery-cert={self.path('own.crt')}",
                f"--discovery-key={self.path('own.key')}"]
        trust = f"--discovery-cacert={self.path('ca.crt')}"
        self.waiting("a", *flags, *pair, trust)
        self.waiting("b", *flags, *pair, "--discovery-insecure-skip-tls-verify=true")
        self.retries("certificate verify failed", "c", *flags,
                     "--discovery-insecure-transport=false")
        self.retries(address, "d", *flags, trust)
        self.assertEqual(len(self.registered()), 2)

    def test_timeouts(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        silent.settimeout(WAIT_SECONDS)
        flags = self.flags(f"127.0.0.1:{silent.getsockname()[1]}")
        patient = self.newcomer("a", *flags, "--discovery-dial-timeout=1h",
                                "--discovery-request-timeout=100ms")
        patient.spawn()
        patient.await_line(RETRY, 5)
        patient.kill()
        silent.accept()[0].close()
        self.assertEqual(select.select([silent], [], [], 0)[0], [], "it has dialed again")
        hasty = self.newcomer("b", *flags, "--discovery-dial-timeout=50ms",
                              "--discovery-request-timeout=1h")
        hasty.spawn()
        for _ in range(3):
            self.enterContext(silent.accept()[0])
        self.assertEqual(lines_of(hasty, RETRY), [])

    def test_pings_find_a_frozen_service(self):
        flags = [*self.token(9), "--discovery-keepalive-timeout=100ms"]
        without = self.waiting("a", *flags, "--discovery-keepalive-time=0")
        member = self.waiting("b", *flags, "--discovery-keepalive-time=10s")
        self.service.process.send_signal(signal.SIGSTOP)
        member.await_line("keepalive ping failed")
        self.assertNotIn("keepalive ping failed", without.log())

    def test_process_1_of_a_container_ends_on_request(self):
        options = ["--map-root-user", "--pid", "--fork", "--kill-child"]
        if not can_unshare(*options):
            self.skipTest("no namespaces here")
        member = self.newcomer("a", *self.token(2))
        member.spawn(through=unshare(*options))
        member.await_line(WAITING)
        outer = member.process.pid
        with open(f"/proc/{outer}/task/{outer}/children", encoding="ascii") as children:
            os.kill(int(children.read()), signal.SIGTERM)
        self.assertEqual(member.process.wait(WAIT_SECONDS), 0)


class Proxy(http.server.BaseHTTPRequestHandler):
    """An HTTP proxy that wants a login, and passes everything on to the port of its server's
    `service`. As a plain server it redirects there."""

    def do_CONNECT(self):
        self.relay(b"", b"HTTP/1.1 200 OK\r\n\r\n")

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.startswith("/"):
            self.send_response(307)
            self.send_header("Location", f"http://127.0.0.1:{self.server.service}{self.path}")
            return self.end_headers()
        url = urllib.parse.urlsplit(self.path)
        head = [f"{self.command} {url.path}?{url.query} HTTP/1.1",
                *(f"{name}: {value}" for name, value in self.headers.items()), "", ""]
        return self.relay("\r\n".join(head).encode() + body, b"")

    do_PUT = do_GET

    def relay(self, to_service, to_client):
        if self.headers["Proxy-Authorization"] != "Basic " + b64("ann:a@b"):
            return self.send_error(407)
        self.server.seen.append(self.requestline)
        with socket.create_connection(("127.0.0.1", self.server.service)) as service:
            service.sendall(to_service)
            self.connection.sendall(to_client)
            tunnel(self.connection, service)
        return None

    def log_message(self, *_):
        pass


class V2(BothProtocols, Case):
    def set_size(self, size):
        ask(self.service, "PUT", "/blue/_config/size", value=size)

    def flags(self, origin=None):
        return [f"--discovery={origin or self.service.url}/v2/keys/blue"]

    def registered(self):
        return {node["key"].rpartition("/")[2]: node["value"]
                for node in ask(self.service, "GET", "/blue")["node"]["nodes"]}

    def proxy_to(self, port):
        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
        proxy.service, proxy.seen = port, []
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        return f"127.0.0.1:{proxy.server_port}", proxy.seen

    def test_beside_a_member_of_etcd(self):
        if not (3, 4) <= etcd_version() <= (3, 6):
            self.skipTest("no etcd with this protocol")
        self.form_beside_etcd(None)

    def test_etcd_as_the_service(self):
        if not (3, 4) <= etcd_version() <= (3, 5):
            self.skipTest("no etcd that serves version 2")
        self.form_beside_etcd(self.etcd_service("--enable-v2"))

    def test_a_wrong_url_is_refused(self):
        self.token(1)
        member = self.newcomer("a")
        self.assertIn("bad discovery endpoint (status 404)",
                      self.refusal(member, f"--discovery={self.service.url}/blue"))
        self.assertIn("invalid URL in --discovery", self.refusal(member, "--discovery=blue"))

    def test_proxy_and_redirect(self):
        flags = self.token(3)
        proxy, seen = self.proxy_to(self.service.port)
        first = self.newcomer("a", *flags)
        self.assertIn("(status 407). Check --discovery-proxy",
                      self.refusal(first, f"--discovery-proxy={proxy}"))
        first.spawn(f"--discovery-proxy=http://ann:a%40b@{proxy}")
        first.await_line(WAITING)
        self.assertIn(f"PUT {self.service.url}/v2/keys/blue/", "".join(seen))
        self.waiting("b", *self.flags(f"http://{proxy}"))
        self.assertEqual(len(self.registered()), 2)

    def test_tls_through_a_proxy(self):
        service, address = self.secure_service()
        self.token(1, service)
        proxy, seen = self.proxy_to(int(address.rpartition(":")[2]))
        flags = [*self.flags(f"https://{address}"), f"--discovery-cert={self.path('own.crt')}",
                 f"--discovery-key={self.path('own.key')}"]
        self.retries("proxy: HTTP/1.0 407", "a", *flags, f"--discovery-proxy={proxy}")
        flags.append(f"--discovery-proxy=ann:a%40b@{proxy}")
        self.retries("certificate verify failed", "b", *flags)
        self.newcomer("c", *flags, f"--discovery-cacert={self.path('ca.crt')}").start()
        self.assertEqual(set(seen), {f"CONNECT {address} HTTP/1.1"})


if __name__ == "__main__":
    main(side_by_side=True)
