"""Serves a disk to qemu with NBD (https://github.com/NetworkBlockDevice/nbd, doc/proto.md)."""

import contextlib
import socket
import struct
import threading
from collections.abc import Callable
from io import BufferedReader
from pathlib import Path

from cached_disk import BLOCK, BYTES, CachedDisk

_FIXED_NEWSTYLE = 1
_OPTION_EXPORT_NAME = 1
_OPTION_REPLY, _UNSUPPORTED = 0x3E889045565A9, 0x80000001
_HAS_FLAGS, _CAN_FLUSH = 1, 4
_READ, _WRITE, _FLUSH = 0, 1, 3
_REPLY = 0x67446698
_REQUEST = struct.Struct(">IHHQQI")


class DiskServer:
    """`has_power` is called before each write and flush. Once it returns False, the disk responds
    no more. Hold `idle` to use or replace `disk`: it is free while no qemu is connected."""

    def __init__(self, path: Path, has_power: Callable[[], bool]) -> None:
        self.disk = CachedDisk(path.with_suffix(".blank"))
        self.idle = threading.Lock()
        self._has_power = has_power
        self.qemu_options = [
            "-drive", f"id={path.stem},if=none,format=raw,file=nbd+unix://?socket={path}",
            "-device", f"virtio-blk-pci,drive={path.stem},discard=off,write-zeroes=off,"
                       f"logical_block_size={BLOCK},physical_block_size={BLOCK}"]
        self._listener = socket.socket(socket.AF_UNIX)
        self._listener.bind(str(path))
        self._listener.listen()
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            qemu, _ = self._listener.accept()
            # A killed qemu leaves half a message.
            with self.idle, qemu, qemu.makefile("rb") as stream, \
                    contextlib.suppress(ConnectionError, struct.error):
                self._negotiate(qemu, stream)
                while self._serve_request(qemu, stream):
                    pass

    def _negotiate(self, qemu: socket.socket, stream: BufferedReader) -> None:
        qemu.sendall(b"NBDMAGICIHAVEOPT" + struct.pack(">H", _FIXED_NEWSTYLE))
        stream.read(4)  # the client's flags
        while True:
            _, option, size = struct.unpack(">QII", stream.read(16))
            stream.read(size)
            if option == _OPTION_EXPORT_NAME:
                qemu.sendall(struct.pack(">QH124x", BYTES, _HAS_FLAGS | _CAN_FLUSH))
                return
            qemu.sendall(struct.pack(">QIII", _OPTION_REPLY, option, _UNSUPPORTED, 0))

    def _serve_request(self, qemu: socket.socket, stream: BufferedReader) -> bool:
        _, _, kind, cookie, offset, size = _REQUEST.unpack(stream.read(_REQUEST.size))
        response = struct.pack(">IIQ", _REPLY, 0, cookie)
        if kind == _READ:
            response += self.disk.read(offset, size)
        elif kind == _WRITE and len(data := stream.read(size)) == size and self._has_power():
            self.disk.write(offset, data)
        elif kind == _FLUSH and self._has_power():
            self.disk.flush()
        else:
            return False
        qemu.sendall(response)
        return True
