"""The pages of a member's files, and the faults that a disk can cause in one page.

The kinds of faults are those of "Protocol-Aware Recovery for Consensus-Based Storage" (Alagappan
et al., FAST 2018) and of TigerBeetle's storage fault model. SQLite's layout is described at
https://sqlite.org/fileformat2.html, and the WAL's in server/wal/format.h.
"""

import contextlib
import dataclasses
import os
import sqlite3
import tempfile

BACKEND, BACKEND_WAL, INDEX = "table.db", "table.db-wal", "table.db-index"
PAGE_BYTES, SECTOR_BYTES, STAMP_BYTES = 4096, 512, 8
READ_ERROR, NO_FAULT = "read-error", "none"
FLIPS = ("header", "pointers", "payload")
FAULTS = (*FLIPS, "cell-count", "lost", "torn", "misdirected", "zeroed", READ_ERROR)


@dataclasses.dataclass
class Page:
    file: str  # below member/
    number: int
    kind: str
    offset: int
    content: bytes
    parts: dict  # for each of FLIPS that applies, the positions in `content`
    former: list = dataclasses.field(default_factory=list)  # earlier contents, oldest first


def number_at(data, offset, size):
    return int.from_bytes(data[offset:offset + size], "big")


def btree_parts(data, start):
    is_interior = data[start] in (2, 5)
    pointers_at = start + (12 if is_interior else 8)
    count = number_at(data, start + 3, 2)
    pointers = list(range(pointers_at, pointers_at + 2 * count))
    cells = [number_at(data, at, 2) for at in pointers[::2]]
    if is_interior:
        pointers += [at + byte for at in (start + 8, *cells) for byte in range(4)]
    return {"header": range(start + 8), "pointers": pointers,
            "payload": range(min(cells, default=PAGE_BYTES), PAGE_BYTES),
            "cell-count": [start + 4] if count % 256 else []}


def page_owners(data):
    with tempfile.TemporaryDirectory() as directory:
        with open(os.path.join(directory, BACKEND), "wb") as file:
            file.write(data)
        with contextlib.closing(sqlite3.connect(file.name)) as database:
            rows = database.execute("SELECT pageno, name, pagetype, payload FROM dbstat")
            return {number: rest for number, *rest in rows}


def backend_pages(data):
    owners = page_owners(data)
    for number, offset in enumerate(range(0, len(data), PAGE_BYTES), 1):
        content = data[offset:offset + PAGE_BYTES]
        table, role, payload_bytes = owners.get(number, (None, None, 0))
        if role == "overflow":
            kind, parts = role, {"pointers": range(4), "payload": range(4, 4 + payload_bytes)}
        elif role:
            kind = table if role == "leaf" else f"{table} interior"
            parts = btree_parts(content, 100 if number == 1 else 0)
        elif number == 2:
            entries = range(0, 5 * (len(data) // PAGE_BYTES - 2), 5)
            kind, parts = "pointer map", {"header": entries, "pointers": [at + 4 for at in entries]}
        elif number == number_at(data, 32, 4):
            leaves = range(11, 8 + 4 * number_at(content, 4, 4), 4)
            kind, parts = "free list", {"header": range(8), "pointers": leaves}
        else:
            kind, parts = "free", {"payload": range(PAGE_BYTES)}
        yield Page(BACKEND, number, kind, offset, content, parts)


def backend_wal_pages(data):
    """A header of 32 bytes, and frames: a page number, 20 more bytes of header, and a page."""
    yield Page(BACKEND_WAL, 0, "table.db-wal header", 0, data[:32], {"header": range(32)})
    size = 24 + PAGE_BYTES
    parts = {"pointers": range(4), "header": range(4, 24), "payload": range(24, size)}
    for number, offset in enumerate(range(32, len(data) - size + 1, size), 1):
        yield Page(BACKEND_WAL, number, "table.db-wal frame", offset, data[offset:offset + size],
                   parts)


def index_pages(data):
    """The file is small, so each sector counts as a page."""
    for number, offset in enumerate(range(0, len(data), SECTOR_BYTES)):
        content = data[offset:offset + SECTOR_BYTES]
        parts = {"payload": range(len(content)), "header": range(12 if number == 0 else 0)}
        yield Page(INDEX, number, "saved index", offset, content, parts)


def wal_pages(file, data, is_newest):
    """The pages that the segment has written, and the next one."""
    sequence = int(os.path.basename(file).split(".")[0], 16).to_bytes(4, "little")
    stamp_at = SECTOR_BYTES - STAMP_BYTES
    end = max(at for at in range(0, len(data), SECTOR_BYTES)
              if data.startswith(sequence, at + stamp_at)) + SECTOR_BYTES
    for number, offset in enumerate(range(0, min(len(data), end + PAGE_BYTES), PAGE_BYTES)):
        sectors = range(0, min(PAGE_BYTES, end - offset) if offset < end else PAGE_BYTES,
                        SECTOR_BYTES)
        parts = {"header": [at + byte for at in sectors for byte in range(8)],
                 "pointers": [at + stamp_at + byte for at in sectors for byte in range(8)],
                 "payload": [at + byte for at in sectors for byte in range(8, stamp_at, 7)]}
        kind = "WAL" if number else "WAL head"
        if offset >= end:
            kind = "WAL unused"
        elif is_newest and offset + PAGE_BYTES >= end:
            kind = "WAL tail"
        content = data[offset:offset + PAGE_BYTES]
        # Each append writes the whole page again. The last one has filled at least one sector.
        former = [content[:sectors[-1]].ljust(PAGE_BYTES, b"\0")] if offset < end else []
        yield Page(file, number, kind, offset, content, parts, former)


def pages_of(files, earlier):
    """`files` maps names to contents. `earlier` lists such maps from the store's life."""
    segments = sorted(name for name in files if name.endswith(".wal"))
    pages = list(backend_pages(files[BACKEND])) if BACKEND in files else []
    pages += backend_wal_pages(files[BACKEND_WAL]) if files.get(BACKEND_WAL) else []
    pages += index_pages(files.get(INDEX, b""))
    for name in segments:
        pages += wal_pages(name, files[name], name == segments[-1])
    for page in pages:
        size = len(page.content)
        contents = (each.get(page.file, b"")[page.offset:page.offset + size] for each in earlier)
        page.former = [each for each in dict.fromkeys([*contents, *page.former])
                       if len(each) == size and each != page.content and any(each)]
    return pages


def corrupted(page, fault, pages, chance):
    """Returns the content of the page after the fault, or None if the fault cannot change it."""
    content = bytearray(page.content)
    if fault in FLIPS and page.parts.get(fault):
        content[chance.choice(page.parts[fault])] ^= 1 << chance.randrange(8)
    elif fault == "cell-count" and page.parts.get(fault):
        # A lower count hides cells, and leaves a page that looks valid.
        [at] = page.parts[fault]
        content[at] ^= chance.choice([1 << bit for bit in range(8) if content[at] >> bit & 1])
    elif fault == "lost" and page.former:
        content = chance.choice([page.former[-1], chance.choice(page.former)])
    elif fault == "torn":
        former = page.former[-1] if page.former else bytes(len(content))
        sectors = [slice(at, at + SECTOR_BYTES) for at in range(0, len(content), SECTOR_BYTES)]
        changed = [each for each in sectors if content[each] != former[each]]
        sector = chance.choice(changed or sectors)
        content[sector] = former[sector]
    elif fault == "misdirected":
        others = [each for each in pages if each.file == page.file and each.content != content
                  and len(each.content) >= len(content)]
        alike = [each for each in others if each.kind == page.kind]  # harder to notice
        if others:
            content = chance.choice(chance.choice([alike or others, others])).content[:len(content)]
    elif fault == "zeroed":
        content = bytes(len(content))
    return None if content == page.content else bytes(content)
