"""The commands that quoratectl prints do what they promise when a shell runs them."""

import os
import re
import subprocess

from browse_case import WAIT_SECONDS, BrowseCase, Terminal
from objects_test import PODS, VALUES
from support.cases.shared_server import main
from support.ctl import CTL
from when_test import next_second, typed

SHELLS = (["sh"], ["bash"], ["bash", "--norc", "-i"])  # only the last one expands "!"
NAMES = [b"-x", b"--prefix", "wide\u3000space".encode(), "no\u00a0break".encode(), b"tab\t1",
         b"two\nlines", b"blank\n\n!line", b"end\n\n", b"\xff\xc3(\xed\xa0\x80", b"\x1b[2J%s\r",
         "größe\u202e\u0085".encode(), b"a b'\"$HOME`id`$(id)!!#~{1,2};&",
         bytes(range(1, 256)).translate(None, b"*?\\/")]


class AdviceCase(BrowseCase):
    def shell(self, line, shell=("sh",), **variables):
        path = {"PATH": f"{os.path.dirname(os.path.abspath(CTL))}:{os.environ['PATH']}",
                "HISTFILE": os.devnull, "LC_ALL": "C.UTF-8"}
        done = subprocess.run(shell, input=line.encode() + b"\n", capture_output=True, check=False,
                              env=self.environment | path | variables, timeout=WAIT_SECONDS,
                              start_new_session=True)
        self.assertEqual(done.returncode, 0, (line, done.stderr))
        return done.stdout

    def screen(self, *words):
        return Terminal([*self.command(), *words], self.environment).finish()[1]


class Quoting(AdviceCase):
    def test_a_shell_reads_back_every_byte_of_a_key(self):
        for name in NAMES + [b"back\\slash*\\"]:
            self.put(name + b"/1")
            line, = re.findall(r"(?m)^  (quoratectl get .*)$", self.screen("get", "--", name))
            self.assertTrue(line.isprintable(), line)
            for shell in SHELLS:
                with self.subTest(name=name, shell=shell):
                    self.assertEqual(self.shell(line, shell, ETCDCTL_ENDPOINTS=self.endpoint),
                                     name + b"/1\nv\n")

    def test_a_leading_equals_sign_is_quoted_for_zsh(self):
        self.put("=sh/1")
        self.assertIn('quoratectl get --prefix "=sh"', self.screen("get", "=sh"))

    def test_each_hint_works_for_a_key_that_looks_like_a_flag(self):
        self.put("-a/key")
        self.put("-gone/key")
        self.delete("-gone/key")
        snapshot = os.path.join(self.scratch, "my\tbackup.db")
        self.run_ctl("snapshot", "save", snapshot)
        for words, hint, expected in (
                (["ls", "/-a/"], r"leading slash: (.*)", b"key"),
                (["ls", "--from-file", snapshot, "--", "-gone/"], r"deleted keys: (.*)", b"-gone/"),
                (["ls", "--", "-gone/"], r"deleted keys: (.*)", b"-gone/key"),
                (["history", "--", "-a/"], r"in a folder: (.*)", b"-a/key"),
                (["get", "--", "-a/"], r"(quoratectl ls .*)", b"key"),
                (["cp", "--", "-a", "-b"], r"as in `(.*)`", b"copied 1 key")):
            with self.subTest(words):
                line = re.search(hint, self.screen(*words))[1].removeprefix("quoratectl ")
                self.assertIn(expected,
                              self.shell(f"quoratectl {line}", ETCDCTL_ENDPOINTS=self.endpoint))


class BesideTheQuota(AdviceCase):
    server_flags = ["--quota-backend-bytes=9000000", "--auto-compaction-mode=size"]

    def test_an_undo_that_could_drop_its_revision_goes_through_a_snapshot(self):
        revision = self.put_all([f"app/{n}" for n in range(240)], "v" * 15000, batch=40)
        wanted = self.stored()
        self.run_ctl("del", "--prefix", "app/")
        undo = ["undo", f"--to-revision={revision}", "--yes"]
        said = self.refusal(*undo, "app/")
        self.assertRegex(said, "(?s)halfway.*snapshot save FILE.*--from-file FILE")
        self.assertNotIn("ompact", said)
        self.assertEqual(self.stored(), {})
        self.run_ctl(*undo, "--exact", "app/7")
        snapshot = os.path.join(self.scratch, "kept.db")
        self.run_ctl("snapshot", "save", snapshot)
        self.shell(said.splitlines()[-1].replace("FILE", f"'{snapshot}'"))
        self.assertEqual(self.stored(), wanted)


class WithoutCompaction(AdviceCase):
    server_flags = ["--quota-backend-bytes=6000000"]

    def test_an_undo_that_does_not_fit_advises_no_compaction(self):
        revision = self.put_all([f"app/{n}" for n in range(240)], "v" * 15000, batch=40)
        self.run_ctl("del", "--prefix", "app/")
        said = self.refusal("undo", f"--to-revision={revision}", "--yes", "app/")
        self.assertRegex(said, "(?s)already uses.*snapshot save FILE.*--from-file FILE")
        self.assertNotIn("ompact", said)
        self.assertEqual(self.stored(), {})


class Continuing(AdviceCase):
    server_flags = ["--bcrypt-cost=4"]

    def mistake(self, keys):
        """Deletes the keys. Returns the revision before that, and a flag with its time."""
        revision = self.put_all(keys)
        second = next_second()
        self.run_ctl("del", "--prefix", "--", os.path.commonprefix(keys))
        return revision, f"--to-time={typed(second)}"

    def refused_undo(self, *words, meanwhile=lambda: None):
        """Raises NOSPACE between the plan and the writes. Returns the screen."""
        undo = Terminal([CTL, f"--endpoints=http://ann:secret@{self.endpoint}", "undo",
                         "--command-timeout=60s", *words], self.environment)
        undo.await_text("[y/N]")
        meanwhile()
        self.ask("maintenance/alarm", action="ACTIVATE", alarm="NOSPACE", memberID=1)
        status, screen = undo.finish("y\n")
        self.run_ctl("alarm", "disarm")
        self.assertEqual(status, 1)
        return screen

    def test_an_interrupted_undo_prints_no_command_with_a_compacted_revision(self):
        revision, _ = self.mistake(["a/1", "a/2"])
        screen = self.refused_undo(f"--to-revision={revision}", "a/",
                                   meanwhile=lambda: self.compact(self.revision()))
        self.assertRegex(screen, f"At least 0 of 2 .* revision {revision} has been compacted")
        self.assertNotIn("--to-revision", screen)

    def test_an_interrupted_undo_names_its_revision(self):
        self.put("/registry/other")
        revision, time = self.mistake(PODS)
        self.put("/registry/other", "later")
        screen = self.refused_undo(time, "--pattern", "/registry/*/shop/*")
        self.assertIn("At least 0 of 70 keys were restored", screen)
        line = screen.split("To continue, run:\n")[1].splitlines()[0] + " --yes"
        self.assertIn(f" --to-revision {revision} ", line)
        self.assertNotRegex(line, "--to-time|secret")
        self.shell(line)
        self.assertEqual(self.stored(), self.stored(revision) | {b"/registry/other": (b"later", 0)})

    def test_a_dry_run_with_a_time_names_the_command_for_its_plan(self):
        revision, time = self.mistake(["-a\t1", "-a\t2"])
        screen = self.screen("undo", time, "--dry-run", "--yes", "--", "-a\t")
        self.assertIn(f" --to-revision {revision} ", screen.splitlines()[-1])
        self.shell(screen.splitlines()[-1])
        self.assertEqual(self.stored(), self.stored(revision))

    def test_the_command_that_lists_skipped_keys_keeps_the_backup_and_has_no_password(self):
        lease = self.grant()
        revision = self.put("s/leased", lease=lease)
        snapshot = os.path.join(self.scratch, "my backup.db")
        self.run_ctl("snapshot", "save", snapshot)
        self.revoke(lease)
        self.compact(self.put("other"))
        user = self.limited_user(readwrite="s/")
        line = self.refusal("undo", "s/", "--yes", "--from-file", snapshot, user).splitlines()[-1]
        self.assertIn(f" --to-revision {revision} ", line)
        self.assertNotIn(":pw", line)
        self.assertIn(b"skip s/leased", self.shell(line, ETCDCTL_PASSWORD="pw"))

    def test_a_copy_warns_that_its_repetition_overwrites_newer_values(self):
        self.put_all(PODS[:2], VALUES["protobuf"])
        for flags in ([], ["--overwrite"]):
            said = self.run_ctl("cp", "--prefix", "/registry/", f"/{len(flags)}/", *flags).stderr
            self.assertIn("run it again", said)
            self.assertEqual("replaces newer values" in said, bool(flags))


if __name__ == "__main__":
    main()
