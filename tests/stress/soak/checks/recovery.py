"""After the last fault, all is healthy again without a person, and the members have equal data."""

import contextlib
import re
import time
from collections.abc import Collection

from stress.soak.checks.history import Version
from stress.soak.checks.status import write_problem
from stress.soak.clients.connections import Failed, Grpc, Http
from stress.soak.deployment import Deployment
from stress.soak.machine import Machine
from stress.soak.violation import Violation, await_no_problem

RECOVERY_SECONDS = 180  # a member that has lost its disk and its address waits 60 s by design
STEP_SECONDS = 240  # a step of an operation may have to wait for the end of the other faults
JOIN_SECONDS = 40
BUCKET_AGE_MAX = 15
HASH_SECONDS = 300  # for the heavy profile's store on a busy machine
JOINS = "joins under load"


def ready_problem(deployment: Deployment, machine: Machine) -> str | None:
    try:
        with contextlib.closing(Http(machine, deployment.pki)) as connection:
            connection.request("GET", "/health" if machine.etcd_command else "/readyz")
    except Failed as failure:
        return str(failure)
    return None


def await_ready(deployment: Deployment, machine: Machine) -> None:
    await_no_problem("recovery", deployment.timeline, lambda: ready_problem(deployment, machine),
                     STEP_SECONDS)


def await_join(deployment: Deployment, machine: Machine) -> None:
    """A machine catches up and serves in bounded time, beside a burst of reads."""
    begun = time.monotonic()
    with deployment.read_burst():
        while deployment.is_stormy and ready_problem(deployment, machine):
            time.sleep(1)
        await_no_problem("joins", deployment.timeline, lambda: ready_problem(deployment, machine),
                         JOIN_SECONDS)
    deployment.timeline.note(f"{machine.name} has joined after {time.monotonic() - begun:.0f} s")
    deployment.timeline.count(JOINS)


def _problem(deployment: Deployment, passing: Collection[str]) -> str | None:
    status = deployment.status(passing)
    if status["health"] != "healthy" or status["alarms"]:
        return f"status says {status['health']}: {[each['problem'] for each in status['findings']]}"
    listed = sorted((member["name"], member["learner"]) for member in status["members"])
    if listed != [(machine.name, machine.is_replica) for machine in deployment.members()]:
        return f"the members, and whether they are learners, are {listed}"
    for member in status["members"]:
        age = ((member.get("backup") or {}).get("bucket") or {}).get("age_seconds")
        if not deployment.is_heavy and (age is None or age > BUCKET_AGE_MAX):
            return f"{member['name']} reports the age {age} for the bucket"
    for machine in deployment.members():
        if problem := ready_problem(deployment, machine) or write_problem(deployment, machine):
            return problem
    return None


def await_recovery(deployment: Deployment, passing: Collection[str] = ()) -> None:
    noted = set()

    def problem() -> str | None:
        found = _problem(deployment, passing)
        if found and (kind := re.sub(r"\d+", "", found)) not in noted:
            noted.add(kind)
            deployment.timeline.note(f"not healthy yet: {found:.300}")
        return found
    await_no_problem("recovery", deployment.timeline, problem, RECOVERY_SECONDS, pause=1.5)
    for machine in deployment.members():
        machine.is_established = True


def hash_of(deployment: Deployment, machine: Machine, revision: int) -> tuple[int | None, int]:
    """With the revision of the last compaction, on which it depends."""
    with contextlib.closing(Grpc(machine, deployment.pki, "root")) as connection:
        connection.seconds = HASH_SECONDS
        response = connection.call("Maintenance/HashKV", {"revision": revision})
    return response.get("compact_revision"), response["hash"]


def _compare_members(deployment: Deployment, with_hashes: bool) -> str | None:
    """Returns why the members cannot be compared right now."""
    history = deployment.history
    revision, hashes = history.head, {}
    for machine in deployment.endpoints():
        with contextlib.closing(Grpc(machine, deployment.pki, "root")) as connection:
            try:
                pairs = connection.call("KV/Range", {**history.keys,
                                                     "revision": revision}).get("kvs", [])
                if with_hashes:
                    hashes[machine.name] = hash_of(deployment, machine, revision)
            except Failed as failure:
                return str(failure)
        state = {pair["key"].decode(): Version.of(pair) for pair in pairs}
        if difference := history.difference(state, revision):
            raise Violation("hashes", f"on {machine.name}, {difference}")
    if len({compacted for compacted, _ in hashes.values()}) > 1:
        return f"the members have different compactions: {hashes}"
    if len(set(hashes.values())) > 1:
        raise Violation("hashes", f"the hashes at revision {revision} differ: {hashes}")
    deployment.timeline.count("comparisons of all members")
    return None


def check_same_data(deployment: Deployment, with_hashes: bool = True) -> None:
    await_no_problem("hashes", deployment.timeline,
                     lambda: _compare_members(deployment, with_hashes), RECOVERY_SECONDS)
