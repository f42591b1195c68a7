"""Which folder may include which, and which folders may use each library.

    main -> edges -> replica -> pure parts -> common
"""

import graphlib
import re
from collections.abc import Collection, Iterator, Mapping, Sequence

# A row covers its folder and every subfolder that has no row of its own. A folder may always
# include itself. tests/ may include everything and has no row.
FOLDERS = {
    "common": "",
    "common/boltfile": "common",
    "common/cli": "common",
    "common/client": "common common/dial common/grpc common/http common/json common/pack proto",
    "common/dial": "common common/tls",
    "common/findings": "common common/client proto",
    "common/grpc": "common common/dial",
    "common/http": "common common/dial",
    "common/kube": "common",
    "common/pack": "common common/tls",
    "common/s3": "common common/dial common/http",
    "common/tls": "common",
    # Pure logic: these folders use no clock, socket, file or thread.
    "server/auth": "common proto",
    "server/backend_port": "common server/mvcc server/v2store",
    "server/concurrency": "common server/mvcc",
    "server/v2store": "common",
    "server/v2store/auth": "common server/v2store",
    "server/inspect": "common server/mvcc",
    "server/lease": "common proto server/mvcc",
    "server/membership": "common",
    "server/mvcc": "common",
    "server/raft": "common",
    "server/watch": "common proto server/mvcc",
    "server/replica": "common proto server/auth server/v2store server/lease"
                      " server/membership server/mvcc server/raft server/watch"
                      " server/backend_port",
    # Edges: disk, SQLite, sockets, texts. v3 and v2 respond to the requests that net has read,
    # and share http. datadir keeps the log and the backend together.
    "server/audit": "common proto server/auth server/replica server/v2store",
    "server/backend": "common common/boltfile server/backend_port server/mvcc server/v2store",
    "server/backup": "common common/boltfile common/pack common/s3 server/backend server/datadir"
                     " server/mvcc server/replica server/v2store server/wal",
    "server/config": "common common/cli common/pack common/s3 server/membership",
    "server/datadir": "common common/boltfile proto server/auth server/backend server/lease"
                      " server/membership server/mvcc server/raft server/replica server/v2store"
                      " server/wal server/backend_port",
    "server/bootstrap/discovery": "common common/client common/dial common/grpc common/http"
                                  " proto server/config server/membership",
    "server/bootstrap/decision": "common server/membership",
    "server/bootstrap/probe": "common common/client common/dial common/http server/config"
                              " server/bootstrap/decision server/http server/membership"
                              " server/net server/peer",
    "server/bootstrap/founding": "common server/bootstrap/decision server/bootstrap/probe"
                                 " server/membership",
    "server/http": "common server/net",
    "server/bootstrap/join": "common common/client common/dial common/grpc proto server/config"
                   " server/bootstrap/decision server/bootstrap/probe server/datadir"
                   " server/membership server/wal",
    "server/metrics": "common proto",
    "server/net": "common common/tls",
    "server/peer": "common common/client common/dial common/http server/http server/membership"
                   " server/metrics server/net server/raft server/replica server/backend_port",
    "server/bootstrap/repair": "common common/client common/http proto server/backend"
                               " server/config server/datadir server/bootstrap/join"
                               " server/bootstrap/decision server/bootstrap/probe"
                               " server/membership server/peer server/wal",
    "server/tcp_gateway": "common common/dial server/config server/net",
    "server/ui": "common server/http server/net",
    "server/v2": "common server/auth server/http server/membership server/net"
                      " server/peer server/replica server/v2store/auth server/v2store"
                      " server/audit",
    "server/v3": "common common/grpc common/kube common/pack proto server/auth server/concurrency"
                 " server/http server/inspect server/lease server/membership server/metrics"
                 " server/mvcc server/net server/replica server/ui server/watch"
                 " server/audit server/backend_port common/findings",
    "server/wal": "common proto server/raft",
    # The program, from the bottom up: what a process has before its data, how it becomes a member,
    # the wiring with the periodic tasks, and main.cc.
    "server/runtime": "common server/auth server/backend server/config"
                      " server/datadir server/http server/lease server/metrics server/net"
                      " common/tls server/peer server/replica server/wal",
    "server/bootstrap": "common common/boltfile common/tls server/bootstrap/discovery"
                        " server/bootstrap/founding server/bootstrap/join server/bootstrap/repair"
                        " server/bootstrap/decision server/bootstrap/probe"
                        " server/config server/datadir server/membership server/net server/peer"
                        " server/replica server/runtime server/wal",
    "server/wiring": "common proto server/auth server/backend server/backup server/bootstrap"
                     " server/bootstrap/discovery server/bootstrap/founding"
                     " server/bootstrap/decision server/bootstrap/probe server/membership"
                     " server/bootstrap/repair server/config server/datadir server/metrics"
                     " server/net server/peer server/replica server/runtime server/ui server/v2"
                     " server/audit server/v2store/auth server/v3 server/wal common/findings"
                     " common/pack",
    "server": "common server/bootstrap server/bootstrap/repair server/config server/datadir"
              " server/bootstrap/probe server/runtime server/tcp_gateway server/wiring",
    # ctl/shell is the lowest layer, and ctl itself assembles the commands. Only ctl/migrate,
    # ctl/offline and ctl/v2 include parts of the server, because they create data directories.
    "ctl/shell": "common common/cli common/pack",
    "ctl/contexts": "common common/cli ctl/shell",
    "ctl/v2": "common common/cli common/client common/dial common/http ctl/shell"
              " ctl/contexts server/datadir",
    "ctl/v3/output": "common common/kube proto ctl/shell ctl/v3/client",
    "ctl/v3/client": "common common/client common/dial common/grpc common/http proto ctl/shell"
                     " common/kube",
    "ctl/v3": "common common/boltfile common/client common/dial proto ctl/shell ctl/v3/client"
              " common/pack common/s3 common/tls ctl/contexts ctl/v3/output",
    "ctl/offline": "common common/boltfile proto ctl/shell ctl/v3/output server/backup"
                   " common/pack common/s3 server/datadir server/membership server/v2store",
    "ctl/migrate": "common common/client proto ctl/shell ctl/v2 ctl/v3 ctl/v3/client server/config"
                   " common/dial common/grpc common/tls ctl/browse ctl/transfer server/datadir",
    "ctl/browse": "common common/client common/pack proto ctl/offline ctl/shell ctl/v3"
                  " common/kube ctl/v3/client ctl/v3/output",
    "ctl/keys": "common common/client proto ctl/browse ctl/shell ctl/v3 ctl/v3/client"
                " ctl/offline ctl/v3/output",
    "ctl/overview": "common common/client common/dial common/grpc common/tls proto"
                    " common/findings ctl/browse ctl/shell ctl/v3 ctl/v3/client",
    "ctl/transfer": "common common/client common/pack ctl/shell ctl/v3 ctl/v3/client"
                    " common/boltfile ctl/browse ctl/v3/output",
    "ctl/completion": "common proto ctl/browse ctl/contexts ctl/shell ctl/v3 ctl/v3/client",
    "ctl": "common ctl/browse ctl/migrate ctl/offline ctl/shell ctl/transfer ctl/v2 ctl/v3"
           " ctl/completion ctl/contexts ctl/keys ctl/overview ctl/v3/output common/cli",
    "scripts/packaging/static": "",
}

# For each library, named by the prefix of its headers: the folders whose .cc files may include it.
LIBRARIES = {
    "CLI/": "common/cli",
    "boost/asio": "common common/dial common/http server/net server/tcp_gateway",
    "boost/beast": "common common/http server/net",
    "fmt/": "common ctl/migrate ctl/offline ctl/shell ctl/v2 ctl/v3 ctl/v3/client ctl/v3/output"
            " common/cli ctl/browse ctl/keys ctl/transfer scripts/packaging/static server/config"
            " common/s3 ctl/completion ctl/overview server/audit server/backup server/membership"
            " common/findings ctl/contexts",
    "google/protobuf": "common ctl/v3/output server/auth server/v3 server/metrics",
    "nghttp2/": "common/grpc server/net",
    "nlohmann/": "common ctl/transfer server/bootstrap/discovery server/bootstrap/founding"
                 " server/bootstrap/repair",
    "openssl/": "common/boltfile common/dial scripts/packaging/static server/auth"
                " common/pack common/s3 common/tls server/membership server/net",
    "sqlite3": "server/backend",
    "yaml.h": "ctl/transfer server/config",
    "zlib.h": "common/pack server/v3",
    "zstd.h": "common/pack",
}

# The headers that may include one of these libraries as well, and why.
HEADERS = {
    "server/backend/sqlite/file_hook.h": "between files of the writer: it holds SQLite's methods",
    "server/backend/sqlite/vfs_layer.h": "between two files: it holds SQLite's VFS",
    "common/json/reader.h": "nlohmann/json_fwd.hpp only declares the type",
    "server/auth/jwt/key_file.h": "between files of jwt: openssl/types.h only declares EVP_PKEY",
    "server/net/http2/http2_stream.h": "between two files: nghttp2 writes through the stream",
    "server/net/listen.h": "one file binds what a port or the TCP gateway accepts from",
    "server/net/connections/socket_transport.h": "between two files: a socket is passed by value",
}

_INCLUDE = re.compile(r'#\s*include\s*(?:"([^"]+)"|<([^>]+)>)')


def _row_of(folder: str, rows: Collection[str]) -> str | None:
    """Returns this folder if it has a row, or else its nearest ancestor with a row."""
    while folder and folder not in rows:
        folder = folder.rpartition("/")[0]
    return folder or None


def _folder_of(path: str) -> str:
    return path.rpartition("/")[0]


def _check_own(here: str, included: str, allowed: Sequence[str]) -> str | None:
    there = _folder_of(included)
    target = "proto" if there == "proto" else _row_of(there, FOLDERS)
    if target == here or target in allowed:
        return None
    if target is None:
        return f'"{included}" is not written from the top, or its folder has no row'
    return f'{here} must not include "{included}"'


def _check_library(path: str, here: str, included: str) -> str | None:
    library = next((name for name in LIBRARIES if included.startswith(name)), None)
    if library is None:
        return None
    if here not in LIBRARIES[library].split():
        return f"{here} must not include <{included}>"
    if path.endswith(".h") and path not in HEADERS:
        return f"<{included}> belongs into .cc files"
    return None


def check_includes(path: str, lines: Sequence[str]) -> Iterator[tuple[int, str]]:
    """Yields (line number, message) for every include that the tables do not allow."""
    folder = _folder_of(path)
    if not folder or folder.split("/")[0] in ("tests", "proto"):
        return
    here = _row_of(folder, FOLDERS)
    if here is None:
        yield 1, f"{folder} has no row in the table of include edges"
        return
    allowed = FOLDERS[here].split()
    for number, line in enumerate(lines, 1):
        match = _INCLUDE.match(line)
        if not match:
            continue
        own, system = match.groups()
        problem = (_check_own(here, own, allowed) if own
                   else _check_library(path, here, system))
        if problem:
            yield number, problem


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
