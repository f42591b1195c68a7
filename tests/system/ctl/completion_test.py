"""Real shells complete keys and members, and a hostile key stays a key.

The tests for zsh and fish are skipped where these shells are missing.
"""

import os
import shutil
import signal
import unittest

from support.cases.cluster_case import ENVIRONMENT, ClusterCase
from support.cases.member_case import main
from support.ctl import endpoints, run_ctl
from support.etcd import needs_etcd
from support.waiting import wait_for

HOSTILE = "evil $(touch run) `touch run`;'\"!x *?[a] {a,b} ~ & \\ é"
SHELLS = {
    "bash": (["--norc", "--noprofile"], "source <(quoratectl completion bash)"),
    "zsh": (["-f"], "autoload -U compinit; compinit -u -D; source <(quoratectl completion zsh)"),
    "fish": (["--no-config"], "quoratectl completion fish | source"),
}


class Completion(ClusterCase):
    def start(self):
        self.server = self.single(name="first")
        for key in ("app/db/host", "app/db/port", "app/name", "user:1:name", "sp ace/key", HOSTILE,
                    "esc\x1b[2J", "--prefix"):
            self.server.put(key, f"<{key.encode().hex()}>")
        self.at = endpoints(self.server)

    def candidates(self, line, shell="fish", **variables):
        done = run_ctl("__complete", shell, input=f"quoratectl {line}", timeout=10,
                       env={**ENVIRONMENT, **variables})
        self.assertEqual(done.stderr, "")
        return done.stdout.splitlines() if done.returncode == 0 else None

    def check_candidates(self):
        self.start()
        at = self.at
        self.assertEqual(self.candidates(f"{at} get "), ["app/", HOSTILE, "sp ace/", "user:1:name"])
        self.assertEqual(self.candidates(f"del {at} --prefix app/"), ["app/db/", "app/name"])
        for line in ("cp app/", "mv --prefix user app/", "watch --pattern app/"):
            self.assertEqual(self.candidates(f"{at} {line}"), ["app/db/", "app/name"])
        self.assertEqual(self.candidates("du app/db/h", ETCDCTL_ENDPOINTS=self.server.url),
                         ["app/db/host"])
        self.assertEqual(self.candidates(f"{at} member remove "), ["first"])
        self.assertEqual(self.candidates(f"{at} get none"), [])
        for line in ("put key ", "get --rev ", "snapshot save ", "member ", "member add ", "ge"):
            self.assertIsNone(self.candidates(f"{at} {line}"), line)

    def test_candidates(self):
        self.check_candidates()
        self.enable_auth(self.server)
        self.assertEqual(self.candidates(f"{self.at} --user ann:pw get "), ["app/"])
        self.assertEqual(self.candidates("--user ann:pw get ", ETCDCTL_ENDPOINTS=self.server.url),
                         ["app/"])
        self.assertEqual(self.candidates(f"{self.at} --user ann get "), [])
        self.server.process.send_signal(signal.SIGSTOP)
        self.assertEqual(self.candidates(f"{self.at} get "), [])

    def test_a_key_does_not_complete_an_expansion(self):
        self.start()
        for key in ("$(touch x)", "`touch x`"):
            self.server.put(key, "value")
        for word in ('"$', "$", '"$(', '"$(to', '"`', '"$\\\n'):
            self.assertEqual(self.candidates(f"{self.at} get {word}", "bash"), [], word)
        for word, rest in (("'$", "(touch x)"), ('"\\$', "(touch x)"), ("\\$", r"\(touch\ x\)"),
                           ("$FIRST app/n", "ame")):
            self.assertEqual(self.candidates(f"{self.at} get {word}", "bash"), [rest], word)

    @needs_etcd
    def test_candidates_of_etcd(self):
        self.use_etcd()
        self.check_candidates()

    def shell(self, name, setup):
        shell = self.terminal(name, *SHELLS[name][0], HOME=self.directory, TERM="dumb",
                              PATH=f"{os.path.dirname(self.quoratectl)}:{os.environ['PATH']}")
        shell.type(f"{setup}; echo rea''dy\n")
        wait_for("the script is loaded", lambda: "ready" in shell.text())
        return shell

    def check_shell(self, name):
        self.start()
        shell = self.shell(name, SHELLS[name][1])
        for typed, key in (("a\td\th\t", "app/db/host"), ("user:1\t", "user:1:name"),
                           ("sp\t\t", "sp ace/key"), ("'sp ace/\t", "sp ace/key"),
                           ("ev\t", HOSTILE)):
            before = len(shell.text())
            shell.type(f"quoratectl {self.at} ge\t--print-value-o\t{typed}; echo en''ded\n")
            wait_for(typed, lambda: "ended" in shell.text()[before:])
            self.assertIn(f"<{key.encode().hex()}>", shell.text()[before:])
        self.assertFalse(os.path.exists(self.path("run")))
        self.ctl("context", "save", "prod", self.at, HOME=self.directory)
        for typed in ("--context pr\t", "--context=pr\t"):
            before = len(shell.text())
            shell.type(f"quoratectl {typed} get app/n\t; echo en''ded\n")
            wait_for(typed, lambda: "ended" in shell.text()[before:])
            self.assertIn(f"<{b'app/name'.hex()}>", shell.text()[before:])

    def test_bash(self):
        self.check_shell("bash")

    @unittest.skipUnless(shutil.which("zsh"), "zsh is missing")
    def test_zsh(self):
        self.check_shell("zsh")

    @unittest.skipUnless(shutil.which("zsh"), "zsh is missing")
    def test_zsh_completes_at_the_first_tab_with_the_script_in_fpath(self):
        self.start()
        for words in ("ge\tapp/name", "get app/n\t"):
            shell = self.shell("zsh", "quoratectl completion zsh > _quoratectl; fpath+=$PWD; "
                                      "autoload -U compinit; compinit -u -D")
            for count in (1, 2):
                shell.type(f"quoratectl {self.at} {words}; echo en''ded\n")
                wait_for(words, lambda: shell.text().count("ended") == count)
                self.assertEqual(shell.text().count(f"<{b'app/name'.hex()}>"), count, shell.text())

    @unittest.skipUnless(shutil.which("fish"), "fish is missing")
    def test_fish(self):
        self.check_shell("fish")


if __name__ == "__main__":
    main()
