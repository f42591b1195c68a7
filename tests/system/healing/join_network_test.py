"""Machines with networks of their own join by a DNS name while clients write, read and watch. One
loses its disk. Another claims the name of a member that it cannot reach, and must leave it alone.
Then the leader is stopped, and a member is replaced."""

import os
import subprocess
import sys
import tempfile

from joining import await_serving, await_voters, ids_at, reasons_of, wipe
from support.cases.member_case import QUICK
from support.clients.cluster_clients import Crowd, stored_keys
from support.cluster import kept_in_sight, leader_of
from support.cluster_member import await_same_hash
from support.cluster_network import Machine, ip, make_networks, run_inside
from support.ctl import CTL, ctl_output, endpoints
from support.program import arguments
from support.waiting import WAIT_SECONDS, Wrong

# The name also stands for the joining machines, and for one that does not exist.
HOSTS = "127.0.0.1 localhost\n" + "".join(f"10.9.2.{n} db.test\n" for n in (9, 3, 2, 1))


def use_hosts(directory):
    path = os.path.join(directory, "hosts")
    with open(path, "w", encoding="ascii") as file:
        file.write(HOSTS)
    subprocess.run(["mount", "--bind", path, os.path.realpath("/etc/hosts")], check=True)


def expect_refusal(machine, words, *flags):
    machine.spawn(*flags)
    if machine.process.wait(2 * WAIT_SECONDS) != 1 or words not in machine.log().splitlines()[-1]:
        raise Wrong(f'{flags} is not refused with "{words}"')


def advertise_localhost(a, machine):
    """An address tells that the cluster is remote; after a name, only the member list does."""
    local = ("--name=d", "--listen-peer-urls=http://localhost:2380")
    expect_refusal(machine, f"the cluster at {a.url} could never reach", *local, f"--join={a.host}")
    expect_refusal(machine, f"at {a.peer_url}) could never reach this machine", *local)


def claim_name(a, b, twin):
    """Only the leader can tell the twin that b runs."""
    b.stop()  # it may have been the leader
    b.start()
    ids = ids_at(a)
    for cable in ("clients-b", "clients-d", "others-b", "others-d"):
        ip("link", "set", cable, "type", "bridge_slave", "isolated", "on")
    expect_refusal(twin, "two machines claim one name")
    if not any("whether that member stays unreachable" in reason for reason in reasons_of(twin)):
        raise Wrong("the twin has reached b")
    if ids_at(a) != ids:
        raise Wrong("the twin has changed the members")


def stop_and_replace(members, new, crowd):
    a, b, c = members
    leader = leader_of(members)
    leader.stop()
    crowd.await_writes()
    leader.start()
    words = [endpoints(a, c), "member", "replace", b.name, new.name]
    with subprocess.Popen([CTL, *words], stdout=subprocess.PIPE) as interrupted:
        interrupted.stdout.readline()
        interrupted.kill()
    new.spawn()
    ctl_output(*words, timeout=3 * WAIT_SECONDS)
    await_voters(a, [a.name, c.name, new.name])
    await_serving(a, c, new)


def main():
    options = arguments("ctl", has_seed=True)
    make_networks()
    with tempfile.TemporaryDirectory(prefix="quorate-join-") as directory:
        use_hosts(directory)
        a = Machine(options.server, directory, "a", *QUICK)
        a.forms([a])
        b, c, e = (Machine(options.server, directory, name, *QUICK, "--join=db.test")
                   for name in "bce")
        twin = Machine(options.server, directory, "d", *QUICK, "--join=db.test", "--name=b")
        with kept_in_sight([a, b, c, twin, e]):
            a.start()
            advertise_localhost(a, twin)
            crowd = Crowd([a, c], options.seed, pause=0.02)
            crowd.await_writes()
            b.spawn()
            c.spawn()
            await_voters(a, "abc")

            old = ids_at(a)["c"]
            wipe(c)
            c.spawn()
            crowd.await_writes()
            await_voters(a, "abc", old_ids=[old])

            crowd.await_writes()
            await_serving(a, b, c)
            claim_name(a, b, twin)
            stop_and_replace([a, b, c], e, crowd)

            crowd.await_writes()
            print(f"{crowd.finish(lambda: stored_keys(e))} keys")
            await_same_hash([a, c, e])
    return 0


if __name__ == "__main__":
    sys.exit(run_inside(main))
