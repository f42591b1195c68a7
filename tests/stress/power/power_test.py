"""Cuts the power of a virtual machine. Every acknowledged write is there afterwards, the member
starts again by itself, and a command that exited with 0 has left complete files.

    --cuts N           for each scenario on each file system (default: 5). The first cut comes
                       right after the work, so only later ones can interrupt it.
    --scenarios A,B    writes, checkpoint, defrag, repack, install, restore, takeover, rollback,
                       repair, save, backups
    --file-systems A   ext4, xfs
    --drop REGEX       skips the syncs that match, such as 'sync .*/$' for those of directories

A seed repeats the choices, but not the timing of the threads.

The test kills qemu, and the disk loses all, some or none of its unflushed blocks. The continuous
archive may then have a gap. The test does not cover:

- disks that ignore flushes, tear a 4 KiB sector, or corrupt other data;
- other file systems, mount options, RAID or network storage;
- several members losing power at once, or several CPUs;
- more than a few megabytes of data, and so the saved index.
"""

import os
import shutil
import sys
import time
import traceback

import frame
from cached_disk import MKFS
from scenarios import SCENARIOS
from series import Series
from support.program import arguments


def cpu_seconds() -> float:
    return sum(os.times()[:4])


def passes(series: Series, cut_count: int) -> bool:
    begun, cpu = time.monotonic(), cpu_seconds()
    try:
        series.run(cut_count)
    except Exception:
        print(f"{series.name} FAILED after cut {series.cuts.total()}: {traceback.format_exc()}")
        return False
    phases = ", ".join(f"{count} {phase}" for phase, count in series.cuts.most_common())
    print(f"{series.name} passed: {phases}; {time.monotonic() - begun:.0f} s, "
          f"{cpu_seconds() - cpu:.0f} s of CPU time", flush=True)
    shutil.rmtree(series.directory)
    return True


def main() -> None:
    frame.enter()
    options = arguments("ctl", has_seed=True, cuts=5, scenarios=",".join(SCENARIOS), drop="",
                        **{"file-systems": ",".join(MKFS)})
    kinds = [SCENARIOS[name] for name in frame.chosen("--scenarios", options.scenarios, SCENARIOS)]
    file_systems = frame.chosen("--file-systems", options.file_systems, MKFS)
    if options.cuts < 1:
        frame.refuse("--cuts: needs at least 1")
    with frame.booted_rig(options) as (rig, directory):
        rig.dropped_syncs = options.drop
        every = [Series(rig, kind, file_system, options.seed, directory)
                 for kind in filter(frame.can_run, kinds)
                 for file_system in file_systems]
        failed = [series.name for series in every if not passes(series, options.cuts)]
        print(sum(series.cuts.total() for series in every), "cuts")
        if failed:
            sys.exit(f"failed: {', '.join(failed)}")


if __name__ == "__main__":
    main()
