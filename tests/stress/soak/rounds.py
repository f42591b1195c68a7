"""The course of a run. Clients and the checks of the reports work all the time. Each round has a
storm of faults with one operation, and then a calm in which the cluster must recover."""

import contextlib
import functools
import random
import time

from stress.soak.checks.audit import AuditCheck
from stress.soak.checks.availability import (DISTURBED, NEW_TERM, RENEWALS, REQUESTS, STARVED,
                                             AvailabilityCheck)
from stress.soak.checks.backups import RESTORES, BackupCheck
from stress.soak.checks.leases import LeaseCheck
from stress.soak.checks.readiness import ReadinessProbe
from stress.soak.checks.recovery import JOINS, await_recovery, check_same_data
from stress.soak.checks.registers import RegisterCheck
from stress.soak.checks.resources import ResourceCheck
from stress.soak.checks.status import check_status
from stress.soak.checks.tolerance import STOPS, try_stop
from stress.soak.checks.v2 import V2Check
from stress.soak.clients.balanced import BurstReader, LeaseHolder, Requester
from stress.soak.clients.client import Checks, Client
from stress.soak.clients.connections import Connection, Gateway, Grpc, Http
from stress.soak.clients.leases import LeaseClient
from stress.soak.clients.locks import ElectionClient, LockClient
from stress.soak.clients.registers import PlainRegisterClient, RegisterClient
from stress.soak.clients.v2 import V2Client
from stress.soak.clients.watchers import PlainWatcher, Watcher
from stress.soak.deployment import PASSWORDS, Deployment
from stress.soak.operations import OPERATIONS, Operation, add_etcd, full_rollback, insist, upgrade
from stress.soak.pace import TICK_SECONDS
from stress.soak.storm import STORM_SECONDS, Storms, shuffled_forever
from stress.soak.violation import Inconclusive, await_no_problem
from stress.soak.weather import Weather, draw_weather

CLIENTS: list[tuple[type[Client], type[Connection]]] = [
    (Watcher, Grpc), (Watcher, Gateway), (PlainWatcher, Http),
    (RegisterClient, Grpc), (RegisterClient, Grpc), (RegisterClient, Gateway),
    (PlainRegisterClient, Http), (V2Client, Http), (V2Client, Http),
    (LeaseClient, Grpc), (LeaseClient, Grpc), (LeaseClient, Gateway),
    (LockClient, Grpc), (LockClient, Gateway), (ElectionClient, Grpc), (ElectionClient, Gateway),
    (ReadinessProbe, Http), (ReadinessProbe, Http),
]
CATCH_UP_SECONDS = 90
LOST_SECONDS_MAX = 180  # the time bounds of one round stretch by no more than this
HEAVY_LOST_SECONDS_MAX = 600  # there the load itself takes the CPUs
LONG_RUN_SECONDS = 600  # in the second half of such a run, one voter is never restarted


class Rounds:
    clients = CLIENTS

    def __init__(self, deployment: Deployment, seed: int) -> None:
        self.deployment, self._timeline, self._seed = deployment, deployment.timeline, seed
        self._round_begun = time.monotonic()
        self._rng = random.Random(f"{seed} operations")
        history, kinds = deployment.history, deployment.kinds
        self._checks = Checks(history, RegisterCheck(history, self._timeline),
                              V2Check(self._timeline), LeaseCheck(history, self._timeline),
                              AuditCheck(deployment))
        self._clients = [client(connection, deployment, self._checks, f"{seed} {number}")
                         for number, (client, connection) in enumerate(self.clients)]
        self._backups = BackupCheck(deployment, self._checks.v2, seed)
        self._availability = AvailabilityCheck(self._timeline)
        self.resources = ResourceCheck(deployment)
        self._storms = Storms(deployment, seed)
        self._operations = shuffled_forever([kind for kind in kinds if kind in OPERATIONS],
                                            self._rng)
        self._first_operations: list[Operation] = []
        if deployment.old_server:
            self._first_operations = [upgrade, full_rollback] if "rollback" in kinds else [upgrade]

    def start(self, rate: float) -> None:
        deployment, repeat = self.deployment, self._timeline.repeat
        repeat(self._keep_pace, TICK_SECONDS)
        repeat(deployment.supervise, 0.1)
        deployment.put_in_service(*deployment.machines[:3])
        for words in (("role", "add", "app"),
                      ("role", "grant-permission", "app", "readwrite", "", "--prefix"),
                      ("user", "add", f"app:{PASSWORDS['app']}"),
                      ("user", "grant-role", "app", "app")):
            insist(deployment, *words, done_if="already exists")
        if not deployment.is_heavy:
            deployment.machines[3].is_replica = True
            deployment.put_in_service(deployment.machines[3])
        await_recovery(deployment)
        for client in self._clients:
            repeat(functools.partial(client.step, rate), 0)
        repeat(BurstReader(deployment, self._checks).step, 0)
        if "availability" in deployment.kinds:
            repeat(Requester(deployment, self._availability).step, 0.15 / rate)
            repeat(LeaseHolder(deployment, self._availability).step, 0.5)
        repeat(self._checks.registers.verify, 0.5)
        repeat(self._checks.leases.verify, 0.5)
        repeat(functools.partial(check_status, deployment), 3)
        repeat(self._backups.verify_at_random_moment, 0)
        self._calm()

    def run(self, seconds: float) -> None:
        """A round that has begun is finished. Even the shortest run has the first operations."""
        begun, number = time.monotonic(), 0
        for first in self._first_operations:
            number += 1
            self._round(number, first, Weather())
        while (elapsed := time.monotonic() - begun) < seconds - STORM_SECONDS or not number:
            number += 1
            if seconds >= LONG_RUN_SECONDS and elapsed > seconds / 2:
                self.deployment.long_lived = (self.deployment.long_lived
                                              or self.deployment.voters()[0])
            operation = OPERATIONS.get(next(self._operations, ""))
            self._round(number, operation, draw_weather(
                random.Random(f"{self._seed} weather {number}"), self.deployment.kinds,
                must_be_mild=operation is add_etcd))
        self._backups.verify()
        self.resources.verify_level()
        self._availability.verify_coverage()

    def _round(self, number: int, operation: Operation | None, weather: Weather) -> None:
        deployment, name = self.deployment, operation.__name__ if operation else "none"
        self._timeline.note(f"round {number}, with the operation {name}; {weather}")
        self._timeline.count(f"operation {name}")
        self._round_begun, rng = time.monotonic(), random.Random(self._rng.random())
        stops = random.Random(f"{self._seed} stops {number}")
        if deployment.switch:
            deployment.switch.delay(weather.delays)
        with contextlib.nullcontext() if weather.is_mild else self._timeline.disturbance():
            storm = self._storms.start(weather.is_mild, weather.loads)
            time.sleep(rng.uniform(0, STORM_SECONDS / 2))
            steps = operation(deployment, rng) if operation else iter(())
            next(steps, None)
            while storm.is_alive():
                storm.join(stops.uniform(0, STORM_SECONDS))
                if storm.is_alive() and weather.has_stops:
                    try_stop(deployment, stops, deployment.voters())
            ended = time.monotonic()
            await_recovery(deployment)
            recovery = time.monotonic() - ended
        self._timeline.note("the cluster is healthy")
        next(steps, None)
        if weather.has_stops:
            try_stop(deployment, stops, deployment.voters())
        self._calm()
        print(f"round {number}: {name}; {weather}; healthy {recovery:.0f} s after the last fault; "
              f"revision {self._checks.history.head}", flush=True)

    def _keep_pace(self) -> None:
        self._timeline.pace.tick(self.deployment.processes())
        most = HEAVY_LOST_SECONDS_MAX if self.deployment.is_heavy else LOST_SECONDS_MAX
        if self._timeline.pace.lost_since(self._round_begun) > most:
            raise Inconclusive(f"one round has waited {most} s for a CPU")

    def summary(self) -> str:
        """How much the checks of availability have seen."""
        counts, check = self._timeline.counts, self._availability
        judged = [f"{check.judged[kind]} {kind}" for kind in (REQUESTS, RENEWALS)]
        judged += [f"{counts[kind]} {kind}" for kind in (STOPS, JOINS, RESTORES)]
        excused = [f"{check.excused[why]} {why}" for why in (DISTURBED, NEW_TERM, STARVED)]
        return (f"judged: {', '.join(judged)}\n"
                f"requests and renewals not judged: {', '.join(excused)}\n"
                f"time lost to other programs: {self._timeline.pace.lost_since(0):.0f} s")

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
        await_no_problem("recovery", self._timeline, problem, CATCH_UP_SECONDS)
        self._compare_copies()
        self._checks.audit.verify()
        self.resources.verify()
        self.deployment.proxy.requests.clear()

    def _compare_copies(self) -> None:
        check_same_data(self.deployment)
        self._backups.verify_gaps()
        self._backups.verify_archive()
