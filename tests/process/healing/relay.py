"""A relay that loses one response of a member."""

import contextlib
import socket
import threading


class Relay:
    """Passes connections on to a member. Once, it loses the first response that follows a change
    of the members: the member has applied a change before it responds."""

    def __init__(self, member):
        self._member = member
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        self._lock = threading.Lock()
        self._trap = None
        threading.Thread(target=self._accept, daemon=True).start()

    def lose_response(self, is_changed, action):
        """Calls `action` in place of that response. Returns an event that is set afterwards."""
        done = threading.Event()
        self._trap = (is_changed, action, done)
        return done

    def _accept(self):
        while True:
            near, _ = self._listener.accept()
            far = socket.create_connection((self._member.host, self._member.port))
            threading.Thread(target=self._copy, args=(near, far, False), daemon=True).start()
            threading.Thread(target=self._copy, args=(far, near, True), daemon=True).start()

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

    def _copy(self, source, target, are_responses):
        with contextlib.suppress(OSError):
            while (data := source.recv(65536)) and not (are_responses and self._springs()):
                target.sendall(data)
        for each in (source, target):
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)
