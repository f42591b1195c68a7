"""Shows that power_test.py would find a missing fsync: it drops one kind of sync at a time, and
expects a failure. It drops none in a checkpoint, a repair or `migrate to-etcd`. Another file's
fsync often hides a missing one.

    --scenarios A,B    only the faults of these scenarios
"""

import re
import sys

import frame
from scenarios import SCENARIOS
from series import BrokenPromise, Series
from support.program import arguments

CUTS_MAX = 40

# The scenario, the file system, and the syncs to drop.
FAULTS = (
    ("writes", "ext4", r"sync .*\.wal$"),
    ("save", "xfs", r"sync .*\.part$"),
    ("save", "ext4", r"sync /data/$"),
    ("restore", "ext4", r"sync .*/table\.db$"),
    ("takeover", "xfs", r"sync .*/proxy\.quorate\.part$"),
    ("install", "xfs", r"sync .*/received/.*[^/]$"),
    ("backups", "xfs", r"sync .*\.changes$"),
)


def finding(series: Series) -> str | None:
    try:
        series.run(CUTS_MAX)
    except BrokenPromise as error:
        fatal: list[str] = re.findall(r'"fatal".*?"msg":"([^"]*)', str(error))  # of the server
        return (fatal[-1] if fatal else str(error))[:300]
    return None


def main() -> None:
    frame.enter()
    options = arguments("ctl", has_seed=True, scenarios=",".join(SCENARIOS))
    names = frame.chosen("--scenarios", options.scenarios, SCENARIOS)
    with frame.booted_rig(options) as (rig, directory):
        missed = []
        for name, file_system, syncs in FAULTS:
            if name not in names or not frame.can_run(SCENARIOS[name]):
                continue
            rig.dropped_syncs = syncs
            series = Series(rig, SCENARIOS[name], file_system, options.seed, directory)
            if found := finding(series):
                print(f"without '{syncs}', found after cut {series.cuts.total()}: {found}")
            else:
                missed.append(f"{series.name} without '{syncs}'")
        if missed:
            sys.exit(f"not found in {CUTS_MAX} cuts: {'; '.join(missed)}")


if __name__ == "__main__":
    main()
