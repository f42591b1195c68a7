#!/usr/bin/python3 -B
"""A server on a full disk serves reads, deletes and compacts, starts again, and accepts puts as
soon as there is space. The disk is a small tmpfs in a private mount namespace.
Meanwhile `status` reports the disk.

    full_disk_test.py --server PROGRAM --ctl PROGRAM
"""

import os
import re
import subprocess
import sys
import tempfile

from cluster_member import findings_at
from member import MEGABYTE, Member, Wrong, text, wait_for
from support.cluster import kept_in_sight
from support.program import arguments, enter_namespaces, skip

DISK = 100 * MEGABYTE


def fill(path):
    """Fills the disk to the last byte, as another program would."""
    with open(path, "wb", buffering=0) as file:
        try:
            while file.write(b"x" * 4096):
                pass
        except OSError:
            return


def put_until_refused(member):
    for number in range(DISK // 100_000):
        try:
            member.put(f"k{number}", "v" * 100_000)
        except Wrong as refusal:
            if "no space on the disk" not in str(refusal):
                raise
            return number
    raise Wrong("the server wrote more than the disk holds")


def takes_puts(member):
    try:
        return member.put("after", "1") > 0
    except Wrong:
        return False


def check(member, others, ctl):
    member.put("k0", "v" * 100_000)
    reserve = os.path.join(os.path.dirname(member.backend), "reserve")
    wait_for("it keeps room for a start", lambda: os.path.exists(reserve))
    member.stop()  # a clean stop leaves no write-ahead file whose space the next start could reuse
    fill(others)
    member.start()
    if member.get("k0") != "v" * 100_000:
        raise Wrong("a server that starts on a full disk does not know its keys")
    wait_for("status reports the disk", lambda: findings_at(ctl, member) == {("failing", "disk")})
    os.remove(others)
    wait_for("puts are taken again", lambda: takes_puts(member))
    wait_for("status reports nothing", lambda: not findings_at(ctl, member))
    count = put_until_refused(member)
    fill(others)
    for moment in ("while it runs", "after a restart", "after another"):
        found = int(member.ask("kv/range", {"key": text("k"), "range_end": text("l"),
                                            "count_only": True})["count"])
        if found != count or member.get("k0") != "v" * 100_000:
            raise Wrong(f"{moment}, {found} of {count} keys are there")
        member.stop()
        member.start()
    if any(not re.fullmatch(r"\{.*\}\n", line) for line in open(member.log_file)):
        raise Wrong("the log has a broken line")
    os.remove(others)
    response = member.ask("kv/deleterange", {"key": text("k"), "range_end": text("l")})
    member.ask("kv/compaction", {"revision": response["header"]["revision"]})
    wait_for("there is room again after a compaction", lambda: takes_puts(member))
    wait_for("what was deleted leaves the disk", lambda: member.bytes_of(".") < DISK // 3)


def check_without_size(server, directory):
    """A tmpfs with size=0 reports neither a size nor free space."""
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=0", "tmpfs", directory], check=True)
    try:
        with Member(server, directory) as member:
            member.put("colour", "green")
    finally:
        subprocess.run(["umount", directory], check=True)


def main():
    options = arguments("ctl")
    if not enter_namespaces("--mount"):
        skip("this system allows no mount namespaces")
    with tempfile.TemporaryDirectory() as directory:
        check_without_size(options.server, directory)
        disk = os.path.join(directory, "data")
        os.mkdir(disk, 0o700)
        options_of_disk = f"mode=700,size={DISK}"
        subprocess.run(["mount", "-t", "tmpfs", "-o", options_of_disk, "tmpfs", disk], check=True)
        try:
            with kept_in_sight([Member(options.server, directory)]) as [member]:
                check(member, os.path.join(disk, "others"), options.ctl)
        finally:
            subprocess.run(["umount", disk], check=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
