"""A shared /etc/hosts that lists the running containers, as the DNS of Kubernetes or Docker would.
It needs a mount namespace of its own."""

import os
import subprocess


class Hosts:
    """The file keeps its size and changes with one write, so that a lookup never finds it empty."""

    def __init__(self, folder):
        self._names = {}
        self._file = os.open(os.path.join(folder, "hosts"), os.O_CREAT | os.O_WRONLY)
        self.set("127.0.0.1", ["localhost"])
        for name, content in (("nsswitch.conf", "hosts: files\n"), ("hosts", "")):
            with open(os.path.join(folder, name), "a", encoding="ascii") as file:
                file.write(content)
            subprocess.run(["mount", "--bind", file.name, os.path.realpath(f"/etc/{name}")],
                           check=True)

    def set(self, address, names):
        self._names[address] = names
        lines = (f"{each} {name}\n" for each, its in self._names.items() for name in its)
        os.pwrite(self._file, "".join(lines).ljust(4000, "\n").encode(), 0)
