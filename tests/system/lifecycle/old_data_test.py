"""A data directory of an earlier release, with backend format 2, keeps all its data.

format2/ was written by that release: some keys, a lease and a user. Its process was killed, so the
last entries are in the log only.
"""

import json
import os
import shutil
import sys
import tempfile
import urllib.request

from support.member import Member
from support.program import arguments
from support.waiting import Wrong, expect

FORMAT2 = os.path.join(os.path.dirname(os.path.abspath(__file__)), "format2")


def v2(member, path, method="GET", data=None):
    url = f"http://127.0.0.1:{member.port}/v2{path}"
    request = urllib.request.Request(url, data, method=method)
    with urllib.request.urlopen(request) as response:
        return json.load(response), int(response.headers.get("X-Etcd-Index", 0))


def check_keys(member):
    expect("a key", member.get("colour"), "green")
    expect("a deleted key", member.get("greeting"), None)
    expect("a key that only the log had", member.get("last"), "word")
    expect("leases", len(member.ask("lease/leases", {})["leases"]), 1)
    expect("users", member.ask("auth/user/list", {})["users"], ["root"])


def check_v2(member, indices):
    """v2 lists the members as in a new cluster, and its writes survive a crash."""
    members, _ = v2(member, "/members")
    expect("members", [each["name"] for each in members["members"]], ["old"])
    written, index = v2(member, "/keys/a", "PUT", b"value=1")
    expect("a key of version 2", written["node"]["value"], "1")
    indices.append(index)
    member.kill()
    member.start()
    read, index = v2(member, "/keys/a")
    expect("after a crash", read["node"]["value"], "1")
    if index <= indices[-1]:
        raise Wrong(f"the index went back from {indices[-1]} to {index}")


def main():
    program = arguments().server
    with tempfile.TemporaryDirectory(prefix="quorate-old-") as directory:
        shutil.copytree(FORMAT2, os.path.join(directory, "data"))
        with Member(program, directory, "--name=old") as member:
            expect("format", member.sqlite("PRAGMA user_version"), "3")
            check_keys(member)
            indices = []
            check_v2(member, indices)
            check_v2(member, indices)
            check_keys(member)
    return 0


if __name__ == "__main__":
    sys.exit(main())
