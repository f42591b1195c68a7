"""On a terminal, a start and a restore end with plain lines, whose commands work as printed."""

import json
import os
import re
import subprocess
import time

from support.cases.cluster_case import Terminal
from support.cases.member_case import MemberCase, main
from support.cluster import form
from support.ctl import CTL, endpoints, run_ctl
from support.ports import free_port
from support.waiting import wait_for


class TerminalTest(MemberCase):
    def on_terminal(self, *words, **variables):
        terminal = Terminal(words, self.directory, **variables)
        self.addCleanup(terminal.close)
        return terminal

    def command_of(self, member):
        return [os.path.abspath(self.program), *member.command()[1:]]

    def ready_lines(self, *words, **variables):
        """Starts a server. Returns its log, and the plain lines by their first word."""
        terminal = self.on_terminal(*words, **variables)
        found = wait_for("the start ends", lambda: re.search(
            r"(?s)(.*)\nQuorate \S+ is ready\.\n(.*?)\n\n", terminal.text()))
        return found[1], dict(line.split(None, 1) for line in found[2].splitlines())

    def test_a_start_ends_with_its_addresses_and_a_command_to_try(self):
        member, = form([self.member("a")])
        log, lines = self.ready_lines(*self.command_of(member), PATH="/usr/bin:/bin")
        self.assertIn('"msg":"ready to serve client requests"', log)
        command = lines.pop("try")
        self.assertEqual(lines, {"clients": member.url, "peers": member.peer_url,
                                 "data": member.directory, "console": f"{member.url}/ui"})
        if os.path.exists(os.path.join(os.path.dirname(self.program), "../ctl/quoratectl")):
            self.assertIn("healthy", subprocess.check_output(command, shell=True, text=True))

    def test_the_lines_follow_the_settings(self):
        with open(self.path("password"), "w", encoding="ascii") as file:
            file.write("secret")
        member, = form([self.member("a", "--enable-console=false", "--log-outputs=log.json",
                                    "--log-format=json", "--root-password-file=password")])
        log, lines = self.ready_lines(*self.command_of(member),
                                      PATH=f"{os.path.dirname(os.path.abspath(CTL))}:/usr/bin")
        self.assertEqual((log, lines.get("console"), lines["try"]),
                         ("", None, f"quoratectl --endpoints {member.url} --user root status"))

    def test_the_name_etcd_and_a_request_for_json_get_only_log_lines(self):
        member, = form([self.member("a")])
        program, *flags = self.command_of(member)
        os.symlink(program, self.path("etcd"))
        for words, variables in (([self.path("etcd")], {}), ([program, "etcd"], {}),
                                 ([program, "--log-format=json"], {}),
                                 ([program, "--logger=zap"], {}),
                                 ([program], {"ETCD_LOG_FORMAT": "json"})):
            terminal = self.on_terminal(*words, *flags, **variables)
            wait_for("the start ends", lambda: "ready to serve client requests" in terminal.text())
            terminal.process.terminate()
            for line in terminal.finish().splitlines():
                json.loads(line)

    def test_a_file_gets_only_log_lines(self):
        member = self.single()
        member.stop()
        self.assertEqual(len(member.lines()), len(member.log().splitlines()))

    def test_a_restore_names_the_command_that_starts_the_server(self):
        member = self.single()
        revision = member.put("key", "value")
        run_ctl(endpoints(member), "snapshot", "save", self.path("backup.db"), status=0)
        member.stop()
        peer = f"http://localhost:{free_port()}"
        restore = ["snapshot", "restore", "backup.db", "--name=b", f"--initial-cluster=b={peer}",
                   f"--initial-advertise-peer-urls={peer}"]
        piped = run_ctl(*restore, program=os.path.abspath(CTL), cwd=self.directory, status=0)
        self.assertNotIn("Restored", piped.stdout + piped.stderr)

        said = self.on_terminal(os.path.abspath(CTL), *restore, "--data-dir=my data").finish()
        self.assertIn(f'Restored revision {revision} of backup.db into "my data".', said)
        said = self.on_terminal(os.path.abspath(CTL), *restore,
                                "--data-dir=wide\u3000no\u00a0break\ttab").finish()
        command = f"exec {said.splitlines()[-1]} --listen-client-urls={member.url}"
        self.ready_lines("sh", "-c", f"{command} --advertise-client-urls={member.url}",
                         PATH=f"{os.path.dirname(os.path.abspath(self.program))}:/usr/bin:/bin")
        self.assertEqual(run_ctl(endpoints(member), "get", "key", "--raw").stdout, "value")

    def test_advice_after_a_time_names_the_state_of_the_backups(self):
        member = self.single(f"--backup-dir={self.path('backups')}", "--backup-continuous")
        revision = member.put("key", "value")
        ctl = os.path.abspath(CTL)
        wait_for("the backups have the key", lambda: run_ctl(
            "get", "key", "--raw", "--from-file", self.path("backups")).stdout == "value")
        second = int(time.time())
        wait_for("the next second", lambda: time.time() >= second + 1)
        member.put("key", "mistake")
        wait_for("the backups have the mistake", lambda: run_ctl(
            "get", "key", "--raw", "--from-file", self.path("backups")).stdout == "mistake")

        undo = self.on_terminal(ctl, endpoints(member), "undo", "key", "--from-file=backups",
                                f"--to-time={second}", "--dry-run", "-y").finish().splitlines()[-1]
        self.assertRegex(undo, f" --to-revision {revision} .* --history ")
        subprocess.run(undo, shell=True, cwd=self.directory, check=True, capture_output=True)
        self.assertEqual(member.get("key"), "value")

        restore = [ctl, "snapshot", "restore", "backups",
                   "--initial-cluster=default=http://localhost:2380,b=http://localhost:2381"]
        said = self.on_terminal(*restore, f"--time={second}").finish()
        point = re.search(r"other members too.* (--point \S+)\. ", said)[1]
        self.assertIn(f"Restored revision {revision} ",
                      self.on_terminal(*restore, *point.split(), "--data-dir=other").finish())

    def test_an_undo_outlasts_the_loss_of_the_quorum(self):
        member, other = self.cluster("ab")
        revision = member.put("key", "value")
        member.put("key", "mistake")
        terminal = self.on_terminal(os.path.abspath(CTL), endpoints(member), "undo", "key",
                                    f"--to-revision={revision}")
        wait_for("the question", lambda: "[y/N]" in terminal.text())
        other.kill()
        terminal.type("y\n")
        wait_for("the warning", lambda: "Trying again" in terminal.text())
        other.start()
        self.assertIn("Restored 1 key.", terminal.finish())
        self.assertEqual(member.get("key"), "value")


if __name__ == "__main__":
    main()
