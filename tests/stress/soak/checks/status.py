"""Whenever `status` says healthy, it shows each member, and a write works on each."""

import contextlib

from stress.soak.clients.connections import Failed, Grpc
from stress.soak.deployment import Deployment, Json
from stress.soak.machine import Machine
from stress.soak.violation import refuse_lasting


def write_problem(deployment: Deployment, machine: Machine) -> str | None:
    with contextlib.closing(Grpc(machine, deployment.pki)) as connection:
        try:
            connection.call("KV/Put", {"key": b"probe"})
        except Failed as failure:
            return f"a write fails on {failure}"
    return None


def _problem(deployment: Deployment, machine: Machine, shown: Json | None) -> str | None:
    """A machine that joins or leaves must take a write only if the report shows that it serves."""
    if shown is None:
        return f"it omits {machine.name}" if machine.is_established else None
    serves = "error" not in shown and (machine.is_replica or not shown["learner"])
    return write_problem(deployment, machine) if serves or machine.is_established else None


def check_status(deployment: Deployment) -> None:
    suspects = deployment.members()

    def contradiction() -> str | None:
        status = deployment.status()
        if status["health"] != "healthy":
            return None
        deployment.timeline.count("healthy reports of status")
        shown = {member["name"]: member for member in status["members"]}
        problems = {machine: problem for machine in suspects
                    if (problem := _problem(deployment, machine, shown.get(machine.name)))}
        suspects[:] = problems
        return f"status says healthy, but {'; '.join(problems.values())}" if problems else None
    if contradiction():
        refuse_lasting("status", deployment.timeline, contradiction)
