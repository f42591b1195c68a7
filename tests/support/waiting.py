"""Expecting a value now, or a condition before a deadline."""

import contextlib
import os
import signal
import socket
import time

WAIT_SECONDS = 60  # for steps that normally take one or two


class Wrong(Exception):
    """The server did something that it must not do."""


def expect(what, found, expected):
    if found != expected:
        raise Wrong(f"{what}: expected {expected!r:.2000}, found {found!r:.2000}")


def wait_for(what, is_so, seconds=WAIT_SECONDS, pause=0.05):
    """Returns the first true result of `is_so()`. The pauses leave time to other tests."""
    deadline = time.monotonic() + seconds
    while not (result := is_so()):
        if time.monotonic() > deadline:
            raise Wrong(f"not within {seconds} s: {what}")
        time.sleep(pause)
    return result


def wait_for_listener(port, host="127.0.0.1"):
    def connects():
        try:
            socket.create_connection((host, port), 1).close()
        except OSError:
            return False
        return True
    wait_for(f"a server listens on {host}:{port}", connects)


@contextlib.contextmanager
def paused(*processes):
    """Meanwhile these child processes keep their connections, and respond to nothing."""
    for process in processes:
        process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, process.pid, os.WSTOPPED)
    try:
        yield
    finally:
        for process in processes:
            process.send_signal(signal.SIGCONT)
