"""No request fails because a client's endpoints include a learner, or a machine that cannot serve.
"""

import sys
import tempfile

from support.clients.grpc_calls import Client, failure_of, learn_messages
from support.cluster import QUICK, kept_in_sight, start_all
from support.cluster_member import ClusterMember, make_members
from support.ctl import ctl_output, endpoints, run_ctl
from support.program import arguments
from support.waiting import WAIT_SECONDS, expect, wait_for

REFUSAL = "etcdserver: rpc not supported for learner"


def check_codes(learner):
    """etcd's client retries a refused call only on the code that its own version expects."""
    client = Client(learner)
    for version, code in (("3.5", "UNAVAILABLE"), ("3.6", "FAILED_PRECONDITION"),
                          ("3.7", "FAILED_PRECONDITION"), (None, "UNAVAILABLE")):
        metadata = [("client-api-version", version)] if version else []
        found = failure_of(lambda: client.call("KV/Put", {"key": b"k"}, metadata=metadata))
        expect(f"a put of {version}", found, (code, REFUSAL))
        watch = client.stream("Watch/Watch", metadata=metadata)
        expect(f"a watch of {version}", failure_of(lambda: list(watch)), ("UNAVAILABLE", REFUSAL))
    client.close()


def check_command_line(voter, learner):
    def run(*words):
        ctl_output(endpoints(learner, learner, voter), "--dial-timeout=30s",
                   "--command-timeout=30s", *words, timeout=WAIT_SECONDS)

    for _ in range(3):
        run("put", "k", "v")
    run("lock", "name", "true")
    run("user", "add", "root:secret")
    run("auth", "enable")
    run("--user=root:secret", "put", "k", "v")


def check_looks_down(voter, machine, line):
    """gRPC clients avoid the machine, and a person learns why. It logs `line` in that state."""
    machine.await_line(line)
    alone, balanced = Client(machine), Client(machine, voter)
    found = failure_of(lambda: alone.call("KV/Put", {"key": b"k"}, timeout=0.5))
    expect(f"a put at {machine.name}", found and found[0], "DEADLINE_EXCEEDED")
    for _ in range(20):
        balanced.call("KV/Put", {"key": b"k"})
    for client in (alone, balanced):
        client.close()

    def is_explained():
        return "not a member yet" in run_ctl(endpoints(machine), "--command-timeout=500ms", "put",
                                             "k", "v", timeout=WAIT_SECONDS).stderr
    wait_for(f"quoratectl explains {machine.name}", is_explained)


def check_waiting_machines(args, directory, voter):
    joiner, initial, unconfirmed, lonely, absent = (
        ClusterMember(args.server, directory, name, *QUICK)
        for name in ("joiner", "initial", "unconfirmed", "lonely", "absent"))
    for machine in (joiner, initial, unconfirmed, absent):
        machine.advertises(machine.peer_url)
    nobody = f"--join={absent.url}"
    with kept_in_sight([joiner, initial, unconfirmed, lonely]):
        joiner.spawn(nobody, "--read-replica")
        check_looks_down(voter, joiner, "waiting to join the cluster")
        initial.spawn(nobody, "--bootstrap-expect=3")
        check_looks_down(voter, initial, "waiting for the other machines")
        unconfirmed.start()
        unconfirmed.kill()
        unconfirmed.spawn(nobody)
        check_looks_down(voter, unconfirmed, "rule join-unreachable")
        lonely.forms([lonely, absent])
        lonely.spawn()
        check_looks_down(voter, lonely, "serving peer traffic")
        for machine in (initial, unconfirmed, lonely):
            machine.kill()
        # A client that knows only the waiting machine gets its response once that serves.
        patient = Client(joiner)
        put = patient.begin("KV/Put", {"key": b"k"})
        with kept_in_sight([absent]):
            absent.start()
            put.result()
        patient.close()


def main():
    args = arguments("ctl")
    with tempfile.TemporaryDirectory(prefix="quorate-learner-") as directory:
        learn_messages(directory)
        [voter] = make_members(args.server, directory, ("a",), *QUICK, "--bcrypt-cost=4")
        learner = ClusterMember(args.server, directory, "b", *QUICK)
        with kept_in_sight([voter, learner]):
            start_all([voter])
            check_waiting_machines(args, directory, voter)
            voter.ask("cluster/member/add", {"peerURLs": [learner.peer_url], "isLearner": True})
            learner.forms([voter, learner], "--initial-cluster-state=existing")
            learner.start()
            check_codes(learner)
            check_command_line(voter, learner)
    print("no request failed")


if __name__ == "__main__":
    sys.exit(main())
