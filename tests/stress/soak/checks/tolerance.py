"""Whenever `status` calls three or more voters healthy, any one of them can be stopped. Writes and
lease renewals then go on at each of the others."""

import contextlib
import random
import signal
import time

from stress.soak.checks.recovery import await_ready
from stress.soak.checks.status import write_problem
from stress.soak.clients.connections import Failed, Grpc, leads
from stress.soak.deployment import Deployment
from stress.soak.machine import Machine
from stress.soak.violation import Violation, await_no_problem

FAILOVER_SECONDS = 20
NOTICE_SECONDS = 15  # `status` reports a stalled disk after 10
LEASE_SECONDS = 300  # outlasts a stretched failover
STOPS = "stops of a member after a healthy status"


def _healthy_voters(deployment: Deployment) -> list[Machine]:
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


def _stop(deployment: Deployment, victim: Machine, how: signal.Signals) -> bool:
    """Stops the victim and starts it again. Returns False if `status` does not allow that."""
    timeline, voters = deployment.timeline, _healthy_voters(deployment)
    if victim not in voters:
        return False
    with contextlib.closing(Grpc(victim, deployment.pki)) as connection:
        try:
            lease = connection.call("Lease/LeaseGrant", {"TTL": LEASE_SECONDS})["ID"]
        except Failed:  # the check `status` judges that
            return False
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
        await_no_problem("tolerance", timeline, problem, FAILOVER_SECONDS)
    timeline.count(STOPS)
    return True


def try_stop(deployment: Deployment, rng: random.Random, among: list[Machine]) -> bool:
    """Stops one of these machines, often the leader, if `status` allows that. No operation may run
    meanwhile.

    In a rough storm or during a repair, a fault may be too new for the report. Then the check fails
    only if the outage repeats, with the faults frozen, after `status` has had time to notice."""
    how, wants_leader = rng.choice([signal.SIGKILL, signal.SIGTERM]), rng.random() < 0.6
    order = random.Random(rng.random())
    if "tolerance" not in deployment.kinds:
        return False
    victims = [each for each in _healthy_voters(deployment)
               if each in among and each is not deployment.long_lived]
    if not victims:
        return False
    order.shuffle(victims)
    victim = next((each for each in victims if wants_leader and leads(deployment, each)),
                  victims[0])
    with deployment.timeline.freeze:
        is_settled = not deployment.is_stormy and all(each.is_established
                                                      for each in deployment.members())
        try:
            has_stopped = _stop(deployment, victim, how)
        except Violation as outage:
            if is_settled or outage.check != "tolerance":
                raise
            deployment.timeline.note(f"to be repeated: {outage}")
            deployment.timeline.count("outages after a healthy status")
            restarted = time.monotonic()
            while deployment.timeline.pace.run_since(restarted) < NOTICE_SECONDS:
                time.sleep(0.5)
            has_stopped = _stop(deployment, victim, how)
    await_ready(deployment, victim)
    return has_stopped
