"""A running cluster of one release, with some data and with the optional features on."""

import contextlib
import http.client
import json
import os
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from release.trees import CTL, SERVER, CannotRun, Tree
from support.cluster import form, kept_in_sight, start_all
from support.ctl import endpoints, run_ctl
from support.server import Server
from support.waiting import WAIT_SECONDS, wait_for

DATA = ("put app/a 1", "put app/a 2", "put app/db/b 3 --ttl 1h", "put app/c 4", "del app/c",
        "get app/a", "role add app", "role grant-permission app read app/ --prefix",
        "user add ann:password", "user grant-role ann app", "--v2 set /dir/key value --ttl 3600",
        "--v2 get /dir/key", "snapshot save saved.db")


@dataclass
class Sample:
    program: str
    directory: Path
    members: list[Server]

    def ctl(self, line: str) -> subprocess.CompletedProcess[str]:
        variables = {key: value for key, value in os.environ.items()
                     if not key.startswith("ETCDCTL_")}
        return run_ctl(endpoints(self.members[0]), *line.split(), program=self.program,
                       cwd=self.directory,
                       env=variables | {"ETCDCTL_COMMAND_TIMEOUT": f"{WAIT_SECONDS}s"},
                       timeout=2 * WAIT_SECONDS)


def request(port: int, method: str, path: str, body: str = "") -> tuple[int, str]:
    """Returns the status and the body of the response."""
    with contextlib.closing(http.client.HTTPConnection(Server.host, port, WAIT_SECONDS)) as link:
        link.request(method, path, body)
        response = link.getresponse()
        return response.status, response.read().decode(errors="replace")


def _has_version(member: Server) -> bool:
    version = json.loads(request(member.port, "GET", "/version")[1])["etcdcluster"]
    return version not in ("not_decided", "3.0.0")


@contextlib.contextmanager
def running(tree: Tree, names: str) -> Iterator[Sample]:
    """Each letter of `names` is a member."""
    server, ctl = map(str, tree.programs(SERVER, CTL))
    with tempfile.TemporaryDirectory(prefix="quorate-release-") as directory:
        members = form([Server(server, directory, name, "--enable-v2", "--bcrypt-cost=4",
                               "--metrics=extensive", f"--audit-log={directory}/{name}.audit",
                               f"--backup-dir={directory}/{name}.backups", "--backup-continuous")
                        for name in names])
        with kept_in_sight(members):
            # A late member gets a snapshot, which adds metrics. Do not leave that to chance.
            start_all(members[:2])
            start_all(members[2:])
            wait_for("the cluster has its version", lambda: all(map(_has_version, members)))
            sample = Sample(ctl, Path(directory), members)
            for line in DATA:
                if (done := sample.ctl(line)).returncode != 0:
                    raise CannotRun(f"`{line}` has failed: {ctl}: {done.stderr}")
            yield sample
