"""The test as a program: its command line, and how it is skipped."""

import argparse
import os
import subprocess
import sys

from support.seed import default_seed, print_replay

_IN_NAMESPACES = "QUORATE_IN_NAMESPACES"  # set in the environment of the second run


def skip(reason):
    """Ends the whole test with the status that meson counts as skipped."""
    print("skipped:", reason)
    sys.exit(77)


def arguments(*programs, has_seed=False, **defaults):
    """Parses --server, a required option for each of `programs`, and an optional one for each of
    `defaults`. With `has_seed` it also takes --seed, and prints the command that repeats the run.
    """
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("server", *programs):
        parser.add_argument(f"--{name}", required=True, type=os.path.abspath, metavar="PROGRAM")
    if has_seed:
        defaults["seed"] = default_seed()
    for name, default in defaults.items():
        parser.add_argument(f"--{name}", type=type(default), default=default)
    parsed = parser.parse_args()
    if has_seed:
        print_replay(parsed.seed)
    return parsed


def take_program(option):
    """Returns the program after `option`, and removes both from the arguments for unittest."""
    at = sys.argv.index(option)
    program = os.path.abspath(sys.argv[at + 1])
    del sys.argv[at:at + 2]
    return program


def is_in_namespaces():
    return _IN_NAMESPACES in os.environ


def enter_namespaces(*options, probe=("true",), keeps_user=False):
    """Starts the test again as root of a user namespace, with further `options` of unshare. Returns
    True in the second run, and False if the system refuses the namespaces or the command `probe`.
    `keeps_user` leaves out the user namespace: only the real root may mount a block device.
    """
    if is_in_namespaces():
        return True
    unshare = ["unshare", *([] if keeps_user else ["--user", "--map-root-user"]), *options]
    if subprocess.run([*unshare, *probe], capture_output=True, check=False).returncode != 0:
        return False
    sys.stdout.flush()
    os.execvpe("unshare", [*unshare, sys.executable, *sys.orig_argv[1:]],
               {**os.environ, _IN_NAMESPACES: "1"})
