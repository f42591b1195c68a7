"""Makes the disk of a running member slow: strace holds back the calls that sync the files."""

import contextlib
import os
import shutil
import subprocess

from support.waiting import wait_for


def strace(delay):
    return ["strace", "-f", "-qq", "-e", "trace=fsync,fdatasync", "-e", "signal=none",
            "-e", f"inject=fsync,fdatasync:delay_enter={delay}"]


def is_strace_allowed():
    if shutil.which("strace") is None:
        return False
    probe = subprocess.run([*strace("60s"), "true"], check=False, capture_output=True)
    return probe.returncode == 0


def is_held(process):
    for thread in os.listdir(f"/proc/{process}/task"):
        with open(f"/proc/{process}/task/{thread}/status", encoding="ascii") as status:
            if "TracerPid:\t0\n" in status:
                return False
    return True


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
