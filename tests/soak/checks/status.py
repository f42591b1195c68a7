"""Whenever `status` says healthy, a write works. A fault may begin between the two, and a busy
machine may let one write time out. So after a failed write the faults freeze, and only a
contradiction that lasts is a violation."""

import contextlib
import time

from soak.clients.connections import Failed, Grpc
from soak.deployment import Deployment
from soak.machine import Machine
from soak.violation import Violation

LASTING_SECONDS = 20


def write_problem(deployment: Deployment, machine: Machine) -> str | None:
    with contextlib.closing(Grpc(machine, deployment.pki)) as connection:
        try:
            connection.call("KV/Put", {"key": b"probe"})
        except Failed as failure:
            return str(failure)
    return None


def _contradiction(deployment: Deployment) -> str | None:
    if deployment.status()["health"] != "healthy":
        return None
    deployment.timeline.count("healthy reports of status")
    problems = []
    for machine in deployment.members():
        if (problem := write_problem(deployment, machine)) is None:
            return None
        problems.append(problem)
    return "; ".join(problems)


def check_status(deployment: Deployment) -> None:
    if _contradiction(deployment) is None:
        return
    with deployment.timeline.freeze:
        deadline = time.monotonic() + LASTING_SECONDS
        while (problem := _contradiction(deployment)) is not None:
            if time.monotonic() > deadline:
                raise Violation("status", f"status says healthy for {LASTING_SECONDS} s, but no "
                                f"member takes a write: {problem}")
            time.sleep(0.5)
