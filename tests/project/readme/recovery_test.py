"""Follows the numbered steps of docs/recovery.md on three machines.

A machine is a directory with the Debian package's files, and a loopback address. The test takes
systemd's part: it starts the server with the settings file, and waits for its notification.
"""

import os
import re
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.page import Page
from support.ports import free_port
from support.program import take_program
from support.waiting import WAIT_SECONDS, wait_for

PAGE = Page(str(Path(__file__).resolve().parents[3]), "docs/recovery.md")
SERVER, CTL = (os.path.abspath(take_program(option)) for option in ("--server", "--ctl"))
NUMBERS = (1, 2, 3)


def blocks_under(heading):
    """The blocks between this heading and the next."""
    lines = PAGE.prose().splitlines()
    begin = lines.index(heading) + 1
    end = next(at for at in range(begin, len(lines)) if lines[at].startswith("#"))
    return ["\n".join(block) for start, _, block in PAGE.blocks() if begin < start <= end]


class Machine:
    def __init__(self, root, number, ports):
        self.root, self.number, self.ports = root, number, ports
        self.directory = root
        self.server = None
        for folder in ("etc/default", "var/lib/quorate", "bin"):
            (root / folder).mkdir(parents=True)
        self.settings = root / "etc/default/quorate"
        # The machine may be busy, and the page's commands rely on the default endpoint.
        ctl = root / "bin/quoratectl"
        ctl.write_text(self.localised(
            '#!/bin/sh\ncase "$*" in *--endpoints*) ;;\n'
            f'*) set -- --endpoints=10.0.0.{number}:2379 "$@" ;; esac\n'
            f'exec {CTL} --dial-timeout=30s --command-timeout=30s "$@"\n'))
        ctl.chmod(0o755)

    def localised(self, text):
        text = re.sub(r"(?<![\w/])/(etc/default|var/lib)/", rf"{self.root}/\1/", text)
        return re.sub(r"(?:10|127)\.0\.0\.(\d):(2379|2380)",
                      lambda found: f"127.0.0.{found[1]}:{self.ports[found[2]]}", text)

    def start(self, is_blocking):
        settings = dict(line.split("=", 1) for line in self.settings.read_text().splitlines())
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            if is_blocking:
                systemd.bind("")
                settings["NOTIFY_SOCKET"] = "@" + systemd.getsockname()[1:].decode()
            self.server = subprocess.Popen([SERVER], env={
                **settings, "QUORATE_DEFAULT_DATA_DIR": str(self.root / "var/lib/quorate")})
            systemd.settimeout(WAIT_SECONDS)
            while is_blocking and b"READY=1" not in systemd.recv(4096):
                pass

    def stop(self):
        if self.server is not None:
            self.server.terminate()
            self.server.wait()

    def shell(self, script, typed=""):
        return subprocess.run(
            ["bash", "-ec", script], cwd=self.directory, input=typed, text=True, check=False,
            capture_output=True, env={"PATH": f"{self.root}/bin:{os.environ['PATH']}"})

    def follow(self, block, typed=""):
        for part in re.split(r"^((?:systemctl|cd) .*)$", self.localised(block), flags=re.MULTILINE):
            match part.split():
                case ["cd", directory]:
                    self.directory = directory
                case ["systemctl", verb, *flags, "quorate"]:
                    if verb in ("stop", "restart"):
                        self.stop()
                    if verb in ("start", "restart"):
                        self.start(is_blocking="--no-block" not in flags)
                case _:
                    done = self.shell(part, typed)
                    assert done.returncode == 0, part + done.stderr


class RecoveryTest(unittest.TestCase):
    def start_cluster(self, settings="ETCD_BOOTSTRAP_EXPECT=3\n"
                                     "ETCD_JOIN=10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379\n"):
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        ports = {"2379": free_port(), "2380": free_port()}
        self.machines = [Machine(home / str(number), number, ports) for number in NUMBERS]
        for machine in self.machines:
            machine.settings.write_text(machine.localised(
                f"ETCD_NAME=m{machine.number}\nETCD_INITIAL_CLUSTER_TOKEN=shop\n{settings}"
                f"ETCD_LISTEN_CLIENT_URLS=http://10.0.0.{machine.number}:2379\n"
                f"ETCD_ADVERTISE_CLIENT_URLS=http://10.0.0.{machine.number}:2379\n"
                f"ETCD_LISTEN_PEER_URLS=http://10.0.0.{machine.number}:2380\n"
                f"ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.{machine.number}:2380\n"))
            self.addCleanup(machine.stop)
            machine.start(is_blocking=False)
        self.first = self.machines[0]
        self.await_voters()
        self.first.follow("quoratectl put colour green")

    def await_voters(self, ctl="quoratectl"):
        def are_healthy():
            done = self.first.shell(f"{ctl} status >/dev/null; {ctl} member list")
            return done.returncode == 0 and done.stdout.count(", false\n") == len(NUMBERS)
        wait_for("three healthy voters", are_healthy)

    def assert_recovered(self, ctl="quoratectl"):
        self.await_voters(ctl)
        for machine in self.machines:
            self.assertEqual(machine.shell(f"{ctl} get colour").stdout, "colour\ngreen\n")

    def restart_empty(self, machine):
        for block in blocks_under("## A machine is dead or empty"):
            machine.follow(block)

    def restore(self, restores):
        """`restores` has step 2 for each machine that takes it."""
        stop, _, start = blocks_under("## Restore a cluster")
        self.first.follow("quoratectl snapshot save ../backup.db; quoratectl put colour red")
        for machine in self.machines:
            machine.follow(stop)
        for machine, block in restores.items():
            machine.follow(f"cp ../backup.db .\n{block}")
        for machine in self.machines:
            machine.follow(start)
        self.assert_recovered()

    def test_a_member_restarts_empty(self):
        self.start_cluster()
        before = self.first.shell("quoratectl member list").stdout
        self.restart_empty(self.machines[1])
        self.assert_recovered()
        self.assertNotEqual(self.first.shell("quoratectl member list").stdout, before)

    def test_a_survivor_forces_a_new_cluster(self):
        self.start_cluster()
        for machine in self.machines[1:]:
            machine.stop()
        for block in blocks_under("## Quorum loss"):
            self.first.follow(block)
        self.assertEqual(self.first.shell("quoratectl member list").stdout.count("\n"), 1)
        self.assertNotIn("FORCE", self.first.settings.read_text())
        for machine in self.machines[1:]:
            self.restart_empty(machine)
        self.assert_recovered()

    def test_one_machine_restores_and_the_others_join(self):
        self.start_cluster()
        self.restore({self.first: blocks_under("## Restore a cluster")[1]})

    def test_every_machine_of_a_static_cluster_restores(self):
        members = ",".join(f"m{number}=http://10.0.0.{number}:2380" for number in NUMBERS)
        self.start_cluster(f"ETCD_INITIAL_CLUSTER={members}\n")
        [block] = blocks_under("### With `--initial-cluster`")
        self.restore({machine: block.replace("--name m1", f"--name m{machine.number}")
                      .replace("urls http://10.0.0.1", f"urls http://10.0.0.{machine.number}")
                      for machine in self.machines})

    def test_root_gets_a_new_password(self):
        self.start_cluster()
        self.first.follow("quoratectl user add root:lost; quoratectl user grant-role root root\n"
                          "quoratectl auth enable")
        usual = self.first.settings.read_text()
        for block in blocks_under("## Root's password is lost"):
            self.first.follow(block, typed="found\nfound\n")
        self.assert_recovered("quoratectl --user=root:found")
        self.assertEqual(self.first.settings.read_text(), usual)
        self.assertEqual(list(self.first.root.rglob("root.key")), [])


if __name__ == "__main__":
    unittest.main(warnings="ignore")
