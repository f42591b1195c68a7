"""Members on simulated machines: each has a disk and two networks, one for the other members and
one for clients. All of it is in namespaces of this test, which no other program sees and which end
with it.

                  others 10.9.1.0/24 --+-- a --+-- clients 10.9.2.0/24 -- this program
                                       +-- b --+
                                       +-- c --+
"""

import os
import subprocess

from support.cluster_member import ClusterMember
from support.member import MEGABYTE
from support.namespaces import enter_namespaces, hold_namespaces
from support.program import skip

DISK_BYTES = 150 * MEGABYTE
SMALL_LOG = f"--wal-segment-bytes={4 * MEGABYTE}"


def run_inside(main):
    """Runs `main` in namespaces of its own. Returns the status of the whole program."""
    bridge = ("ip", "link", "add", "name", "probe", "type", "bridge")
    if not enter_namespaces("--net", "--mount", probe=bridge):
        skip("this system allows no networks in namespaces")
    return main()


def ip(*words):
    subprocess.run(["ip", *words], check=True)


def make_networks():
    ip("link", "set", "lo", "up")
    for number, network in enumerate(("others", "clients"), 1):
        ip("link", "add", "name", network, "type", "bridge")
        ip("address", "add", f"10.9.{number}.254/24", "dev", network)
        ip("link", "set", network, "up")


class Machine(ClusterMember):
    """A member whose disk can be filled and whose peer network can be disconnected."""

    disk_bytes = DISK_BYTES  # of a tmpfs; with 0 it uses the real disk

    def __init__(self, program, directory, name, *flags):
        super().__init__(program, directory, name, SMALL_LOG, *flags)
        number = ord(name) - ord("a") + 1
        self.host = f"10.9.2.{number}"
        self.port = 2379
        self.url = f"http://{self.host}:2379"
        self.peer_url = f"http://10.9.1.{number}:2380"
        self._disk = self.directory
        os.mkdir(self._disk, 0o700)
        if self.disk_bytes:
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"mode=700,size={self.disk_bytes}",
                            "tmpfs", self._disk], check=True)
        self.directory = os.path.join(self._disk, "data")
        self._others = os.path.join(self._disk, "others")
        self._holder = hold_namespaces("--net")
        self._inside = ["nsenter", f"--net=/proc/{self._holder.pid}/ns/net"]
        self._plug_in("others", f"10.9.1.{number}")
        self._plug_in("clients", self.host)

    def _plug_in(self, network, address):
        cable = f"{network}-{self.name}"
        ip("link", "add", "name", cable, "type", "veth", "peer", "name", network, "netns",
           str(self._holder.pid))
        ip("link", "set", cable, "master", network, "up")
        for words in (("address", "add", f"{address}/24", "dev", network),
                      ("link", "set", network, "up"), ("link", "set", "lo", "up")):
            subprocess.run([*self._inside, "ip", *words], check=True)

    def command(self):
        return [*self._inside, *super().command()]

    def cut_off(self):
        """Disconnects the member from its peers. Clients can still reach it."""
        ip("link", "set", f"others-{self.name}", "down")

    def connect(self):
        ip("link", "set", f"others-{self.name}", "up")

    def fill_disk(self):
        """Fills the disk to the last byte, as another program would."""
        with open(self._others, "wb", buffering=0) as file:
            try:
                while file.write(bytes(65536)):
                    pass
                while file.write(b"x"):
                    pass
            except OSError:
                return

    def free_disk(self):
        os.remove(self._others)

    def stop_if_running(self):
        super().stop_if_running()
        self._holder.stdin.close()
        self._holder.wait()
        if self.disk_bytes:
            subprocess.run(["umount", "--lazy", self._disk], check=True)
