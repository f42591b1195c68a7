"""Whenever `status` calls three or more voters healthy, any one of them can be stopped. Writes and
lease renewals then go on at each of the others."""

import contextlib
import random
import signal
import time

from soak.checks.recovery import await_ready
from soak.checks.status import write_problem
from soak.clients.connections import Failed, Grpc, leads
from soak.deployment import Deployment
from soak.machine import Machine
from soak.violation import Violation, await_no_problem

FAILOVER_SECONDS = 20
NOTICE_SECONDS = 15  # `status` reports a stalled disk after 10
LEASE_SECONDS = 300  # outlasts a stretched failover
STOPS = "stops of a member after a healthy status"


def healthy_voters(deployment: Deployment) -> list[Machine]:
    """Empty unless `status` promises that the cluster can lose one."""
    status = deployment.status()
    names = [member["name"] for member in status["members"] if not member["learner"]]
    if status["health"] != "healthy" or len(names) < 3:
        return []
    return [machine for machine in deployment.endpoints() if machine.name in names]


def _renewal_problem(deployment: Deployment, machine: Machine, lease: int) -> str | None:
    with contextlib.closing(Grpc(machine, deployment.pki)) as connection:
        try:
            responses = list(connection.stream("Lease/LeaseKeepAlive", {"ID": lease}))
        except Failed as failure:
            return f"a lease renewal fails on {failure}"
    return None if responses and responses[0].get("TTL") else f"{connection} has lost a lease"


def _outage(deployment: Deployment, victim: Machine, how: signal.Signals) -> Violation | None:
    """Stops the victim if `status` allows that, and starts it again."""
    timeline, voters = deployment.timeline, healthy_voters(deployment)
    if victim not in voters:
        return None
    with contextlib.closing(Grpc(victim, deployment.pki)) as connection:
        try:
            lease = connection.call("Lease/LeaseGrant", {"TTL": LEASE_SECONDS})["ID"]
        except Failed:  # the check `status` judges that
            return None
    voters.remove(victim)

    def problem() -> str | None:
        while voters:
            if found := (write_problem(deployment, voters[-1])
                         or _renewal_problem(deployment, voters[-1], lease)):
                return f"{found}, although status was healthy before {victim.name} stopped"
            voters.pop()
        return None
    timeline.note(f"status says healthy, so {victim.name} gets {how.name}")
    with victim.down(how):
        try:
            await_no_problem("tolerance", timeline, problem, FAILOVER_SECONDS)
        except Violation as outage:
            timeline.note(str(outage))
            return outage
    timeline.count(STOPS)
    return None


def try_stop(deployment: Deployment, rng: random.Random, among: list[Machine]) -> None:
    """Stops one of these machines, often the leader. No operation may run meanwhile.

    A fault may have begun just before the report. So the faults freeze, and the check fails only if
    the outage repeats after `status` has had time to notice."""
    how, wants_leader = rng.choice([signal.SIGKILL, signal.SIGTERM]), rng.random() < 0.6
    order = random.Random(rng.random())
    if "tolerance" not in deployment.kinds:
        return
    victims = [each for each in healthy_voters(deployment)
               if each in among and each is not deployment.long_lived]
    if not victims:
        return
    order.shuffle(victims)
    victim = next((each for each in victims if wants_leader and leads(deployment, each)),
                  victims[0])
    with deployment.timeline.freeze:
        if _outage(deployment, victim, how):
            restarted = time.monotonic()
            while deployment.timeline.pace.run_since(restarted) < NOTICE_SECONDS:
                time.sleep(0.5)
            if outage := _outage(deployment, victim, how):
                raise outage
    await_ready(deployment, victim)
