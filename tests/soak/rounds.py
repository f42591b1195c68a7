"""The course of a run. Clients and the checks of the reports work all the time. Each round has a
storm of faults with one operation, and then a calm in which the cluster must recover."""

import functools
import random
import time
from collections.abc import Sequence

from soak.checks.audit import AuditCheck
from soak.checks.backups import BackupCheck
from soak.checks.history import History
from soak.checks.leases import LeaseCheck
from soak.checks.readiness import ReadinessProbe
from soak.checks.recovery import await_recovery, check_same_data
from soak.checks.registers import RegisterCheck
from soak.checks.resources import ResourceCheck
from soak.checks.status import check_status
from soak.checks.v2 import V2Check
from soak.clients.client import Checks, Client
from soak.clients.connections import Connection, Gateway, Grpc, Http
from soak.clients.leases import LeaseClient
from soak.clients.locks import ElectionClient, LockClient
from soak.clients.registers import PlainRegisterClient, RegisterClient
from soak.clients.v2 import V2Client
from soak.clients.watchers import PlainWatcher, Watcher
from soak.deployment import PASSWORDS, Deployment
from soak.faults import FAULTS
from soak.operations import OPERATIONS, Operation, full_rollback, insist, upgrade
from soak.storm import STORM_SECONDS, Storms, shuffled_forever
from soak.violation import await_no_problem

CLIENTS: list[tuple[type[Client], type[Connection]]] = [
    (Watcher, Grpc), (Watcher, Gateway), (PlainWatcher, Http),
    (RegisterClient, Grpc), (RegisterClient, Grpc), (RegisterClient, Gateway),
    (PlainRegisterClient, Http), (V2Client, Http), (V2Client, Http),
    (LeaseClient, Grpc), (LeaseClient, Grpc), (LeaseClient, Gateway),
    (LockClient, Grpc), (LockClient, Gateway), (ElectionClient, Grpc), (ElectionClient, Gateway),
    (ReadinessProbe, Http), (ReadinessProbe, Http),
]
CATCH_UP_SECONDS = 90
LONG_RUN_SECONDS = 600  # in the second half of such a run, one voter is never restarted


class Rounds:
    def __init__(self, deployment: Deployment, seed: int, kinds: Sequence[str]) -> None:
        self.deployment, self._timeline = deployment, deployment.timeline
        self._rng = random.Random(f"{seed} operations")
        history = History()
        self._checks = Checks(history, RegisterCheck(history, self._timeline),
                              V2Check(self._timeline), LeaseCheck(history, self._timeline),
                              AuditCheck(deployment))
        self._clients = [client(connection, deployment, self._checks, f"{seed} {number}")
                         for number, (client, connection) in enumerate(CLIENTS)]
        self._backups = BackupCheck(deployment, history, self._checks.v2, seed)
        self.resources = ResourceCheck(deployment)
        self._storms = Storms(deployment, [kind for kind in kinds if kind in FAULTS], seed)
        self._operations = shuffled_forever([kind for kind in kinds if kind in OPERATIONS],
                                            self._rng)
        self._first_operations: list[Operation] = []
        if deployment.old_server:
            self._first_operations = [upgrade, full_rollback] if "rollback" in kinds else [upgrade]

    def start(self, rate: float) -> None:
        deployment, repeat = self.deployment, self._timeline.repeat
        repeat(deployment.supervise, 0.1)
        deployment.put_in_service(*deployment.machines[:3])
        for words in (("role", "add", "app"),
                      ("role", "grant-permission", "app", "readwrite", "", "--prefix"),
                      ("user", "add", f"app:{PASSWORDS['app']}"),
                      ("user", "grant-role", "app", "app")):
            insist(deployment, *words, done_if="already exists")
        deployment.machines[3].is_replica = True
        deployment.put_in_service(deployment.machines[3])
        await_recovery(deployment)
        for client in self._clients:
            repeat(functools.partial(client.step, rate), 0)
        repeat(self._checks.registers.verify, 0.5)
        repeat(self._checks.leases.verify, 0.5)
        repeat(functools.partial(check_status, deployment), 3)
        repeat(self._backups.verify_at_random_moment, 0)
        self._calm()

    def run(self, seconds: float) -> None:
        """A round that has begun is finished. Even the shortest run has the first operations."""
        begun, number = time.monotonic(), 0
        for operation in self._first_operations:
            number += 1
            self._round(number, operation)
        while (elapsed := time.monotonic() - begun) < seconds - STORM_SECONDS or not number:
            number += 1
            if seconds >= LONG_RUN_SECONDS and elapsed > seconds / 2:
                self.deployment.long_lived = (self.deployment.long_lived
                                              or self.deployment.voters()[0])
            self._round(number, OPERATIONS.get(next(self._operations, "")))
        self._backups.verify()
        self.resources.verify_level()

    def _round(self, number: int, operation: Operation | None) -> None:
        name = operation.__name__ if operation else "none"
        self._timeline.note(f"round {number}, with the operation {name}")
        self._timeline.count(f"operation {name}")
        rng = random.Random(self._rng.random())
        storm = self._timeline.start(self._storms.run_one)
        time.sleep(rng.uniform(0, STORM_SECONDS / 2))
        steps = operation(self.deployment, rng) if operation else iter(())
        next(steps, None)
        storm.join()
        ended = time.monotonic()
        await_recovery(self.deployment)
        recovery = time.monotonic() - ended
        self._timeline.note("the cluster is healthy")
        next(steps, None)
        self._calm()
        print(f"round {number}: {name}; healthy {recovery:.0f} s after the last fault; revision "
              f"{self._checks.history.head}", flush=True)

    def _calm(self) -> None:
        floor = self._checks.history.floor
        before = [client.successes for client in self._clients]

        def problem() -> str | None:
            for client, successes in zip(self._clients, before):
                is_behind = isinstance(client, Watcher) and client.revision < floor
                if is_behind or client.successes == successes:
                    return f"{client.name} makes no progress: {client.last_failure}"
            if not self._checks.registers.is_verified(floor):
                return f"the history lacks revision {floor}"
            return self._checks.leases.overdue()
        await_no_problem("recovery", problem, CATCH_UP_SECONDS)
        check_same_data(self.deployment, self._checks.history)
        self._checks.audit.verify()
        self.resources.verify()
        self.deployment.proxy.requests.clear()
