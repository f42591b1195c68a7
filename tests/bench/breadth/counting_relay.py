"""A relay that counts the bytes and the round trips of its clients."""

import select
import socket
import time
from collections.abc import Iterator

from support.clients.frames import DATA, HEADERS, PREFACE
from support.member import MEGABYTE
from support.relay import Relay

QUIET_SECONDS = 0.002
FRAME_HEAD_BYTES = 9


class Requests:
    """Tells a client's requests from HTTP/2's pings, settings and window updates."""

    def __init__(self, first_bytes: bytes) -> None:
        self._is_http2 = first_bytes.startswith(PREFACE)
        self._to_skip, self._rest = len(PREFACE), b""

    def are_in(self, chunk: bytes) -> bool:
        if not self._is_http2:
            return True
        chunk, at, found = self._rest + chunk, self._to_skip, False
        while at + FRAME_HEAD_BYTES <= len(chunk):
            found |= chunk[at + 3] in (DATA, HEADERS)
            at += FRAME_HEAD_BYTES + int.from_bytes(chunk[at:at + 3], "big")
        self._to_skip, self._rest = max(0, at - len(chunk)), chunk[at:]
        return found


class CountingRelay(Relay):
    """Holds a client's bytes until both sides are quiet, as a long cable would. So requests that
    do not wait for each other travel together, and count as one round trip."""

    def __init__(self, port: int) -> None:
        self._chunk_sizes: list[int] = []  # an append needs no lock
        self.round_trips = 0
        self._responded = 0.0
        super().__init__(port)
        self.port: int = self.listener.getsockname()[1]

    def reset(self) -> None:
        self._chunk_sizes.clear()
        self.round_trips = 0

    def byte_count(self) -> int:
        return sum(self._chunk_sizes)

    def chunks_of(self, source: socket.socket) -> Iterator[bytes]:
        requests, asked = None, -1.0
        for chunk in super().chunks_of(source):
            if self.is_client(source):
                chunk += self._until_quiet(source)
                requests = requests or Requests(chunk)
                if requests.are_in(chunk) and self._responded > asked:
                    self.round_trips += 1
                    asked = time.monotonic()
            else:
                self._responded = time.monotonic()
            self._chunk_sizes.append(len(chunk))
            yield chunk

    def _until_quiet(self, source: socket.socket) -> bytes:
        held, poll = bytearray(), select.poll()
        poll.register(source, select.POLLIN)
        while True:
            if poll.poll(QUIET_SECONDS * 1000):
                if not (chunk := source.recv(MEGABYTE)):
                    return bytes(held)
                held += chunk
            elif time.monotonic() - self._responded >= QUIET_SECONDS:
                return bytes(held)
