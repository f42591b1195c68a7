"""Includes go from a layer to the same or a lower one, and the folders form no cycle."""

import graphlib
import re
from collections.abc import Collection, Iterator, Mapping, Sequence

# The lowest layer comes first. A folder that is not named belongs to the layer of its parent.
LAYERS = {
    "common": ("common", "proto"),
    "the pure parts": ("server/auth", "server/backend_port", "server/bootstrap/decision",
                       "server/concurrency", "server/inspect", "server/lease", "server/membership",
                       "server/mvcc", "server/raft", "server/v2store", "server/watch"),
    "the replica": ("server/replica",),
    "the edges": ("server/*",),
    "main": ("server", "server/bootstrap", "server/runtime", "server/wiring"),
    "quoratectl": ("ctl",),
}

# These layers use no clock, socket, file or thread. So they include nothing that begins with one of
# IMPURE_HEADERS.
PURE_LAYERS = ("the pure parts", "the replica")
IMPURE_HEADERS = ("boost/asio", "boost/beast", "nghttp2/", "sqlite3", "common/boltfile/",
                  "common/client/", "common/dial/", "common/grpc/", "common/http/", "common/pack/",
                  "common/s3/", "common/tls/")

_LAYER_OF = {folder: layer for layer, folders in LAYERS.items() for folder in folders}
_RANK = {layer: rank for rank, layer in enumerate(LAYERS)}
_INCLUDE = re.compile(r'#\s*include\s*(?:"([^"]+)"|<([^>]+)>)')


def _folder_of(path: str) -> str:
    return path.rpartition("/")[0]


def _layer_of(path: str) -> str | None:
    while path := _folder_of(path):
        if layer := _LAYER_OF.get(path) or _LAYER_OF.get(_folder_of(path) + "/*"):
            return layer
    return None


def check_includes(path: str, lines: Sequence[str]) -> Iterator[tuple[int, str]]:
    """Yields (line number, message) for each forbidden include. Tests belong to no layer."""
    here = _layer_of(path)
    if here is None:
        return
    for number, line in enumerate(lines, 1):
        match = _INCLUDE.match(line)
        if not match:
            continue
        own, system = match.groups()
        there = _layer_of(own) if own else here
        if there is None:
            yield number, f'"{own}" is not written from the top, or belongs to no layer'
        elif _RANK[there] > _RANK[here]:
            yield number, f'{here} must not include "{own}", which belongs to {there}'
        elif here in PURE_LAYERS and (own or system).startswith(IMPURE_HEADERS):
            yield number, f'{here} must not include "{own or system}", which does I/O'


def folder_edges(texts: Mapping[str, str]) -> set[tuple[str, str]]:
    """Returns (including folder, included folder) for the files' texts by path, without tests/."""
    edges = set()
    for path, text in texts.items():
        if path.startswith("tests/"):
            continue
        for match in filter(None, map(_INCLUDE.match, text.splitlines())):
            if match[1] and _folder_of(match[1]) != _folder_of(path):
                edges.add((_folder_of(path), _folder_of(match[1])))
    return edges


def check_cycles(edges: Collection[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    """Yields (folder, message) for one cycle of folders, if there is one."""
    sorter: graphlib.TopologicalSorter[str] = graphlib.TopologicalSorter()
    for here, there in sorted(edges):
        sorter.add(there, here)
    try:
        sorter.prepare()
    except graphlib.CycleError as error:
        ring = error.args[1][1:]  # graphlib names one folder twice
        first = ring.index(min(ring))
        cycle = ring[first:] + ring[:first + 1]
        yield cycle[0], (f"the includes form a cycle, {' -> '.join(cycle)}: "
                         "move what they share into the lowest of these folders")
