"""Plants one bug after the other in a copy of the server, and expects the soak test to find each
with its faults on. The copy is in build/soak-bugs; a bug costs one compile and a link."""

import argparse
import re
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

from sim.faults import FAULTS, ROOT, Fault, copy_sources, planted
from support.program import skip

COPY = Path(ROOT, "build", "soak-bugs")
SKIP_STATUS = 77
_SIMULATED = {fault.name: fault for fault in FAULTS}
# With the soak's checks that may find each. sim/faults.py plants the bugs from _SIMULATED too, and
# expects the simulation to find them. It does not plant the first two bugs.
BUGS = {
    "read_without_read_index": (
        Fault("a read skips ReadIndex", "server/replica/core/reads.cc",
              "index_queue_.add(std::move(waiter));", "waiter(Status{});"),
        ("linearizability", "readyz")),
    "direct_read_without_read_index": (
        Fault("a read on a connection thread skips ReadIndex", "server/v3/direct/read_batch.cc",
              "is_serializable = batch.is_serializable;", "is_serializable = true;"),
        ("linearizability",)),
    # The explorer must find this bug too.
    "read_without_quorum": (
        _SIMULATED["a leader answers reads without asking whether it still leads"],
        ("linearizability", "readyz", "leases")),  # a read index confirms that a lease is gone
    # The simulation gets a variant of this bug, which leaves each lease one second.
    "lease_ends_at_election": (
        replace(
            _SIMULATED["a new leader goes on with the time that a lease had under the last one"],
            wrong="later(now, extension / 4)"),  # an unused parameter would be a warning
        ("leases", "locks", "tolerance")),
    # A short soak can miss this bug. The explorer must find it.
    "vote_for_short_log": (
        _SIMULATED["a vote goes to a candidate that lacks entries"],
        ("linearizability", "watches", "exits")),
    "read_before_apply": (
        _SIMULATED["a read does not wait until what it must see is applied"],
        ("linearizability", "readyz")),
}


def is_found(name: str, options: argparse.Namespace) -> bool:
    fault, checks = BUGS[name]
    with planted(fault, COPY):
        subprocess.run(["bash", "-ec", "set -o pipefail; . scripts/setup.sh; build server/quorate"],
                       cwd=COPY, check=True)
    done = subprocess.run(
        [Path(ROOT, "scripts/soak"), "--server", COPY / "build/release/server/quorate", "--ctl",
         options.ctl, "--minutes", options.minutes, "--seed", options.seed],
        stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode == SKIP_STATUS:
        skip(done.stdout.splitlines()[-1].removeprefix("skipped: "))
    found = re.search(rf"^FAILED: (({'|'.join(checks)}): .*)", done.stdout, re.MULTILINE)
    print(f"found {name}: {found[1]}\n{done.stdout.splitlines()[-1]}" if found
          else f"{done.stdout}MISSED {name}", flush=True)
    if found and (kept := re.search(r"^kept: (\S+), ", done.stdout, re.MULTILINE)):
        shutil.rmtree(kept[1])
    return bool(found)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ctl", required=True, help="a quoratectl of the same sources")
    parser.add_argument("--only", nargs="+", default=list(BUGS), choices=BUGS)
    parser.add_argument("--minutes", default="20", help="for each bug, at most (default: 20)")
    parser.add_argument("--seed", default="3")
    options = parser.parse_args()
    copy_sources(COPY)
    missed = [name for name in options.only if not is_found(name, options)]
    print(f"{len(options.only) - len(missed)} of {len(options.only)} bugs were found")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
