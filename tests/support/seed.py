"""The seed of a random test. It is fixed, unless QUORATE_SEED names another."""

import os
import shlex
import sys

_NEEDED = ("PYTHONPATH", "QUORATE_PEERS", "QUORATE_STORES")  # the test runner sets them


def default_seed():
    return int(os.environ.get("QUORATE_SEED", 1))


def print_replay(seed):
    """Prints the seed, and the command that runs this test with it."""
    variables = [f"{name}={shlex.quote(os.environ[name])}"
                 for name in _NEEDED if name in os.environ]
    print(f"replay: QUORATE_SEED={seed}", *variables, shlex.join(sys.orig_argv), flush=True)


def announced_seed():
    """For a test without the option --seed."""
    seed = default_seed()
    print_replay(seed)
    return seed
