#!/usr/bin/python3 -B
"""Measures each call and each command through every interface, and prints the worst rows first.

scripts/bench --breadth builds the programs and calls this file.
"""

import argparse
import datetime
import json
import os
import signal
import sys
import tempfile
import time
from pathlib import Path

import machine
from breadth.costs import summary_of, table_of, worst_first
from breadth.survey import Survey
from compare import contenders_of, etcd_of
from path_options import add_paths, program
from results import QUIET_SHARE
from servers import Contender
from support.clients import messages

EXAMPLES = """examples:
  scripts/bench --breadth                          all rows, beside etcd or a floor
  scripts/bench --breadth --seed 7 --only export   other inputs, and only some rows
  scripts/bench --breadth --only "gateway, large"  one interface and one size
  scripts/bench --breadth --baseline /tmp/quorate-before --runs 0   did a count grow?
"""


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/bench --breadth", description=__doc__.splitlines()[0],
        usage="%(prog)s [options]", epilog=EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--etcd", metavar="PATH", type=program, help="the etcd to compare with; default: Debian's")
    add("--etcdctl", metavar="PATH", type=program,
        help="default: the one beside that etcd, or else Debian's")
    add("--baseline", metavar="PATH", type=program, help="compare with this quorate instead")
    add("--seed", type=int, default=1, metavar="N", help="of the inputs; default: %(default)s")
    add("--only", metavar="TEXT", action="append", default=[],
        help='the rows whose title, such as "KV/Put (gateway, small)", contains this text; '
        "may be repeated")
    add("--runs", type=int, default=3, metavar="N",
        help="timed runs of each row; 0 takes only the counts; default: %(default)s")
    add("--json", type=Path, metavar="FILE", help="for the results; default: a new file in --dir")
    add_paths(parser, "for data and results; default: build/bench")
    options = parser.parse_args()
    if options.runs < 0:
        parser.error("--runs must be at least 0")
    if options.json and not options.json.parent.is_dir():
        parser.error(f"--json: there is no directory {options.json.parent}")
    if not (options.etcd or options.baseline):
        parser.error("name a server to compare with: --etcd or --baseline")
    return options


def debians_etcd() -> Contender | None:
    server = Path(os.environ.get("QUORATE_PEERS", "/")) / "usr/bin/etcd"
    return etcd_of(argparse.Namespace(etcd=str(server), etcdctl=None)) if server.exists() else None


def caption_of(survey: Survey, others_share: float) -> str:
    caption = (f"{survey.ours.version} vs. {survey.other.version}, with seed {survey.seed}, "
               f"measured on {datetime.date.today().isoformat()}.\n")
    if survey.other_with_v2:
        caption += f"The v2 rows compare with {survey.other_with_v2.version}.\n"
    if "build/static" not in survey.ours.server:
        caption += "The programs were not the static ones, which start faster.\n"
    if survey.other.name == "etcd":
        caption += summary_of(survey.results)
    if survey.runs and others_share > QUIET_SHARE:
        caption += (f"**The machine was loaded: other programs used {others_share:.0%} of its CPU "
                    "time. Rely only on the counts.**\n")
    return caption


def main() -> None:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers end too
    options.dir.mkdir(parents=True, exist_ok=True)
    other, ours = contenders_of(options)
    others = machine.OthersShare()
    with tempfile.TemporaryDirectory(prefix="data-", dir=options.dir.resolve()) as directory:
        messages.generate(f"{directory}/generated")
        survey = Survey(ours, other, Path(directory), options.seed, options.runs, options.only,
                        other_with_v2=None if other.has_v2 else debians_etcd())
        survey.run()
    if not (survey.results or survey.failures or survey.new_rows):
        sys.exit(f"no row has {' or '.join(options.only)} in its name; leave out --only to see all")
    results, caption = worst_first(survey.results), caption_of(survey, others.read())
    file = options.json or options.dir / time.strftime("breadth-%Y%m%d-%H%M%S.json")
    file.write_text(json.dumps([each.to_json() for each in results]), encoding="utf-8")
    print(caption, table_of(results), sep="\n")
    for title in survey.new_rows:
        print(f"The baseline cannot run {title}.")
    for title, failure in survey.failures.items():
        print(f"failed: {title}: {failure}", file=sys.stderr)
    if survey.failures:
        sys.exit("some rows failed, see above. Measure them again with --only")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("scripts/bench: interrupted")
