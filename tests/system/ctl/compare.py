"""Runs the same command lines with etcdctl and with quoratectl against real etcd servers and
compares what they print and how they end.

    scripts/test tests/system/ctl/compare/kv.case

Every file of cases is played twice, each time on a fresh server with the same name, ports and
token, so that ids, revisions and terms come out the same: first with etcdctl, then with
quoratectl. Exit status 77 (skipped) when QUORATE_PEERS names no etcd.

A file of cases, line by line:

    # a remark                     (first column; blank lines are remarks too)
    server FLAG...                 more flags for etcd; at the top
    members 3                      as many servers instead of one; at the top
    tls                            the servers speak TLS only; at the top
    v2                             for the v2 API; at the top
    $ get foo -w json              a command line, in the quoting of the shell. {endpoint} (the
                                   first one), {endpoints}, {dir} and captured names are replaced
      | some text                  a line for its standard input; `| text \\` has no line end
      env NAME=VALUE               a variable for it; `env -NAME` takes one away
      no-endpoints                 --endpoints is not added
      await N                      wait until N lines have come out of it
      await-error REGEX            wait until its stderr matches
      await-watcher                wait until the first server has a watcher
      run WORDS...                 meanwhile run this command line to its end, with etcdctl
      poll REGEX WORDS...          run this one with etcdctl until its stdout matches
      type TEXT                    a further line for its standard input, which is open till then
      signal NAME                  send it SIGNAME
      capture NAME REGEX           remember what the first group matched in its stdout; its
                                   hexadecimal and decimal forms are masked from then on
      mask REGEX                   what it matches is not compared, in either output
      drop REGEX                   matches are removed from both outputs: for text that 3.4 lacks
      sort                         compare the lines in sorted order
      subject REGEX                the errors are worded differently, and both must match this
      accept WHAT REASON...        stdout, stderr or status differ, and why that is right. It is
                                   an error if they do not.

Compared are stdout as it is, the exit status, and stderr without log lines, hints of ours, usage
texts and repetitions: etcdctl 3.4 says errors of usage twice, and prints the usage to stdout where
3.7 uses stderr. Help pages are not compared.
"""

import argparse
import os
import re
import select
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request

from support.certificates import make_certificates
from support.cluster import form
from support.etcd import peer_program, require
from support.ports import free_port
from support.program import skip
from support.server import Server
from support.waiting import WAIT_SECONDS, wait_for, wait_for_listener

STUCK = "stuck"  # the status of a command that takes longer than WAIT_SECONDS
# Lines of stderr that are not compared.
NOISE = (b"cannot reach ", b"everything before revision ", b"stty: ",
         b"Cause: ", b"Warning: waiting for the key ")


class Case:
    def __init__(self, where, line):
        self.where = where
        self.line = line
        self.stdin = b""
        self.env = {}
        self.has_endpoints = True
        self.steps = []
        self.captures = []
        self.masks = []
        self.drops = []
        self.is_sorted = False
        self.subject = None
        self.accepted = {}


class Script:
    def __init__(self, path):
        self.path = path
        self.server_flags = []
        self.members = 1
        self.has_tls = False
        self.is_v2 = False
        self.cases = []
        with open(path, encoding="utf-8", errors="surrogateescape") as lines:
            for number, line in enumerate(lines, 1):
                self.read(f"{os.path.basename(path)}:{number}", line.rstrip("\n"))

    def read(self, where, line):
        word, _, rest = line.strip().partition(" ")
        if not word or line.startswith("#"):
            return
        if line.startswith("$"):
            self.cases.append(Case(where, rest))
            return
        if not line.startswith(" "):
            if word == "server":
                self.server_flags += shlex.split(rest)
            elif word == "members":
                self.members = int(rest)
            elif word == "tls":
                self.has_tls = True
            elif word == "v2":
                self.is_v2 = True
            else:
                sys.exit(f"{where}: what is {word}?")
            return
        self.read_detail(where, self.cases[-1], word, rest, line)

    def read_detail(self, where, case, word, rest, line):
        if word == "|":
            text = line.split("|", 1)[1][1:]
            end = "" if text.endswith("\\") else "\n"
            text = text[:-1] if not end else text
            case.stdin += (text + end).encode("utf-8", "surrogateescape")
        elif word == "env":
            name, _, value = rest.partition("=")
            case.env[name] = value
        elif word == "no-endpoints":
            case.has_endpoints = False
        elif word in ("await", "await-error", "await-watcher", "run", "poll", "type", "signal"):
            case.steps.append((word, rest))
        elif word == "capture":
            name, regex = rest.split(" ", 1)
            case.captures.append((name, re.compile(regex)))
        elif word == "mask":
            case.masks.append(re.compile(rest.encode("utf-8")))
        elif word == "drop":
            case.drops.append(re.compile(rest.encode("utf-8")))
        elif word == "subject":
            case.subject = re.compile(rest.encode("utf-8"))
        elif word == "sort":
            case.is_sorted = True
        elif word == "accept":
            what, _, reason = rest.partition(" ")
            if what not in ("stdout", "stderr", "status") or not reason:
                sys.exit(f"{where}: accept WHAT REASON")
            case.accepted[what] = reason
        else:
            sys.exit(f"{where}: what is {word}?")


class Cluster:
    """Fresh servers on given ports."""

    def __init__(self, etcd, script, ports, certs):
        self.dir = tempfile.mkdtemp(prefix="quorate-compare-")
        self.scheme = "https" if script.has_tls else "http"
        self.endpoints = [f"127.0.0.1:{client}" for client, _ in ports]
        tls = [f"--cert-file={certs}/server.crt", f"--key-file={certs}/server.key",
               f"--trusted-ca-file={certs}/ca.crt", "--client-cert-auth"] if script.has_tls else []
        flags = ["--logger=zap", "--bcrypt-cost=4", *tls]
        self.members = form([Server(etcd, self.dir, f"m{number}", *flags, ports=pair)
                             for number, pair in enumerate(ports, 1)])
        for member, endpoint in zip(self.members, self.endpoints):
            member.url = f"{self.scheme}://{endpoint}"
            member.spawn(*script.server_flags)

    def stop(self):
        for member in self.members:
            member.kill()
        shutil.rmtree(self.dir)


class Outcome:
    def __init__(self, stdout, stderr, status):
        self.stdout = stdout
        self.stderr = stderr
        self.status = status


class Player:
    """Plays a script with one program."""

    def __init__(self, program, cluster, script, certs):
        self.program = program
        self.cluster = cluster
        self.is_v2 = script.is_v2
        self.names = {
            "endpoint": cluster.endpoints[0], "endpoints": ",".join(cluster.endpoints),
            "dir": tempfile.mkdtemp(prefix="quorate-compare-"), "certs": certs}
        self.masks = []  # what was captured, as bytes

    def wait_until_ready(self):
        tls = []
        if self.cluster.scheme == "https":
            certs = self.names["certs"]
            tls = [f"--cacert={certs}/ca.crt", f"--cert={certs}/user.crt",
                   f"--key={certs}/user.key"]
        for member in self.cluster.members:
            wait_for_listener(member.port)
            read = [peer_program("etcdctl"), "--endpoints", member.url, *tls, "get", "x"]
            wait_for(f"{member.name} serves a read",
                     lambda: subprocess.run(read, capture_output=True, check=False).returncode == 0)

    def words(self, case):
        words = [self.named(word) for word in shlex.split(case.line)]
        if case.has_endpoints:
            words = [self.endpoints_flag()] + words
        # Arguments may hold any bytes but zero: \xNN stands for one.
        return [re.sub(rb"\\x([0-9a-f]{2})", lambda m: bytes([int(m[1], 16)]),
                       word.encode("utf-8", "surrogateescape")) for word in words]

    def endpoints_flag(self):
        scheme = self.cluster.scheme + "://" if self.is_v2 else ""
        return "--endpoints=" + scheme + self.names["endpoint"]

    def named(self, text):
        return re.sub(r"\{(\w+)\}", lambda m: self.names.get(m[1], m[0]), text)

    def plain_environment(self):
        env = {k: v for k, v in os.environ.items() if not k.startswith("ETCDCTL_")}
        return {**env, "ETCDCTL_API": "2"} if self.is_v2 else env

    def environment(self, case):
        env = self.plain_environment()
        for name, value in case.env.items():
            if name.startswith("-"):
                env.pop(name[1:], None)
            else:
                env[name] = self.named(value)
        return env

    def play(self, case):
        process = subprocess.Popen(
            [self.program.encode()] + self.words(case), stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=self.environment(case),
            cwd=self.names["dir"])
        try:
            if case.steps:
                stdout, stderr = Interaction(self, process, case).play()
            else:
                stdout, stderr = process.communicate(case.stdin, timeout=WAIT_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            process.communicate()
            return Outcome(b"(stuck)", b"", STUCK)
        for name, regex in case.captures:
            self.capture(name, regex, stdout.decode("utf-8", "replace"))
        return Outcome(stdout, stderr, process.returncode)

    def capture(self, name, regex, text):
        match = regex.search(text)
        if not match:
            return
        value = match[1]
        self.names[name] = value
        self.masks.append(value.encode())
        try:
            number = int(value, 16)
            self.masks.append(str(number).encode())
            self.masks.append(b"%x" % number)
        except ValueError:
            pass

    def close(self):
        shutil.rmtree(self.names["dir"])


class Interaction:
    """Goes through the steps of a case while its command runs."""

    def __init__(self, player, process, case):
        self.player = player
        self.process = process
        self.case = case
        self.seen = {process.stdout: b"", process.stderr: b""}
        self.deadline = time.monotonic() + WAIT_SECONDS

    def play(self):
        self.write(self.case.stdin)
        for word, rest in self.case.steps:
            if word == "await":
                self.wait_for(self.process.stdout, lambda text: text.count(b"\n") >= int(rest))
            elif word == "await-error":
                self.wait_for(self.process.stderr, lambda text: re.search(rest.encode(), text))
            elif word == "await-watcher":
                wait_for("the command watches", self.is_watching)
            elif word == "run":
                self.run(rest)
            elif word == "poll":
                regex, words = rest.split(" ", 1)
                while not re.search(regex, self.run(words)):
                    self.check_time()
            elif word == "type":
                self.write(rest.encode() + b"\n")
            elif word == "signal":
                self.process.send_signal(getattr(signal, "SIG" + rest))
                self.process.wait(WAIT_SECONDS)  # with its input still open
        stdout, stderr = self.process.communicate(timeout=WAIT_SECONDS)
        return self.seen[self.process.stdout] + stdout, self.seen[self.process.stderr] + stderr

    def is_watching(self):
        url = f"http://{self.player.names['endpoint']}/metrics"
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(url, timeout=WAIT_SECONDS) as page:
            return re.search(rb"\netcd_debugging_mvcc_watcher_total [1-9]", page.read())

    def write(self, text):
        self.process.stdin.write(text)
        self.process.stdin.flush()

    def wait_for(self, stream, is_seen):
        while not is_seen(self.seen[stream]):
            self.check_time()
            if select.select([stream], [], [], 1)[0]:
                text = os.read(stream.fileno(), 65536)
                if not text:
                    return
                self.seen[stream] += text

    def run(self, line):
        words = [self.player.named(word) for word in shlex.split(line)]
        done = subprocess.run(
            [peer_program("etcdctl"), self.player.endpoints_flag(), *words],
            stdin=subprocess.DEVNULL, capture_output=True, check=False, timeout=WAIT_SECONDS,
            env=self.player.plain_environment())
        return done.stdout.decode("utf-8", "replace")

    def check_time(self):
        if time.monotonic() > self.deadline:
            raise subprocess.TimeoutExpired(self.case.line, WAIT_SECONDS)


def without_noise(stderr):
    """Returns the part of stderr that is compared."""
    lines = []
    in_usage = False
    for line in stderr.split(b"\n"):
        if line.startswith(b"Usage:") or line.startswith(b"NAME:"):
            in_usage = True
        if line.startswith((b"Error:", b"Run '")):
            in_usage = False
        is_log = re.match(rb'\{"level":|\d{4}-\d\d-\d\d[ T]', line)
        if in_usage or is_log or not line or line.startswith(NOISE):
            continue
        if line not in lines:
            lines.append(line)
    return b"\n".join(lines)


def shown(value):
    text = repr(value)
    return text if len(text) < 1000 else text[:1000] + "..."


def normalise(outcome, case, player, other_names):
    def mask(text):
        for value in player.masks:
            if len(value) < 16:  # an id that lost a leading zero is padded to 16 columns
                text = text.replace(b" " + value.rjust(16), b" <captured>")
            text = text.replace(value, b"<captured>")
        for regex in case.masks:
            text = regex.sub(b"<masked>", text)
        for regex in case.drops:
            text = regex.sub(b"", text)
        for name in other_names:
            text = text.replace(name, b"<dir>")
        return b"\n".join(sorted(text.split(b"\n"))) if case.is_sorted else text

    stdout = outcome.stdout
    if player.is_v2 or outcome.status != 0:
        stdout = re.sub(rb"(?ms)^NAME:\n.*", b"", stdout)
    return Outcome(mask(stdout), mask(without_noise(outcome.stderr)), outcome.status)


def play_all(program, etcd, script, ports, certs):
    cluster = Cluster(etcd, script, ports, certs)
    player = Player(program, cluster, script, certs)
    try:
        player.wait_until_ready()
        outcomes = []
        for case in script.cases:
            outcome = player.play(case)
            outcomes.append(normalise(outcome, case, player, [player.names["dir"].encode()]))
        return outcomes
    finally:
        cluster.stop()
        player.close()


def compare(case, theirs, ours):
    """Returns the report lines for a case; none if both programs agree."""
    problems = []
    if theirs.status == STUCK:
        problems.append("  etcdctl is stuck: the case waits for what does not come")
    for what in ("stdout", "stderr", "status"):
        a, b = getattr(theirs, what), getattr(ours, what)
        if what == "stderr" and case.subject:
            if not (case.subject.search(a) and case.subject.search(b)):
                problems.append(f"  subject:\n    etcdctl: {shown(a)}\n    quoratectl: {shown(b)}")
        elif a == b and what in case.accepted:
            problems.append(f"  {what} no longer differs: drop `accept {what}`")
        elif a != b and what not in case.accepted:
            problems.append(f"  {what}:\n    etcdctl:    {shown(a)}\n    quoratectl: {shown(b)}")
    return problems


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--ctl", required=True)
    parser.add_argument("--server", help="instead of etcd: both programs must find it the same")
    parser.add_argument("--verbose", action="store_true", help="also show what agrees")
    parser.add_argument("cases", nargs="+")
    args = parser.parse_args()
    etcd, etcdctl = args.server or require("etcd"), require("etcdctl")
    if b" 3.4.23\n" not in subprocess.check_output([etcdctl, "version"], env={}):
        skip("the cases list the differences from etcdctl 3.4.23, and this is another")
    work = tempfile.mkdtemp(prefix="quorate-compare-")
    # Run quoratectl under the name etcdctl, so that both programs print the same name.
    ours = os.path.join(work, "etcdctl")
    os.symlink(os.path.abspath(args.ctl), ours)
    failed = total = accepted = 0
    try:
        for path in args.cases:
            script = Script(path)
            if script.has_tls:
                make_certificates(work)
            ports = [(free_port(), free_port()) for _ in range(script.members)]
            expected = play_all(etcdctl, etcd, script, ports, work)
            actual = play_all(ours, etcd, script, ports, work)
            for case, theirs, mine in zip(script.cases, expected, actual):
                total += 1
                accepted += bool(case.accepted)
                problems = compare(case, theirs, mine)
                failed += bool(problems)
                if problems or args.verbose:
                    print(f"{case.where}: {case.line}")
                    print("\n".join(problems) if problems else f"  {shown(theirs.stdout)}")
    finally:
        shutil.rmtree(work)
    print(f"{total} command lines, {failed} differ, {accepted} with accepted differences")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
