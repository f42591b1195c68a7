"""A restore from the bucket has everything that is older than the age which any member reports, and
its keys are those of the history at its revision. It has v2's keys too, and authentication is
on. A server starts on it, serves these keys, and takes a write."""

import contextlib
import functools
import json
import random
import shutil
import sqlite3
import threading
import time
from typing import NamedTuple

from stress.soak.checks.history import Version, fingerprint
from stress.soak.checks.v2 import V2Check
from stress.soak.clients.connections import TIMEOUT_SECONDS
from stress.soak.deployment import BUCKET, PASSWORDS, Deployment
from stress.soak.violation import Violation, await_no_problem
from support.clients.grpc_calls import Client, grpc
from support.server import Server

# The age is in whole seconds, and a follower needs two election timeouts to miss its leader.
SLACK_SECONDS = 5
ATTEMPTS = 3  # retention may delete an object during a restore
PAUSE_SECONDS_MAX = 34
START_SECONDS = 30
RESTORES = "servers on restored backups"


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
        self._restore(ages)
        revision, keys, v2_keys, has_auth = restored = self._restored_state()
        if revision < promised:
            raise Violation("backups", f"the ages {ages} promise revision {promised}, but the "
                            f"restore has {revision}")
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
                pairs = call("KV/Range", {"key": b"\0", "range_end": b"\0",
                                          "revision": restored.revision}).get("kvs", [])
                call("KV/Put", {"key": b"probe"})
            except grpc.RpcError as error:
                return f"a server on the restore fails: {error.details()}"
        if {pair["key"].decode(): Version.of(pair) for pair in pairs} != restored.keys:
            raise Violation("backups", "a server on the restore has other keys than its file")
        return None

    def _restore(self, ages: dict[str, int]) -> None:
        for _ in range(ATTEMPTS):
            shutil.rmtree(self._target, ignore_errors=True)
            done = self._deployment.ctl(
                "snapshot", "restore", BUCKET, f"--identity={self._deployment.identity}",
                f"--data-dir={self._target}", f"--name={self._server.name}",
                *self._server.cluster_flags([self._server]), *self._choice_of_history(),
                seconds=120)
            if done.returncode == 0:
                return
        raise Violation("backups", f"the ages are {ages}, but the restore fails: {done.stderr}")

    def _choice_of_history(self) -> list[str]:
        """An older release may split the history. An operator then takes the one that reaches
        furthest."""
        if not self._deployment.old_server:
            return []
        done = self._deployment.ctl("snapshot", "ls", BUCKET, "-w", "json")
        histories = json.loads(done.stdout)["histories"] if done.returncode == 0 else []
        if len(histories) < 2:
            return []
        self._deployment.timeline.count("restores that needed --history")
        newest = max(histories, key=lambda history: max(
            (span["to"]["revision"] for span in history["spans"]), default=0))
        return [f"--history={newest['history']}"]

    def _restored_state(self) -> Restored:
        with contextlib.closing(sqlite3.connect(self._target / "member" / "table.db")) as backend:
            revision, = backend.execute("SELECT coalesce(max(main), 1) FROM revisions").fetchone()
            rows = backend.execute("SELECT key, mod_revision, value FROM latest")
            keys = {key.decode(): Version(changed, fingerprint(value or b""))
                    for key, changed, value in rows}
            rows = backend.execute("SELECT key, modified_index, value FROM v2")
            v2_keys = {key: Version(index, fingerprint((value or "").encode()))
                       for key, index, value in rows}
            auth = backend.execute("SELECT value FROM auth WHERE key = 'authEnabled'").fetchone()
            return Restored(revision, keys, v2_keys, auth == (b"\1",))
