#!/usr/bin/python3 -B
"""Runs etcd and Quorate in turn on this machine, loads both alike, and prints both and the ratio.

scripts/bench builds the programs and calls this file. docs/performance.md describes the method.
"""

import argparse
import dataclasses
import datetime
import functools
import hashlib
import json
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Callable, Sequence
from pathlib import Path

import cost_rows
import detail
import figures_pages
import job_rows
import machine
import published_run
import size_rows
from path_options import add_paths, program
from results import Results
from scenario import Effort, Runner, Scenario, Step
from servers import Contender, Failure

Part = tuple[str, Callable[[], None]]  # a title, and the function that adds its results

BUILT_CLIENT = "ctl/quoratectl"  # in a build directory
# These run only with --only.
LONG_SECTIONS = (*detail.huge_store.SECTIONS, *(each.section for each in job_rows.LONG_SCENARIOS),
                 cost_rows.CADENCE_SECTION, size_rows.LARGEST.section)
EXAMPLES = """examples:
  scripts/bench --etcd /opt/etcd/etcd --write   measure all tables, and update the pages: an hour
  scripts/bench --etcd /opt/etcd/etcd --write --only pods   repeat a part of that run
  scripts/bench --only "whole commands"         get, and the snapshot commands: three minutes
  scripts/bench --only "cost of"                CPU time and disk writes: 22 minutes
  scripts/bench --only cadence                  the costs with a compaction every 5 min: 20 minutes
  scripts/bench --only "v2 on"                  v2, with an etcd before 3.6
  scripts/bench --only "store of 8 GB"          an operator's jobs; also "store of 10", and
                                                "cluster of" for three members
  scripts/bench --only "20 GB"                  only Quorate; needs 65 GB of disk
  scripts/bench --only "puts, 300" --quick      a first look at some rows
  scripts/bench --baseline /tmp/quorate-before  did a change cost speed? two minutes
  scripts/bench --breadth --help                each call and command, through every interface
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
    add("--all", action="store_true", help="also the detailed rows, which are not published")
    add("--quick", action="store_true", help="small stores and short loads: only a rough idea")
    add("--gigabytes", type=float, default=Effort.gigabytes, metavar="N",
        help='the store of --only "large cluster", on each of three members; default: %(default)s')
    add("--write", action="store_true",
        help="also measure the worst features, and update README.md, docs/performance.md and the "
        "chart. With --only, repeat parts of the last such run, which must be of the same programs")
    add("--from", dest="saved", type=Path, metavar="JSON", help="show these earlier results")
    add_paths(parser, "for data and results; default: build/bench. Rows of disk writes need a "
              "block device without other writers")
    options = parser.parse_args()
    if options.write and any((options.quick, options.baseline, options.random_pods, options.sizes,
                              options.all)):
        parser.error("--write needs the published comparison with etcd: "
                     "leave out --quick, --baseline, --random-pods, --sizes and --all")
    if options.runs is not None and options.runs < 1:
        parser.error("--runs must be at least 1")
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


def digest_of(program_path: str) -> str:
    return hashlib.sha256(Path(shutil.which(program_path)).read_bytes()).hexdigest()


def is_named(options: argparse.Namespace, title: str) -> bool:
    return any(words in title for words in options.only)


def steps_of(options: argparse.Namespace, scenario: Scenario) -> Sequence[Step]:
    if options.only:
        named = [step for step in scenario.steps
                 if is_named(options, f"{scenario.section}: {step.name}")]
        if not options.write:
            return named
        # A step's figure depends on the steps before it, so a published scenario runs whole.
        return scenario.steps if named and scenario.is_published else []
    if options.sizes:
        return scenario.steps
    if options.baseline and not options.all:
        return [step for step in scenario.steps if step.is_chief]
    is_wanted = scenario.is_published or (options.all and scenario.section not in LONG_SECTIONS)
    return scenario.steps if is_wanted else []


def scenarios_of(options: argparse.Namespace, has_v2: bool) -> list[Scenario]:
    wanted = []
    usual = (published_run.SCENARIOS + detail.SCENARIOS + size_rows.SCENARIOS + [size_rows.LARGEST]
             + job_rows.LONG_SCENARIOS)
    for scenario in size_rows.SCENARIOS if options.sizes else usual:
        if (steps := steps_of(options, scenario)) and (has_v2 or not scenario.needs_v2):
            repetitions = min(2, scenario.repetitions) if options.quick else scenario.repetitions
            wanted.append(dataclasses.replace(
                scenario, steps=steps, repetitions=options.runs or repetitions,
                is_compared=scenario.is_compared or bool(options.baseline)))
    return wanted


def measure_features(options: argparse.Namespace, results: Results) -> None:
    """In a process of its own, which counts its children's CPU time and loads its own messages."""
    file = options.dir / "breadth.json"
    paths = [f"--{name}={path}" for name in ("etcd", "etcdctl", "quorate", "quoratectl", "load",
                                             "dir") if (path := getattr(options, name))]
    command = [sys.executable, "-B", Path(__file__).with_name("breadth_run.py"), *paths,
               f"--json={file}"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as survey:
        try:
            survey.wait()
        finally:
            survey.terminate()  # unlike a kill, this lets it end its servers
    if survey.returncode != 0:
        raise Failure(f"breadth_run.py ended with status {survey.returncode}")
    results.features = json.loads(file.read_text(encoding="utf-8"))


def parts_of(options: argparse.Namespace, scenarios: list[Scenario], runner: Runner) -> list[Part]:
    parts, deadline = [], time.monotonic()
    for scenario in scenarios:
        deadline += scenario.budget_seconds
        parts.append((scenario.title, functools.partial(runner.run, scenario, deadline)))
    if options.write and (not options.only or is_named(options, published_run.FEATURES)):
        parts.append((published_run.FEATURES, lambda: measure_features(options, runner.results)))
    return parts


def measure(parts: list[Part], results: Results, file: Path) -> bool:
    """Tries a part that fails once more. Returns true if all gave their figures."""
    others, earlier_share = machine.OthersShare(), results.others_share
    begun, is_complete = time.monotonic(), True
    for title, run in parts:
        for _ in range(2):
            print(f"{time.monotonic() - begun:3.0f} s  {title}", file=sys.stderr, flush=True)
            try:
                run()
                break
            except Exception:  # whatever ends one part must not cost the others
                print(f"  failed: {traceback.format_exc()}", file=sys.stderr, flush=True)
        else:
            is_complete = False
        results.others_share = max(earlier_share, others.read())
        results.save(file)
    print(f"{time.monotonic() - begun:3.0f} s  done. Other programs used "
          f"{results.others_share:.0%} of the CPU time. The samples are in {file}.",
          file=sys.stderr)
    return is_complete


def compare(options: argparse.Namespace) -> None:
    directory = options.dir.resolve()
    directory.mkdir(parents=True, exist_ok=True)
    contenders = contenders_of(options)
    has_v2 = all(each.has_v2 for each in contenders)
    results = Results([each.name for each in contenders], [each.version for each in contenders],
                      datetime.date.today().isoformat(), machine.hardware(directory),
                      is_quick=options.quick,
                      programs=[digest_of(each.server) for each in contenders])
    effort = (Effort(time=0.25, size=0.1) if options.quick
              else Effort(time=0.6) if options.baseline else Effort())
    effort = dataclasses.replace(effort, gigabytes=options.gigabytes,
                                 has_random_pods=options.random_pods)
    file = directory / ("published.json" if options.write
                        else time.strftime("results-%Y%m%d-%H%M%S.json"))
    with tempfile.TemporaryDirectory(prefix="data-", dir=directory) as data:
        runner = Runner(contenders, options.load, options.quoratectl, Path(data), effort, results)
        parts = parts_of(options, scenarios_of(options, has_v2), runner)
        if not parts:
            sys.exit(f'no {"published " if options.write else ""}row that both servers can run has '
                     f'{" or ".join(options.only)} in its name: docs/performance.md lists the rows'
                     + ("" if has_v2 else ". Those of v2 need an etcd before 3.6"))
        if options.write and options.only:
            runner.results = published_run.reopened(file, results, dict(parts))
        print(published_run.subject_of(runner.results), file=sys.stderr)
        is_complete = measure(parts, runner.results, file)
    print(figures_pages.report_of(runner.results), end="")
    if options.write:
        published_run.publish(runner.results)
    elif not is_complete:
        sys.exit("some rows failed, see above. Measure them again with --only")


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
            published_run.publish(results)
    except KeyboardInterrupt:
        sys.exit("scripts/bench: interrupted")
    except OSError as error:
        sys.exit(f"scripts/bench: {error}")


if __name__ == "__main__":
    main()
