"""ETCDCTL_API=2 etcdctl: the everyday commands of v2."""

import os
import subprocess
import sys

from client_test import CLIENT_SECONDS, ClientTest, main, peer_program, run

ETCDCTL = peer_program("etcdctl")


class EtcdctlTest(ClientTest):
    def command(self, *args):
        url = f"http://127.0.0.1:{self.server.client_port}"
        return [ETCDCTL, "--endpoints", url, "--timeout", f"{CLIENT_SECONDS}s",
                "--total-timeout", f"{CLIENT_SECONDS}s", *args]

    def environment(self):
        env = {k: v for k, v in os.environ.items() if not k.startswith("ETCDCTL_")}
        return {**env, "ETCDCTL_API": "2"}

    def ctl(self, *args, stdin=b""):
        """Runs a command that must succeed, and returns its output."""
        done = run(self.command(*args), stdin, self.environment())
        self.assertEqual(done.returncode, 0, done.stderr.decode())
        return done.stdout.decode()

    def error(self, *args):
        """Status and text of a command that fails."""
        done = run(self.command(*args), b"", self.environment())
        return done.returncode, done.stderr.decode()

    def key(self, name=""):
        return f"/{self.prefix}{name}".rstrip("/")


class Keys(EtcdctlTest):
    def test_set_and_get(self):
        self.assertEqual(self.ctl("set", self.key(), "1"), "1\n")
        self.assertEqual(self.ctl("get", self.key()), "1\n")
        self.assertEqual(self.ctl("update", self.key(), "2"), "2\n")
        self.assertEqual(self.ctl("set", "--swap-with-value", "2", self.key(), "3"), "3\n")
        self.assertEqual(self.ctl("rm", self.key()), "PrevNode.Value: 3\n")

    def test_errors(self):
        status, text = self.error("get", self.key("none"))
        self.assertEqual(status, 4)
        self.assertIn("Error:  100: Key not found (/Keys", text)
        self.ctl("mk", self.key(), "1")
        status, text = self.error("mk", self.key(), "2")
        self.assertEqual(status, 4)
        self.assertIn(f"Error:  105: Key already exists ({self.key()}) [", text)
        self.assertEqual(self.error("set", "--swap-with-value", "2", self.key(), "3")[0], 4)

    def test_directories(self):
        self.ctl("mkdir", self.key())
        self.ctl("set", self.key("d/x"), "1")
        self.ctl("set", self.key("a"), "1")
        self.assertEqual(self.ctl("ls", "--sort", "-r", "-p", self.key()).splitlines(),
                         [self.key("a"), self.key("d") + "/", self.key("d/x")])
        self.assertEqual(self.error("rmdir", self.key())[0], 4)
        self.ctl("rm", "--recursive", self.key())
        self.assertEqual(self.error("ls", self.key())[0], 4)

    def test_ttl(self):
        self.ctl("set", "--ttl", "1", self.key(), "1")
        self.assertEqual(self.ctl("watch", self.key()), "\n")  # the key has expired
        self.assertEqual(self.error("get", self.key())[0], 4)

    def test_watch(self):
        index = self.ctl("-o", "extended", "set", self.key(), "1").split("Modified-Index: ")[1]
        self.ctl("set", self.key(), "2")
        self.assertEqual(self.ctl("watch", "--after-index", index.split()[0], self.key()), "2\n")

    def test_watch_forever(self):
        watch = subprocess.Popen(
            self.command("watch", "--forever", "--recursive", "--after-index", "1", "/"),
            env=self.environment(), text=True, stdout=subprocess.PIPE)
        self.addCleanup(watch.communicate)
        self.addCleanup(watch.kill)
        self.ctl("set", self.key(), "1")
        while watch.stdout.readline() != f"[set] {self.key()}\n":
            pass
        self.assertEqual(watch.stdout.readline(), "1\n")


class Cluster(EtcdctlTest):
    def test_health(self):
        self.assertEqual(self.ctl("cluster-health").splitlines(), [
            f"member {self.server.member_id:x} is healthy: got healthy result from "
            f"http://127.0.0.1:{self.server.client_port}", "cluster is healthy"])

    def test_members(self):
        self.assertEqual(self.ctl("member", "list"), (
            f"{self.server.member_id:x}: name=conformance "
            f"peerURLs=http://127.0.0.1:{self.server.peer_port} "
            f"clientURLs=http://127.0.0.1:{self.server.client_port} isLeader=true\n"))

    def test_users(self):
        self.ctl("user", "add", "root:secret")
        self.ctl("user", "add", "ann:secret")
        self.ctl("role", "add", "reader")
        self.ctl("role", "grant", "--path", "/public*", "--read", "reader")
        self.ctl("user", "grant", "--roles", "reader", "ann")
        self.ctl("set", "/public", "1")
        self.ctl("auth", "enable")
        try:
            self.assertEqual(self.ctl("-u", "ann:secret", "get", "/public"), "1\n")
            self.assertEqual(self.error("-u", "ann:secret", "set", "/public", "2")[0], 4)
            self.assertEqual(self.error("-u", "ann:wrong", "get", "/public")[0], 4)
        finally:
            self.ctl("-u", "root:secret", "auth", "disable")


if __name__ == "__main__":
    sys.exit(main(flags=["--enable-v2=true"]))
