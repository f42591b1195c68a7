"""The commands of v3. Each side uses its own command line."""

import json
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from breadth import api_rows, stores
from breadth.bench import COMMAND, STORE, Bench, span
from breadth.rows import Floor, Row, Section, Way, prepared, unprepared
from breadth.stores import BIG, CHANGING, LAST, LEASED, PASSWORD
from servers import Failure

FORMATS = ("ndjson", "json", "yaml", "properties")


def command(words: str, *arguments: Any, **options: Any) -> Way:
    """An argument or option that is a function gets the bench, and belongs to the preparation."""
    def way(bench: Bench) -> Iterator[None]:
        values = [each(bench) if callable(each) else each for each in arguments]
        more = {name: each(bench) if callable(each) else each for name, each in options.items()}
        yield
        bench.command(words, *values, **more)
    return way


def row(line: str, *arguments: Any, floor: Floor | None = None, note: str = "",
        writes: bool = False, is_alone: bool = False, **options: Any) -> Row:
    """`line` is a command with its fixed flags, and names the row."""
    words, _, flags = line.partition(" -")  # "--v2" has no blank before it
    way = command(words, *f"-{flags}".split() if flags else (), *arguments, **options)
    return Row(f"{line} {note}".strip(), way, floor, writes=writes, is_alone=is_alone)


def floor_of(other: Row) -> Floor:
    return Floor(other.name, other.way)


def in_hex(make: Callable[[Bench], int]) -> Callable[[Bench], str]:
    return lambda bench: f"{make(bench):x}"


def value(bench: Bench) -> bytes:
    return bench.inputs.value


def file_of(bench: Bench, count: int | None = None, has_ttls: bool = False) -> Path:
    path = bench.path(".ndjson")
    path.write_text("".join(
        json.dumps({"key": key.decode(), "value": text.decode(),
                    **({"ttl": bench.inputs.ttl()} if has_ttls else {})}) + "\n"
        for key, text in bench.inputs.pairs[:count]), encoding="ascii")
    return path


def exported(extension: str) -> Callable[[Bench], Path]:
    """The store's keys in a file of that format."""
    def make(bench: Bench) -> Path:
        if extension not in bench.kept:
            bench.kept[extension] = bench.path("." + extension)
            bench.command("export", STORE, bench.kept[extension])
        return bench.kept[extension]
    return make


def directory_of(bench: Bench) -> Path:
    directory = bench.path()
    for key, text in bench.inputs.pairs[:bench.inputs.items]:
        (directory / key.decode()).parent.mkdir(parents=True, exist_ok=True)
        (directory / key.decode()).write_bytes(text)
    return directory


def snapshot(bench: Bench) -> Path:
    if "snapshot" not in bench.kept:
        bench.kept["snapshot"] = bench.path(".db")
        bench.command("snapshot save", bench.kept["snapshot"])
    return bench.kept["snapshot"]


def scratch(bench: Bench) -> Path:
    """A path in a directory that is emptied for each use."""
    directory = bench.cluster.directory / "scratch"
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir()
    return directory / "new"


def nights(bench: Bench) -> str:
    """A folder from which `--keep=14` deletes one file."""
    folder, header = scratch(bench).parent, bench.setup("KV/Range", key=b"absent")["header"]
    for day in range(1, 15):
        (folder / f"snapshot-202001{day:02}T031500Z-{header['cluster_id']:x}-r1.db.zst").touch()
    return f"{folder}/"


def saved_tonight(bench: Bench) -> str:
    folder = nights(bench)
    bench.command("snapshot save", "--compress", folder)
    return folder


def packed_snapshot(bench: Bench) -> Path:
    path = scratch(bench)
    bench.command("snapshot save", "--compress", path)
    return path


def restored(bench: Bench) -> Path:
    path = scratch(bench)
    bench.command("snapshot restore", snapshot(bench), "--data-dir", path)
    return path


def mirror(bench: Bench) -> Iterator[None]:
    source, copy = stores.some_keys(bench), bench.prefix()
    revision = bench.revision()
    yield
    with bench.start("make-mirror", "--prefix", source, "--dest-prefix", copy,
                     f"127.0.0.1:{bench.clients.port}") as process:
        try:
            last = copy + max(bench.inputs.pairs[:bench.inputs.items])[0]
            bench.setup("Watch/Watch", until=last,
                        create_request={"key": last, "start_revision": revision})
        finally:
            process.kill()


def awaited(bench: Bench) -> Iterator[None]:
    key = bench.prefix()
    yield
    with bench.start("get", "--wait=1m", key) as process:
        bench.setup("KV/Put", key=key, value=b"ready")
        process.communicate()
    if process.returncode != 0:
        raise Failure(f"get --wait ends with status {process.returncode}")


def deleted(prefix: bytes) -> Callable[[Bench], int]:
    """Deletes the keys. Returns the revision before."""
    def delete(bench: Bench) -> int:
        before = bench.revision()
        bench.setup("KV/DeleteRange", **span(prefix))
        return before
    return delete


def many_leases(bench: Bench) -> bytes:
    return b"".join(b"%x\n" % bench.lease() for _ in range(bench.inputs.items))


def replay_and_put(bench: Bench, before: int) -> None:
    bench.command("watch", "--prefix", "--prev-kv", "--rev", before + 1, STORE, until=LAST)
    bench.command("put", LAST, "v")


def enables_auth(bench: Bench) -> None:
    bench.command("auth enable")
    bench.command("get", "a", f"--user=root:{PASSWORD}")
    bench.command("auth disable", f"--user=root:{PASSWORD}")


def steps_down(bench: Bench) -> None:
    bench.command("downgrade enable", "3.6")
    bench.command("downgrade cancel")
    bench.command("migrate finish")


def saves_context(bench: Bench) -> None:
    bench.command("context save", "name")
    bench.command("context ls")
    bench.command("context rm", "name")


def times(count: int, floor: Floor) -> Floor:
    def way(bench: Bench) -> Iterator[None]:
        ways = [floor.way(bench) for _ in range(count)]
        for each in ways:
            next(each)
        yield
        for each in ways:
            next(each, None)
    return Floor(f"{count} times {floor.name}", way)


GET = row("get", BIG)
GET_PREFIX = row("get --prefix", STORE)
GET_KEYS = row("get --prefix --keys-only", STORE)
GET_BIG = row("get --prefix", "big/", note="of large values")
VERSION = row("version")
STATUS = row("endpoint status")
HASH = row("endpoint hashkv")
REPLAY = row("watch --prefix --prev-kv --rev", lambda bench: stores.changed_once(bench) + 1, STORE,
             until=LAST, note="of one change", is_alone=True)
REPLAY_ALL = row("watch --prefix --rev", lambda bench: bench.kept["before the load"] + 1, STORE,
                 until=LAST, note="of a load")
HISTORY = row("watch --rev=1", CHANGING,
              until=lambda bench: bench.inputs.pairs[bench.inputs.items - 1][1])
SNAPSHOT_STATUS = row("snapshot status", snapshot, is_offline=True)
RESTORE = row("snapshot restore --data-dir", scratch, snapshot, is_offline=True, is_alone=True)
EXPORT_SOME = row("export", "attached/", note="with one lease")
EXPORT_LEASED = row("export", LEASED, note="with many leases", floor=floor_of(EXPORT_SOME))
PUT = row("put", "key", stdin=value, writes=True)
IMPORT_SOME = row("import --prefix", Bench.prefix, lambda b: file_of(b, b.inputs.items),
                  note="of some keys", writes=True)
IMPORT_LEASED = row("import --prefix", Bench.prefix,
                    lambda bench: file_of(bench, bench.inputs.items, has_ttls=True),
                    note="with many leases", writes=True, floor=floor_of(IMPORT_SOME))
IMPORT = row("import --prefix", Bench.prefix, file_of, writes=True)
TRANSACTIONS = Floor("a command, and transactions over gRPC",
                     unprepared(lambda bench: (bench.command("get", "key"), bench.fill())))
FACTS = Floor("endpoint status, member list and /metrics", unprepared(lambda bench: (
    bench.command("endpoint status"), bench.command("member list"),
    bench.http("GET", "/metrics", Accept_Encoding="gzip"))))

READS = [
    GET, GET_PREFIX, GET_KEYS, GET_BIG, VERSION, STATUS, HASH, REPLAY_ALL, HISTORY,
    SNAPSHOT_STATUS, RESTORE,
    *(row(f"get --prefix -w {form}", STORE) for form in ("json", "protobuf", "fields")),
    row("snapshot save", scratch, is_alone=True),
    row("snapshot save --keep=14 --compress", nights, is_alone=True,
        floor=floor_of(row("snapshot save --compress", scratch))),
    row("snapshot status --max-age=26h", saved_tonight, is_offline=True, is_alone=True,
        floor=floor_of(row("snapshot status", packed_snapshot, is_offline=True,
                           note="of a compressed file"))),
    row("snapshot get", snapshot, LAST, floor=floor_of(SNAPSHOT_STATUS)),
    row("snapshot ls", snapshot, STORE, floor=floor_of(SNAPSHOT_STATUS)),
    row("migrate to-etcd --data-dir", restored, floor=floor_of(RESTORE), is_alone=True),
    row("ls", STORE, floor=floor_of(GET_KEYS)),
    row("ls", STORE + b"*/a*", floor=floor_of(GET_KEYS), note="with a pattern"),
    row("tree", STORE, floor=floor_of(GET_KEYS)),
    row("tree -l", STORE, floor=floor_of(GET_PREFIX)),
    row("tree -l", LEASED, note="with many leases",
        floor=floor_of(row("tree -l", "attached/", note="with one lease"))),
    row("du", STORE, floor=floor_of(GET_PREFIX)),
    row("history", CHANGING, floor=floor_of(HISTORY)),
    row("log", STORE, floor=floor_of(REPLAY_ALL)),
    row("diff --from-revision", lambda bench: bench.kept["before the load"], STORE,
        floor=floor_of(REPLAY_ALL), note="of a load"),
    row("diff --from-file", snapshot, STORE, floor=times(2, floor_of(GET_PREFIX))),
    *(row(f"export --format={form}", STORE, floor=floor_of(GET_PREFIX)) for form in FORMATS),
    *(row(f"export --format={form}", "big/", floor=floor_of(GET_BIG), note="of large values")
      for form in FORMATS),
    row("export --env-names --must-exist", STORE, floor=floor_of(GET_PREFIX)),
    EXPORT_LEASED,
    row("import --diff --prune --prefix", STORE, file_of, status=9, floor=floor_of(GET_PREFIX)),
    row("watch --prefix --settle=1s", STORE, "--", "echo", "ran", until=b"ran",
        floor=floor_of(HISTORY)),
    row("lease list"),
    row("lease list -l", floor=floor_of(EXPORT_LEASED)),
    row("lease timetolive --keys", in_hex(api_rows.kept_lease)),
    row("lease keep-alive --once", in_hex(api_rows.kept_lease)),
    row("member list"),
    row("alarm list"),
    row("alarm disarm"),
    row("endpoint health"),
    row("status", floor=FACTS),
    row("top -n 1 --interval=100ms", floor=times(2, floor_of(STATUS))),
    row("downgrade validate", "3.6", floor=floor_of(STATUS)),
    row("migrate status", floor=floor_of(HASH)),
    row("migrate check", floor=floor_of(HASH)),
    row("help"),
    row("options", floor=floor_of(VERSION)),
    row("completion", "bash", floor=floor_of(VERSION)),
    Row("context save, ls and rm", unprepared(saves_context), times(3, floor_of(VERSION))),
    # These change the store.
    row("log --limit=1", STORE, floor=floor_of(REPLAY), note="after a load"),
    REPLAY,
    row("diff --from-revision", stores.changed_once, STORE, floor=floor_of(REPLAY),
        note="of one change", is_alone=True),
    row("undo --yes --to-revision", stores.changed_once, STORE, note="of one change", writes=True,
        is_alone=True,
        floor=Floor("watch --rev and put", prepared(stores.changed_once, replay_and_put))),
    row("undo --yes --to-revision", deleted(LEASED), LEASED, note="with many leases", writes=True,
        is_alone=True, floor=floor_of(row("undo --yes --to-revision", deleted(b"attached/"),
                                          "attached/", note="with one lease"))),
    row("undo --yes --to-revision", deleted(STORE), STORE, note="of a deleted prefix", writes=True,
        is_alone=True, floor=floor_of(IMPORT)),
]
WRITES = [
    PUT,
    row("put --ttl=60 --keep-alive", "key", "v", "--", "true", writes=True,
        floor=floor_of(row("lock", "name", "true"))),
    row("edit --raw", lambda bench: bench.put(value=bench.inputs.value), writes=True,
        floor=times(2, floor_of(PUT))),
    row("edit", lambda bench: bench.put(value=b"1"), "--", "tr", "1", "2", note="with a filter",
        writes=True, floor=times(2, floor_of(PUT))),
    Row("get --wait and a put", awaited, times(2, floor_of(PUT)), writes=True),
    row("del", lambda bench: bench.put(value=bench.inputs.value), writes=True),
    row("del --prefix", stores.some_keys, writes=True),
    row("txn", writes=True, stdin=lambda bench: b"\n%s\n\n" % b"".join(
        b"put %s %s\n" % pair for pair in bench.inputs.pairs[:min(100, bench.inputs.items)])),
    row("lease grant", "3600", writes=True),
    row("lease revoke", in_hex(stores.lease_with_keys), writes=True),
    row("lease revoke", "-", stdin=many_leases, note="of many leases", writes=True,
        floor=floor_of(IMPORT_LEASED)),
    row("lock", "name", "true", writes=True),
    row("elect", Bench.prefix, "candidate", until=b"candidate", writes=True),
    Row("make-mirror", mirror, writes=True),
    IMPORT_LEASED,
    row("import --prefix", Bench.prefix, directory_of, note="of a directory", writes=True,
        floor=floor_of(IMPORT_SOME)),
    Row("downgrade enable and cancel, migrate finish", unprepared(steps_down),
        times(3, floor_of(STATUS)), writes=True),
]
BULK = [
    Row(IMPORT.name, IMPORT.way, TRANSACTIONS, writes=True),
    *(row("import --prefix", Bench.prefix, exported(form), note=f"of {form}", writes=True,
          floor=floor_of(IMPORT)) for form in FORMATS[1:]),
    row("cp --prefix", STORE, Bench.prefix, writes=True, floor=floor_of(IMPORT)),
    row("mv --prefix", Bench.fill, Bench.prefix, writes=True, floor=floor_of(IMPORT)),
]
MAINTENANCE = [
    row("compaction --physical", stores.emptied, writes=True, is_alone=True),
    Row("defrag", prepared(stores.compacted, lambda bench, _: bench.command("defrag")),
        writes=True, is_alone=True),
]
ACCOUNTS = [
    Row("auth status", command("auth status"), floor_of(STATUS), etcd_since=(3, 5)),
    row("user get", "root"),
    row("user get --detail", "root"),
    row("user list"),
    row("role get", "wide"),
    row("role list"),
    Row("auth enable, a login, and auth disable", unprepared(enables_auth), writes=True),
    row("user add", lambda bench: f"{stores.new_name(bench)}:{PASSWORD}", writes=True),
    row("user passwd --interactive=false", "root", stdin=PASSWORD.encode() + b"\n", writes=True),
    row("user grant-role", "root", stores.new_role, writes=True),
    row("user revoke-role", stores.new_user, "wide", writes=True),
    row("user delete", stores.new_user, writes=True),
    row("role add", stores.new_name, writes=True),
    row("role grant-permission", "wide", "read", Bench.prefix, writes=True),
    row("role revoke-permission", stores.new_role, "a", writes=True),
    row("role delete", stores.new_role, writes=True),
]
MEMBERS = [
    row("member add --learner --peer-urls", lambda bench: stores.new_machine(bench).peer_url,
        "name", writes=True, is_alone=True),
    row("member update --peer-urls=http://127.0.0.1:1", in_hex(stores.listed_learner),
        writes=True, is_alone=True),
    row("member remove", in_hex(stores.listed_learner), writes=True, is_alone=True),
    row("member promote", in_hex(stores.running_learner), writes=True, is_alone=True),
]

SECTIONS = [
    Section(READS, stores.fill_store, [COMMAND]),
    Section(WRITES, interfaces=[COMMAND]),
    Section(BULK, lambda bench: bench.fill(STORE), [COMMAND]),
    Section(MAINTENANCE, interfaces=[COMMAND]),
    Section(ACCOUNTS, stores.fill_accounts, [COMMAND]),
    Section(MEMBERS, interfaces=[COMMAND], flags=api_rows.MEMBER_FLAGS),
    Section([row("move-leader", in_hex(stores.a_follower), writes=True, is_alone=True)],
            interfaces=[COMMAND], members=3),
]
