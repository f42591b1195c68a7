"""Corrupts each page of a member's files in turn, and compares all responses with a model.

A case has the name SETUP/STATE/FILE/PAGE/FAULT. Without options, a seeded sample runs.

  --pages every   a single server gets every fault in every page; a cluster, one in every page
  --only REGEX    all cases whose name matches, such as '^single/.*/table.db/' or '^cluster/'
  --stores FILE   starts from the stores of a failed run, so that the pages are exactly the same

The states in which the fault meets member a:

  stopped, running   after a clean stop; while the server runs
  indexed            stopped, with a saved index, so that the start does not read all rows
  killed             with writes that are only in table.db-wal, and others that are only in the WAL
  checkpointed       killed just after a checkpoint

The outcomes. Those in capitals fail the test:

  right      all responses have the right data
  error      some requests fail with a server error, or /health fails; the others are right
  refused    the server exits with status 1 and a message
  aborted    the server logs a fatal error and aborts, as it does after a failed write
  repaired   member a has set its files aside, and all members have the right data
  unread     the server never read the page that was to fail
  lost-tail  the newest writes vanished from the WAL, which looks like a power cut
  WRONG      a response has wrong data
  OPEN       a client is served without valid credentials
  BACKUP     a snapshot is saved, but does not restore to the right data
  BLAMED     intact data counts as corrupt
  CRASH      any other exit, such as a signal or a broken invariant
  HANG       no response, or the cluster does not become healthy
  DOWN       a member of a cluster exits again and again, and is not repaired
"""

import collections
import concurrent.futures
import dataclasses
import functools
import itertools
import os
import pickle
import random
import re
import resource
import shutil
import sys
import tempfile

from support.namespaces import enter_namespaces, enter_own_network
from support.program import arguments, skip
from sweep.client import Failure
from sweep.cluster import ClusterCase
from sweep.machine import build_failing_read
from sweep.pages import (BACKEND, BACKEND_WAL, FAULTS, INDEX, NO_FAULT, READ_ERROR, Page, corrupted,
                         pages_of)
from sweep.single import SingleCase
from sweep.stores import Store, cluster_stores, single_stores

WAL = "wal"
FILES = {"stopped": (BACKEND, WAL), "running": (BACKEND, WAL), "indexed": (BACKEND, INDEX),
         "killed": (BACKEND_WAL, WAL), "checkpointed": (BACKEND_WAL,)}
Setup = collections.namedtuple("Setup", "build runner sample_size")
SETUPS = {"cluster": Setup(cluster_stores, ClusterCase, 2),
          "single": Setup(single_stores, SingleCase, 60)}


@dataclasses.dataclass
class Case:
    name: str
    setup: str
    state: str
    store: Store
    page: Page
    fault: str
    content: bytes  # of the page after the fault
    seed: str

    @functools.cached_property
    def chance(self):
        return random.Random(self.seed)


def cases_of(setup, stores, seed):
    for state, store in stores.items():
        pages = pages_of(store.files["a"], store.earlier)
        if setup == "single":
            # Without this control, a server that refuses all files would pass.
            nowhere = Page(BACKEND, 0, NO_FAULT, 0, b"", {})
            yield Case(f"{setup}/{state}/{NO_FAULT}", setup, state, store, nowhere, NO_FAULT, b"",
                       str(seed))
        for page, fault in itertools.product(pages, FAULTS):
            if page.file.split("/")[0] not in FILES[state]:
                continue
            if (setup, state) == ("cluster", "killed") and page.kind != "WAL tail":
                continue
            name = f"{setup}/{state}/{page.file}/{page.number}/{fault}"
            content = corrupted(page, fault, pages, random.Random(f"{seed} {name}"))
            if content or fault == READ_ERROR:
                yield Case(name, setup, state, store, page, fault, content, f"{seed} {name}")


def one_of_each(cases, group, chance):
    """A random case of each group, in random order."""
    shuffled = chance.sample(cases, len(cases))
    chosen = list({group(case): case for case in shuffled}.values())
    return chance.sample(chosen, len(chosen))


def choose(setup, cases, options):
    chance = random.Random(options.seed)
    if options.only:
        return [case for case in cases if re.search(options.only, case.name)]
    if options.pages != "every":
        chosen = one_of_each(cases, lambda case: (case.page.kind, case.fault), chance)
        controls = [case for case in cases if case.fault == NO_FAULT]
        faulty = [case for case in chosen if case.fault != NO_FAULT]
        return controls + faulty[:SETUPS[setup].sample_size]
    if setup == "cluster":
        return one_of_each(cases, lambda case: case.name if case.state == "killed"
                           else (case.page.file, case.page.number), chance)
    return cases


def run_case(options, case):
    """Keeps the server logs of a failed case."""
    directory = os.path.join(options.directory, case.name.replace("/", "_"))
    os.mkdir(directory)
    try:
        outcome = SETUPS[case.setup].runner(options, case, directory).run()
    except Failure as failure:
        print(f"{failure.outcome} {case.name} ({case.page.kind}): {failure}", flush=True)
        for entry in os.scandir(directory):
            if entry.is_dir():
                shutil.rmtree(entry)
        return failure.outcome
    shutil.rmtree(directory)
    return outcome


def print_table(title, results, row_of):
    counts = collections.Counter((row_of(case), outcome) for case, outcome in results)
    outcomes = sorted({outcome for _, outcome in counts}, key=lambda each: (each.isupper(), each))
    print(f"\n{title:28}" + "".join(f"{outcome:>10}" for outcome in outcomes))
    for row in sorted({row for row, _ in counts}):
        print(f"{row:28}" + "".join(f"{counts[row, each] or '.':>10}" for each in outcomes))


def build_stores(options, pool):
    if options.stores:
        with open(options.stores, "rb") as file:
            return pickle.load(file)

    def build(setup):
        with tempfile.TemporaryDirectory(dir=options.directory) as directory:
            return SETUPS[setup].build(options, directory)

    unwanted = {"^single": "cluster", "^cluste": "single"}.get(options.only[:7])
    setups = [setup for setup in SETUPS if setup != unwanted]
    return dict(zip(setups, pool.map(build, setups)))


def sweep(options):
    """Returns the stores, and each case with its outcome."""
    with concurrent.futures.ThreadPoolExecutor(options.jobs, initializer=enter_own_network) as pool:
        stores = build_stores(options, pool)
        cases = [case for setup in stores for case in
                 choose(setup, list(cases_of(setup, stores[setup], options.seed)), options)]
        print(f"{len(cases)} cases", flush=True)
        return stores, list(zip(cases, pool.map(functools.partial(run_case, options), cases)))


def main():
    if not enter_namespaces("--net") or shutil.which("cc") is None:
        skip("needs network namespaces and a C compiler")
    options = arguments("ctl", has_seed=True, pages="sample", only="", stores="", jobs=8,
                        timeout=30)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    options.directory = tempfile.mkdtemp(prefix="quorate-sweep-")
    options.failing_read = build_failing_read(options.directory)
    stores, results = sweep(options)
    for setup in stores:
        if own := [(case, outcome) for case, outcome in results if case.setup == setup]:
            print_table(f"{setup}: fault", own, lambda case: case.fault)
            print_table(f"{setup}: page", own, lambda case: case.page.kind)
    failed = [case for case, outcome in results if outcome.isupper()]
    print(f"\n{len(failed)} of {len(results)} cases failed")
    if not failed:
        shutil.rmtree(options.directory)
        return 0 if results else 1
    with open(os.path.join(options.directory, "stores"), "wb") as file:
        pickle.dump(stores, file)
    print(f"the server logs are in {options.directory}; to repeat one case:\n"
          f"scripts/test {os.path.abspath(sys.argv[0])} --server {options.server} "
          f"--ctl {options.ctl} --seed {options.seed} --stores {file.name} "
          f"--only '^{failed[0].name}$'")
    return 1


if __name__ == "__main__":
    sys.exit(main())
