"""The etcd in the directory QUORATE_PEERS."""

import functools
import os
import re
import subprocess


def etcd_path(program="etcd"):
    return os.path.join(os.environ.get("QUORATE_PEERS", "/nonexistent"), "usr/bin", program)


@functools.cache
def etcd_version():
    """Such as (3, 4), or () without an etcd."""
    if not os.access(etcd_path(), os.X_OK):
        return ()
    said = subprocess.check_output([etcd_path(), "--version"], text=True)
    return tuple(map(int, re.search(r"(\d+)\.(\d+)", said).groups()))
