"""Patroni manages two PostgreSQL servers, through the v2 API and v3.

    scripts/test tests/system/cluster/patroni_test.py [--through etcd|etcd3] [--members 1|3]

A leader is elected and the replica takes over on request. Then the one quorate restarts, or one of
three dies: the leader goes on as if nothing had happened. At last the leader is killed, and the
replica takes over again. Needs Debian's patroni and postgresql-15.
"""

import argparse
import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request

from support.cluster import leader_of, start_all
from support.cluster_member import make_members
from support.member import Member
from support.ports import free_port
from support.program import skip
from support.waiting import Wrong, wait_for

POSTGRES = "/usr/lib/postgresql/15/bin"
SECONDS = 120  # for an election: the first one makes a database
# PostgreSQL refuses to run as root.
ACCOUNT = "postgres" if os.getuid() == 0 else None


class Node:
    """One PostgreSQL server with its Patroni."""

    def __init__(self, name, directory, dcs):
        self.name = name
        self.directory = os.path.join(directory, name)
        self.port, self.api_port = free_port(), free_port()
        os.mkdir(self.directory)
        if ACCOUNT:
            shutil.chown(self.directory, ACCOUNT)
        self.config_file = os.path.join(directory, f"{name}.yml")
        with open(self.config_file, "w", encoding="ascii") as file:
            json.dump(self._config(dcs), file)  # JSON is YAML
        self.start()

    def _config(self, dcs):
        users = {"username": "postgres", "password": "secret"}
        return {
            "scope": "pair",
            "name": self.name,
            "restapi": {"listen": f"127.0.0.1:{self.api_port}",
                        "connect_address": f"127.0.0.1:{self.api_port}"},
            **dcs,
            "bootstrap": {
                "dcs": {"ttl": 30, "loop_wait": 1, "retry_timeout": 10},
                "initdb": [{"encoding": "UTF8"}, {"locale": "C"}, "data-checksums"],
            },
            "postgresql": {
                "listen": f"127.0.0.1:{self.port}",
                "connect_address": f"127.0.0.1:{self.port}",
                "data_dir": os.path.join(self.directory, "data"),
                "bin_dir": POSTGRES,
                "pgpass": os.path.join(self.directory, "pgpass"),
                "authentication": {"superuser": users, "replication": users},
                "parameters": {"unix_socket_directories": self.directory, "fsync": "off"},
                "pg_hba": ["local all all trust", "host all all 127.0.0.1/32 trust",
                           "host replication all 127.0.0.1/32 trust"],
            },
        }  # fmt: skip

    def start(self):
        with open(os.path.join(self.directory, "log"), "ab") as log:
            self.process = subprocess.Popen(
                ["/usr/bin/patroni", self.config_file], stdout=log, stderr=log, user=ACCOUNT,
                group=ACCOUNT, cwd=self.directory, start_new_session=True)

    def _ask(self, path):
        if self.process.poll() is not None:
            raise Wrong(f"Patroni of {self.name} has ended")
        return urllib.request.urlopen(f"http://127.0.0.1:{self.api_port}/{path}", timeout=5)

    def is_a(self, role):
        """True if Patroni's health path for that role returns 200. Load balancers use this path."""
        with contextlib.suppress(OSError), self._ask(role) as response:
            return response.status == 200
        return False

    def has_reached_quorate_since(self, moment):
        with contextlib.suppress(OSError), self._ask("patroni") as response:
            return json.load(response)["dcs_last_seen"] > moment
        return False

    def started(self):
        """Returns PostgreSQL's start time. A leader that steps down restarts PostgreSQL."""
        return self.sql("SELECT pg_postmaster_start_time()")

    def sql(self, text):
        return subprocess.run(
            [f"{POSTGRES}/psql", "-h", "127.0.0.1", "-p", str(self.port), "-U", "postgres", "-Atc",
             text], check=True, capture_output=True, text=True).stdout.strip()

    def kill(self):
        """Kills Patroni and its PostgreSQL together."""
        with open(os.path.join(self.directory, "data", "postmaster.pid"), encoding="ascii") as file:
            postmaster = int(file.readline())
        self.process.kill()
        os.kill(postmaster, signal.SIGKILL)
        self.process.wait()

    def stop(self):
        if self.process.poll() is None:
            self.process.terminate()
            self.process.wait(SECONDS)

    def log_tail(self):
        with open(os.path.join(self.directory, "log"), errors="replace") as log:
            return "".join(log.readlines()[-20:])


def wait_for_roles(leader, replica):
    wait_for(f"{leader.name} leads", lambda: leader.is_a("primary"), SECONDS)
    wait_for(f"{replica.name} follows", lambda: replica.is_a("replica"), SECONDS)


def read_words(node):
    return node.sql("SELECT string_agg(word, ' ') FROM words")


def wait_for_words(replica, words):
    """Replication is asynchronous: rows that the replica lacks are lost with the leader."""
    def has_them():
        with contextlib.suppress(subprocess.CalledProcessError):  # the SQL table may not exist yet
            return read_words(replica) == words
        return False

    wait_for(f"{replica.name} has all words", has_them, SECONDS)


def restart(members):
    """Restarts the only member."""
    members[0].stop()
    members[0].start()


def lose_leader(members):
    """Kills the leader of three members."""
    leader_of(members).kill()


def check_unimpressed(a, b, happens, members):
    """PostgreSQL goes on while something happens to quorate."""
    started = a.started()
    happens(members)
    a.sql(f"INSERT INTO words VALUES ('{happens.__name__}')")
    now = time.time() + 1  # Patroni reports whole seconds
    for node in (a, b):
        wait_for(f"{node.name} reaches quorate", lambda n=node: n.has_reached_quorate_since(now))
    wait_for_roles(a, b)
    if a.started() != started:
        raise Wrong(f"{a.name} has stepped down")


def check(members, a, b):
    wait_for_roles(a, b)
    a.sql("CREATE TABLE words (word text)")
    a.sql("INSERT INTO words VALUES ('one')")
    wait_for_words(b, "one")
    print("a leader was elected")

    subprocess.run(["/usr/bin/patronictl", "-c", a.config_file, "switchover", "pair", "--force",
                    "--leader", a.name, "--candidate", b.name], check=True, capture_output=True)
    wait_for_roles(b, a)
    b.sql("INSERT INTO words VALUES ('two')")
    print("the replica took over")

    happens = lose_leader if len(members) > 1 else restart
    check_unimpressed(b, a, happens, members)
    print(f"nothing changed by: {happens.__name__}")

    words = f"one two {happens.__name__}"
    wait_for_words(a, words)
    b.kill()
    wait_for(f"{a.name} leads again", lambda: a.is_a("primary"), SECONDS)
    b.start()
    wait_for_roles(a, b)
    if read_words(a) != words:
        raise Wrong(f"the table has {read_words(a)!r}")
    print("a killed leader was replaced, and came back")


def start_quorate(program, directory, count):
    if count == 1:
        return [Member(program, directory)]
    members = make_members(program, directory, ("a", "b", "c"))
    start_all(members)
    return members


def run(program, through, count):
    print(f"Patroni through {through}, with {count} quorate:", flush=True)
    with tempfile.TemporaryDirectory(prefix="quorate-patroni-") as directory:
        os.chmod(directory, 0o755)
        members, nodes = [], []
        try:
            members += start_quorate(program, directory, count)
            dcs = {through: {"hosts": [f"127.0.0.1:{member.port}" for member in members]}}
            for name in ("first", "second"):
                nodes.append(Node(name, directory, dcs))
                wait_for("the first one leads", lambda: nodes[0].is_a("primary"), SECONDS)
            check(members, *nodes)
        except (Wrong, subprocess.CalledProcessError) as wrong:
            print("WRONG:", wrong, getattr(wrong, "stderr", ""))
            for node in nodes:
                print(f"---- {node.name}\n{node.log_tail()}")
            return 1
        finally:
            for node in reversed(nodes):
                node.stop()
            for member in members:
                member.kill()
    return 0


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--server", required=True, metavar="PROGRAM")
    parser.add_argument("--through", choices=("etcd", "etcd3"), action="append")
    parser.add_argument("--members", type=int, choices=(1, 3), action="append")
    args = parser.parse_args()
    if not (os.path.exists("/usr/bin/patroni") and os.path.isdir(POSTGRES)):
        skip("needs Debian's patroni and postgresql-15")
    return max(
        run(args.server, through, count)
        for count in args.members or (1, 3)
        for through in args.through or ("etcd", "etcd3")
    )


if __name__ == "__main__":
    sys.exit(main())
