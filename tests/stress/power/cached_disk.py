"""A disk with a volatile write cache.

Killing qemu loses only the guest's page cache. The WAL bypasses that cache with O_DIRECT, so a
missing sync of the WAL shows only if the disk, too, loses the writes since its last flush.
"""

import random
import subprocess
from pathlib import Path

BLOCK = 4096  # the sector size: a write of one block is atomic
BYTES = 320 << 20  # mkfs.xfs wants 300 MB

MKFS = {
    "ext4": ["mke2fs", "-q", "-t", "ext4", "-b", str(BLOCK), "-N", "2048",
             "-E", "lazy_itable_init=0"],
    "xfs": ["mkfs.xfs", "-q", "-s", f"size={BLOCK}"],
}


class CachedDisk:
    """Only lose_power() writes to the file `image`. So after a failure, that file still has the
    state from which the machine had to recover."""

    def __init__(self, image: Path, file_system: str | None = None) -> None:
        self._image = image
        with image.open("wb") as file:
            file.truncate(BYTES)
        if file_system:
            subprocess.run([*MKFS[file_system], image], check=True)
        self._newest: dict[int, bytes] = {}  # by offset, as reads see it
        self._flushed: dict[int, bytes] = {}
        self._cached: list[tuple[int, bytes]] = []

    def read(self, offset: int, size: int) -> bytes:
        with self._image.open("rb", buffering=0) as file:
            file.seek(offset)
            data = bytearray(file.read(size))
        for at in range(0, size, BLOCK):
            if block := self._newest.get(offset + at):
                data[at:at + BLOCK] = block
        return bytes(data)

    def write(self, offset: int, data: bytes) -> None:
        assert offset % BLOCK == 0 and len(data) % BLOCK == 0
        blocks = [(offset + at, data[at:at + BLOCK]) for at in range(0, len(data), BLOCK)]
        self._cached += blocks
        self._newest.update(blocks)

    def flush(self) -> None:
        self._flushed.update(self._cached)
        self._cached.clear()

    def lose_power(self, share_kept: float, rng: random.Random) -> tuple[int, int]:
        """Keeps each cached block with the probability `share_kept`. Returns the numbers of lost
        and of cached blocks."""
        kept = [block for block in self._cached if rng.random() < share_kept]
        with self._image.open("r+b") as file:
            for offset, block in (self._flushed | dict(kept)).items():
                file.seek(offset)
                file.write(block)
        cached = len(self._cached)
        self._newest, self._flushed, self._cached = {}, {}, []
        return cached - len(kept), cached
