"""After the last fault, all is healthy again without a person, and the members have equal data."""

import contextlib
import re

from soak.checks.history import History, Version
from soak.checks.status import write_problem
from soak.clients.connections import Failed, Grpc, Http
from soak.deployment import Deployment
from soak.violation import Violation, await_no_problem

RECOVERY_SECONDS = 180  # a member that has lost its disk and its address waits 60 s by design
BUCKET_AGE_MAX = 15


def _problem(deployment: Deployment) -> str | None:
    status = deployment.status()
    if status["health"] != "healthy" or status["alarms"]:
        return f"status says {status['health']}: {[each['problem'] for each in status['findings']]}"
    listed = sorted((member["name"], member["learner"]) for member in status["members"])
    if listed != [(machine.name, machine.is_replica) for machine in deployment.members()]:
        return f"the members, and whether they are learners, are {listed}"
    for member in status["members"]:
        age = ((member.get("backup") or {}).get("bucket") or {}).get("age_seconds")
        if age is None or age > BUCKET_AGE_MAX:
            return f"{member['name']} reports the age {age} for the bucket"
    for machine in deployment.members():
        try:
            with contextlib.closing(Http(machine, deployment.pki)) as connection:
                connection.request("GET", "/readyz")
        except Failed as failure:
            return str(failure)
        if problem := write_problem(deployment, machine):
            return problem
    return None


def await_recovery(deployment: Deployment) -> None:
    noted = set()

    def problem() -> str | None:
        found = _problem(deployment)
        if found and (kind := re.sub(r"\d+", "", found)) not in noted:
            noted.add(kind)
            deployment.timeline.note(f"not healthy yet: {found:.300}")
        return found
    await_no_problem("recovery", problem, RECOVERY_SECONDS, pause=1.5)
    for machine in deployment.members():
        machine.is_established = True


def _compare_members(deployment: Deployment, history: History) -> str | None:
    """Returns why the members cannot be compared right now."""
    revision, hashes = history.head, {}
    for machine in deployment.members():
        with contextlib.closing(Grpc(machine, deployment.pki, "root")) as connection:
            try:
                pairs = connection.call("KV/Range", {"key": b"\0", "range_end": b"\0",
                                                     "revision": revision}).get("kvs", [])
                response = connection.call("Maintenance/HashKV", {"revision": revision})
            except Failed as failure:
                return str(failure)
        state = {pair["key"].decode(): Version.of(pair) for pair in pairs}
        if difference := history.difference(state, revision):
            raise Violation("hashes", f"on {machine.name}, {difference}")
        hashes[machine.name] = response.get("compact_revision"), response["hash"]
    if len({compacted for compacted, _ in hashes.values()}) > 1:
        return f"the members have different compactions: {hashes}"
    if len(set(hashes.values())) > 1:
        raise Violation("hashes", f"the hashes at revision {revision} differ: {hashes}")
    deployment.timeline.count("comparisons of all members")
    return None


def check_same_data(deployment: Deployment, history: History) -> None:
    await_no_problem("hashes", lambda: _compare_members(deployment, history), RECOVERY_SECONDS)
