"""What all clients share: they use a random member, and pick again after a failure."""

import random
import time
from dataclasses import dataclass

from stress.soak.checks.audit import AuditCheck
from stress.soak.checks.history import History
from stress.soak.checks.leases import LeaseCheck
from stress.soak.checks.registers import RegisterCheck
from stress.soak.checks.v2 import V2Check
from stress.soak.clients.connections import Connection, Failed
from stress.soak.deployment import Deployment

BACKOFF_SECONDS_MAX = 1.5  # TLS handshakes are the largest part of the load


@dataclass(frozen=True)
class Checks:
    history: History
    registers: RegisterCheck
    v2: V2Check
    leases: LeaseCheck
    audit: AuditCheck


class Client:
    user = "app"
    pause_seconds = 0.2  # on average, between two steps
    leaving_chance = 0.03

    def __init__(self, kind: type[Connection], deployment: Deployment, checks: Checks,
                 seed: str) -> None:
        self.rng, self.checks = random.Random(seed), checks
        self.count = deployment.timeline.count
        self.name = f"{type(self).__name__} over {kind.__name__}"
        self.successes = 0
        self.last_failure = ""
        self.is_stopped = False
        self._backoff_seconds = 0.0
        self._kind, self._deployment = kind, deployment
        self._connection: Connection | None = None

    def work(self, connection: Connection) -> None:
        raise NotImplementedError

    def step(self, rate: float) -> None:
        if self.is_stopped:
            return time.sleep(1)
        before = self.successes
        try:
            if self._connection is None:
                machine = self.rng.choice(self._deployment.members())
                self._connection = self._kind(machine, self._deployment.pki, self.user)
            self.work(self._connection)
            self.successes += 1
            self._backoff_seconds = 0
            if self.rng.random() < self.leaving_chance:
                self._leave()
        except Failed as failure:
            if self.successes > before:  # a watch ends in this way
                self._backoff_seconds = 0
            self.last_failure = str(failure)
            self.count("requests without a result")
            self._leave()
            time.sleep(self._backoff_seconds)
            self._backoff_seconds = min(2 * self._backoff_seconds + 0.1, BACKOFF_SECONDS_MAX)
        time.sleep(self.rng.uniform(0, 2 * self.pause_seconds / rate))

    def _leave(self) -> None:
        if self._connection is not None:
            self._connection.close()
            self._connection = None
