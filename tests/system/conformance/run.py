"""Sends the same requests to etcd and to quorate and compares the responses field by field.

    scripts/test tests/system/conformance/run.py [--only THEME] [--verbose]

Each theme is a file in cases/: "lock" is lock.py, and "kv_put" is kv/put.py. A theme gets a fresh
pair of servers and asks its steps in order, beside some other themes. Afterwards the whole key
space of both is compared, at all revisions. What must differ is normalised (see
harness/normalise.py), what differs on purpose is listed in differences.py.

With the same program on both sides (--same) nothing at all may differ.
"""

import argparse
import concurrent.futures
import contextlib
import functools
import importlib
import os
import re
import shutil
import subprocess
import sys
import tempfile

from support.etcd import require
from support.lone_server import LoneServer
from support.program import skip
from support.waiting import Wrong

try:
    from system.conformance.harness import compare, key_space, steps
    from support.clients import messages
except ImportError as missing:
    skip(f"{missing}; install python3-protobuf and python3-hpack")

JOBS = 4  # concurrent themes; a theme spends most of its time waiting
# The longest come first.
THEMES = [
    "auth",
    "snapshot",
    "watch",
    "lock",
    "kv_range",
    "kv_put",
    "kv_lease",
    "kv_delete",
    "kv_txn",
    "kv_compact",
    "maintenance",
    "alarms",
    "quota",
    "grpc_protocol",
    "http2_protocol",
    "gateway",
    "gateway_json",
    "gateway_lease",
    "election",
    "gateway_watch",
    "lease_keep_alive",
    "cluster",
    "gateway_auth",
    "http_endpoints",
    "http_protocol",
    "small_limits",
    "guarded_http",
    "peer_port",
    "v2_recorded",
    "v2_keys",
    "v2_cluster",
    "v2_auth",
]


def perform(step, server):
    try:
        response = step.perform(server)
    except OSError as error:
        raise Wrong(f"{server.role} takes no connection: {error}") from error
    if server.process.poll() is not None:
        raise Wrong(f"{server.role} ended during {step.name}; {server.log_tail()}")
    return response


class ThemeRun:
    """Runs one theme and collects its counts and report lines."""

    def __init__(self, accepted, verbose):
        self.accepted, self.verbose = accepted, verbose
        self.requests = self.listed = self.unlisted = self.ended = 0
        self.lines = []
        self._both = concurrent.futures.ThreadPoolExecutor(2)  # both servers wait side by side

    def say(self, line):
        self.lines.append(line)

    def play(self, name, etcd, quorate, directory):
        cases = importlib.import_module("cases." + re.sub(r"^(kv|v2)_", r"\1.", name))
        flags = ["--bcrypt-cost=4", *getattr(cases, "FLAGS", [])]
        self.say(f"{name}: {cases.__doc__.splitlines()[0]}")
        try:
            with contextlib.ExitStack() as stack, self._both:
                def start(role, program):
                    place = os.path.join(directory, name, role)
                    return stack.enter_context(LoneServer(role, program, flags, place))

                pair = list(self._both.map(start, ("etcd", "quorate"), (etcd, quorate)))
                for step in cases.STEPS:
                    self._step(name, step, pair)
                revision = max(key_space.current_revision(server) for server in pair)
                for step in key_space.steps(revision):
                    self._step(name, step, pair)
        except Wrong as failure:
            self.ended += 1
            self.say(f"ENDED in {name}: {failure}")
        return self

    def _step(self, theme, step, pair):
        responses = list(self._both.map(functools.partial(perform, step), pair))
        self.requests += 1
        case = f"{theme}/{step.name}"
        found = compare.differences(*responses, step.loose)
        if self.verbose:
            self.say(f"  {'differs' if found else 'same   '} {step.name}")
            self.say(f"          {steps.short(responses[0], 600)}")
        unlisted = [d for d in found if not self._is_accepted(case, d, responses)]
        self.listed += len(found) - len(unlisted)
        self.unlisted += len(unlisted)
        self._report(case, unlisted)

    def _is_accepted(self, case, difference, responses):
        path, *values = difference
        for accepted in self.accepted:
            if accepted.matches(case, path, values, responses):
                accepted.seen += 1
                return True
        return False

    def _report(self, case, unlisted):
        if unlisted:
            self.say(f"DIFFERENT {case}")
        shown = len(unlisted) if self.verbose else 6
        for path, theirs, ours in unlisted[:shown]:
            self.say(f"  {path}")
            for role, value in (("etcd", theirs), ("quorate", ours)):
                self.say(f"    {role + ':':8} {steps.short(repr(value), 300)}")
        if len(unlisted) > shown:
            self.say(f"  and {len(unlisted) - shown} more (--verbose)")


def report_stale(accepted):
    stale = [a for a in accepted if a.always and not a.seen]
    for a in stale:
        print(f"NO LONGER DIFFERENT case={a.case!r} path={a.path!r}: {a.reason}")
    return len(stale)


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--etcd", help="default: etcd in $QUORATE_PEERS/bin or usr/bin")
    parser.add_argument("--quorate", required=True)
    parser.add_argument("--only", action="append", choices=THEMES, metavar="THEME")
    parser.add_argument("--verbose", action="store_true", help="names every request")
    parser.add_argument("--same", action="store_true", help="nothing may differ")
    parser.add_argument("--generated", metavar="DIR", help="where to put the generated messages")
    return parser.parse_args()


def main():
    arguments = parse_arguments()
    etcd = arguments.etcd or require("etcd")
    if not arguments.etcd and b" 3.4.23\n" not in subprocess.check_output([etcd, "--version"]):
        skip("differences.py is about etcd 3.4.23, and this is another version")
    themes = arguments.only or THEMES
    directory = tempfile.mkdtemp(prefix="conformance-")
    try:
        messages.generate(arguments.generated or os.path.join(directory, "generated"))
        accepted = [] if arguments.same else importlib.import_module("differences").DIFFERENCES
        runs = []
        with concurrent.futures.ThreadPoolExecutor(JOBS) as pool:
            for run in pool.map(
                lambda theme: ThemeRun(accepted, arguments.verbose).play(
                    theme, etcd, arguments.quorate, directory
                ),
                themes,
            ):
                print("\n".join(run.lines), flush=True)
                runs.append(run)
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    stale = report_stale(accepted) if themes == THEMES else 0
    unlisted = sum(run.unlisted for run in runs)
    ended = sum(run.ended for run in runs)
    print(
        f"{sum(run.requests for run in runs)} requests to each; differences: "
        f"{sum(run.listed for run in runs)} listed, {unlisted} not listed; "
        f"{stale} listed ones not seen; {ended} servers ended"
    )
    return 1 if unlisted or stale or ended else 0


if __name__ == "__main__":
    sys.exit(main())
