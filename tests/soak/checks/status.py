"""Whenever `status` says healthy, a write works on each member. A fault may begin between the two,
and a busy machine may let one write time out. So after a failed write the faults freeze, and only a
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


def _contradiction(deployment: Deployment, suspects: list[Machine]) -> dict[Machine, str]:
    """The suspects that take no write, although a healthy report shows that they serve."""
    status = deployment.status()
    if status["health"] != "healthy":
        return {}
    deployment.timeline.count("healthy reports of status")
    shown = {member["name"]: member for member in status["members"] if "error" not in member}
    return {machine: problem for machine in suspects
            if machine.name in shown and (machine.is_replica or not shown[machine.name]["learner"])
            and (problem := write_problem(deployment, machine))}


def check_status(deployment: Deployment) -> None:
    if not (problems := _contradiction(deployment, deployment.members())):
        return
    with deployment.timeline.freeze:
        deadline = time.monotonic() + LASTING_SECONDS
        while problems := _contradiction(deployment, list(problems)):
            if time.monotonic() > deadline:
                raise Violation("status", f"status says healthy for {LASTING_SECONDS} s, but "
                                f"writes fail: {list(problems.values())}")
            time.sleep(0.5)
