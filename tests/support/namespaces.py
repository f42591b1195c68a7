"""Linux namespaces for a whole test, a thread or a command. `options` are those of unshare."""

import ctypes
import fcntl
import os
import shlex
import socket
import struct
import subprocess
import sys

from support.waiting import Wrong

_IN_NAMESPACES = "QUORATE_IN_NAMESPACES"  # set in the environment of the second run
_CLONE_NEWNET, _SIOCSIFFLAGS, _IFF_UP = 0x40000000, 0x8914, 1


def unshare(*options, script=None):
    """The start of a command line in new namespaces. Further words are the command, or the
    arguments of the shell `script`."""
    return ["unshare", *options, *(["sh", "-ec", script, "sh"] if script else [])]


def can_unshare(*options, probe=("true",)):
    """False if the system refuses the namespaces, or the command `probe` in them."""
    done = subprocess.run([*unshare(*options), *probe], capture_output=True, check=False)
    return done.returncode == 0


def cgroup_mounts():
    with open("/proc/self/mountinfo", encoding="utf-8") as mounts:
        return [line.split()[4] for line in mounts if " - cgroup" in line]


def showing_memory_limit(limit):
    """The start of a command line whose program sees this limit, or none. Plain files cover the
    cgroups in a mount namespace of its own, so nothing enforces the limit."""
    script = "".join(f"mount -t tmpfs none {point}; echo {limit or 'max'} | "
                     f"tee {point}/memory.max >{point}/memory.limit_in_bytes; "
                     for point in map(shlex.quote, cgroup_mounts()))
    return unshare("--mount", script=script + 'exec "$@"')


def hold_namespaces(*options, script="", cwd=None):
    """Runs `script` in new namespaces. Returns a process that keeps them until its input closes."""
    holder = subprocess.Popen(unshare(*options, script=f"{script}\necho ready; exec cat"), cwd=cwd,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    if holder.stdout.readline() != b"ready\n":
        raise Wrong(f"cannot make namespaces: {holder.args!r}")
    return holder


def is_in_namespaces():
    return _IN_NAMESPACES in os.environ


def enter_namespaces(*options, probe=("true",), keeps_user=False):
    """Starts the test again as root of a user namespace, with further `options`. Returns True in
    the second run, and False if the system refuses the namespaces or the command `probe`.
    `keeps_user` leaves out the user namespace: only the real root may mount a block device.
    """
    if is_in_namespaces():
        return True
    options = options if keeps_user else ("--user", "--map-root-user", *options)
    if not can_unshare(*options, probe=probe):
        return False
    sys.stdout.flush()
    os.execvpe("unshare", [*unshare(*options), sys.executable, *sys.orig_argv[1:]],
               {**os.environ, _IN_NAMESPACES: "1"})


def raise_loopback():
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, _SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", _IFF_UP))


def enter_own_network():
    """Gives the calling thread and its children a network with only loopback. So all cases can use
    the same ports, and a corrupt peer URL leads nowhere."""
    if ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "unshare")
    raise_loopback()
