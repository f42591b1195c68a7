"""A slow client hurts only itself, and the account is empty again once it has left."""

import concurrent.futures
import contextlib
import json
import socket
import struct
import threading
import time

from support.cases.member_case import MemberCase, main
from support.clients import frames
from support.clients.frames import bytes_field, frame
from support.clients.v2_client import begin
from support.ctl import endpoints, run_ctl
from support.encoding import b64
from support.member import MEGABYTE
from support.waiting import WAIT_SECONDS, wait_for

MEMORY = 16 * MEGABYTE
HELD, SHED = "quorate_client_memory_bytes", "quorate_client_connections_shed_total"
PUT, WATCH = b"/etcdserverpb.KV/Put", b"/etcdserverpb.Watch/Watch"


def prefix(name):
    return {"key": b64(name + "/"), "range_end": b64(name + "0")}


class Burst:
    """Starts all its puts at once. The streams take turns, and obey flow control."""

    def __init__(self, client, count, value_bytes):
        self.client, self.reader = client, frames.Reader(client)
        body = memoryview(frames.message(bytes_field(1, b"k") + bytes_field(2, b"v" * value_bytes)))
        self.unsent = dict.fromkeys(range(1, 2 * count, 2), body)
        self.credit = dict.fromkeys([0, *self.unsent], 0)  # beyond the initial windows
        self.initial = 65_535
        self.statuses = []

    def run(self):
        """Returns the status of each put."""
        count = len(self.unsent)
        self.client.sendall(b"".join(frames.open_stream(n, frames.head(PUT)) for n in self.unsent))
        while len(self.statuses) < count:
            numbers = self.hear(*self.reader.next())
            while numbers:
                numbers = [number for number in numbers if self.send(number)]
        return self.statuses

    def send(self, number):
        """Sends one frame of the stream. False if it may not."""
        rest = self.unsent[number]
        size = min(len(rest), 16_384, self.initial + self.credit[number], 65_535 + self.credit[0])
        if size > 0:
            self.credit[number] -= size
            self.credit[0] -= size
            self.unsent[number] = rest[size:]
            self.client.sendall(frames.data(number, bytes(rest[:size]), size == len(rest)))
        return size > 0

    def hear(self, kind, flags, number, payload):
        """Returns the streams whose windows the frame may have opened."""
        if kind == frames.WINDOW_UPDATE:
            self.credit[number] += int.from_bytes(payload, "big")
        elif kind == frames.SETTINGS and not flags & frames.ACK:
            changes = dict(struct.iter_unpack(">HI", payload))
            self.initial = changes.get(frames.SETTINGS_INITIAL_WINDOW_SIZE, self.initial)
            self.client.sendall(frame(frames.SETTINGS, frames.ACK, 0))
        elif kind == frames.HEADERS and (status := self.reader.fields(payload).get("grpc-status")):
            self.statuses.append(status)
        elif kind == frames.RST_STREAM and any(payload):
            self.statuses.append("reset")
        if kind not in (frames.WINDOW_UPDATE, frames.SETTINGS):
            return []
        return [number] if number else list(self.unsent)


class OnTheMainThread(MemberCase):
    threads = 0

    def setUp(self):
        super().setUp()
        self.server = self.single(f"--client-memory-bytes={MEMORY}",
                                  f"--client-threads={self.threads}", "--enable-v2")
        self.crowd = contextlib.ExitStack()
        self.addCleanup(self.crowd.close)

    def tearDown(self):
        self.crowd.close()
        wait_for("the account is empty", lambda: self.server.metric(HELD) < 32 * 1024)

    def connect(self, opening):
        address = (self.server.host, self.server.port)
        client = self.crowd.enter_context(socket.create_connection(address, WAIT_SECONDS))
        client.sendall(opening)
        return client

    def connect_http2(self, window=frames.WINDOW_MAX):
        return self.connect(
            frames.PREFACE + frames.settings((frames.SETTINGS_INITIAL_WINDOW_SIZE, window))
            + frame(frames.WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30)))

    def fill(self, name, count, value_bytes):
        for number in range(count):
            self.server.put(f"{name}/{number}", "v" * value_bytes)

    def count(self, name):
        return len(self.server.ask("kv/range", prefix(name))["kvs"])

    def findings(self):
        status = run_ctl(endpoints(self.server), "status", "-wjson", "--command-timeout=20s",
                         text=False)
        return [each["kind"] for each in json.loads(status.stdout)["findings"]]

    def test_stalled_watchers_keep_their_positions_and_nobody_is_closed(self):
        create = frames.message(bytes_field(1, bytes_field(1, b"w/") + bytes_field(2, b"w0")))
        clients = [self.connect_http2(window=0) for _ in range(100)]
        for client in clients:
            client.sendall(frames.open_stream(1, frames.head(WATCH))
                           + frames.data(1, create, end_stream=False))
        wait_for("all watch",
                 lambda: self.server.metric("etcd_debugging_mvcc_watcher_total") == len(clients))
        self.fill("w", 150, 4000)
        self.assertEqual(self.count("w"), 150)
        self.assertLess(self.server.metric(HELD), MEMORY)
        self.assertEqual(self.server.metric(SHED), 0)

        clients[0].sendall(frame(frames.WINDOW_UPDATE, 0, 1, struct.pack(">I", 1 << 30)))
        reader, events = frames.Reader(clients[0]), b""
        while events.count(b"v" * 4000) < 150:
            events += reader.until(lambda kind, *_: kind == frames.DATA)[3]

    def test_an_unread_stream_holds_up_no_watch_on_its_connection(self):
        self.fill("big", 13, MEGABYTE)  # most of the budget
        client = self.connect_http2(window=0)
        reader = frames.Reader(client)
        client.sendall(frames.call(1, frames.range_all()))
        reader.until(lambda kind, *_: kind == frames.HEADERS)
        create = frames.message(bytes_field(1, bytes_field(1, b"w")))
        client.sendall(frames.open_stream(3, frames.head(WATCH))
                       + frames.data(3, create, end_stream=False)
                       + frame(frames.WINDOW_UPDATE, 0, 3, struct.pack(">I", 1 << 30)))
        reader.until(lambda kind, *_: kind == frames.DATA)
        client.settimeout(WAIT_SECONDS / 3)  # before the unread response times out
        for number in range(5):
            self.server.put("w", f"event {number}")
            self.assertIn(b"event %d" % number,
                          reader.until(lambda kind, *_: kind == frames.DATA)[3])

    def test_stalled_readers_are_closed_for_a_client_that_reads(self):
        self.fill("big", 5, MEGABYTE)
        self.assertNotIn("client-memory", self.findings())
        for _ in range(7):  # more than twice the budget
            client = self.connect_http2(window=0)
            client.sendall(frames.call(1, frames.range_all()))
            frames.Reader(client).until(lambda kind, *_: kind == frames.HEADERS)
        self.assertEqual(self.count("big"), 5)
        self.assertGreater(self.server.metric(SHED), 0)
        self.server.await_line("closed client connections to free memory")
        self.assertIn("client-memory", self.findings())
        self.assertIn("clients_shed", self.server.ask("inspect/overview", {})["members"][0])

    def test_a_response_counts_until_it_has_left_the_kernel(self):
        self.server.put("a", "v" * 60_000)
        with socket.socket() as client:
            client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2048)
            client.settimeout(WAIT_SECONDS)
            client.connect((self.server.host, self.server.port))
            client.sendall(b"GET /kv/a HTTP/1.1\r\nHost: h\r\n\r\n")
            response = client.recv(1)
            wait_for("the response counts", lambda: self.server.metric(HELD) > 60_000)
            while not response.endswith(b"v" * 60_000):
                response += client.recv(65_536)
            wait_for("it counts no more", lambda: self.server.metric(HELD) < 32 * 1024)

    def test_stalled_uploads_are_closed_and_hold_up_no_write(self):
        head = b"PUT /kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: 1000000\r\n\r\n"
        for _ in range(150):
            self.connect(head + b"v" * 50_000)
        self.fill("big", 3, MEGABYTE)
        wait_for("some are closed", lambda: self.server.metric(SHED) > 0)

    def test_a_burst_on_one_connection_is_slowed_and_not_refused(self):
        # Each is more than the input that the account would bear.
        for count, value_bytes in ((1500, 50_000), (70, MEGABYTE)):
            self.assertEqual(Burst(self.connect_http2(), count, value_bytes).run(), ["0"] * count)
        self.assertEqual(self.server.metric(SHED), 0)

    @contextlib.contextmanager
    def downloading(self, rate, *request):
        """Reads `rate` bytes a second. The future has the JSON once the block has ended."""
        client = begin(self.server, *request)
        response, hurry = self.crowd.enter_context(client.getresponse()), threading.Event()
        self.crowd.callback(client.close)

        def download():
            body, begun = bytearray(), time.monotonic()
            while not hurry.wait(0.1):
                body += response.read(int((time.monotonic() - begun) * rate) - len(body))
            return json.loads(body + response.read())

        with concurrent.futures.ThreadPoolExecutor(1) as pool, contextlib.ExitStack() as stack:
            stack.callback(hurry.set)
            yield pool.submit(download)

    def test_reads_pass_a_slow_download_and_it_stays(self):
        self.fill("big", 15, 1_000_000)  # more than the account as JSON
        self.fill("medium", 2, 1_000_000)
        with self.downloading(500_000, "POST", "/v3/kv/range", json.dumps(prefix("big"))) as slow:
            self.assertEqual(self.count("medium"), 2)
            self.assertGreater(self.server.metric(HELD), MEMORY)
        self.assertEqual(len(slow.result()["kvs"]), 15)

    def test_the_member_says_why_reads_wait(self):
        self.fill("medium", 2, 100_000)
        for number in range(40):  # JSON takes six bytes for each, so all are seven times the budget
            path, form = f"/v2/keys/big/{number}?noValueOnSuccess=true", "value=" + "%01" * 500_000
            with contextlib.closing(begin(self.server, "PUT", path, form)) as put:
                self.assertEqual(put.getresponse().status, 201)
        with self.downloading(6_000_000, "GET", "/v2/keys/big") as long:
            waiting = begin(self.server, "POST", "/v3/kv/range", json.dumps(prefix("medium")))
            self.crowd.callback(waiting.close)
            wait_for("the member is not ready", lambda: not self.server.responds("/readyz"))
            self.assertTrue(self.server.responds("/livez"))
            self.server.put("small", "1")
            self.assertEqual(self.server.get("small"), "1")
            self.assertIn("client-memory", self.findings())
        self.assertEqual(len(long.result()["node"]["nodes"]), 40)
        self.assertEqual(waiting.getresponse().status, 200)
        wait_for("the member is ready", lambda: self.server.responds("/readyz"))


class OnAConnectionThread(OnTheMainThread):
    threads = 1


if __name__ == "__main__":
    main()
