"""A scenario is a cluster in some state and the steps that measure it. This file runs scenarios for
two contenders in turn, and gives the steps their load generators."""

import contextlib
import itertools
import os
import re
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from results import SATURATED, Results, Sample, number
from servers import TIMEOUT, Cluster, Contender, Failure, Member

# A load generator is saturated if it runs, or waits for a CPU, for this share of its time.
SATURATED_SHARE = 0.85
REPETITIONS_MIN = 3


@dataclass(frozen=True)
class Effort:
    """Factors on the length of each load and on the size of each store."""

    time: float = 1
    size: float = 1
    gigabytes: float = 10  # of the one store whose size is an option
    has_random_pods: bool = False


@dataclass(frozen=True)
class Outcome:
    output: str
    seconds: float
    cpu_seconds: float  # of the servers
    note: str

    def __getitem__(self, name: str) -> float:
        """A number that quorate-load printed as name=value."""
        return float(re.findall(rf"\b{name}=([\d.]+)", self.output)[0])


@dataclass(frozen=True)
class Bench:
    """What a step works with."""

    cluster: Cluster
    generator: str
    quoratectl: str
    effort: Effort

    def size(self, full: int) -> int:
        return round(full * self.effort.size)

    def seconds(self, full: float) -> str:
        return f"--seconds={full * self.effort.time}"

    def run(self, *command: str) -> Outcome:
        """Runs a client with one thread, which must succeed."""
        with tempfile.TemporaryFile("w+") as file:
            cpu, begun = self.cluster.cpu_seconds(), time.monotonic()
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
            watchdog = threading.Timer(TIMEOUT, process.kill)
            watchdog.start()
            try:
                os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)  # keeps its /proc entry
                seconds = time.monotonic() - begun
                times = Path(f"/proc/{process.pid}/schedstat").read_text(encoding="ascii").split()
            finally:
                watchdog.cancel()
                process.kill()
                process.wait()
            file.seek(0)
            output = file.read()
        for member in self.cluster.members:
            member.check_alive()
        if process.returncode != 0:
            raise Failure(f"{' '.join(command)} ended with status {process.returncode}: {output}")
        is_saturated = (int(times[0]) + int(times[1])) / 1e9 > SATURATED_SHARE * seconds
        return Outcome(output, seconds, self.cluster.cpu_seconds() - cpu,
                       SATURATED if is_saturated else "")

    def load_command(self, *arguments: str, members: Sequence[Member] = ()) -> list[str]:
        endpoints = ",".join(member.endpoint for member in members or self.cluster.members)
        return [self.generator, f"--endpoint={endpoints}", *arguments]

    def load(self, *arguments: str, members: Sequence[Member] = ()) -> Outcome:
        """Runs quorate-load. It spreads its connections over `members`, or over all."""
        return self.run(*self.load_command(*arguments, members=members))


@dataclass(frozen=True)
class Step:
    name: str
    measure: Callable[[Bench], Iterable[Sample]]
    is_chief: bool = False  # one of the few that compare two builds of Quorate
    # A faster server writes more in such a step. It runs after the others, so that both servers
    # hold the same data when their reads and memory are measured.
    writes_freely: bool = False


@dataclass(frozen=True)
class Scenario:
    section: str
    members: int
    steps: Sequence[Step]
    prepare: Callable[[Bench], object] = lambda bench: None
    repetitions: int = 5
    # Each repetition gets a new cluster, because the steps change the store.
    is_fresh: bool = False
    # Its share of the run's time. A late run leaves out repetitions, down to REPETITIONS_MIN.
    budget_seconds: float = float("inf")
    needs_v2: bool = False
    has_tls: bool = False
    round_trip_ms: int = 0  # between the members
    is_published: bool = True
    is_compared: bool = True  # false: etcd does not run it

    @property
    def title(self) -> str:
        """As --only takes it."""
        return f"{self.section}: {self.steps[0].name}"


def shown(scenario: Scenario, sample: Sample) -> Sample:
    """Prints the samples of a scenario that runs once: it takes long, and may fail later."""
    if scenario.repetitions == 1:
        print(f"    {sample.name}: {number(sample.value)} {sample.unit}", file=sys.stderr)
    return sample


@dataclass
class Runner:
    contenders: list[Contender]
    generator: str
    quoratectl: str
    directory: Path
    effort: Effort
    results: Results

    def run(self, scenario: Scenario, deadline: float) -> None:
        """Adds the samples to the results, unless a step fails."""
        samples: dict[Step, list[tuple[str, Sample]]] = {step: [] for step in scenario.steps}
        contenders = self.contenders if scenario.is_compared else self.contenders[1:]
        with contextlib.ExitStack() as stack:
            kept = {} if scenario.is_fresh else {
                each: self._set_up(scenario, each, stack) for each in contenders}
            for repetition in range(scenario.repetitions):
                begun = time.monotonic()
                # They take turns at going first, so that a drift of the machine favours neither.
                for contender in contenders[::-1 if repetition % 2 else 1]:
                    print(f"  run {repetition + 1} of {scenario.repetitions}: {contender.name}",
                          file=sys.stderr, flush=True)
                    with contextlib.ExitStack() as own:
                        bench = kept.get(contender) or self._set_up(scenario, contender, own)
                        for step in sorted(scenario.steps, key=lambda each: each.writes_freely):
                            samples[step] += [(contender.name, shown(scenario, sample))
                                              for sample in step.measure(bench)]
                            bench.cluster.settle()
                now = time.monotonic()
                if repetition + 1 >= REPETITIONS_MIN and now + (now - begun) > deadline:
                    break
        for name, sample in itertools.chain(*samples.values()):
            self.results.add(scenario.section, scenario.title, name, sample)

    def _set_up(self, scenario: Scenario, contender: Contender,
                stack: contextlib.ExitStack) -> Bench:
        cluster = Cluster(contender, self.directory / contender.name, scenario.members,
                          scenario.has_tls)
        stack.callback(cluster.close)
        for member in cluster.members if scenario.round_trip_ms else []:
            member.move_away(str(Path(self.generator).with_name("quorate-relay")),
                             scenario.round_trip_ms)
        cluster.start(*(["--enable-v2=true"] if scenario.needs_v2 else []))
        bench = Bench(cluster, self.generator, self.quoratectl, self.effort)
        try:
            scenario.prepare(bench)
        except Failure as failure:
            raise Failure(f"{contender.name} was not prepared: {failure}") from failure
        cluster.settle()
        return bench
