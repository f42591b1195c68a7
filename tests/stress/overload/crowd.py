"""The crowd. It has processes of its own, so that it cannot delay the canary's Python."""

import contextlib
import ctypes
import functools
import math
import multiprocessing
import select
import socket
import ssl
import struct
import time
from collections.abc import Iterator
from dataclasses import dataclass
from multiprocessing.connection import Connection

from stress.overload.conversations import Conversation, Grpc, Http1
from stress.overload.plan import Action, Api, Behaviour, Group
from stress.overload.wire import request_of
from support.waiting import WAIT_SECONDS, Wrong

Address = tuple[str, int]

TICK_SECONDS = 0.1
SLOW_READ_BYTES, SLOW_WRITE_BYTES = 8192, 1024  # in each tick
PAUSE_BYTES = 2048  # a paused client has read this much
VANISH_TICKS, VANISH_TICKS_MAX = 10, 50  # after the group's start
_WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)
_SYN_SENT = b"\2"
_SO_ATTACH_FILTER = 26
_DROP_ALL = ctypes.create_string_buffer(struct.pack("HBBI", 0x06, 0, 0, 0))  # BPF: return 0


@dataclass(frozen=True)
class Outcome:
    """What became of a group. `error` is one example."""

    group: Group
    accepted: int
    served: int
    disconnected: int
    error: str

    def __str__(self) -> str:
        return (f"{self.group}: {self.accepted} accepted, {self.served} served, "
                f"{self.disconnected} disconnected"
                + (f" ({self.error})" if self.error else ""))


@functools.cache
def _tls_context(api: Api) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # for --auto-tls
    context.set_alpn_protocols(["h2" if api is Api.GRPC else "http/1.1"])
    return context


class Link:
    """A connection. Its behaviour is how many more bytes it may read and write."""

    def __init__(self, group: Group, conversation: Conversation, address: Address,
                 poller: select.epoll) -> None:
        self.conversation = conversation
        self.is_lost = False
        self._group, self._poller = group, poller
        self._unsent = memoryview(b"")
        self._may_read = self._may_write = math.inf
        self.socket = socket.socket()
        self.socket.setblocking(False)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if group.behaviour not in (Behaviour.IDLE, Behaviour.BURSTING):
            if group.action is Action.PUT:
                self._may_write = group.put_bytes * conversation.clients
            elif not group.withholds_window:
                self._may_read = PAUSE_BYTES
                self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, SLOW_READ_BYTES)
        if group.bytes_per_second or group.pause_seconds:
            self._may_read = self._may_write = PAUSE_BYTES
        self._pause_end = math.inf
        self._needs_tls = group.has_tls
        self.socket.connect_ex(address)
        # Edge-triggered, so a link that may not go on costs nothing.
        poller.register(self.socket, select.EPOLLIN | select.EPOLLOUT | select.EPOLLET)

    def is_done(self) -> bool:
        talk = self.conversation
        return self.is_lost or bool(talk.error) or talk.served == talk.clients

    def advance(self) -> None:
        try:
            if self._needs_tls:
                if self.socket.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1) == _SYN_SENT:
                    return
                self._needs_tls = False
                self.socket = _tls_context(self._group.api).wrap_socket(
                    self.socket, do_handshake_on_connect=False)
            self._read()
            self._write()
        except OSError as error:
            self.conversation.error = self.conversation.error or str(error)
            self.is_lost = True
            self.socket.close()

    def trickle(self) -> None:
        if not self.is_lost:
            if self._group.action is Action.PUT:
                self._may_write += SLOW_WRITE_BYTES
            else:
                self._may_read = SLOW_READ_BYTES
            self.advance()

    def pace(self) -> None:
        """One tick of a healthy client with a narrow link or a pause."""
        if self._group.bytes_per_second:
            self._may_read = self._may_write = int(self._group.bytes_per_second * TICK_SECONDS)
        elif self._may_read <= 0:
            self._pause_end = min(self._pause_end, time.monotonic() + self._group.pause_seconds)
            if time.monotonic() >= self._pause_end:
                self._may_read = self._may_write = math.inf
        if not self.is_lost:
            self.advance()

    def vanish(self) -> None:
        if self.is_lost:
            return
        self._poller.unregister(self.socket)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        if self._group.behaviour is Behaviour.RESET:
            self.socket.close()
        else:
            self.socket.setsockopt(socket.SOL_SOCKET, _SO_ATTACH_FILTER,
                                   struct.pack("HP", 1, ctypes.addressof(_DROP_ALL)))

    def _read(self) -> None:
        with contextlib.suppress(*_WOULD_BLOCK):
            while self._may_read > 0:
                if not (data := self.socket.recv(int(min(self._may_read, 1 << 17)))):
                    raise ConnectionError("the server closes the connection")
                self._may_read -= len(data)
                self.conversation.receive(data)

    def _write(self) -> None:
        with contextlib.suppress(*_WOULD_BLOCK):
            while self._may_write > 0:
                self._unsent = self._unsent or memoryview(self.conversation.output())
                if not self._unsent:
                    return
                size = self.socket.send(self._unsent[:int(min(self._may_write, 1 << 20))])
                self._unsent = self._unsent[size:]
                self._may_write -= size


class _Clients:
    """The links of one group."""

    def __init__(self, group: Group, address: Address, token: str) -> None:
        self.group, self.links = group, list[Link]()
        self._address, self._request = address, request_of(group, token)
        self._ticks = 0
        self._will_vanish = group.behaviour in (Behaviour.RESET, Behaviour.DEAD)

    def tick(self, seconds: float, poller: select.epoll, links: dict[int, Link]) -> None:
        group = self.group
        self._ticks += bool(self.links)
        if not self.links:
            if seconds >= group.start_seconds:
                self._connect(poller)
                links.update((link.socket.fileno(), link) for link in self.links)
        elif group.behaviour is Behaviour.SLOW:
            for link in self.links:
                link.trickle()
        elif group.bytes_per_second or group.pause_seconds:
            for link in self.links:
                link.pace()
        elif self._will_vanish and self._is_time_to_vanish():
            self._will_vanish = False
            for link in self.links:
                link.vanish()

    def _is_time_to_vanish(self) -> bool:
        """On a busy machine, watchers could otherwise vanish before their watches exist."""
        is_early = self.group.action is Action.WATCH and not all(
            link.conversation.accepted or link.is_done() for link in self.links)
        return self._ticks >= (VANISH_TICKS_MAX if is_early else VANISH_TICKS)

    def _connect(self, poller: select.epoll) -> None:
        group = self.group
        kind = Grpc if group.api is Api.GRPC else Http1
        for first in range(0, group.clients, group.per_connection):
            talk = kind(group, self._request, min(group.per_connection, group.clients - first))
            self.links.append(Link(group, talk, self._address, poller))

    def has_settled(self) -> bool:
        if not self.links or self._will_vanish:
            return False
        return self.group.behaviour is not Behaviour.BURSTING or all(map(Link.is_done, self.links))

    def outcome(self) -> Outcome:
        talks = [link.conversation for link in self.links]
        lost = [link for link in self.links if link.is_lost]
        return Outcome(self.group, sum(talk.accepted for talk in talks),
                       sum(talk.served for talk in talks),
                       sum(link.conversation.clients - link.conversation.served for link in lost),
                       next((talk.error for talk in talks if talk.error), ""))


def _run(pipe: Connection, groups: tuple[Group, ...], leader: Address, follower: Address,
         token: str) -> None:
    """Sends None once all groups have settled. Sends the outcomes and exits when asked."""
    crowd = [_Clients(group, leader if group.is_at_leader else follower, token) for group in groups]
    poller, links = select.epoll(), dict[int, Link]()
    begun = time.monotonic()
    has_settled = False
    while not pipe.poll():
        for clients in crowd:
            clients.tick(time.monotonic() - begun, poller, links)
        if not has_settled and (has_settled := all(each.has_settled() for each in crowd)):
            pipe.send(None)
        next_tick = time.monotonic() + TICK_SECONDS
        while (left := next_tick - time.monotonic()) > 0:
            for descriptor, _ in poller.poll(left, len(links) + 1):
                links[descriptor].advance()
    pipe.recv()
    pipe.send([clients.outcome() for clients in crowd])


class Crowd:
    """The test's side of the crowd's process."""

    def __init__(self, pipe: Connection) -> None:
        self._pipe = pipe
        self._has_settled = False

    def has_settled(self) -> bool:
        """True once every group has connected, each burst is over, and the others have vanished."""
        if not self._has_settled and self._pipe.poll():
            self._has_settled = self._receive() is None
        return self._has_settled

    def leave(self) -> list[Outcome]:
        self._pipe.send(None)
        while (outcomes := self._receive()) is None:
            pass  # the crowd has settled meanwhile
        return outcomes

    def _receive(self) -> list[Outcome] | None:
        with contextlib.suppress(EOFError):
            if self._pipe.poll(WAIT_SECONDS):
                outcomes: list[Outcome] | None = self._pipe.recv()
                return outcomes
        raise Wrong("the crowd's process does not respond")


@contextlib.contextmanager
def gathered(groups: tuple[Group, ...], leader: Address, follower: Address,
             token: str) -> Iterator[Crowd]:
    # A fork would copy the state of gRPC's threads.
    context = multiprocessing.get_context("spawn")
    ours, theirs = context.Pipe()
    process = context.Process(target=_run, args=(theirs, groups, leader, follower, token))
    process.start()
    theirs.close()
    try:
        yield Crowd(ours)
    finally:
        process.kill()
        process.join()
        ours.close()
