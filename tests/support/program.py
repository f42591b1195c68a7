"""The test as a program: its command line, and how it is skipped."""

import argparse
import os
import sys

from support.seed import default_seed, print_replay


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


def _split_off(option, words):
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument(option, dest="program", type=os.path.abspath)
    known, rest = parser.parse_known_args(words)
    return known.program, rest


def given_program(option):
    """Returns the program after the last `option`, or None."""
    return _split_off(option, sys.orig_argv)[0]


def take_program(option):
    """The same, but also removes the option from the arguments for unittest."""
    program, sys.argv[1:] = _split_off(option, sys.argv[1:])
    return program
