"""Flags work in every order in which etcdctl takes them, and an explicit timeout is obeyed."""

import itertools
import re
import signal

from support.cases.cluster_case import ENVIRONMENT, ClusterCase
from support.cases.member_case import main
from support.clients.v2_client import ask
from support.ctl import CTL, endpoints, run_ctl
from support.etcd import needs_etcd, peer_program
from support.waiting import WAIT_SECONDS, wait_for

# A command, and the parts that may come in any order. Each command works in the order given here.
V2_LINES = (
    ("ls", ["--sort", "--recursive", "-p", "/d"]),
    ("get", ["--sort", "--quorum", "/d/k"]),
    ("watch", ["/d", "--recursive", "--after-index {index}"]),
    ("rm", ["/d/k", "--recursive", "--with-value v"]),
    ("set", ["--ttl 900", "--swap-with-value v", "/d/k w"]),
    ("mk", ["--ttl 900", "--in-order", "/d w"]),
    ("role grant", ["r", "-readwrite", "-path /p"]),
)
# These have no timeout by default.
PATIENT_LINES = (
    "lease list", "lease timetolive 1", "lease keep-alive --once 1", "user add ann:pw",
    "user delete ann", "user get ann", "user list", "user passwd ann --interactive=false",
    "user grant-role ann r", "user revoke-role ann r", "role add r", "role delete r", "role get r",
    "role list", "role grant-permission r read k", "role revoke-permission r k", "txn")


class Arguments(ClusterCase):
    def v2_outcome(self, server, program, line):
        """Runs the line on fresh keys and a fresh role. Returns its status, output and effect."""
        def run(text, program=CTL):
            return run_ctl(endpoints(server), "--no-sync", *text.split(), program=program,
                           env={**ENVIRONMENT, "ETCDCTL_API": "2"}, timeout=WAIT_SECONDS)
        ask(server, "PUT", "/d/other", value="v")
        ask(server, "DELETE", "/d", recursive="true")
        ask(server, "PUT", "/d/sub/k", value="v")
        index = ask(server, "PUT", "/d/k", value="v")["node"]["modifiedIndex"]
        if line.startswith("role"):
            run("role remove r")
            run("role add r")
        done = run(line.format(index=index - 1), program)
        effect = run("role get r").stdout if line.startswith("role") else sorted(
            (re.sub(r"\d+", "N", node["key"]), node.get("value"), "ttl" in node)
            for node in ask(server, "GET", "/d")["node"]["nodes"])
        return done.returncode, done.stdout, effect

    @needs_etcd
    def test_v2_takes_flags_in_the_orders_of_etcdctl(self):
        server = self.single("--enable-v2")
        for command, parts in V2_LINES:
            meant = None
            for order in itertools.permutations(parts):
                line = " ".join((command, *order))
                # Both programs drop the index here, and would wait for the next change.
                if "--recursive /d --after-index" in line:
                    continue
                theirs = self.v2_outcome(server, peer_program("etcdctl"), line)
                meant = meant or theirs
                ours = self.v2_outcome(server, CTL, line)
                with self.subTest(line):
                    self.assertEqual(meant[0], 0)
                    # If etcdctl drops a flag of a write, we may refuse the line instead.
                    is_dropped = re.search(r"(--recursive|--in-order|-readwrite) [^-]+ -", line)
                    if not is_dropped or ours[0] == 0:
                        self.assertEqual(ours, theirs)

    def test_an_explicit_timeout_limits_the_commands_without_a_default(self):
        server = self.single()
        server.process.send_signal(signal.SIGSTOP)
        self.addCleanup(server.kill)
        for line in PATIENT_LINES:
            with self.subTest(line):
                done = run_ctl(endpoints(server), "--command-timeout=50ms", *line.split(),
                               input="\n\n\n" if line == "txn" else "pw\n", timeout=WAIT_SECONDS)
                self.assertIn("context deadline exceeded", done.stderr)
                self.assertEqual(done.returncode, 2 if line.startswith("lease") else 1)

    def test_neither_a_prompt_nor_a_running_keep_alive_uses_up_the_timeout(self):
        at = endpoints(self.single("--bcrypt-cost=4"))
        quick = (self.quoratectl, at, "--command-timeout=5s")
        adding = self.terminal(*quick, "user", "add", "ann")
        wait_for("the first prompt", lambda: "Password of ann" in adding.text())
        lease = self.ctl(at, "lease", "grant", "9").split()[1]
        renewing = self.terminal(*quick, "lease", "keep-alive", lease)
        wait_for("six seconds of renewals", lambda: renewing.text().count("keepalived") >= 3)
        adding.type("pw\n")
        wait_for("the second prompt", lambda: "again" in adding.text())
        adding.type("pw\n")
        self.assertIn("User ann created", adding.finish())
        self.assertIsNone(renewing.process.poll())

    def test_endpoint_status_prints_each_field_once(self):
        fields = self.ctl(endpoints(self.single()), "endpoint", "status", "-w=fields")
        names = re.findall(r'(?m)^"(\w+)" :', fields)
        self.assertIn("RaftTerm", names)
        self.assertEqual(len(names), len(set(names)), names)


if __name__ == "__main__":
    main(side_by_side=True)
