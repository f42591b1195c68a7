"""What one connection of the crowd sends and expects. Nothing here touches a socket.

The crowd obeys the protocols, flow control included, so only its pace can offend the server."""

import collections
import re
import struct

import hpack

from stress.overload.plan import Action, Api, Group
from stress.overload.wire import Request
from support.clients import frames

_WINDOW = 65_535  # RFC 9113 §6.9.2
_FRAME_BYTES = 16_384
_HEADER_TABLE_SIZE, _MAX_CONCURRENT_STREAMS = 1, 3


class Conversation:
    def __init__(self, group: Group, request: Request, clients: int) -> None:
        self.clients = clients
        self.accepted = 0  # clients whose response has begun with success
        self.served = 0  # clients whose response is complete
        self.error = ""  # the first refusal
        self._is_renewing = group.action is Action.RENEW
        self._request = request
        self._body = request.body * clients if self._is_renewing else request.body
        self._tail = b""

    def receive(self, data: bytes) -> None:
        raise NotImplementedError

    def output(self) -> bytes:
        """The next bytes to send; none if the client must wait, or has sent everything."""
        raise NotImplementedError

    def _count_renewals(self, data: bytes) -> None:
        marker, data = self._request.renewed, self._tail + data
        self.accepted = self.served = self.served + data.count(marker)
        self._tail = data[1 - len(marker):]


class Http1(Conversation):
    """One request, or a WebSocket."""

    def __init__(self, group: Group, request: Request, clients: int) -> None:
        super().__init__(group, request, clients)
        self._is_upgrade = group.api is Api.WEBSOCKET
        self._unsent = [request.head] if self._is_upgrade else [request.head, self._body]
        self._head = b""
        self._has_head = False
        self._bytes_left: int | None = None  # unknown in a chunked response

    def output(self) -> bytes:
        return self._unsent.pop(0) if self._unsent else b""

    def receive(self, data: bytes) -> None:
        if not self._has_head:
            self._head, blank_line, data = (self._head + data).partition(b"\r\n\r\n")
            if not blank_line:
                return
            self._begin_response(data)
        if self.error:
            return
        if self._is_renewing:
            self._count_renewals(data)
        elif self._bytes_left is None:
            self._tail = (self._tail + data[-7:])[-7:]
            self.served = int(self._tail == b"\r\n0\r\n\r\n")
        else:
            self._bytes_left -= len(data)
            self.served = int(self._bytes_left == 0)

    def _begin_response(self, body: bytes) -> None:
        self._has_head = True
        status = int(self._head.split()[1])
        if status >= 300:
            self.error = f"{status} {body[:200].decode(errors='replace').strip()}"
            return
        self.accepted = 1
        if length := re.search(rb"(?i)\ncontent-length: *(\d+)", self._head):
            self._bytes_left = int(length[1])
        if self._is_upgrade:
            self._unsent.append(self._body)


class Grpc(Conversation):
    """A stream for each client, or one for all keep-alives. The streams send in turn."""

    def __init__(self, group: Group, request: Request, clients: int) -> None:
        super().__init__(group, request, clients)
        self._is_unary = group.action not in (Action.WATCH, Action.RENEW) and not request.is_cut
        self._unopened = collections.deque(range(1, 2 * (1 if self._is_renewing else clients), 2))
        self._sent: dict[int, int] = {}  # bytes of the body, by open stream
        self._granted: collections.Counter[int] = collections.Counter()  # by stream
        self._sending: collections.deque[int] = collections.deque()
        self._responding: set[int] = set()
        self._streams_max = 0  # until the server's settings arrive
        self._window = self._stream_window = _WINDOW
        self._input = b""
        # Without a header table, each of the server's header blocks can be decoded alone.
        self._control = frames.PREFACE + frames.settings(
            (_HEADER_TABLE_SIZE, 0), (frames.SETTINGS_INITIAL_WINDOW_SIZE,
                                      _WINDOW if group.withholds_window else frames.WINDOW_MAX)
        ) + frames.frame(frames.WINDOW_UPDATE, 0, 0, struct.pack(">I", frames.WINDOW_MAX - _WINDOW))

    def output(self) -> bytes:
        parts, self._control = [self._control], b""
        while self._unopened and len(self._sent) < self._streams_max:
            stream = self._unopened.popleft()
            self._sent[stream] = 0
            self._sending.append(stream)
            parts.append(frames.open_stream(stream, self._request.head))
        window_left = max(0, self._window - 8 * _FRAME_BYTES)  # bounds the size of this output
        blocked = 0
        while self._window > window_left and blocked < len(self._sending):
            parts.append(self._next_data(self._sending.popleft()))
            blocked = 0 if parts[-1] else blocked + 1
        return b"".join(parts)

    def _next_data(self, stream: int) -> bytes:
        if (at := self._sent.get(stream)) is None:
            return b""
        size = max(0, min(_FRAME_BYTES, len(self._body) - at, self._window,
                          self._stream_window + self._granted[stream] - at))
        self._sent[stream] += size
        self._window -= size
        is_last = at + size == len(self._body)
        if not is_last:
            self._sending.append(stream)
        return bytes(frames.data(stream, self._body[at:at + size], is_last and self._is_unary)
                     if size else b"")

    def receive(self, data: bytes) -> None:
        data, at = self._input + data, 0
        while at + 9 <= len(data):
            size_and_kind, flags, stream = struct.unpack_from(">IBI", data, at)
            end = at + 9 + (size_and_kind >> 8)
            if end > len(data):
                break
            self._on_frame(size_and_kind & 0xFF, flags, stream, data[at + 9:end])
            at = end
        self._input = data[at:]

    def _on_frame(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        if kind == frames.DATA:
            if self._is_renewing:
                self._count_renewals(payload)
            self._responding.add(stream)
        elif kind == frames.WINDOW_UPDATE and stream:
            self._granted[stream] += int.from_bytes(payload)
        elif kind == frames.WINDOW_UPDATE:
            self._window += int.from_bytes(payload)
        elif kind == frames.HEADERS and flags & frames.END_STREAM:
            self._on_trailers(stream, payload)
        elif kind == frames.HEADERS:
            self.accepted += 1
        elif kind == frames.RST_STREAM and self._sent.pop(stream, None) is not None:
            self.error = self.error or f"RST_STREAM with code {int.from_bytes(payload)}"
        elif kind == frames.GOAWAY:
            self.error = self.error or f"GOAWAY with code {int.from_bytes(payload[4:8])}"
        elif kind == frames.PING and not flags & frames.ACK:
            self._control += frames.frame(frames.PING, frames.ACK, 0, payload)
        elif kind == frames.SETTINGS and not flags & frames.ACK:
            values = {name: value for name, value in struct.iter_unpack(">HI", payload)}
            self._streams_max = values.get(_MAX_CONCURRENT_STREAMS, self._streams_max or 1 << 31)
            self._stream_window = values.get(frames.SETTINGS_INITIAL_WINDOW_SIZE,
                                             self._stream_window)
            self._control += frames.frame(frames.SETTINGS, frames.ACK, 0)

    def _on_trailers(self, stream: int, block: bytes) -> None:
        self._sent.pop(stream, None)
        fields = dict(hpack.Decoder().decode(block))
        if self._is_unary and stream in self._responding and fields.get("grpc-status") == "0":
            self.served += 1
        elif not self.error:
            self.error = fields.get("grpc-message", "the stream ends")
