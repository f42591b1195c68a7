"""Hears of the file calls in the machine before they happen. file_calls.c is the other end.

A call reads like "sync /data/m/member/table.db". Its verb is sync, writeback, rename or unlink.
"""

import contextlib
import socket
import threading
from collections.abc import Callable
from pathlib import Path

from support.preload import build_library
from support.vm.image import Image
from support.vm.network import HOST

TRACED = "env LD_PRELOAD=/lib/file_calls.so"  # put this before a command
_PORT = 7000


def add_preload(image: Image) -> None:
    folder = image.tree / "lib"
    folder.mkdir(exist_ok=True)
    build_library(Path(__file__).with_suffix(".c"), folder, f'-DHOST="{HOST}"', f"-DPORT={_PORT}")


def listen(on_call: Callable[[str], bool]) -> None:
    """The calling thread in the machine waits for `on_call`. False makes it skip a sync."""
    listener = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    listener.bind((HOST, _PORT))

    def serve() -> None:
        while True:
            call, caller = listener.recvfrom(8192)
            response = b"go" if on_call(call.decode()) else b"skip"
            with contextlib.suppress(OSError):  # the machine may be off
                listener.sendto(response, caller)

    threading.Thread(target=serve, daemon=True).start()
