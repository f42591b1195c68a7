"""A canary uses a leader and a follower while a random crowd overloads them.

No request of the canary may fail, it must miss no event, and its lease must live. Healthy bursts
must be served. There must be no election, memory must stay under the limit, and the account of the
clients' memory must return to zero. A seed repeats the crowd, but not the timing.

The canary is a well-behaved client that never retries. The crowd has up to 20,000 clients, which
stall, burst or reset their connections. No request of the canary may take 20 s, except that its
lists may wait under the smallest memory limit. Only in_vm.py enforces that limit with a cgroup.
The test does not judge p99 latency, and its election timeout of 5 s hides shorter stalls.

    scripts/test tests/stress/overload/run.py --seed 0 --seeds 200 --clients 20000
"""

import argparse
import os
import shlex
import shutil
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from stress.overload.members import LimitedMember, isolate
from stress.overload.plan import CLIENTS_MAX, MIB, Plan, draw, with_ordinary_clients
from stress.overload.scene import Report, p99_ms
from stress.overload.trial import Trial
from support.clients.grpc_calls import learn_messages
from support.server import Server

MakeMembers = Callable[[Plan, Path], Sequence[Server]]


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is not greater than 0")
    return int(text)


def program(path: str) -> str:
    if not (os.path.isfile(path) and os.access(path, os.X_OK)):
        raise argparse.ArgumentTypeError(f"{path} is not an executable file")
    return os.path.abspath(path)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__)
    add = parser.add_argument
    add("--server", required=True, type=program, metavar="PATH")
    add("--ctl", required=True, type=program, metavar="PATH")
    add("--seed", type=int, default=0, metavar="N", help="the first seed (default: 0)")
    add("--seeds", type=positive, default=1, metavar="COUNT", help="how many to run (default: 1)")
    add("--clients", type=positive, default=CLIENTS_MAX, metavar="MAX",
        help=f"the largest crowd (default: {CLIENTS_MAX})")
    return parser.parse_args()


def run_plan(plan: Plan, make_members: MakeMembers, ctl: str) -> Report:
    """Keeps the members' logs after a failure."""
    directory, report = Path(tempfile.mkdtemp(prefix="quorate-overload-")), Report()
    members = make_members(plan, directory)
    try:
        with report.checking():
            report = Trial(plan, members, ctl).run()
    finally:
        for member in members:
            member.kill()
            shutil.rmtree(directory / member.name, ignore_errors=True)
    for outcome in report.outcomes:
        print(f"  {outcome}")
    for failure in report.failures:
        print(f"  FAILED: {failure}")
    if report.failures:
        print(f"  the members' logs are in {directory}")
    else:
        shutil.rmtree(directory)
    return report


def run_seeds(options: argparse.Namespace, make_members: MakeMembers) -> int:
    failed, seconds = [], []
    with tempfile.TemporaryDirectory(prefix="quorate-overload-") as messages:
        learn_messages(messages)
    for seed in range(options.seed, options.seed + options.seeds):
        plan, begun = with_ordinary_clients(draw(seed, options.clients), seed), time.monotonic()
        print(f"seed {seed}: {plan}", flush=True)
        report = run_plan(plan, make_members, options.ctl)
        seconds += report.seconds
        print(f"  {time.monotonic() - begun:.1f} s, at most {report.peak_bytes // MIB} MiB, "
              f"p99 {p99_ms(report.seconds):.0f} ms, "
              f"worst {1000 * max(report.seconds, default=0):.0f} ms")
        if report.failures:
            failed.append(seed)
            print("  to repeat:", shlex.join([
                "scripts/test", os.path.abspath(sys.argv[0]), "--server", options.server,
                "--ctl", options.ctl, "--seed", str(seed), "--clients", str(options.clients)]))
    result = f"FAILED {len(failed)}" if failed else f"passed {options.seeds}"
    print(f"{result} of {options.seeds} seeds; the canary's p99 is {p99_ms(seconds):.0f} ms "
          f"in {len(seconds)} requests")
    return 1 if failed else 0


def main() -> int:
    options = parse_arguments()
    isolate()
    return run_seeds(options, lambda plan, directory: [
        LimitedMember(options.server, directory, name, plan.memory_bytes) for name in "abc"])


if __name__ == "__main__":
    sys.exit(main())
