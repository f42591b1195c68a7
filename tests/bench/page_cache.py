"""Puts a member's files into the page cache, or out of it, also on a virtual machine.

Some virtual machines evict a file's pages within seconds unless a process maps them, however much
memory is free. They also return freed memory to their host, which stalls the disk.
"""

import contextlib
import mmap
import os
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from support.waiting import Wrong

MADV_POPULATE_READ = 22  # madvise(2), since Linux 5.14
STEP_BYTES = 256 << 10   # the kernel may shorten a longer request
STALL_SECONDS, QUIET_SECONDS, QUIET_TIMEOUT = 0.02, 5, 180


@contextlib.contextmanager
def mapped(path: Path, await_cached: Callable[[int], object] = lambda end: None) -> Iterator[None]:
    """Maps all pages of the file. They stay reclaimable if memory runs short.

    This reads the missing pages, unless `await_cached` waits for somebody else to read them."""
    with path.open("rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as pages:
        pages.madvise(mmap.MADV_RANDOM)  # no large folios, as with Quorate's own reads
        for at in range(0, len(pages), STEP_BYTES):
            await_cached(min(at + STEP_BYTES, len(pages)))
            os.posix_fadvise(file.fileno(), at, STEP_BYTES, os.POSIX_FADV_WILLNEED)
            pages.madvise(MADV_POPULATE_READ, at, STEP_BYTES)
        yield


def evict(directory: Path) -> None:
    """Leaves none of its files in the page cache, as after a reboot."""
    os.sync()
    for path in filter(Path.is_file, directory.rglob("*")):
        with path.open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    await_quiet_disk(directory)


def await_quiet_disk(directory: Path) -> None:
    with tempfile.TemporaryFile(dir=directory, buffering=0) as file:
        begun = stalled = time.monotonic()
        while (now := time.monotonic()) < stalled + QUIET_SECONDS:
            if now > begun + QUIET_TIMEOUT:
                raise Wrong("the disk keeps stalling without a load")
            os.pwrite(file.fileno(), bytes(4096), 0)
            os.fdatasync(file.fileno())
            if time.monotonic() - now > STALL_SECONDS:
                stalled = now
            time.sleep(STALL_SECONDS)
