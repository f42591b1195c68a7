"""Runs a production cluster under random faults, and checks its data and its reports.

Three voters and a read replica run with mTLS, authentication, --auto-repair, the audit log and
continuous backups to a bucket and to directories. One of those is on a disk that is slow in each
storm. The seed gives each machine two, three or eight CPUs. Each round has one operation and a
storm of faults, with up to 200 ms between peers:

- A mild storm has jumps of the wall clock, and failing object storage. The cluster must serve every
  request.
- A rough storm adds kills, pauses, partitions, stale DNS, slow or full disks, and EIO.
- An operation wipes, corrupts or replaces a member, rolls back its disk, changes peer URLs, scales
  the cluster, replaces the CA, writes three quotas under compaction by size, or adds a real etcd.
  That etcd meets only mild storms and restarts.

The files in checks/ give the exact rules. In short:

- v3 and v2 requests are linearizable, and all members have the same data.
- Watches get each revision once and in order. Locks are granted in order, and no lease expires
  early.
- /readyz, `status`, the backup's age and the audit log agree with what clients saw.
- The bucket and a directory restore what the members report, and no archive gets a gap without a
  cause.
- The cluster is healthy within 3 minutes of the last fault. No server exits without cause, and
  resource use levels off.

Failed requests are excused around an election or a member's exit, and after a rough storm or a
harmful operation until the cluster is healthy. Aborts and failed serializable reads are excused
shortly after EIO.

The test needs network, mount and PID namespaces and a bridge. The delay between peers needs
/dev/net/tun. scripts/soak installs MinIO with micromamba.

The seed repeats the plan of the faults, but not the timing of the processes. A failure keeps the
run's directory, with the timeline, the logs, the members' disks and the bucket. The exit status is
77 if the run is skipped, or is inconclusive because other programs have starved it.

Add a fault to faults.py, loads.py or operations.py. Give each new check a planted bug in plants.py.
Bugs in the server go into server_bugs.py.
"""

import argparse
import os
import random
import resource
import shlex
import shutil
import signal
import sys
import tempfile
import time
import traceback
from pathlib import Path

from stress.soak import switch
from stress.soak.deployment import Deployment
from stress.soak.faults import FAULTS
from stress.soak.heavy import HEAVY_FAULTS, HeavyRounds
from stress.soak.loads import LOADS
from stress.soak.operations import OPERATIONS
from stress.soak.plants import PLANTS
from stress.soak.rounds import Rounds
from stress.soak.timeline import Timeline
from stress.soak.violation import Inconclusive, Violation
from support import object_store
from support.clients.grpc_calls import learn_messages
from support.etcd import ETCD
from support.namespaces import enter_namespaces
from support.program import skip

KINDS = [*FAULTS, *LOADS, "delay", *OPERATIONS, "availability", "tolerance"]
HEAVY_KINDS = [*HEAVY_FAULTS, "availability"]
SKIP_STATUS = 77
TIMELINE_LINES = 60


def program(path: str) -> str:
    if not (os.path.isfile(path) and os.access(path, os.X_OK)):
        raise argparse.ArgumentTypeError(f"{path} is not an executable file")
    return os.path.abspath(path)


def positive(text: str) -> float:
    if not float(text) > 0:
        raise argparse.ArgumentTypeError(f"{text} is not greater than 0")
    return float(text)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/soak", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--minutes", type=positive, default=10,
        help="how long to run; a round that has begun is finished (default: 10)")
    add("--seed", type=int, default=random.SystemRandom().randrange(1 << 30),
        help="chooses the plan of the faults (default: random)")
    add("--server", required=True, type=program,
        help="the quorate to test; without it, scripts/soak builds both programs")
    add("--ctl", required=True, type=program, help="the quoratectl to test; needed with --server")
    add("--old", type=program, help="an older server; the first rounds upgrade and roll back")
    add("--heavy", action="store_true",
        help="150 MB on the real disk under a saturating load, with one fault at a time")
    add("--load", type=program, help="quorate-load, for --heavy; scripts/soak builds it")
    add("--rate", type=positive, default=1, help="multiplies the pace of the clients")
    add("--without", nargs="+", default=[], choices={*KINDS, *HEAVY_KINDS}, metavar="KIND",
        help=f"leaves out some of: {', '.join(KINDS)}; with --heavy: {', '.join(HEAVY_KINDS)}")
    add("--keep", action="store_true", help="keeps the timeline and the logs of a run that passes")
    add("--plant", choices=PLANTS, metavar="BUG", help="runs without faults, and passes only if "
        "the right check finds this bug: " + ", ".join(PLANTS))
    options = parser.parse_args()
    if options.heavy and (options.old or options.plant or not options.load):
        parser.error("--heavy needs --load, and takes neither --old nor --plant")
    return options


def isolate() -> None:
    """The driver becomes the first process of its namespaces, so no child outlives it."""
    if not object_store.IS_INSTALLED or not all(map(shutil.which, ("age-keygen", "cc", "ip"))):
        skip("needs MinIO in QUORATE_STORES, age, a C compiler and iproute2")
    for name in list(os.environ):
        if name.startswith(("AWS_", "ETCDCTL_")) or name.lower().endswith("_proxy"):
            del os.environ[name]
    os.environ["GRPC_VERBOSITY"] = "NONE"
    if not enter_namespaces("--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
                            probe=("ip", "link", "add", "name", "probe", "type", "bridge")):
        skip("this system allows no networks in namespaces")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def choose_kinds(options: argparse.Namespace) -> list[str]:
    if options.plant:
        return list(PLANTS[options.plant].kinds)
    kinds = [kind for kind in (HEAVY_KINDS if options.heavy else KINDS)
             if kind not in options.without]
    for kind, is_possible, reason in (
            ("rollback", options.old, "upgrade and rollback, which need --old"),
            ("add_etcd", ETCD, "add_etcd, which needs an etcd in QUORATE_PEERS"),
            ("delay", switch.is_possible(), f"delay, which needs {switch.TUN}")):
        if kind in kinds and not is_possible:
            print("skipped:", reason, flush=True)
            kinds.remove(kind)
    return kinds


def soak(options: argparse.Namespace, rounds: Rounds) -> None:
    deployment = rounds.deployment
    rounds.start(options.rate)
    if options.plant:
        deployment.timeline.note(f"planted bug: {options.plant}")
        PLANTS[options.plant].plant(deployment)
    rounds.run(60 * options.minutes)
    print(rounds.resources.summary())


def await_failure(options: argparse.Namespace, rounds: Rounds) -> BaseException | None:
    timeline = rounds.deployment.timeline
    thread = timeline.start(lambda: soak(options, rounds))
    try:
        while thread.is_alive() and not timeline.failures:
            thread.join(0.1)
    except KeyboardInterrupt as interruption:
        return interruption
    return timeline.failures[0] if timeline.failures else None


def keep_evidence(deployment: Deployment, failure: BaseException) -> None:
    timeline, directory = deployment.timeline, deployment.directory
    for machine in deployment.machines:
        machine.signal(signal.SIGSTOP)
    is_interrupted = isinstance(failure, KeyboardInterrupt)
    timeline.note("interrupted" if is_interrupted else f"FAILED: {failure!r:.200}")
    for machine in deployment.members():
        machine.keep_disk(directory / f"{machine.name}.disk")
    print(*timeline.path.read_text().splitlines()[-TIMELINE_LINES:], sep="\n")
    if not is_interrupted:
        if not isinstance(failure, Violation):
            traceback.print_exception(failure, file=sys.stdout)
        print(f"FAILED: {failure}")
    print(f"kept: {directory}, with the whole timeline, NAME.log and NAME.disk")


def main() -> int:
    options = parse_arguments()
    isolate()
    seed = [] if "--seed" in sys.argv else ["--seed", str(options.seed)]
    replay = shlex.join(["scripts/soak", *sys.argv[1:], *seed])
    print("seed", options.seed, flush=True)
    parent = os.environ.get("TMPDIR", "/var/tmp" if options.heavy else None)  # /tmp may be in RAM
    directory = Path(tempfile.mkdtemp(prefix="quorate-soak-", dir=parent))
    tempfile.tempdir = os.environ["TMPDIR"] = str(directory)
    learn_messages(directory)
    timeline, begun = Timeline(directory / "timeline"), time.monotonic()
    deployment = Deployment(directory, options.server, options.old, options.ctl,
                            choose_kinds(options), timeline, options.seed, options.heavy)
    timeline.note(f"CPUs: { {each.name: each.cpus for each in deployment.machines} }")
    rounds = (HeavyRounds(deployment, options.seed, options.load) if options.heavy
              else Rounds(deployment, options.seed))
    failure = await_failure(options, rounds)
    print(", ".join(f"{what}: {count}" for what, count in sorted(timeline.counts.items())))
    print(rounds.summary())
    if options.plant:
        if isinstance(failure, Violation) and failure.check == PLANTS[options.plant].check:
            print(f"found {options.plant}: {failure}")
            failure = None
        else:
            failure = failure or Violation("plants", f"no check has found {options.plant}")
    minutes = f"{(time.monotonic() - begun) / 60:.1f} minutes"
    if failure and not isinstance(failure, Inconclusive):
        keep_evidence(deployment, failure)
        print(f"after {minutes}; to repeat: {replay}")
        return 1
    if options.keep:
        print("kept:", directory)
    else:
        deployment.remove()
    if failure:
        print(f"skipped: {failure}, after {minutes}")
        return SKIP_STATUS
    print(f"passed after {minutes}")
    return 0


if __name__ == "__main__":
    status = main()
    sys.stdout.flush()
    os._exit(status)  # without the handlers that would delete the bucket, or wait for threads
