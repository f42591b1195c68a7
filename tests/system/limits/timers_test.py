"""A timer ends a transfer only if its client is idle, or if it keeps somebody waiting."""

import contextlib
import socket
import struct
import threading

from support.cases.member_case import MemberCase, main
from support.clients import frames
from support.clients.frames import bytes_field, frame
from support.encoding import b64
from support.member import MEGABYTE
from support.waiting import WAIT_SECONDS

PUT, RANGE_STREAM, COMPACT = (b"/etcdserverpb.KV/" + name
                              for name in (b"Put", b"RangeStream", b"Compact"))
SNAPSHOT = b"/etcdserverpb.Maintenance/Snapshot"
WIDE = struct.pack(">I", 1 << 30)


def status_of(reader):
    """The gRPC status of a connection's only call."""
    while found := reader.until(lambda kind, *_: kind in (frames.HEADERS, frames.RST_STREAM)):
        if found[0] == frames.RST_STREAM:
            return "reset"
        if status := reader.fields(found[3]).get("grpc-status"):
            return status
    return "closed"


class Timers(MemberCase):
    def connect(self, member, opening):
        client = socket.create_connection((member.host, member.port), 60 + WAIT_SECONDS)
        self.addCleanup(client.close)
        client.sendall(opening)
        return client

    def pause(self, member, request, path):
        """Begins a call, and reads nothing of its response. Returns a function that reads it."""
        client = self.connect(
            member, frames.PREFACE + frames.settings((frames.SETTINGS_INITIAL_WINDOW_SIZE, 0))
            + frames.call(1, request, path))
        reader = frames.Reader(client)
        reader.fields(reader.until(lambda kind, *_: kind == frames.HEADERS)[3])

        def resume():
            client.sendall(frame(frames.WINDOW_UPDATE, 0, 0, WIDE)
                           + frame(frames.WINDOW_UPDATE, 0, 1, WIDE))
            return status_of(reader)
        return resume

    def test_a_paused_transfer_ends_only_for_somebody_who_waits(self):
        member = self.single()
        for number in range(8):
            member.put(f"big/{number}", "v" * MEGABYTE)
        backups = [self.pause(member, b"", SNAPSHOT) for _ in range(4)]
        listing = self.pause(member, frames.range_all(), RANGE_STREAM)
        member.put("later", "1")
        opening = frames.PREFACE + frames.settings()
        fifth = self.connect(member, opening + frames.call(1, b"", SNAPSHOT))
        self.assertNotEqual(status_of(frames.Reader(fifth)), "0", "all four are still too young")

        # The list pins the history, so this takes a minute.
        physical = frames.number_field(1, 10) + frames.number_field(2, 1)
        compaction = self.connect(member, opening + frames.call(1, physical, COMPACT))
        self.assertEqual(status_of(frames.Reader(compaction)), "0")
        self.assertEqual(listing(), "4")

        self.assertEqual(self.pause(member, b"", SNAPSHOT)(), "0")
        self.assertEqual(sorted(resume() for resume in backups), ["0", "0", "0", "4"])

    def test_a_slow_upload_outlasts_the_body_timeout_on_every_route(self):
        member = self.single("--client-body-timeout=5s", "--enable-v2")
        value = "v" * 60_000
        uploads = []
        for line, kind, body in (
                ("PUT /kv/plain", "text/plain", value),
                ("PUT /v2/keys/old", "application/x-www-form-urlencoded", "value=" + value),
                ("POST /v3/kv/put", "application/json",
                 f'{{"key":"YQ==","value":"{b64(value)}"}}')):
            head = (f"{line} HTTP/1.1\r\nHost: h\r\nContent-Type: {kind}\r\n"
                    f"Content-Length: {len(body)}\r\n\r\n")
            uploads.append((self.connect(member, head.encode()), body.encode()))
        put = frames.message(bytes_field(1, b"grpc") + bytes_field(2, value.encode()))
        grpc = self.connect(
            member, frames.PREFACE + frames.settings() + frames.open_stream(1, frames.head(PUT)))
        steps, pace = 32, threading.Event()
        for step in range(steps):
            pace.wait(0.25)
            for client, body in [*uploads, (grpc, put)]:
                part = body[len(body) * step // steps:len(body) * (step + 1) // steps]
                with contextlib.suppress(ConnectionError):
                    client.sendall(frames.data(1, part, step == steps - 1) if body is put else part)
        self.assertEqual([client.recv(12)[9:] for client, _ in uploads], [b"201", b"201", b"200"])
        self.assertEqual(status_of(frames.Reader(grpc)), "0")


if __name__ == "__main__":
    main(side_by_side=True)
