"""A snapshot of 200 MB, half of it keys of v2, takes less than 64 MB of memory: when it is
saved, restored or read, and when the server makes and checks it as a backup of its own."""

import json
import re
import resource
import subprocess
import tempfile
import urllib.request
from pathlib import Path

from support.ctl import ctl_output
from support.member import MEGABYTE, Member
from support.program import arguments
from support.waiting import Wrong, wait_for

MEMORY_MAX = 64_000_000
NODES = 100


def check_memory(what, used):
    print(f"{what}: {used / 1e6:.0f} MB")
    if used >= MEMORY_MAX:
        raise Wrong(f"{what} takes {used} bytes of memory")


def peak_memory(member):
    status = Path(f"/proc/{member.process.pid}/status").read_text(encoding="ascii")
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) * 1024


def value_of(number):
    return f"{number:04}" * (MEGABYTE // 4)


def ask_v2(member, method, number, form=None):
    url = f"http://127.0.0.1:{member.port}/v2/keys/{number}"
    with urllib.request.urlopen(urllib.request.Request(url, form, method=method)) as response:
        return json.load(response)["node"]["value"]


def save_and_restore(options, first, second):
    with Member(options.server, first) as member:
        member.put_megabytes(100)
        for number in range(NODES):
            ask_v2(member, "PUT", number, f"value={value_of(number)}".encode())
        file = f"{first}/snapshot.db"
        for command in (["save", file, f"--endpoints=127.0.0.1:{member.port}"],
                        ["restore", file, f"--data-dir={second}/data"],
                        ["get", file, "", "--prefix", "-w", "json"]):
            ctl_output("snapshot", *command, stdout=subprocess.DEVNULL)
            # This covers only children that have exited, so it excludes the server.
            check_memory(command[0], resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024)


def back_up(options, directory):
    member = Member(options.server, directory)
    without = peak_memory(member)
    member.kill()
    with Member(options.server, directory, f"--backup-dir={directory}") as member:
        wait_for("a backup", lambda: any(Path(directory).glob("*.db")))
        check_memory("the server's backup", peak_memory(member) - without)
        if any(ask_v2(member, "GET", number) != value_of(number) for number in range(NODES)):
            raise Wrong("a restored key of version 2 has another value")


def main():
    options = arguments("ctl")
    with tempfile.TemporaryDirectory() as first, tempfile.TemporaryDirectory() as second:
        save_and_restore(options, first, second)
        back_up(options, second)


if __name__ == "__main__":
    main()
