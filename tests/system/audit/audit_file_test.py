"""The file of the audit log: logrotate's recipes, SIGHUP, and a full or stalled output."""

import contextlib
import os
import pathlib
import resource
import shutil
import signal
import subprocess
import threading

from support.cases.audit_case import AuditCase, lines_in, parsed
from support.cases.member_case import MemberCase, main
from support.clients.plain_client import metric
from support.encoding import b64
from support.waiting import wait_for

LOST = "quorate_audit_lines_lost_total"
LOGROTATE = shutil.which("logrotate", path=os.environ["PATH"] + ":/usr/sbin")


def keys_of(lines):
    return [line["key"] for line in lines if "key" in line]


def count_lost(lines):
    return sum(line["lost"] for line in lines if line["operation"] == "lines_lost")


def put_many(member, keys):
    member.ask("kv/txn", {"success": [{"request_put": {"key": b64(key)}} for key in keys]})


@contextlib.contextmanager
def steady_writer(member):
    """Yields the list of the keys that are written so far."""
    keys, ends, client = [], threading.Event(), member.another_connection()

    def write():
        while not ends.wait(0.002):
            client.put(str(len(keys)), "1")
            keys.append(str(len(keys)))

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield keys
    finally:
        ends.set()
        thread.join()


class LogrotateTest(AuditCase):
    def rotate(self, member, recipe):
        if LOGROTATE is None:
            self.skipTest("install logrotate")
        settings = pathlib.Path(self.path("logrotate.conf"))
        settings.write_text(f"{member.audit.path} {{\nrotate 9\n{recipe}\n}}\n")
        settings.chmod(0o644)
        done = subprocess.run([LOGROTATE, "--force", f"--state={self.path('state')}", settings],
                              capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_a_rename_under_load_loses_no_line_with_or_without_a_signal(self):
        member = self.single()
        hangup = f"postrotate\nkill -HUP {member.process.pid}\nendscript"
        recipes = (f"create\n{hangup}", f"nocreate\n{hangup}", "create", "nocreate")
        with steady_writer(member) as keys:
            for recipe in recipes:
                wait_for("the new file has a line", lambda: lines_in(member.audit.path))
                self.rotate(member, recipe)
            wait_for("the last file has a line", lambda: lines_in(member.audit.path))
        member.audit.wait_for(key=keys[-1])
        files = [f"{member.audit.path}.{n}" for n in range(len(recipes), 0, -1)]
        self.assertEqual([key for path in (*files, member.audit.path)
                          for key in keys_of(lines_in(path))], keys)
        self.assertEqual(metric(member, LOST), 0)

    def test_the_file_begins_with_a_mark_after_copytruncate(self):
        member = self.single()
        member.put("before", "1")
        member.audit.wait_for(key="before")
        self.rotate(member, "copytruncate")
        member.put("after", "1")
        self.assert_lines(member, {"operation": "lines_lost", "truncated": True}, {"key": "after"})
        self.assertEqual(keys_of(lines_in(member.audit.path + ".1")), ["before"])


class FileTest(AuditCase):
    def test_sighup_reopens_the_file_of_an_idle_server(self):
        member = self.single()
        os.rename(member.audit.path, self.path("old"))
        member.process.send_signal(signal.SIGHUP)
        wait_for("there is a new file", lambda: os.path.exists(member.audit.path))
        self.assertEqual(os.stat(member.audit.path).st_mode & 0o007, 0)
        self.assertEqual(member.stop(), -signal.SIGTERM)

    def test_a_start_appends_after_a_torn_line_and_a_stop_writes_all_lines(self):
        member = self.member("a")
        member.forms([member])
        path = pathlib.Path(member.audit.path)
        path.write_bytes(b'{"time":"20')
        put_many(member.start(), "abc")
        member.stop()
        torn, rest = path.read_bytes().split(b"\n", 1)
        self.assertEqual((torn, keys_of(parsed(rest))), (b'{"time":"20', list("abc")))

    def test_a_file_that_cannot_be_opened_stops_the_start_before_any_data_is_made(self):
        member = self.member("a")
        member.forms([member])
        refusal = self.refusal(member, f"--audit-log={self.path('missing', 'audit.log')}")
        self.assertRegex(refusal, "missing/audit.log: no such file.*--audit-log")
        self.assertFalse(os.path.exists(member.directory))

    def test_a_full_file_loses_whole_lines_and_counts_them(self):
        """The limit on the size of files acts as a full disk: the write that reaches it is cut."""
        limit = 256 << 20
        member = self.member("a", "--wal-segment-bytes=1000000")
        member.forms([member])
        with open(member.audit.path, "wb") as file:
            file.seek(limit - 1001)
            file.write(b"\n")

        def written():
            with open(member.audit.path, "rb") as file:
                file.seek(limit - 1000)
                return file.read()

        pid = member.start().process.pid
        usual = resource.prlimit(pid, resource.RLIMIT_FSIZE)
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (limit, usual[1]))
        put_many(member, [f"key{n}" for n in range(100)])
        wait_for("each line is written or counted",
                 lambda: len(keys_of(parsed(written()))) + metric(member, LOST) == 100)
        lost = metric(member, LOST)
        self.assertIn(lost, range(90, 100))
        member.await_line("the audit log is dropping lines")
        resource.prlimit(pid, resource.RLIMIT_FSIZE, usual)
        member.put("after", "1")
        wait_for("lines are written again", lambda: "after" in keys_of(parsed(written())))
        self.assertEqual(count_lost(parsed(written())), lost)

    def test_an_output_that_nobody_reads_holds_up_no_write_and_no_stop(self):
        member = self.member("a", "--audit-log=stdout")
        member.forms([member])
        member.start(stdout=subprocess.PIPE)
        sent = 0

        def overflow():
            nonlocal sent
            # Each of these bytes takes six in a line.
            put_many(member, [f"{n}" + "\1" * 4000 for n in range(128)])
            sent += 128
            return metric(member, LOST)

        lost, lines = wait_for("the queue is full", overflow, pause=0), []
        while len(keys_of(lines[-1:])) or not lines:
            lines += parsed(member.process.stdout.readline())
        self.assertEqual((len(keys_of(lines)), count_lost(lines)), (sent - lost, lost))
        overflow()
        self.assertEqual(member.stop(), -signal.SIGTERM)


class GapTest(AuditCase):
    def story(self, member):
        """The file so far: keys, and what each start says of the run before it."""
        lines = parsed(pathlib.Path(member.audit.path).read_bytes(), without=())
        return " ".join(line.get("key") or line.get("previous_run") or line["operation"]
                        for line in lines)

    def run_once(self, member, key, *flags):
        member.start(*flags).put(key, "1")
        member.stop()

    def stopped(self):
        member = self.member("a")
        member.forms([member])
        self.run_once(member, "a")
        return member

    def test_a_start_tells_a_stop_from_a_kill(self):
        member = self.stopped()
        member.start().put("b", "1")
        member.audit.wait_for(key="b")
        member.kill()
        self.run_once(member, "c")
        self.assertEqual(self.story(member), "unknown a stop complete b incomplete c stop")

    def test_a_start_notices_a_lost_end_as_after_a_power_cut(self):
        member = self.stopped()
        path = pathlib.Path(member.audit.path)
        path.write_bytes(path.read_bytes().splitlines(keepends=True)[0])
        self.run_once(member, "b")
        self.assertEqual(self.story(member), "unknown incomplete b stop")

    def test_a_start_notices_a_run_that_has_written_nothing(self):
        member = self.stopped()
        self.run_once(member, "full", "--audit-log=/dev/full")
        self.run_once(member, "b")
        self.run_once(member, "off", "--audit-log=")
        self.run_once(member, "c")
        self.assertEqual(self.story(member), "unknown a stop incomplete b stop incomplete c stop")

    def test_the_start_line_waits_for_space_and_comes_before_the_count(self):
        member = self.stopped()
        os.remove(member.audit.path)
        os.symlink("/dev/full", member.audit.path)
        member.start().put("lost", "1")
        wait_for("the line is lost", lambda: metric(member, LOST) == 1)
        os.remove(member.audit.path)
        member.put("b", "1")
        member.audit.wait_for(key="b")
        self.assertEqual(self.story(member), "unknown lines_lost b")
        self.assertEqual(count_lost(lines_in(member.audit.path)), 1)

    def test_a_second_process_leaves_the_file_alone(self):
        member = self.single()
        member.put("a", "1")
        member.audit.wait_for(key="a")
        second = subprocess.run(member.command(), capture_output=True, check=False, timeout=60)
        self.assertEqual((second.returncode, self.story(member)), (1, "unknown a"))


class ServerLogTest(MemberCase):
    def test_sighup_reopens_the_log_file_of_the_server(self):
        for name, flags in (("a", []), ("b", ["--enable-log-rotation"])):
            with self.subTest(flags):
                path = pathlib.Path(self.path(f"{name}.own"))
                member = self.single(f"--log-outputs={path}", *flags, name=name)
                path.rename(self.path("old"))
                member.process.send_signal(signal.SIGHUP)
                wait_for("the new file has the line",
                         lambda: path.exists() and "reopening the log files" in path.read_text())
                member.put("a", "1")


if __name__ == "__main__":
    main()
