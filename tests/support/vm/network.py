"""The network between a test and its virtual machine: a tap device in a namespace of their own."""

import subprocess

from support.namespaces import enter_namespaces
from support.program import skip

TAP = "tap0"
HOST = "10.0.0.1"
GUEST = "10.0.0.2"
GUEST_MAC = "52:54:00:00:00:02"


def enter_network() -> None:
    """Starts the test again in a network namespace with the tap device, or skips the test."""
    add_tap = f"ip tuntap add {TAP} mode tap"
    if not enter_namespaces("--net", probe=add_tap.split()):
        skip("this system allows no network namespace with a tap device")
    # With a fixed neighbour, a connection does not fail because a slow machine misses ARP.
    for command in (add_tap, "ip link set lo up", f"ip address add {HOST}/24 dev {TAP}",
                    f"ip link set {TAP} up",
                    f"ip neighbour add {GUEST} lladdr {GUEST_MAC} dev {TAP} nud permanent"):
        subprocess.run(command.split(), check=True)
