"""Real clients outlast a provisioning run, and find out if their access does not return."""

import importlib.util
import shutil
import subprocess
import sys

from support.cases.access_case import AccessCase
from support.cases.member_case import main
from support.certificates import issue, make_ca
from support.clients.access_client import CHEAP_HASHES
from support.ctl import CTL, endpoints
from support.etcd import ETCD, etcd_version, peer_program
from support.ports import free_port
from support.waiting import WAIT_SECONDS, wait_for, wait_for_listener

# Each program watches the keys a and b on one stream, and prints values and errors.
# Only quoratectl has a stream for each watch.
PYTHON = """
import sys, etcd3
client = etcd3.client("127.0.0.1", sys.argv[1], ca_cert="ca.crt", user="ann", password="ann")
def show(got):
    print(got if isinstance(got, Exception) else [each.value for each in got.events], flush=True)
for key in "ab":
    client.add_watch_callback(key, show)
sys.stdin.read()
"""
NODE = """
const { Etcd3 } = require('etcd3');
const client = new Etcd3({ hosts: process.argv[1], auth: { username: 'ann', password: 'ann' } });
for (const key of 'ab') {
  client.watch().key(key).watcher()
    .on('put', (kv) => console.log(String(kv.value)))
    .on('error', (error) => console.log(error.message));
}
"""
PATIENT = ("--dial-timeout=60s", "--command-timeout=60s")


class Program:
    def __init__(self, case, name, *command, typed=b""):
        self.name, self._path = name, case.path(f"{name}.out")
        with open(self._path, "wb") as out:
            self.process = case.enterContext(subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=out, stderr=out, cwd=case.directory,
                bufsize=0))
        case.addCleanup(self.process.kill)
        self.process.stdin.write(typed)

    def said(self):
        with open(self._path, errors="replace") as out:
            return out.read()

    def await_text(self, text):
        wait_for(f"{self.name} says {text}", lambda: text in self.said())


class RevokedClientsTest(AccessCase):
    def setUp(self):
        super().setUp()
        make_ca(self.directory)
        issue(self.directory, "server", "ca", "IP:127.0.0.1")
        # python-etcd3 sends a password only over TLS.
        self.server, self.tls_port = self.member("a", CHEAP_HASHES), free_port()
        self.server.forms([self.server])
        self.server.start(
            f"--listen-client-urls={self.server.url},https://127.0.0.1:{self.tls_port}",
            f"--cert-file={self.path('server.crt')}", f"--key-file={self.path('server.key')}")
        self.root = self.secure(self.server)
        self.as_ann = (endpoints(self.server), "--user=ann:ann", *PATIENT)

    def await_watchers(self, count):
        wait_for("all watch",
                 lambda: self.server.metric("etcd_debugging_mvcc_watcher_total") >= count)

    def start_watchers(self):
        """By name, the clients that are installed."""
        commands = {"quoratectl": (CTL, *self.as_ann, "watch", "-i")}
        if etcdctl := peer_program("etcdctl"):
            commands["go"] = (etcdctl, *self.as_ann, "watch", "-i")
        if importlib.util.find_spec("etcd3"):
            commands["python"] = (sys.executable, "-c", PYTHON, str(self.tls_port))
        if shutil.which("node") and subprocess.call(["node", "-e", "require.resolve('etcd3')"],
                                                    stderr=subprocess.DEVNULL) == 0:
            commands["node"] = ("node", "-e", NODE, self.server.url)
        for name in sorted({"go", "python", "node"} - set(commands)):
            print(f"skipped: the {name} client is not installed")
        programs = {name: Program(self, name, *command, typed=b"watch a\nwatch b\n")
                    for name, command in commands.items()}
        self.await_watchers(2 * len(programs))
        return programs

    def revoke(self):
        self.root.call("Auth/UserRevokeRole", name="ann", role="ann")

    def grant(self):
        self.root.call("Auth/UserGrantRole", user="ann", role="ann")

    def check_provisioning(self, programs):
        self.revoke()
        self.root.put(b"a", b"meanwhile")
        self.grant()
        self.root.call("Auth/UserChangePassword", name="ann", password="ann")
        self.root.put(b"a", b"afterwards")
        for program in programs:
            program.await_text("afterwards")
            self.assertEqual(program.said().count("meanwhile"), 1, program.name)

    def test_watches_outlast_provisioning_but_not_their_user(self):
        programs = self.start_watchers().values()
        self.check_provisioning(programs)
        self.root.call("Auth/UserDelete", name="ann")
        for program in programs:
            program.await_text("etcdserver: ")

    def test_a_client_finds_out_that_one_watch_has_lost_its_permission(self):
        programs = self.start_watchers()
        self.root.call("Auth/RoleRevokePermission", role="ann", key=b"a", range_end=b"b")
        self.root.put(b"a", b"secret")
        # After this, no client could resume its watch of b on a new stream.
        self.root.call("KV/Compact", revision=self.root.put(b"other"), physical=True)
        for name, program in programs.items():
            if name != "go":  # it closes the watch's channel, which `watch -i` does not report
                program.await_text("permission denied")
        self.root.put(b"b", b"kept")
        for name, program in programs.items():
            if name != "python":  # it reports the error to every watch, and resumes none
                program.await_text("kept")
            self.assertNotIn("secret", program.said())

    def test_all_users_of_the_grpc_proxy_outlast_provisioning(self):
        etcdctl, port = peer_program("etcdctl"), free_port()
        if not etcdctl:
            self.skipTest("etcd is not installed")
        address = f"127.0.0.1:{port}"
        Program(self, "proxy", ETCD, "grpc-proxy", "start", endpoints(self.server),
                f"--listen-addr={address}",
                f"--advertise-client-url={address if etcd_version() >= (3, 5) else ''}")
        wait_for_listener(port)
        programs = []
        for user, *keys in (("ann", "a"), ("root", "a", "b")):
            program = Program(self, user, etcdctl, f"--endpoints={address}", *PATIENT,
                              f"--user={user}:{user}", "watch", *keys)
            wait_for("it watches",
                     lambda: self.root.put(b"a", b"before") and "before" in program.said())
            programs.append(program)
        self.check_provisioning(programs)

    def renewal_refusals(self):
        return self.server.metric("grpc_server_handled_total", "PermissionDenied", "LeaseKeepAlive")

    def check_renews_after_refusal(self, program, lease):
        def seconds_left():
            return self.root.call("Lease/LeaseTimeToLive", ID=lease).get("TTL", 0)
        self.revoke()
        wait_for("a renewal is refused", self.renewal_refusals)
        left = seconds_left()
        self.grant()
        wait_for("the lease is renewed", lambda: seconds_left() > left)
        self.assertIsNone(program.process.poll(), program.said())

    def test_lock_renews_after_a_refusal(self):
        holder = Program(self, "lock", CTL, *self.as_ann, "lock", "--ttl=12", "a")
        holder.await_text("a/")
        held = self.root.call("KV/Range", key=b"a/", range_end=b"a0")["kvs"][0]
        self.check_renews_after_refusal(holder, held["lease"])
        self.revoke()
        self.assertEqual(holder.process.wait(WAIT_SECONDS), 1)
        self.assertRegex(holder.said(), "cannot renew lease .*permission denied")

    def test_keep_alive_renews_after_a_refusal(self):
        self.root.call("Lease/LeaseGrant", ID=7, TTL=12)
        self.root.put(b"a", lease=7)
        keeper = Program(self, "keeper", CTL, *self.as_ann, "lease", "keep-alive", "7")
        keeper.await_text("keepalived")
        self.check_renews_after_refusal(keeper, 7)


if __name__ == "__main__":
    main()
