"""Planted bugs, which show that each check can fail. Most act as a relay that lies: they change a
request or a response between a client and the real server."""

import contextlib
import ctypes
import itertools
import json
import random
import shutil
import signal
import sqlite3
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple
from unittest import mock

from stress.soak import rounds, storm, violation
from stress.soak.checks import audit, backups, recovery, resources, tolerance
from stress.soak.clients.balanced import Endpoints
from stress.soak.clients.connections import Grpc, Http
from stress.soak.deployment import BUCKET, Deployment, Json
from stress.soak.faults import dropping
from stress.soak.machine import Machine
from stress.soak.operations import insist

Plant = Callable[[Deployment], None]


class Bug(NamedTuple):
    plant: Plant
    check: str  # the one that must find it
    kinds: tuple[str, ...]  # what the run needs for that


PLANTS: dict[str, Bug] = {}
_kept: list[object] = []  # these must not be closed by the garbage collector


def found_by(check: str, *kinds: str) -> Callable[[Plant], Plant]:
    def register(plant: Plant) -> Plant:
        PLANTS[plant.__name__] = Bug(plant, check, kinds)
        return plant
    return register


def _relay(owner: Any, name: str, lie: Callable[..., Any]) -> None:
    """Calls `lie` with the real function, bound to its object, and with the arguments."""
    real = getattr(owner, name)
    mock.patch.object(owner, name, lambda self, *words, **options: lie(
        real.__get__(self), *words, **options)).start()


def _cut(senders: list[Machine], receivers: list[Machine]) -> None:
    cut = dropping(senders, receivers)
    _kept.append(cut)
    cut.__enter__()


def _cut_off_replica(deployment: Deployment) -> None:
    _cut(deployment.voters(), [deployment.machines[3]])


def _rewrite_paths(old: str, new: str) -> None:
    _relay(Http, "begin", lambda begin, method, path, *rest:
           begin(method, path.replace(old, new), *rest))


@found_by("linearizability")
def stale_read(deployment: Deployment) -> None:
    _relay(Grpc, "call", lambda call, method, request:
           call(method, {**request, "serializable": True} if method == "KV/Range" else request))
    _cut_off_replica(deployment)


@found_by("linearizability")
def stale_comparison(deployment: Deployment) -> None:
    def lie(call: Callable[[str, Json], Json], method: str, request: Json) -> Json:
        if method == "KV/Txn" and "success" not in request:
            stale = {"request_range": {"key": b"elsewhere", "serializable": True}}
            request = {**request, "success": [stale]}
        return call(method, request)
    _relay(Grpc, "call", lie)
    _cut_off_replica(deployment)


@found_by("linearizability")
def stale_v2_read(deployment: Deployment) -> None:
    _rewrite_paths("quorum=true", "quorum=false")
    _cut_off_replica(deployment)


@found_by("linearizability")
def lost_write(_: Deployment) -> None:
    _relay(Grpc, "call", lambda call, method, request: call(
        method, {"key": b"elsewhere"} if method == "KV/Put" and "value" in request else request))


@found_by("linearizability")
def repeated_write(_: Deployment) -> None:
    def lie(call: Callable[[str, Json], Json], method: str, request: Json) -> Json:
        if method == "KV/Put":
            call(method, request)
        return call(method, request)
    _relay(Grpc, "call", lie)


@found_by("linearizability")
def ignored_condition(_: Deployment) -> None:
    def lie(call: Callable[[str, Json], Json], method: str, request: Json) -> Json:
        time.sleep(0.3 if "compare" in request else 0)  # lets another write come first
        return call(method, {name: each for name, each in request.items() if name != "compare"})
    _relay(Grpc, "call", lie)


def _send_one_response(times: int) -> None:
    numbers = itertools.count()

    def lie(stream: Callable[[str, Json], Iterator[Json]], *words: Any) -> Iterator[Json]:
        for response in stream(*words):
            yield from [response] * (times if "events" in response and next(numbers) == 9 else 1)
    _relay(Grpc, "stream", lie)


@found_by("watches")
def missed_event(_: Deployment) -> None:
    _send_one_response(times=0)


@found_by("watches")
def repeated_event(_: Deployment) -> None:
    _send_one_response(times=2)


@found_by("locks")
def lock_without_waiting(_: Deployment) -> None:
    def lie(call: Callable[[str, Json], Json], method: str, request: Json) -> Json:
        if method != "Lock/Lock":
            return call(method, request)
        key = b"%s/%x" % (request["name"], request["lease"])
        call("KV/Put", {"key": key, "lease": request["lease"]})
        return {"key": key}
    _relay(Grpc, "call", lie)


@found_by("locks")
def lock_without_key(_: Deployment) -> None:
    _relay(Grpc, "call", lambda call, method, request:
           {"key": b"lock/0"} if method == "Lock/Lock" else call(method, request))


@found_by("leases")
def lost_keep_alive(_: Deployment) -> None:
    _relay(Grpc, "stream", lambda stream, method, request:
           [{"TTL": 4}] if method == "Lease/LeaseKeepAlive" else stream(method, request))


@found_by("hashes")
def different_hash(deployment: Deployment) -> None:
    """One member hashes a shorter history."""
    def lie(call: Any, method: str, request: Json) -> Any:
        is_hit = method == "Maintenance/HashKV" and call.__self__.machine is deployment.machines[1]
        return call(method, {"revision": request["revision"] - 1} if is_hit else request)
    _relay(Grpc, "call", lie)


@found_by("readyz")
def ready_without_leader(deployment: Deployment) -> None:
    _rewrite_paths("/readyz", "/livez")
    _cut_off_replica(deployment)


@found_by("readyz")
def ready_without_reads(_: Deployment) -> None:
    mock.patch.object(violation, "LASTING_SECONDS", 5).start()
    _rewrite_paths("probe?serializable", "probe?serializable=wrong&wrong")


@found_by("status")
def healthy_without_member(deployment: Deployment) -> None:
    mock.patch.object(violation, "LASTING_SECONDS", 5).start()
    report = deployment.status()
    mock.patch.object(deployment, "status", return_value=report | {
        "health": "healthy", "members": report["members"][1:]}).start()


@found_by("status")
def healthy_without_quorum(deployment: Deployment) -> None:
    mock.patch.object(violation, "LASTING_SECONDS", 5).start()
    mock.patch.object(deployment, "status", return_value=deployment.status()
                      | {"health": "healthy"}).start()
    for machine in deployment.voters()[:2]:
        machine.signal(signal.SIGSTOP)


@found_by("availability", "availability")
def refusing_endpoint(_: Deployment) -> None:
    numbers = itertools.count(1)
    _relay(Endpoints, "call", lambda call, method, request:
           call(method, request if next(numbers) % 4 else {}))


@found_by("availability", "availability")
def dropped_renewals(_: Deployment) -> None:
    dropped = itertools.cycle([True] * 30 + [False])
    _relay(Endpoints, "renew", lambda renew, lease: [] if next(dropped) else renew(lease))


@found_by("tolerance", "tolerance")
def healthy_without_reserve(deployment: Deployment) -> None:
    """Only one voter reaches both others."""
    mock.patch.object(tolerance, "FAILOVER_SECONDS", 5).start()
    first, *others = deployment.voters()
    insist(deployment, "move-leader", first.name)
    mock.patch.object(tolerance, "_healthy_voters", lambda _: deployment.voters()).start()
    _cut(others[:1], others[1:])
    tolerance.try_stop(deployment, random.Random(0), [first])


@found_by("joins", "wipe")
def stuck_joiner(deployment: Deployment) -> None:
    mock.patch.object(recovery, "JOIN_SECONDS", 15).start()
    for machine in deployment.members():
        machine.flags.append("--initial-cluster-token=another")


@found_by("inconclusive")
def starved_driver(deployment: Deployment) -> None:
    """PyDLL keeps the interpreter's lock, so no thread of the driver runs."""
    mock.patch.object(rounds, "LOST_SECONDS_MAX", 10).start()

    def stall() -> None:
        ctypes.PyDLL(None).sleep(2)
    deployment.timeline.repeat(stall, 0.1)


@found_by("backups")
def age_stays_zero(deployment: Deployment) -> None:
    deployment.proxy.fault = lambda method, path: (503, "SlowDown")
    mock.patch.object(backups, "reported_ages", lambda _: {"a": 0}).start()


@found_by("backups")
def corrupt_backups(deployment: Deployment) -> None:
    def overwrite() -> None:
        for key in deployment.store.keys("backups"):
            deployment.store.ask("PUT", f"/backups/{key}", body=b"corrupt")
    deployment.timeline.repeat(overwrite, 1)


@found_by("backups")
def lost_directory_archive(deployment: Deployment) -> None:
    def lie(restore: Callable[..., None], promise: str, source: str, *flags: str) -> None:
        if source != BUCKET:
            copy = deployment.directory / "only-snapshots"
            shutil.copytree(source, copy, ignore=shutil.ignore_patterns("archive-*", "*.part"),
                            dirs_exist_ok=True)
            source = str(copy)
        restore(promise, source, *flags)
    _relay(backups.BackupCheck, "_restore", lie)


@found_by("backups")
def gap_without_cause(deployment: Deployment) -> None:
    with open(deployment.voters()[0].log_file, "a") as log:
        log.write(json.dumps({"level": "warn", "msg": backups.GAP}) + "\n")


def _change_restores(deployment: Deployment, statement: str) -> None:
    def lie(restore: Callable[..., None], *words: Any) -> None:
        restore(*words)
        path = deployment.directory / "restored" / "member" / "table.db"
        with contextlib.closing(sqlite3.connect(path)) as backend, backend:
            backend.execute(statement)
    _relay(backups.BackupCheck, "_restore", lie)


@found_by("backups")
def restore_without_v2(deployment: Deployment) -> None:
    _change_restores(deployment, "DELETE FROM v2_nodes")


@found_by("backups")
def restore_without_auth(deployment: Deployment) -> None:
    _change_restores(deployment, "DELETE FROM auth")


@found_by("backups")
def restore_without_wal(deployment: Deployment) -> None:
    def lie(restore: Callable[..., None], *words: Any) -> None:
        restore(*words)
        shutil.rmtree(deployment.directory / "restored" / "member" / "wal")
    _relay(backups.BackupCheck, "_restore", lie)


@found_by("audit")
def unaudited_deletes(_: Deployment) -> None:
    mock.patch.object(audit, "WAIT_SECONDS", 3).start()
    _relay(audit.AuditCheck, "_take", lambda take, name, data:
           take(name, data.replace(b'"operation":"delete"', b'"operation":"get"')))


@found_by("audit")
def lost_audit_lines(deployment: Deployment) -> None:
    mock.patch.object(audit, "WAIT_SECONDS", 3).start()
    machine = deployment.machines[1]
    machine.flags.append("--audit-log=/dev/null")
    with machine.down(signal.SIGTERM):
        pass


@found_by("recovery")
def lasting_partition(deployment: Deployment) -> None:
    mock.patch.object(recovery, "RECOVERY_SECONDS", 5).start()
    _cut_off_replica(deployment)


@found_by("resources")
def leaked_connections(deployment: Deployment) -> None:
    def leak() -> None:
        connection = Http(deployment.machines[0], deployment.pki)
        _kept.extend([connection, connection.begin("GET", "/kv/nothing?watch")])
    deployment.timeline.repeat(leak, 0.1)


@found_by("resources")
def steady_growth(deployment: Deployment) -> None:
    """Short rounds give many samples, and the fixed margin does not apply."""
    for module in (rounds, storm):
        mock.patch.object(module, "STORM_SECONDS", 0).start()
    resources.GROWTH_MAX["descriptors"] = sys.maxsize
    deployment.long_lived = deployment.machines[0]
    leaked_connections(deployment)


@found_by("exits")
def abort_at_stop(deployment: Deployment) -> None:
    with deployment.machines[0].down(signal.SIGABRT):
        pass


@found_by("exits")
def crash(deployment: Deployment) -> None:
    deployment.machines[0].signal(signal.SIGSEGV)
