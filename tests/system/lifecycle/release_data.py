"""Stores the data of a release as releases/VERSION.tar.xz, which old_data_test.py opens.

Run it after each release, with that release's programs:

    PYTHONPATH=tests QUORATE_STORES=$PWD/build/stores/minio-server/bin \\
        python3 tests/system/lifecycle/release_data.py --server PROGRAM --ctl PROGRAM VERSION

    data/         the directory of a killed server; only its WAL has the keys named `last`
    snapshot.db   from `snapshot save`
    archive/      --backup-dir with --backup-continuous: a snapshot, and the changes after it
    bucket/       the same for --backup-url, if the release has that flag
    content.json  what the release's own server returned for all of them, without the keys `last`
"""

import argparse
import contextlib
import json
import os
import shutil
import sqlite3
import subprocess
import tarfile
import tempfile
from pathlib import Path

from support.ctl import ctl_output, endpoints, run_ctl
from support.encoding import b64
from support.member import Member
from support.object_store import KEY_ID, SECRET, Store
from support.waiting import Wrong, wait_for

RELEASES = Path(__file__).with_name("releases")
PASSWORDS = {"root": "first secret", "ann": "second secret"}
EVERYTHING = {"key": b64("\0"), "range_end": b64("\0")}
LEASE, COMPACTED = 77, 4


def v2(member, path, method="GET", form=None):
    with contextlib.closing(member.new_connection()) as connection:
        connection.request(method, "/v2" + path, form,
                           {"content-type": "application/x-www-form-urlencoded"})
        response = connection.getresponse()
        if response.status >= 300:
            raise Wrong(f"{path} gets {response.status} {response.read()}")
        return json.load(response)


def store_variables(store):
    return {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET,
            "AWS_ENDPOINT_URL": f"http://127.0.0.1:{store.port}"}


def content_of(member, revision):
    """Everything that clients can read, with the history up to `revision`."""
    def ask(path, **request):
        return {name: value for name, value in member.ask(path, request).items()
                if name != "header"}

    lease = ask("lease/timetolive", ID=LEASE, keys=True)
    return {
        "revision": revision,
        "history": [ask("kv/range", revision=each, **EVERYTHING)
                    for each in range(COMPACTED, revision + 1)],
        "lease": [lease["grantedTTL"], lease["keys"]],
        "users": {name: ask("auth/user/get", name=name) for name in ask("auth/user/list")["users"]},
        "roles": {name: ask("auth/role/get", role=name) for name in ask("auth/role/list")["roles"]},
        "v2": v2(member, "/keys/app?recursive=true&sorted=true")["node"],
    }


def write_first_half(member):
    for colour in ("red", "yellow", "blue"):
        member.put("colour", colour)
    member.put("greeting", "hello")
    member.put("large", "0123456789" * 1000)
    member.ask("lease/grant", {"ID": LEASE, "TTL": 10 ** 9})
    member.put("leased", "for long", lease=LEASE)
    for name, password in PASSWORDS.items():
        member.ask("auth/user/add", {"name": name, "password": password})
        member.ask("auth/role/add", {"name": name})
        member.ask("auth/user/grant", {"user": name, "role": name})
    v2(member, "/keys/app/dir/one", "PUT", "value=1")
    v2(member, "/keys/app/gone", "PUT", "value=2")


def write_second_half(member):
    """Returns the last revision."""
    member.ask("kv/deleterange", {"key": b64("greeting")})
    member.ask("kv/txn", {"success": [{"request_put": {"key": b64(key), "value": "AP8="}}
                                      for key in ("pair/a", "pair/b")]})
    member.ask("kv/compaction", {"revision": COMPACTED, "physical": True})
    member.ask("auth/role/grant", {"name": "ann", "perm": {"key": b64("colour")}})
    v2(member, "/keys/app/gone", "DELETE")
    v2(member, "/keys/app/two", "PUT", "value=2")
    return member.put("colour", "green")


def await_backup(source, revision):
    def is_there():
        done = run_ctl("snapshot", "ls", source, "-w", "json")
        histories = json.loads(done.stdout)["histories"] if done.returncode == 0 else []
        return any(span["to"]["revision"] >= revision
                   for history in histories for span in history["spans"])
    wait_for(f"{source} has revision {revision}", is_there, pause=0.3)


def backend_has(member, key):
    """Reads a copy, because SQLite would checkpoint the files."""
    with tempfile.TemporaryDirectory() as copy:
        for ending in ("", "-wal"):
            shutil.copy(member.backend + ending, copy)
        with contextlib.closing(sqlite3.connect(Path(copy, "table.db"))) as backend:
            return bool(backend.execute("SELECT 1 FROM revisions WHERE key = ?", [key]).fetchone())


def write_data(server, folder, store):
    """Leaves all parts in `folder`."""
    sources = {"--backup-dir": str(folder / "live"), "--backup-url": "s3://backups/prod"}
    usage = subprocess.run([server, "--help"], capture_output=True, text=True, check=True)
    sources = {flag: at for flag, at in sources.items() if flag in usage.stdout + usage.stderr}
    store.ask("PUT", "/backups")
    with Member(server, folder) as member:
        write_first_half(member)
        first_half = member.put("half", "way")
        member.stop()
        member.start("--backup-continuous", *map("=".join, sources.items()))
        for source in sources.values():
            await_backup(source, first_half)
        revision = write_second_half(member)
        (folder / "content.json").write_text(json.dumps(content_of(member, revision), indent=1))
        ctl_output(endpoints(member), "snapshot", "save", folder / "snapshot.db")
        for source in sources.values():
            await_backup(source, revision)
        shutil.copytree(folder / "live", folder / "archive")
        for key in store.keys("backups"):
            copy = folder / "bucket" / key
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(store.ask("GET", f"/backups/{key}"))
        wait_for("the backend has the second half", lambda: backend_has(member, b"pair/a"))
        member.put("last", "word")
        v2(member, "/keys/last", "PUT", "value=word")
    if backend_has(member, b"last"):
        raise Wrong("the server has committed its last writes before the kill; try again")


def without_owner(entry):
    entry.uid, entry.gid, entry.uname, entry.gname = 0, 0, "", ""
    return entry


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("--server", "--ctl"):
        parser.add_argument(name, required=True, type=os.path.abspath, metavar="PROGRAM")
    parser.add_argument("version")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, contextlib.closing(Store()) as store:
        folder = Path(name)
        os.environ.update(store_variables(store))
        write_data(args.server, folder, store)
        with tarfile.open(RELEASES / f"{args.version}.tar.xz", "w:xz") as packed:
            for part in ("data", "snapshot.db", "archive", "bucket", "content.json"):
                if (folder / part).exists():
                    packed.add(folder / part, part, filter=without_owner)


if __name__ == "__main__":
    main()
