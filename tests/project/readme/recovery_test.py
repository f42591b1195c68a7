"""Follows each numbered procedure of docs/recovery.md twice in a row, on each kind of cluster.

A machine is a directory with the Debian package's files, and a loopback address. The test takes
systemd's part: it starts the server with the settings file, and waits for its notification.
"""

import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.certificates import issue, make_ca
from support.page import Page
from support.ports import free_port
from support.program import take_program
from support.side_by_side import SideBySideRunner
from support.waiting import WAIT_SECONDS, wait_for

PAGE = Page(str(Path(__file__).resolve().parents[3]), "docs/recovery.md")
SERVER, CTL = (os.path.abspath(take_program(option)) for option in ("--server", "--ctl"))
PAUSE_SECONDS = 0.3  # between polls, which each start a program

# The page is written for a cluster with TLS and authentication. Others omit what these match.
TLS = r"--cacert ca\.crt|.*/etc/quorate/\w+\.(crt|key).*|(?<=http)s(?=://10\.)"
LOGIN = r"--user root|--password-file root-password|.*/etc/quorate/root-password.*"

SETTINGS = """\
ETCD_NAME=m{number}
ETCD_INITIAL_CLUSTER_TOKEN=shop
ETCD_LISTEN_CLIENT_URLS=https://10.0.0.{number}:2379
ETCD_ADVERTISE_CLIENT_URLS=https://10.0.0.{number}:2379
ETCD_LISTEN_PEER_URLS=https://10.0.0.{number}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.{number}:2380
ETCD_CERT_FILE=/etc/quorate/server.crt
ETCD_KEY_FILE=/etc/quorate/server.key
ETCD_PEER_CERT_FILE=/etc/quorate/server.crt
ETCD_PEER_KEY_FILE=/etc/quorate/server.key
ETCD_PEER_TRUSTED_CA_FILE=/etc/quorate/peers.crt
ETCD_BCRYPT_COST=4
"""


def blocks_under(heading):
    """The blocks between this heading and the next."""
    lines = PAGE.prose().splitlines()
    begin = lines.index(heading) + 1
    end = next(at for at in range(begin, len(lines)) if lines[at].startswith("#"))
    return ["\n".join(block) for start, _, block in PAGE.blocks() if begin < start <= end]


def quoted(beginning):
    """The command that begins like this in the page's sentences."""
    [command] = set(re.findall(rf"`({re.escape(beginning)}[^`]*)`", PAGE.prose()))
    return command


class Machine:
    def __init__(self, root, number, ports, omitted):
        self.root, self.number, self.ports, self.omitted = root, number, ports, omitted
        self.directory = root
        self.server = None
        for folder in ("etc/default", "etc/quorate", "var/lib/quorate", "bin"):
            (root / folder).mkdir(parents=True)
        self.settings = root / "etc/default/quorate"
        # The page shows the flags once, for all later commands. The machine may be busy.
        [status] = blocks_under("# Troubleshooting and disaster recovery")
        flags = status.removeprefix("quoratectl").removesuffix("status")
        ctl = root / "bin/quoratectl"
        ctl.write_text(self.localised(
            f'#!/bin/sh\ncase "$*" in *--endpoints*) ;;\n*) set -- {flags} "$@" ;; esac\n'
            f'exec {CTL} --dial-timeout=30s --command-timeout=30s "$@"\n'))
        ctl.chmod(0o755)

    def localised(self, text):
        for pattern in self.omitted:
            text = re.sub(pattern, "", text)
        text = text.replace("-o quorate", f"-o {os.getuid()}")
        text = re.sub(r"(?<![\w/])/(etc|var/lib)/", rf"{self.root}/\1/", text)
        text = re.sub(r":(2379|2380)\b", lambda found: f":{self.ports[found[1]]}", text)
        return text.replace("10.0.0.", "127.0.1.")

    def start(self, is_blocking):
        settings = dict(line.split("=", 1) for line in self.settings.read_text().split())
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
            ["bash", "-ec", self.localised(script)], cwd=self.directory, input=typed, text=True,
            check=False, capture_output=True, timeout=2 * WAIT_SECONDS,
            env={"PATH": f"{self.root}/bin:{os.environ['PATH']}"})

    def output(self, script, typed=""):
        done = self.shell(script, typed)
        assert done.returncode == 0, script + done.stdout + done.stderr
        return done.stdout

    def follow(self, *blocks, typed=""):
        """Runs the blocks in one login shell, which begins in the home directory."""
        for part in re.split(r"^((?:systemctl|cd) .*)$", "\n".join(blocks), flags=re.MULTILINE):
            match part.split():
                case ["cd", directory]:
                    self.directory = self.localised(directory)
                case ["systemctl", verb, *flags, "quorate"]:
                    if verb in ("stop", "restart"):
                        self.stop()
                    if verb in ("start", "restart"):
                        self.start(is_blocking="--no-block" not in flags)
                case _:
                    self.output(part, typed)
        self.directory = self.root

    def as_own(self, block):
        """The page's commands are those of m1."""
        return re.sub(r"(--name m|urls https://10\.0\.0\.)1", rf"\g<1>{self.number}", block)

    def read(self, key):
        return self.output(f"quoratectl --endpoints https://10.0.0.{self.number}:2379 "
                           f"--cacert ca.crt --user root --password-file root-password "
                           f"get {key} --print-value-only").strip()

    def edit(self, sql):
        self.output(f'sqlite3 /var/lib/quorate/member/table.db "{sql}"')


class Procedures(unittest.TestCase):
    is_static: bool
    omitted: tuple[str, ...] = ()

    def membership(self, numbers):
        if self.is_static:  # like a cluster from etcd, it has none of the settings for a join
            return "ETCD_INITIAL_CLUSTER=" + ",".join(f"m{n}=https://10.0.0.{n}:2380"
                                                      for n in numbers)
        return (f"ETCD_BOOTSTRAP_EXPECT={len(numbers)}\n"
                f"ETCD_JOIN={','.join(f'10.0.0.{n}:2379' for n in numbers)}\n"
                "ETCD_JOIN_CACERT=/etc/quorate/peers.crt\n"
                "ETCD_ROOT_PASSWORD_FILE=/etc/quorate/root-password")

    def start_cluster(self, count=3, settings=""):
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        numbers = range(1, count + 1)
        ca = make_ca(home, days=365)
        hosts = ",".join(["IP:127.0.0.1", *(f"IP:127.0.1.{number}" for number in numbers)])
        certificate = issue(home, "server", "ca", hosts, days=365)
        ports = {"2379": free_port(), "2380": free_port()}
        self.machines = [Machine(home / str(n), n, ports, self.omitted) for n in numbers]
        self.first = self.machines[0]
        self.write_password("secret")
        for machine in self.machines:
            for file in certificate:
                shutil.copy(file, machine.root / "etc/quorate")
            shutil.copy(ca, machine.root / "etc/quorate/peers.crt")
            shutil.copy(ca, machine.root)
            machine.settings.write_text(machine.localised(
                f"{SETTINGS.format(number=machine.number)}{self.membership(numbers)}\n{settings}"))
            self.addCleanup(machine.stop)
            machine.start(is_blocking=False)
        if self.is_static and LOGIN not in self.omitted:
            ctl = "quoratectl --endpoints https://10.0.0.1:2379 --cacert ca.crt"
            self.first.follow(f"{ctl} user add root:secret", f"{ctl} user grant-role root root",
                              f"{ctl} auth enable")
        self.await_voters()
        self.first.follow("quoratectl put colour green")

    def write_password(self, password):
        for machine in self.machines:
            (machine.root / "root-password").write_text(password + "\n")
            if not self.is_static:
                shutil.copy(machine.root / "root-password", machine.root / "etc/quorate")

    def await_voters(self):
        def are_healthy():
            done = self.first.shell("quoratectl status >/dev/null; quoratectl member list")
            return done.returncode == 0 and done.stdout.count(", false\n") == len(self.machines)
        wait_for("all machines are healthy voters", are_healthy, pause=PAUSE_SECONDS)

    def assert_recovered(self):
        """The machines are one cluster, which has the data, and admits the same clients."""
        self.await_voters()
        proof = os.urandom(4).hex()
        self.first.follow(f"quoratectl put proof {proof}")
        for machine in self.machines:
            self.assertEqual((machine.read("colour"), machine.read("proof")), ("green", proof))
        guest = self.first.shell(
            "quoratectl --endpoints https://10.0.0.1:2379 --cacert ca.crt get colour")
        self.assertEqual("user name is empty" in guest.stderr, LOGIN not in self.omitted)

    def member_list(self, machine=None):
        return json.loads((machine or self.first).output("quoratectl member list -w json"))

    def id_of(self, machine):
        return {each["name"]: each["ID"] for each in self.member_list()["members"]}[
            f"m{machine.number}"]

    def others(self, machine):
        return [other for other in self.machines if other is not machine]

    def stop(self, machines):
        for machine in machines:
            machine.stop()

    # ---- The procedures

    def restart_empty(self, machine):
        machine.follow(*blocks_under("## A machine is dead or empty"))

    def copy_data(self, survivor):
        copy, *_ = blocks_under("## Quorum loss")
        before = set(survivor.root.glob("var/lib/*"))
        survivor.follow(copy)
        [made] = set(survivor.root.glob("var/lib/*")) - before
        self.assertEqual(survivor.output(f"quoratectl get colour --from-file {made}"),
                         "colour\ngreen\n")

    def force(self, survivor):
        _, *restarts = blocks_under("## Quorum loss")
        survivor.follow(*restarts)
        self.assertEqual(len(self.member_list(survivor)["members"]), 1)
        self.assertNotIn("FORCE", survivor.settings.read_text())
        for machine in self.others(survivor):
            self.restart_empty(machine)
        self.assert_recovered()

    def lose_quorum(self, survivor):
        self.stop(self.others(survivor))
        self.copy_data(survivor)
        self.force(survivor)

    def restore(self, token):
        before = self.member_list()["header"]["cluster_id"]
        self.first.follow("quoratectl snapshot save ../backup.db; quoratectl put colour red")
        for block in blocks_under("## Restore a cluster"):
            for machine in self.machines:
                machine.follow("cp ../backup.db .",
                               machine.as_own(block).replace("restored-1", token))
        self.assert_recovered()
        self.assertNotEqual(self.member_list()["header"]["cluster_id"], before)

    # ---- The emergencies

    def test_procedure_for_an_empty_member(self):
        self.start_cluster()
        for _ in range(2):
            before = self.id_of(self.first)
            self.restart_empty(self.first)
            self.assert_recovered()
            self.assertNotEqual(self.id_of(self.first), before)

    def test_procedure_for_quorum_loss(self):
        self.start_cluster()
        for _ in range(2):
            self.lose_quorum(self.first)

    def test_status_names_the_survivor_with_the_newest_log(self):
        self.start_cluster(count=5)
        behind, newest, *lost = self.machines
        behind.stop()
        self.first.follow("quoratectl put late write")
        self.assertEqual(newest.read("late"), "write")
        self.stop([newest, *lost])
        for survivor in (behind, newest):
            survivor.start(is_blocking=False)

        def advice():
            words = " ".join(newest.shell("quoratectl status --command-timeout=2s").stdout.split())
            return words.count(" at term ") == 2 and words
        # Without a login, status knows the members only by their endpoints.
        self.assertRegex(wait_for("status compares both survivors", advice, pause=PAUSE_SECONDS),
                         r"choose (m2|\S*127\.0\.1\.2:)")
        self.lose_quorum(newest)
        self.assertEqual(behind.read("late"), "write")

    def test_procedure_for_a_restore(self):
        self.start_cluster()
        for token in ("restored-1", "restored-2"):
            self.restore(token)

    def test_one_emergency_follows_another(self):
        self.start_cluster()
        self.restart_empty(self.machines[1])
        self.assert_recovered()
        self.restore("restored-1")
        self.restart_empty(self.machines[2])
        self.assert_recovered()
        self.lose_quorum(self.machines[1])
        self.restore("restored-2")

    def test_procedure_for_different_data(self):
        self.start_cluster(settings="ETCD_CORRUPT_CHECK_TIME=1s\n"
                                    "ETCD_FEATURE_GATES=InitialCorruptCheck=false\n")
        wrong, list_alarms = self.machines[2], quoted("quoratectl alarm list")
        for _ in range(2):
            named = [f"memberID:{self.id_of(wrong)}", "alarm:CORRUPT"]
            self.assertEqual(wrong.read("colour"), "green")
            # The leader too: a check that began before the last removal delays the next one.
            self.stop(self.machines)
            wrong.edit("UPDATE revisions SET value = 'edited', checksum = NULL")
            for machine in self.machines:
                machine.start(is_blocking=False)
            alarms = wait_for("an alarm", lambda: self.first.shell(list_alarms).stdout,
                              pause=PAUSE_SECONDS)
            self.assertEqual(alarms.split(), named)
            self.restart_empty(wrong)
            self.first.follow(quoted("quoratectl alarm disarm"))
            self.assert_recovered()

    def test_procedure_for_accepting_corrupt_data(self):
        self.start_cluster()
        for key in ("one", "two"):
            put = json.loads(self.first.output(f"quoratectl put {key} intact -w json"))
            revision = put["header"]["revision"]
            self.assertEqual(self.first.read(key), "intact")
            self.stop(self.machines)
            self.first.edit(f"UPDATE revisions SET value = 'broken' WHERE main = {revision}")
            find_key = quoted("sqlite3 -readonly").replace("REVISION", str(revision))
            self.assertEqual(self.first.output(find_key), key + "\n")
            self.first.follow(*blocks_under("### Accept corrupt data"))
            self.force(self.first)
            self.assertEqual(self.first.read(key), "")


class ProceduresWithPassword(Procedures):
    def test_procedure_for_a_lost_password(self):
        self.start_cluster()
        usual = self.first.settings.read_text()
        for password in ("found", "found-again"):
            self.first.follow("quoratectl user passwd root", typed="lost\nlost\n")
            self.first.follow(*blocks_under("## Root's password is lost"),
                              typed=f"{password}\n{password}\n")
            self.write_password(password)
            self.assert_recovered()
            self.assertEqual(self.first.settings.read_text(), usual)
            self.assertEqual(list(self.first.root.rglob("root.key")), [])


class SecureStaticTest(ProceduresWithPassword):
    is_static = True


class SecureJoinTest(ProceduresWithPassword):
    is_static = False


class PasswordStaticTest(ProceduresWithPassword):
    is_static, omitted = True, (TLS,)


class PasswordJoinTest(ProceduresWithPassword):
    is_static, omitted = False, (TLS,)


class OpenStaticTest(Procedures):
    is_static, omitted = True, (TLS, LOGIN)


class OpenJoinTest(Procedures):
    is_static, omitted = False, (TLS, LOGIN)


del Procedures, ProceduresWithPassword  # unittest would run them too

if __name__ == "__main__":
    unittest.main(warnings="ignore", testRunner=SideBySideRunner)
