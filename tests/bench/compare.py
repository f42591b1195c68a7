#!/usr/bin/python3 -B
"""Runs etcd and Quorate in turn on this machine, loads both alike, and prints both and the ratio.

scripts/bench builds the programs and calls this file. docs/performance.md describes the method.
"""

import argparse
import dataclasses
import datetime
import os
import re
import resource
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import cluster_rows
import command_rows
import cost_rows
import defrag_rows
import detail
import figures_pages
import job_rows
import machine
import overload_rows
import pod_rows
import server_rows
import size_rows
import zone_rows
from path_options import add_paths, program
from results import Results
from scenario import Effort, Runner, Scenario
from servers import Contender, Failure

BUILT_CLIENT = "ctl/quoratectl"  # in a build directory
# These run only with --only.
LONG_SECTIONS = (*detail.huge_store.SECTIONS, *job_rows.SECTIONS, *job_rows.CLUSTER_SECTIONS,
                 cost_rows.CADENCE_SECTION, size_rows.LARGEST.section)
EXAMPLES = """examples:
  scripts/bench --etcd /opt/etcd/etcd --write   measure, and update the pages: 45 minutes
  scripts/bench --etcd /opt/etcd/etcd --sizes   up to a million keys: five minutes
  scripts/bench --only "whole commands"         get, and the snapshot commands: three minutes
  scripts/bench --only pods                     Kubernetes' load at full speed: three minutes
  scripts/bench --only "v2 on" --write          measure and publish v2, with an etcd before 3.6
  scripts/bench --costs                         CPU time, disk writes and zones: 23 minutes
  scripts/bench --only cadence                  the costs with a compaction every 5 min: 20 minutes
  scripts/bench --only "store of"               an operator's jobs, on stores of up to 8 GB
  scripts/bench --only "puts, 300" --quick      a first look at some rows
  scripts/bench --baseline /tmp/quorate-before  did a change cost speed? two minutes
  scripts/bench --long-run --help               an hour of Kubernetes' load, with verdicts
  scripts/bench --from build/bench/published.json --write   draw the pages again
"""


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/bench", description=__doc__.splitlines()[0],
                                     usage="%(prog)s [options]", epilog=EXAMPLES,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--etcd", metavar="PATH", type=program, help="the etcd to compare with; default: Debian's")
    add("--etcdctl", metavar="PATH", type=program,
        help="default: the one beside that etcd, or else Debian's")
    add("--baseline", metavar="PATH", type=program,
        help="compare with this quorate instead, on the chief rows. Its quoratectl is the one "
        "beside it or in ../ctl, or else today's")
    add("--only", metavar="WORDS", action="append",
        help="the rows with these words in their name or section; may be repeated")
    add("--runs", type=int, metavar="N", help="of each row; default: 2 to 7")
    add("--random-pods", action="store_true", help="pods whose values do not compress")
    add("--sizes", action="store_true", help="only reads and lists by the size of the store")
    add("--costs", action="store_true", help="only the costs of fixed loads, and the zones")
    add("--all", action="store_true", help="also the detailed rows, which are not published")
    add("--quick", action="store_true", help="small stores and short loads: only a rough idea")
    add("--gigabytes", type=float, default=Effort.gigabytes, metavar="N",
        help='the store of --only "large cluster", on each of three members; default: %(default)s')
    add("--write", action="store_true", help="update README.md, docs/performance.md and the chart")
    add("--from", dest="saved", type=Path, metavar="JSON", help="show these earlier results")
    add_paths(parser, "for data and results; default: build/bench. Rows of disk writes need a "
              "block device without other writers")
    options = parser.parse_args()
    if options.write and (options.quick or options.baseline or options.random_pods):
        parser.error("--write needs a full comparison with etcd: "
                     "leave out --quick, --baseline and --random-pods")
    if options.runs is not None and options.runs < 1:
        parser.error("--runs must be at least 1")
    if options.costs and (options.sizes or options.only):
        parser.error("--costs chooses the rows: leave out --sizes and --only")
    if options.gigabytes < 0.001:
        parser.error("--gigabytes must be at least 0.001")
    if not (options.etcd or options.baseline or options.saved):
        parser.error("name a server to compare with: --etcd or --baseline")
    return options


def output_of(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)
    return done.stdout + done.stderr


def commit() -> str:
    """The commit of the sources. The pages that --write updates do not count as changes."""
    git = ["git", "-C", str(figures_pages.ROOT)]
    found = re.fullmatch(r"([0-9a-f]+)\n", output_of(*git, "rev-parse", "--short", "HEAD"))
    if not found:
        return "unknown"
    changes = output_of(*git, "status", "--porcelain", "--", ":!README.md", ":!docs")
    return found[1] + (" with changes" if changes else "")


def etcd_of(options: argparse.Namespace) -> Contender:
    version = re.search(r"etcd Version: (\S+)", output_of(options.etcd, "--version"))
    if not version:
        sys.exit(f"{options.etcd} does not say which etcd it is: give --etcd the server's path")
    ctl, utl = (Path(options.etcd).with_name(name) for name in ("etcdctl", "etcdutl"))
    if not ctl.exists():
        ctl = Path(os.environ.get("QUORATE_PEERS", "/")) / "usr/bin/etcdctl"
    client = options.etcdctl or str(ctl)
    return Contender("etcd", f"etcd {version[1]}", options.etcd, client,
                     restorer=str(utl) if utl.exists() else client,
                     has_v2="--enable-v2" in output_of(options.etcd, "--help"))


def contenders_of(options: argparse.Namespace) -> list[Contender]:
    def quorate(name: str, version: str, server: str, client: str, built: str = "") -> Contender:
        return Contender(name, version, server, client, client, has_v2=True, built_client=built)

    if options.baseline:
        folder = Path(options.baseline).resolve().parent
        client = next((str(path) for path in (folder / "quoratectl", folder.parent / BUILT_CLIENT)
                       if path.exists()), options.quoratectl)
        return [quorate("before", f"{options.baseline} with {client}", options.baseline, client),
                quorate("after", options.quorate, options.quorate, options.quoratectl)]
    release = re.search(r"Quorate Version: ([\d.]+)\+?([0-9a-f]*)",
                        output_of(options.quorate, "--version"))
    if not release:
        sys.exit(f"{options.quorate} does not say which Quorate it is")
    own = commit()  # --quorate may name a program of another commit
    version = f"Quorate {release[1]} at commit {own if own.startswith(release[2]) else release[2]}"
    return [etcd_of(options), quorate("Quorate", version, options.quorate, options.quoratectl,
                                      str(figures_pages.ROOT / "build/release" / BUILT_CLIENT))]


def scenarios_of(options: argparse.Namespace, has_v2: bool) -> list[Scenario]:
    wanted = []
    usual = (cluster_rows.SCENARIOS + overload_rows.SCENARIOS + server_rows.SCENARIOS
             + pod_rows.SCENARIOS + command_rows.SCENARIOS + cost_rows.SCENARIOS
             + zone_rows.SCENARIOS + detail.SCENARIOS + defrag_rows.SCENARIOS
             + size_rows.SCENARIOS + [size_rows.LARGEST] + job_rows.SCENARIOS)
    for scenario in size_rows.SCENARIOS if options.sizes else usual:
        if options.only:
            steps = [step for step in scenario.steps
                     if any(words in f"{scenario.section}: {step.name}" for words in options.only)]
        elif options.costs:
            steps = list(scenario.steps) if scenario.section in figures_pages.COST_SECTIONS else []
        elif options.sizes:
            steps = list(scenario.steps)
        elif options.baseline and not options.all:
            steps = [step for step in scenario.steps if step.is_chief]
        else:
            is_wanted = options.all or scenario.is_published
            is_long = scenario.section in LONG_SECTIONS
            steps = list(scenario.steps) if is_wanted and not is_long else []
        if steps and (has_v2 or not scenario.needs_v2):
            repetitions = min(2, scenario.repetitions) if options.quick else scenario.repetitions
            wanted.append(dataclasses.replace(
                scenario, steps=steps, repetitions=options.runs or repetitions,
                is_compared=scenario.is_compared or bool(options.baseline)))
    if not wanted:
        sys.exit(f'no row that both servers can run has {" or ".join(options.only)} in its name: '
                 "docs/performance.md lists the rows"
                 + ("" if has_v2 else ". Those of v2 need an etcd before 3.6"))
    return wanted


def measure(runner: Runner, scenarios: list[Scenario], file: Path) -> bool:
    """Tries a scenario that fails once more. Returns true if all gave their figures."""
    others = machine.OthersShare()
    begun = deadline = time.monotonic()
    is_complete = True
    for scenario in scenarios:
        deadline += scenario.budget_seconds
        for _ in range(2):
            print(f"{time.monotonic() - begun:3.0f} s  {scenario.section}: "
                  + "; ".join(step.name for step in scenario.steps), file=sys.stderr, flush=True)
            try:
                runner.run(scenario, deadline)
                break
            except (Failure, OSError, subprocess.SubprocessError) as failure:
                print(f"  failed: {failure}", file=sys.stderr, flush=True)
        else:
            is_complete = False
        runner.results.others_share = others.read()
        runner.results.save(file)
    print(f"{time.monotonic() - begun:3.0f} s  done. Other programs used "
          f"{runner.results.others_share:.0%} of the CPU time. The samples are in {file}.",
          file=sys.stderr)
    return is_complete


def publish(results: Results) -> None:
    if results.is_quick or results.contenders[0] != "etcd" or not results.published().rows:
        sys.exit("--write needs the results of a full comparison with etcd")
    figures_pages.write(results)
    print("updated the figures in README.md and docs/", file=sys.stderr)


def compare(options: argparse.Namespace) -> None:
    directory = options.dir.resolve()
    directory.mkdir(parents=True, exist_ok=True)
    contenders = contenders_of(options)
    scenarios = scenarios_of(options, all(each.has_v2 for each in contenders))
    results = Results([each.name for each in contenders], [each.version for each in contenders],
                      datetime.date.today().isoformat(), machine.hardware(directory),
                      is_quick=options.quick)
    published, earlier = directory / "published.json", None
    has_own_table = all(each.section in figures_pages.OWN_RUNS for each in scenarios)
    if options.write and (options.only or options.costs or options.sizes) and not has_own_table:
        earlier = Results.read(published) if published.exists() else None
        if not (earlier and earlier.has_same_subject(results)):
            sys.exit("--write with some rows renews a run from today with the same programs, and "
                     "there is none: leave out --only, --costs and --sizes")
    effort = (Effort(time=0.25, size=0.1) if options.quick
              else Effort(time=0.6) if options.baseline else Effort())
    effort = dataclasses.replace(effort, gigabytes=options.gigabytes,
                                 has_random_pods=options.random_pods)
    file = directory / time.strftime("results-%Y%m%d-%H%M%S.json")
    with tempfile.TemporaryDirectory(prefix="data-", dir=directory) as data:
        runner = Runner(contenders, options.load, options.quoratectl, Path(data), effort, results)
        is_complete = measure(runner, scenarios, file)
    print(figures_pages.report_of(results), end="")
    if options.write and not has_own_table:
        results = earlier.updated(results) if earlier else results
        results.save(published)
    if not is_complete:
        sys.exit("some rows failed, see above. Measure them again with --only")
    if options.write:
        publish(results)


def main() -> None:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers end too
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    try:
        if not options.saved:
            return compare(options)
        results = Results.read(options.saved)
        print(figures_pages.report_of(results), end="")
        if options.write:
            publish(results)
    except KeyboardInterrupt:
        sys.exit("scripts/bench: interrupted")
    except OSError as error:
        sys.exit(f"scripts/bench: {error}")


if __name__ == "__main__":
    main()
