"""Runs quoratectl."""

import json
import os
import subprocess
from typing import Any

from support.program import given_program

CTL = given_program("--ctl")


def endpoints(*members: Any) -> str:
    return "--endpoints=" + ",".join(member.url for member in members)


def run_ctl(*words: Any, program: Any = CTL, status: int | None = None,
            variables: dict[str, str] | None = None,
            **options: Any) -> subprocess.CompletedProcess[Any]:
    """Captures both outputs as text, unless the `options` of subprocess.run say otherwise.
    With `status`, any other exit status fails the test. `variables` add to the test's own."""
    assert program, "this test needs --ctl in its meson.build"
    usual: dict[str, Any] = {
        "stdin": None if "input" in options else subprocess.DEVNULL, "stdout": subprocess.PIPE,
        "stderr": subprocess.PIPE, "text": True, "env": {**os.environ, **(variables or {})}}
    done = subprocess.run([program, *words], check=False, **usual | options)
    if status not in (None, done.returncode):
        said = (each.decode(errors="replace") if isinstance(each, bytes) else each
                for each in (done.stdout, done.stderr) if each)
        raise AssertionError(f"{words} exits with {done.returncode}, not {status}:\n"
                             + "".join(each[-4000:] for each in said))
    return done


def ctl_output(*words: Any, **options: Any) -> Any:
    """The standard output of a command that must succeed."""
    return run_ctl(*words, status=0, **options).stdout


def findings_at(member: Any) -> set[tuple[str, str]]:
    """Returns the level and the kind of each finding of `status`."""
    report = json.loads(run_ctl(endpoints(member), "status", "-w", "json").stdout)
    return {(each["level"], each["kind"]) for each in report["findings"]}
