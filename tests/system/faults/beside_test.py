"""Other activity on a server's machine harms neither its data nor its responses: a sqlite3 shell, a
backup, a compaction, clients that poll.

    scripts/test tests/system/faults/beside_test.py [--only WORD]
"""

import http.client
import os
import subprocess
import sys
import tempfile
import time

from support.encoding import b64, key_value
from support.member import MEGABYTE, Member
from support.program import arguments
from support.waiting import Wrong, wait_for


# ---- Cases


def a_look_with_sqlite3_leaves_the_files_alone(member):
    """Closing any descriptor of the backend would drop the server's locks. The shell would then
    assume that it is the last user, and delete SQLite's write-ahead file."""
    write_ahead = member.backend + "-wal"
    member.put_megabytes(20)  # more than one checkpoint
    before = os.stat(write_ahead).st_ino
    for number in range(3):
        member.put("look", str(number))
        wait_for("the shell sees the rows",
                 lambda: int(member.sqlite("SELECT count(*) FROM revisions")) >= 100)
        if not os.path.exists(write_ahead) or os.stat(write_ahead).st_ino != before:
            raise Wrong("the shell deleted the write-ahead file")
        member.put_megabytes(10)
    member.kill()
    member.start()
    if member.get("look") != "2":
        raise Wrong("an acknowledged put is gone")


def a_checkpoint_from_a_shell_stops_nobody(member):
    for number in range(20):
        member.put_megabytes(2)
        member.sqlite("PRAGMA wal_checkpoint(TRUNCATE)")
        member.put("number", str(number))
    member.kill()
    member.start()
    if member.get("number") != "19":
        raise Wrong("an acknowledged put is gone")


def writes_go_on_while_a_shell_holds_the_lock(member):
    member.put("a", "1")
    shell = member.open_shell("BEGIN IMMEDIATE;")
    wait_for("the server says that it waits", lambda: (
        member.put("a", "2") and "another process holds the backend's lock" in member.log()))
    if f"process {shell.pid}" not in member.log():
        raise Wrong("the log does not say which process")
    shell.communicate("ROLLBACK;\n")
    wait_for("the backend gets what was written meanwhile", lambda: member.sqlite(
        "SELECT value FROM latest WHERE CAST(key AS TEXT) = 'a'") == "2")


def clients_that_poll_a_lock_fill_nothing(member):
    member.put("lock", "taken")
    compare = {"key": b64("lock"), "target": "VALUE", "value": b64("free")}
    put = {"request_put": key_value("lock", "x" * 100_000)}
    memory = member.memory()
    for _ in range(1000):
        member.ask("kv/txn", {"compare": [compare], "success": [put]})
    grown = member.memory() - memory
    if grown > 50 * MEGABYTE:
        raise Wrong(f"100 MB of requests without effect took {grown >> 20} MB of memory")
    wait_for("the log is cut", lambda: member.bytes_of("wal") < 40 * MEGABYTE)


def an_open_reader_keeps_the_log_from_nothing(member):
    member.put("a", "1")
    shell = member.open_shell("BEGIN; SELECT count(*) FROM revisions;")
    member.put_megabytes(100)
    wait_for("the log is cut", lambda: member.bytes_of("wal") < 40 * MEGABYTE)
    member.put("a", "2")
    shell.communicate("ROLLBACK;\n")
    wait_for("the write-ahead file is cut, too",
             lambda: os.path.getsize(member.backend + "-wal") < MEGABYTE)
    member.kill()
    member.start()
    if member.get("a") != "2":
        raise Wrong("an acknowledged put is gone")


def space_returns_after_a_compaction(member):
    revision = member.put_megabytes(100)
    wait_for("the backend has all rows",
             lambda: member.sqlite("SELECT max(main) FROM revisions") == str(revision))
    # The main file grows to this size with the next checkpoint.
    table = int(member.sqlite("PRAGMA page_count")) * int(member.sqlite("PRAGMA page_size"))
    missing = table - os.path.getsize(member.backend)
    full = member.bytes_of() + missing
    member.ask("kv/compaction", {"revision": revision})
    most = full

    def is_small():
        nonlocal most
        now = member.bytes_of()
        most = max(most, now)
        return now < 10 * MEGABYTE

    wait_for("less than 10 MB are left of 100", is_small)
    if most > full * 1.1:
        raise Wrong(f"it took {most >> 20} MB on the way, of {full >> 20} before")


def the_space_is_back_when_defragment_responds(member):
    """Scripts compact without waiting for it, defragment, and then look at the size."""
    revision = member.put_megabytes(40)
    member.ask("kv/compaction", {"revision": revision})
    member.ask("maintenance/defragment", {})
    sizes = int(member.ask("maintenance/status", {})["dbSize"]), os.path.getsize(member.backend)
    if max(sizes) > 2 * MEGABYTE:
        raise Wrong(f"one value of 0.1 MB is left, but the status and the file have {sizes} bytes")


def an_open_shell_stays_correct_through_a_defragmentation(member):
    """Before its first statement, a shell has the file open without a lock."""
    for number, first in enumerate(["", "SELECT count(*) FROM revisions;"]):
        shell = member.open_shell(first)
        the_space_is_back_when_defragment_responds(member)
        member.put("a", str(number))
        query = "SELECT value FROM latest WHERE CAST(key AS TEXT) = 'a';"
        wait_for("the backend has the key", lambda: member.sqlite(query) == str(number))
        output = shell.communicate(f"{query}\nPRAGMA integrity_check;\n")[0]
        if output.split() != [str(number), "ok"]:
            raise Wrong(f"the shell prints {output!r}")


CASES = [
    a_look_with_sqlite3_leaves_the_files_alone,
    a_checkpoint_from_a_shell_stops_nobody,
    writes_go_on_while_a_shell_holds_the_lock,
    clients_that_poll_a_lock_fill_nothing,
    an_open_reader_keeps_the_log_from_nothing,
    space_returns_after_a_compaction,
    the_space_is_back_when_defragment_responds,
    an_open_shell_stays_correct_through_a_defragmentation,
]


def run(case, program):
    with tempfile.TemporaryDirectory(prefix="quorate-beside-") as directory:
        member = Member(program, directory)
        try:
            case(member)
            member.check_alive()
            return None
        except (Wrong, OSError, http.client.HTTPException, subprocess.CalledProcessError) as error:
            return f"{error}\n" + "\n".join(member.log().splitlines()[-4:])
        finally:
            member.kill()


def main():
    args = arguments(only="")
    failed = 0
    for case in CASES:
        if args.only not in case.__name__:
            continue
        begun = time.monotonic()
        why = run(case, args.server)
        print(f"{'failed' if why else 'passed'} in {time.monotonic() - begun:.1f} s: "
              + case.__name__.replace("_", " "), flush=True)
        if why:
            print(why)
            failed += 1
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
