"""The server's whole life under seccomp filters that kill, and with a container's capabilities."""

import functools
import glob
import os
import pathlib
import shutil
import subprocess

from support.cases.member_case import MemberCase, main
from support.certificates import make_certificates
from support.cluster import form, lead, start_all
from support.ctl import CTL, ctl_output, endpoints, run_ctl
from support.ports import free_port
from support.sandbox import sandbox_of
from support.waiting import wait_for

OUR_UNIT = (pathlib.Path(__file__).parents[3] / "scripts/packaging/quorate.service.in").read_text()
# What `systemd-analyze security` advises for any service.
USUAL_UNIT = "SystemCallFilter=@system-service\nSystemCallFilter=~@privileged @resources\n"
SERVICE_USER = 65534
REWROTE = "rewrote the backend"


class HardenedCase(MemberCase):
    def give_to_service(self, path):
        if subprocess.run(["chown", "-R", f"{SERVICE_USER}:{SERVICE_USER}", path],
                          check=False).returncode != 0:
            self.skipTest("needs root")

    def confine(self, members, unit, **options):
        if not shutil.which("systemd-analyze") or "QUORATE_SANITIZED" in os.environ:
            self.skipTest("needs systemd-analyze, and a server without a sanitizer")
        program = shutil.copy(self.program, self.directory)  # the user may not reach the build
        for member in members:
            member.use(program)
            member.spawn = functools.partial(member.spawn, preexec_fn=sandbox_of(unit), **options)

    def free_pages(self, member):
        member.ask("kv/compaction", {"revision": member.put_megabytes(16), "physical": True})

    def defragment(self, member):
        """Returns whether a copy has replaced the file."""
        before = member.log().count(REWROTE)
        self.free_pages(member)
        finished = member.log().count("finished defragment")
        member.ask("maintenance/defragment", {})
        member.await_line("finished defragment", finished + 1)  # the log lags behind the response
        self.assertLess(os.path.getsize(member.backend), 2_000_000)
        return member.log().count(REWROTE) > before


class WholeLife(HardenedCase):
    def live(self, unit, **options):
        make_certificates(self.directory)
        members = form([self.member(
            name, "--auto-repair", "--backup-continuous",
            f"--backup-dir={self.path(name + '.backups')}", f"--audit-log={self.path(name)}.audit",
            f"--auth-token=jwt,sign-method=ES256,priv-key={self.path('server.key')}")
            for name in "abc"])
        self.confine(members, unit, **options)
        if "user" in options:
            self.give_to_service(self.directory)
        start_all(members)
        first, _, last = members
        lead(first, members)
        first.put("colour", "blue")
        first.await_line("made a backup")
        self.free_pages(first)
        first.await_line(REWROTE)  # by itself
        self.assertTrue(self.defragment(first))
        ctl_output(endpoints(first), "snapshot", "save", self.path("saved.db"))
        ctl_output(endpoints(first), "du")
        self.assertGreater(first.metric("process_open_fds"), 0)

        self.assertEqual(last.stop(), -15)
        with open(last.backend, "r+b") as backend:
            backend.write(b"no database any more")
        last.start().await_line("applied snapshot")
        wait_for("the repaired member votes", lambda: not last.status().get("isLearner"))
        self.assertEqual(last.get("colour"), "blue")
        self.assertTrue(glob.glob(os.path.join(last.directory, "member", "kept-damaged-*")))
        for member in members:
            self.assertEqual(member.stop(), -15)

    def test_our_unit(self):
        as_service = {"user": SERVICE_USER, "group": SERVICE_USER, "extra_groups": []}
        self.live(OUR_UNIT, **as_service if os.geteuid() == 0 else {})

    def test_the_usual_filter(self):
        self.live(USUAL_UNIT)


class OtherOwners(HardenedCase):
    def stopped_service(self):
        member = self.single()
        member.stop()
        self.give_to_service(self.directory)
        return member

    def test_a_working_directory_of_another_user(self):
        """As with `sudo -u etcd` in /root."""
        run_ctl(f"--endpoints={self.single().url}", "snapshot", "save", self.path("saved.db"),
                status=0)
        os.chown(self.path("saved.db"), SERVICE_USER, SERVICE_USER)
        os.chown(self.directory, SERVICE_USER, SERVICE_USER)
        closed = self.path("closed")
        os.mkdir(closed, 0o700)
        urls = [f"--listen-{kind}-urls=http://127.0.0.1:{free_port()}"
                for kind in ("client", "peer")]
        for program, *words in ([self.program, *urls, "--advertise-client-urls=http://127.0.0.1:1"],
                                [CTL, "snapshot", "restore", self.path("saved.db")]):
            with self.subTest(program=program):
                done = run_ctl(*words, "--data-dir=new/data", status=1, cwd=closed,
                               program=shutil.copy(program, self.directory), user=SERVICE_USER)
                self.assertIn("permission denied", done.stderr.lower())

    def test_a_file_of_another_group(self):
        member = self.stopped_service()
        os.chown(member.backend, SERVICE_USER, 0)
        self.confine([member], USUAL_UNIT, user=SERVICE_USER, group=SERVICE_USER)
        self.assertTrue(self.defragment(member.start()))
        os.chown(member.backend, SERVICE_USER, 0)
        os.chmod(member.backend, 0o640)  # the group must keep its access
        self.assertFalse(self.defragment(member))
        self.assertEqual(os.stat(member.backend).st_gid, 0)

    def test_root_in_a_container_copies_the_file_of_a_service(self):
        member = self.stopped_service()
        member.start(through=["setpriv", "--bounding-set=-lease"])
        self.assertTrue(self.defragment(member))
        self.assertEqual(os.stat(member.backend).st_uid, SERVICE_USER)
        os.chmod(os.path.dirname(member.backend), 0o500)  # only root can still create files there
        self.assertTrue(self.defragment(member))
        with member.open_shell("") as shell:  # it has no lock yet
            self.assertFalse(self.defragment(member))
            shell.stdin.close()

    def test_root_may_not_act_as_the_service(self):
        member = self.stopped_service()
        self.confine([member], USUAL_UNIT + "SystemCallFilter=capset\n")  # for setpriv
        member.start(through=["setpriv", "--bounding-set=-lease"])
        self.assertFalse(self.defragment(member))
        self.assertEqual(member.stop(), -15)


if __name__ == "__main__":
    main(side_by_side=True)
