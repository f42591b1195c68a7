"""Makes the disk of a running member slow: strace holds back the calls that sync the files."""

import contextlib
import os
import shutil
import subprocess

from support.waiting import wait_for


def _delaying(calls, delay):
    return ["-qq", "-e", f"trace={calls}", "-e", "signal=none",
            "-e", f"inject={calls}:delay_enter={delay}"]


def strace(delay):
    return ["strace", "-f", *_delaying("fsync,fdatasync", delay)]


def is_strace_allowed():
    if shutil.which("strace") is None:
        return False
    probe = subprocess.run([*strace("60s"), "true"], check=False, capture_output=True)
    return probe.returncode == 0


def _is_traced(thread):
    with open(f"/proc/{thread}/status", encoding="ascii") as status:
        return "TracerPid:\t0\n" not in status.read()


def is_held(process):
    return all(map(_is_traced, os.listdir(f"/proc/{process}/task")))


@contextlib.contextmanager
def delayed_calls(thread, calls, delay):
    """Only this thread is delayed. The main thread has the id of its process."""
    with subprocess.Popen(["strace", "-o", os.devnull, *_delaying(calls, delay), "-p",
                           str(thread)]) as tracer:
        try:
            wait_for("strace holds the thread", lambda: _is_traced(thread))
            yield
        finally:
            tracer.terminate()


@contextlib.contextmanager
def delayed_syncs(member, directory, delay):
    with open(f"{directory}/strace", "wb") as calls:
        tracer = subprocess.Popen([*strace(delay), "-p", str(member.process.pid)], stderr=calls)
        try:
            wait_for("strace holds every thread", lambda: is_held(member.process.pid))
            yield
        finally:
            tracer.terminate()
            tracer.wait()
