"""TCP relays in front of members, with which a test holds back or loses some of the traffic."""

import asyncio
import contextlib
import functools
import select
import socket
import threading

from support.member import MEGABYTE


def tunnel(near, far):
    """Copies between two sockets until one of them closes."""
    other = {near: far, far: near}
    with contextlib.suppress(OSError):
        while chunk := (ready := select.select(list(other), [], [])[0][0]).recv(MEGABYTE):
            other[ready].sendall(chunk)


class Relay:
    def __init__(self, port):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self._accept, args=(port,), daemon=True).start()

    def chunks_of(self, source):
        """Yields the bytes of one direction of a connection. A subclass may wait in between.
        An OSError closes both directions."""
        while chunk := source.recv(MEGABYTE):
            yield chunk

    def is_client(self, source):
        return source.getsockname() == self.listener.getsockname()

    def _accept(self, port):
        while True:
            near, _ = self.listener.accept()
            with contextlib.suppress(ConnectionRefusedError):
                far = socket.create_connection(("127.0.0.1", port))
                for pair in ((near, far), (far, near)):
                    threading.Thread(target=self._copy, args=pair, daemon=True).start()
            near = far = None

    def _copy(self, source, target):
        try:
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for chunk in self.chunks_of(source):
                target.sendall(chunk)
            target.shutdown(socket.SHUT_WR)
        except OSError:
            for side in (source, target):
                with contextlib.suppress(OSError):
                    side.shutdown(socket.SHUT_RDWR)


class LosingRelay(Relay):
    """Passes connections on to a member. Once, it loses the first response that follows a change
    of the members: the member has applied a change before it responds."""

    def __init__(self, member):
        self._member = member
        self._lock = threading.Lock()
        self._trap = None
        super().__init__(member.port)

    def lose_response(self, is_changed, action):
        """Calls `action` in place of that response. Returns an event that is set afterwards."""
        done = threading.Event()
        self._trap = (is_changed, action, done)
        return done

    def _springs(self):
        with self._lock:
            if self._trap is None:
                return False
            is_changed, action, done = self._trap
            listed = self._member.another_connection().ask("cluster/member/list", {})["members"]
            if not is_changed(listed):
                return False
            self._trap = None
            action()
            done.set()
            return True

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source) and self._springs():
                raise ConnectionAbortedError
            yield chunk


@functools.cache
def _relay_loop():
    """One thread relays for all clients. A thread for each connection, as in `Relay`, would stall
    the machine when 200 clients reconnect."""
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return loop


def _in_relay_thread(work):
    return asyncio.run_coroutine_threadsafe(work, _relay_loop()).result()


class Network:
    """One client's way to the members. While it is paused, connections stay open."""

    def __init__(self, members):
        self._is_up, self._connections = asyncio.Event(), set()
        self.resume()
        self._relays = [_in_relay_thread(asyncio.start_server(
            functools.partial(self._relay, each), each.host, 0)) for each in members]
        self.endpoints = "--endpoints=" + ",".join(
            "%s:%d" % relay.sockets[0].getsockname() for relay in self._relays)

    def pause(self):
        _in_relay_thread(self._switch(self._is_up.clear))

    def resume(self):
        _in_relay_thread(self._switch(self._is_up.set))

    async def _switch(self, change):
        change()

    async def _relay(self, member, from_client, to_client):
        self._connections.add(asyncio.current_task())  # asyncio keeps only a weak reference
        with contextlib.suppress(OSError), contextlib.closing(to_client):
            from_member, to_member = await asyncio.open_connection(member.host, member.port)
            await asyncio.gather(self._copy(from_client, to_member),
                                 self._copy(from_member, to_client))

    async def _copy(self, source, target):
        with contextlib.suppress(OSError):
            while chunk := await source.read(65536):
                await self._is_up.wait()
                target.write(chunk)
        await self._is_up.wait()
        target.close()
