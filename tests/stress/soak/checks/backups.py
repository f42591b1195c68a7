"""A restore from the bucket has everything that is older than the age which any member reports, and
its keys are those of the history at its revision. It has v2's keys too, and authentication is
on. A server starts on it, serves these keys, and takes a write.

The same holds for a member's directory, up to the revision that the member reports as archived.
Neither archive of a running member gets a gap without a cause."""

import contextlib
import functools
import math
import random
import re
import shutil
import sqlite3
import threading
import time
from typing import NamedTuple

from stress.soak.checks.history import Version, fingerprint
from stress.soak.checks.recovery import HASH_SECONDS, RECOVERY_SECONDS, hash_of
from stress.soak.checks.v2 import V2Check
from stress.soak.clients.connections import TIMEOUT_SECONDS, Failed
from stress.soak.deployment import BUCKET, PASSWORDS, SLOW_BACKUPS, Deployment, Json
from stress.soak.machine import Life, Machine
from stress.soak.violation import Violation, await_no_problem
from support.clients.grpc_calls import Client, grpc
from support.server import Server

# The age is in whole seconds, and a follower needs two election timeouts to miss its leader.
SLACK_SECONDS = 5
ATTEMPTS = 3  # retention may delete an object during a restore
PAUSE_SECONDS_MAX = 34
START_SECONDS = 30
RESTORES = "servers on restored backups"
GAP = "the archive has a gap; it goes on from the next snapshot"  # of the directory or the spool
CAUSES_OF_GAPS = ("applying snapshot", "the archive is too far behind")


class Restored(NamedTuple):
    revision: int
    keys: dict[str, Version]
    v2_keys: dict[str, Version]  # with indexes as revisions
    has_auth: bool


def reported_ages(deployment: Deployment) -> dict[str, int]:
    buckets = {member["name"]: (member.get("backup") or {}).get("bucket") or {}
               for member in deployment.status()["members"]}
    return {name: bucket["age_seconds"] for name, bucket in buckets.items()
            if bucket.get("age_seconds") is not None}


class BackupCheck:
    def __init__(self, deployment: Deployment, v2: V2Check, seed: int) -> None:
        self._deployment, self._history, self._v2 = deployment, deployment.history, v2
        self._rng = random.Random(f"{seed} restores")
        self._target = deployment.directory / "restored"
        self._server = Server(deployment.server, deployment.directory, self._target.name)
        self._lock = threading.Lock()
        self._hash: tuple[int, tuple[int | None, int]] | None = None  # of the last restore
        self._log_offsets: dict[Life, int] = {}  # at the last calm

    def verify_at_random_moment(self) -> None:
        time.sleep(self._rng.uniform(0, PAUSE_SECONDS_MAX))
        self.verify()

    def verify(self) -> None:
        with self._lock:
            self._verify()

    def _verify(self) -> None:
        asked = time.monotonic()
        ages = reported_ages(self._deployment)
        if not ages:
            return
        moment = asked - min(ages.values()) - SLACK_SECONDS
        promised = self._history.floor_at(moment)
        promise = f"the ages {ages} promise revision {promised}"
        self._restore(promise, BUCKET, f"--identity={self._deployment.identity}")
        self._verify_restore(promise, promised, moment)

    def verify_gaps(self) -> None:
        """For a calm."""
        for machine in self._deployment.members():
            self._verify_gaps(machine)

    def verify_hash_of_archive(self) -> None:
        """A restore has the members' hash. It is repeated if they have compacted meanwhile."""
        def problem() -> str | None:
            self._hash = None
            self.verify_archive()
            if self._hash is None:
                return "nothing is archived"
            revision, restored = self._hash
            try:
                hashes = {hash_of(self._deployment, each, revision)
                          for each in self._deployment.members()}
            except Failed as failure:
                return str(failure)
            if {compacted for compacted, _ in hashes} != {restored[0]}:
                return f"the restore has {restored}, and the members have compacted: {hashes}"
            if hashes != {restored}:
                raise Violation("backups", f"the restore has the hash {restored}, not {hashes}")
            return None
        await_no_problem("backups", self._deployment.timeline, problem, RECOVERY_SECONDS)
        self._deployment.timeline.count("restores with the members' hash")

    def verify_archive(self) -> None:
        """For a calm. Restores the directory on the slow disk, or else any other."""
        members = self._deployment.members()
        machine = next((each for each in members if each.name == SLOW_BACKUPS), members[0])
        shown: Json = next((each for each in self._deployment.status()["members"]
                            if each["name"] == machine.name), {})
        if not (promised := (shown.get("backup") or {}).get("archived_revision")):
            return
        history = re.findall(r'opened the backup directory.*"history":"(\w+)"', machine.log())[-1]
        promise = f"{machine.name} has archived revision {promised}"
        with self._lock:
            self._restore(promise, str(machine.backup_dir), f"--history={history}")
            self._verify_restore(promise, promised, -math.inf)
        self._deployment.timeline.count("restores from a directory")

    def _verify_gaps(self, machine: Machine) -> None:
        """A start may find a gap from the crash before it. So a process that began in a storm is
        judged from the next calm on."""
        life = machine.life
        if not life:
            return
        with open(machine.log_file, "rb") as file:
            log = file.read()
        since = self._log_offsets.get(life, len(log) if life.has_data else life.log_offset)
        self._log_offsets[life] = len(log)
        news = log[since:].decode(errors="replace")
        if GAP in news and not any(cause in news for cause in CAUSES_OF_GAPS):
            raise Violation("backups", f"an archive of {machine.name} has a gap without a cause")

    def _verify_restore(self, promise: str, promised: int, moment: float) -> None:
        revision, keys, v2_keys, has_auth = restored = self._restored_state()
        if revision < promised:
            raise Violation("backups", f"{promise}, but the restore has {revision}")
        await_no_problem("backups", self._deployment.timeline,
                         lambda: None if self._history.head >= revision else
                         f"the restore has revision {revision}, but the cluster has not", 300)
        if difference := (self._history.difference(keys, revision)
                          or self._v2.difference(v2_keys, moment)):
            raise Violation("backups", f"in the restore, {difference}")
        if revision > 1 and not has_auth:  # it was on before the first write
            raise Violation("backups", "in the restore, authentication is off")
        with self._server:
            self._server.spawn()
            await_no_problem("backups", self._deployment.timeline,
                             lambda: self._serving_problem(restored), START_SECONDS)
        self._deployment.timeline.count(RESTORES)

    def _serving_problem(self, restored: Restored) -> str | None:
        if self._server.process.poll() is not None:
            raise Violation("backups", f"a server exits on the restore; {self._server.log_tail()}")
        with contextlib.closing(Client(self._server)) as client:
            call = functools.partial(client.call, timeout=TIMEOUT_SECONDS)
            try:
                if restored.has_auth:
                    login = call("Auth/Authenticate", {"name": "root",
                                                       "password": PASSWORDS["root"]})
                    call = functools.partial(call, metadata=[("token", login["token"])])
                pairs = call("KV/Range", {**self._history.keys,
                                          "revision": restored.revision}).get("kvs", [])
                hashed = call("Maintenance/HashKV", {"revision": restored.revision},
                              timeout=HASH_SECONDS)
                self._hash = restored.revision, (hashed.get("compact_revision"), hashed["hash"])
                call("KV/Put", {"key": b"probe"})
            except grpc.RpcError as error:
                return f"a server on the restore fails: {error.details()}"
        if {pair["key"].decode(): Version.of(pair) for pair in pairs} != restored.keys:
            raise Violation("backups", "a server on the restore has other keys than its file")
        return None

    def _restore(self, promise: str, *source: str) -> None:
        for _ in range(ATTEMPTS):
            shutil.rmtree(self._target, ignore_errors=True)
            done = self._deployment.ctl(
                "snapshot", "restore", *source, f"--data-dir={self._target}",
                f"--name={self._server.name}", *self._server.cluster_flags([self._server]),
                seconds=600 if self._deployment.is_heavy else 120)
            if done.returncode == 0:
                return
        raise Violation("backups", f"{promise}, but the restore fails: {done.stderr}")

    def _restored_state(self) -> Restored:
        with contextlib.closing(sqlite3.connect(self._target / "member" / "table.db")) as backend:
            revision, = backend.execute("SELECT coalesce(max(main), 1) FROM revisions").fetchone()
            rows = backend.execute("SELECT key, mod_revision, value FROM latest WHERE key >= ?",
                                   [self._history.keys["key"]])
            keys = {key.decode(): Version(changed, fingerprint(value or b""))
                    for key, changed, value in rows}
            rows = backend.execute("SELECT key, modified_index, value FROM v2")
            v2_keys = {key: Version(index, fingerprint((value or "").encode()))
                       for key, index, value in rows}
            auth = backend.execute("SELECT value FROM auth WHERE key = 'authEnabled'").fetchone()
            return Restored(revision, keys, v2_keys, auth == (b"\1",))
