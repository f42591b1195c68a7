"""The commands of v2. Beside an etcd without v2, the floor is a command of v3."""

import dataclasses
from typing import Any

from breadth import api_rows, ctl_rows, http_rows, stores
from breadth.bench import COMMAND, STORE, Bench
from breadth.ctl_rows import floor_of, in_hex, row, times
from breadth.http_rows import EVER, v2_directory, v2_index, v2_key
from breadth.rows import Row, Section, unprepared
from breadth.stores import BIG, PASSWORD

GET, PUT = floor_of(ctl_rows.GET), floor_of(ctl_rows.PUT)


def reads(line: str, *arguments: Any, **options: Any) -> Row:
    return dataclasses.replace(row("--v2 " + line, *arguments, floor=GET, **options),
                               etcd_since=EVER)


def writes(line: str, *arguments: Any, **options: Any) -> Row:
    return dataclasses.replace(reads(line, *arguments, **options), floor=PUT, writes=True)


def new_key(bench: Bench) -> bytes:
    return bench.prefix() + b"key"


def empty_directory(bench: Bench) -> bytes:
    http_rows.v2(bench, "PUT", key := new_key(bench), dir="true")
    return key


def before_a_change(bench: Bench) -> int:
    """The value is short, because `exec-watch` passes it in a variable."""
    return v2_index(bench, b"value") - 1


def manages_accounts(bench: Bench) -> None:
    name = stores.new_name(bench)
    for words, *arguments in (
            ("role add", name), ("role grant", name, "--path=/a", "--read"), ("role get", name),
            ("role list",), ("user add", f"{name}:{PASSWORD}"),
            ("user grant", name, "--roles", name), ("user get", name), ("user list",),
            ("user revoke", name, "--roles", name), ("user remove", name),
            ("role revoke", name, "--path=/a", "--read"), ("role remove", name)):
        bench.command("--v2 " + words, *arguments)


WATCH = reads("watch --after-index", before_a_change, "watched", is_alone=True)
KEYS = [
    reads("get", BIG),
    reads("ls --recursive", STORE),
    WATCH,
    row("--v2 exec-watch --after-index", before_a_change, "watched", "--", "echo", "ran",
        until=b"ran", is_alone=True, floor=floor_of(WATCH)),
    reads("member list"),
    reads("cluster-health"),
    row("migrate v2-to-v3 --prefix", Bench.prefix, b"/" + STORE, writes=True,
        floor=floor_of(ctl_rows.IMPORT_SOME)),
    writes("set", "key", stdin=ctl_rows.value),
    writes("mk", new_key, stdin=ctl_rows.value),
    writes("update", v2_key, stdin=ctl_rows.value),
    writes("rm", v2_key),
    writes("rm --recursive", v2_directory),
    writes("mkdir", new_key),
    writes("setdir", new_key),
    writes("updatedir --ttl=3600", empty_directory),
    writes("rmdir", empty_directory),
    writes("member update", in_hex(stores.listed_learner), "http://127.0.0.1:1", is_alone=True),
    writes("member remove", in_hex(stores.listed_learner), is_alone=True),
    Row("--v2 user and role, 12 commands", unprepared(manages_accounts), times(12, PUT), EVER,
        writes=True),
]

SECTIONS = [Section(KEYS, http_rows.fill_v2, [COMMAND], flags=api_rows.MEMBER_FLAGS, needs_v2=True)]
