"""Ports for servers under test."""

import random
import socket

_signs = []


def _bound_socket(kind, port):
    bound = socket.socket(socket.AF_INET, kind)
    try:
        bound.bind(("127.0.0.1", port))
    except OSError:
        bound.close()
        return None
    return bound


def reserve(port):
    """Returns True if the loopback port is free. Then neither this test nor a concurrent one gets
    it again: the process holds the same UDP port until it exits. tests/support/peers/port.cc does
    the same."""
    sign = _bound_socket(socket.SOCK_DGRAM, port)
    if sign is None:
        return False
    _signs.append(sign)
    listener = _bound_socket(socket.SOCK_STREAM, port)
    if listener is None:
        return False
    listener.close()
    return True


def free_port():
    """Reserves a port, and returns it."""
    while True:
        # Below the range from which the system takes ports for outgoing connections, so that no
        # client gets it in the meantime.
        port = random.randrange(10_000, 32_000)
        if reserve(port):
            return port
