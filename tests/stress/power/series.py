"""A series of power cuts in one scenario, on one set of disks."""

import collections
import contextlib
import random
from collections.abc import Iterator
from pathlib import Path

from rig import Rig
from scenarios.scenario import Scenario
from support.waiting import Wrong
from trigger import Aim, Trigger

DURING, AFTER, IN_RECOVERY = "during the work", "right after it", "during a recovery"

_SHARE_IN_RECOVERY = 0.15
_RECOVERY_STEPS = 10  # about as many as a start makes
_SHARE_AFTER = 0.1


class BrokenPromise(Exception):
    """The recovery after a cut has failed."""


class Series:
    """Each time the power comes on, the scenario recovers from the last cut and works until the
    next. The first cut comes right after the work, which tells how many steps the work has."""

    def __init__(self, rig: Rig, kind: type[Scenario], file_system: str, seed: int,
                 directory: Path) -> None:
        self.name = f"{kind.name}-{file_system}"
        self.directory = directory / self.name
        self.cuts: collections.Counter[str] = collections.Counter()
        self._rig, self._kind, self._file_system = rig, kind, file_system
        self._seed = f"{seed} {self.name}"
        self._step_count = 0

    def run(self, cut_count: int) -> None:
        self.directory.mkdir()
        self._rig.format_disks(self._kind.disks, self._file_system, self.directory)
        with contextlib.ExitStack() as stack:
            stack.enter_context(self._rig.machine)
            stack.enter_context(self._explained_timeouts())
            scenario = self._kind(self._rig, self.directory, random.Random(self._seed), stack)
            scenario.set_up()
            for number in range(1, cut_count + 1):
                rng = random.Random(f"{self._seed} {number}")
                self._rig.power_on()
                phase, moment = self._run_until_cut(scenario, rng)
                loss = self._rig.power_off(rng)
                self.cuts[phase] += 1
                (self.directory / "calls.log").write_text("\n".join(self._rig.calls) + "\n")
                print(f"{self.name} {number}: {phase}{moment and ', '}{moment}; {loss}", flush=True)
            self._rig.power_on()
            self._recover(scenario)

    @contextlib.contextmanager
    def _explained_timeouts(self) -> Iterator[None]:
        try:
            yield
        except TimeoutError as error:
            if self._rig.machine.is_on:
                error.add_note(self._rig.machine.describe_threads("quorate"))
            raise

    def _recover(self, scenario: Scenario) -> None:
        try:
            scenario.recover()
        except Wrong as error:
            if not self.cuts:
                raise
            raise BrokenPromise(error) from error

    def _run_until_cut(self, scenario: Scenario, rng: random.Random) -> tuple[str, str]:
        is_aimed = self._step_count > 0 and rng.random() < _SHARE_IN_RECOVERY
        trigger = Trigger(aim=Aim.draw(rng, _RECOVERY_STEPS) if is_aimed else None)
        with self._rig.armed(trigger):
            self._recover(scenario)
        if not self._rig.machine.is_on:
            return IN_RECOVERY, trigger.moment
        scenario.prepare()
        is_aimed = self._step_count > 0 and rng.random() >= _SHARE_AFTER
        trigger = Trigger(scenario.steps, Aim.draw(rng, self._step_count) if is_aimed else None)
        with self._rig.armed(trigger):
            scenario.work()
        if not self._rig.machine.is_on:
            return DURING, trigger.moment
        assert trigger.step_count > 0, f"no file call matches {scenario.steps}"
        self._step_count = trigger.step_count
        return AFTER, f"{trigger.step_count} steps"
