"""`lock`, `elect` and `lease keep-alive` fail if they lose what they hold, and `lock` serves cron.
"""

import os
import shlex
import shutil
import signal
import socket
import subprocess
import time
from pathlib import Path

from lock_case import BUSY, IGNORES_SIGTERM, LOST, Background, LockCase
from support.cases.cluster_case import ENVIRONMENT
from support.cases.member_case import main
from support.cluster import leader_of
from support.ctl import endpoints
from support.etcd import needs_etcd
from support.ports import free_port
from support.relay import Network
from support.waiting import WAIT_SECONDS, paused, wait_for

LONG, SHORT = "--ttl=600", "--ttl=6"
UNSUPERVISED = "--terminate=false"
MODES = ("", "--terminate", UNSUPERVISED)
SHARED_MODES = ("", UNSUPERVISED)  # the command is in the process group of `lock`


class Locks(LockCase):
    def start(self):
        self.server = self.single("--bcrypt-cost=4")
        self.at = [endpoints(self.server), "--command-timeout=60s", "--dial-timeout=60s"]

    def queue(self, name="jobs/nightly"):
        return self.ctl(*self.at, "get", f"{name}/", "--prefix", "--keys-only",
                        "--sort-by=CREATE").split()

    def await_queue(self, length, name="jobs/nightly"):
        wait_for(f"{length} keys are in the queue", lambda: len(self.queue(name)) == length)
        return self.queue(name)

    def delete(self, key):
        self.ctl(*self.at, "del", key)

    def revoke(self, key):
        self.ctl(*self.at, "lease", "revoke", key.rpartition("/")[2])

    def await_no_job(self):
        wait_for("the job's processes are gone", lambda: not self.is_any_job_running())

    def cron(self, line, flags=""):
        """Runs a line with an empty pipe as its input, as cron does. $LOCK runs a command under
        `lock`, or under flock if `flags` is None. Returns the output, and keeps the errors."""
        lock = "flock --close file" if flags is None else (
            f"{shlex.join([self.quoratectl, *self.at])} lock {LONG} {flags} L --")
        done = subprocess.run(["sh", "-c", line.replace("$LOCK", lock)], input="", text=True,
                              capture_output=True, check=False, timeout=WAIT_SECONDS,
                              cwd=self.directory, env=ENVIRONMENT)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.stderr = done.stderr
        return done.stdout

    def restart_after_attempts(self, count):
        """The server is down until clients have tried to connect so many times."""
        self.server.kill()
        with socket.create_server((self.server.host, self.server.port)) as listener:
            listener.settimeout(WAIT_SECONDS)
            for _ in range(count):
                listener.accept()[0].close()
        self.server.start()

    def check_giving_up(self):
        holder = self.job("holder", *self.at, LONG, "--no-wait", "--terminate").await_start()
        for flag in ("--no-wait", "--wait=0", "--wait=0.2", "--wait=200ms"):
            self.assertEqual(self.ctl(*self.at, "lock", flag, LONG, "jobs/nightly", "echo", "ran",
                                      status=BUSY), "")
            self.assertEqual(self.stderr, 'Error: lock "jobs/nightly" is held by another client\n')
            self.assertEqual(len(self.queue()), 1)
        waiter = self.job("waiter", *self.at, LONG, "--wait=1h")
        self.await_queue(2)
        for job in (holder, waiter):
            job.await_start().finish()
            job.expect(0)
            self.assertEqual(job.said(), "")
        self.assertEqual(self.queue(), [])

    def check_losses(self):
        for take_away in (self.delete, self.revoke):
            kind = take_away.__name__
            holder = self.job(f"holder-{kind}", *self.at, LONG, UNSUPERVISED).await_start()
            waiter = self.job(f"waiter-{kind}", *self.at, LONG)
            first, second = self.await_queue(2)
            take_away(second)
            waiter.expect(1, "Error: session expired")
            self.assertFalse(waiter.has("started"))
            take_away(first)
            holder.await_text('lock "jobs/nightly" is lost')
            holder.finish()
            holder.expect(LOST, "was lost; the command ended with exit status 0")

            for flags in ([], ["--terminate"]):
                holder = self.job(f"stubborn-{kind}{len(flags)}", *self.at, LONG, *flags,
                                  prelude=IGNORES_SIGTERM).await_start()
                take_away(*self.queue())
                holder.expect(LOST, "signal: killed")
                self.assertFalse(self.is_any_job_running())

            for words in (["lock", LONG, "jobs/nightly"], ["elect", "jobs/nightly", "me"]):
                holder = Background(self, words[0], *self.at, *words)
                holder.await_text("jobs/nightly/")
                take_away(*self.queue())
                holder.expect(1, "session expired")

    def check_as_user_of_a_prefix(self):
        self.start()
        self.enable_auth(self.server)
        self.ctl(*self.at, *"--user=root:pw role grant-permission app readwrite jobs/ --prefix"
                 .split())
        self.at.append("--user=ann:pw")
        self.check_giving_up()
        self.check_losses()

    def test_giving_up_and_losses(self):
        self.check_as_user_of_a_prefix()

    @needs_etcd
    def test_giving_up_and_losses_with_etcd(self):
        self.use_etcd()
        self.check_as_user_of_a_prefix()

    def test_wrong_flags(self):
        for line, status in (("--terminate L", 128), ("--wait=1 --no-wait L true", 128),
                             ("--wait=-1 L true", 1), ("--wait= L true", 1),
                             ("L echo --no-wait", 128), ("L echo a --wait=5 -- b", 128),
                             ("--stdin L", 128), ("L cat --stdin", 128), ("L df -h", 128),
                             ("-w 60 L true", 4)):
            self.ctl(f"--endpoints=127.0.0.1:{free_port()}", "lock", *line.split(), status=status)
        self.assertIn("use --wait", self.stderr)

    def test_an_unreachable_cluster_is_not_a_busy_lock(self):
        self.ctl(f"--endpoints=127.0.0.1:{free_port()}", "--command-timeout=100ms", "lock",
                 "--no-wait", "L", "true", status=1)
        self.assertIn("context deadline exceeded", self.stderr)

    def test_an_unreachable_lease_is_not_called_expired(self):
        self.start()
        network = Network([self.server])
        at = [network.endpoints, "--command-timeout=1s", "--dial-timeout=10s"]
        holder = self.job("holder", *at, SHORT).await_start()
        waiter = self.job("waiter", *at, SHORT)
        self.await_queue(2)
        bare = Background(self, "bare", *at, "lock", SHORT, "other")
        bare.await_text("other/")
        lease = self.ctl(*self.at, "lease", "grant", "6").split()[1]
        renewer = Background(self, "renewer", *at, "lease", "keep-alive", lease)
        renewer.await_text("keepalived")
        network.pause()
        holder.await_text('lock "jobs/nightly" may be lost')
        holder.finish()
        for each, status in ((holder, LOST), (waiter, 1), (bare, 1), (renewer, 2)):
            each.expect(status, "no response from the cluster")
            self.assertNotIn("expired", each.said())
        self.assertFalse(waiter.has("started"))

    def test_keep_alive_fails_if_the_lease_is_gone(self):
        self.start()
        self.assertEqual(self.ctl(*self.at, "lease", "keep-alive", "7b", status=1),
                         "lease 000000000000007b expired or revoked.\n")

    def test_a_lock_that_outlasts_an_outage_is_not_lost(self):
        self.start()
        holder = self.job("holder", *self.at, SHORT, UNSUPERVISED).await_start()
        self.server.kill()
        holder.await_text("may be lost")
        # The restarted server gives the lease its TTL and two election timeouts.
        self.server.start("--election-timeout=10000", "--heartbeat-interval=100")
        holder.await_text("is renewed again")
        holder.finish()
        holder.expect(0)

    def test_a_deletion_is_noticed_after_a_compaction(self):
        self.start()
        holder = self.job("holder", *self.at, LONG).await_start()
        waiter = self.job("waiter", *self.at, LONG)
        first, _ = self.await_queue(2)
        wait_for("all watch", lambda: self.server.metric("etcd_debugging_mvcc_watcher_total") == 3)
        with paused(holder.process, waiter.process):
            self.server.kill()
            self.server.start()
            self.delete(first)
            self.server.put("a", "1")
            self.ctl(*self.at, "compaction", str(self.server.put("a", "2")), "--physical")
        holder.await_text("is lost")
        waiter.await_start().finish()
        waiter.expect(0)

    def test_a_paused_member_does_not_cost_the_lock(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        stalling = next(each for each in members if each is not leader)
        members.remove(stalling)
        # The first stream goes to the only member that can be reached.
        others = Network(members)
        others.pause()
        holder = self.job("holder", f"{others.endpoints},{stalling.url}", "--ttl=12",
                          "--keepalive-time=0", "--terminate").await_start()
        others.resume()

        def renewals():
            return sum(each.metric("etcd_debugging_lease_renewed_total") for each in members)
        with paused(stalling.process):
            before = renewals()
            wait_for("the lease is renewed", lambda: renewals() >= before + 3)
        self.assertEqual(holder.said(), "")

    def test_only_a_command_that_can_be_terminated_gets_a_longer_ttl(self):
        self.start()
        show = shlex.join([self.quoratectl, *self.at]) + " lease timetolive ${ETCD_LOCK_KEY#L/}"
        for flags, seconds in (([], 30), (["--terminate"], 30), ([UNSUPERVISED], 10),
                               (["--ttl=45"], 45)):
            self.assertIn(f"TTL({seconds}s)",
                          self.ctl(*self.at, "lock", *flags, "L", "--", "sh", "-c", show))
        Background(self, "bare", *self.at, "lock", "bare").await_text("bare/")
        lease = self.queue("bare")[0].removeprefix("bare/")
        self.assertIn("TTL(10s)", self.ctl(*self.at, "lease", "timetolive", lease))

    def test_a_job_renews_before_a_third_of_its_ttl(self):
        self.start()
        began = time.monotonic()
        self.job("holder", *self.at, "--ttl=90")
        wait_for("the second renewal",
                 lambda: self.server.metric("etcd_debugging_lease_renewed_total") >= 2)
        self.assertLess(time.monotonic() - began, 30)

    def test_a_job_ends_before_its_successor_starts(self):
        self.start()
        for fault in ("outage", "suspension", "kill", "kill-group"):
            network = Network([self.server])
            holder = self.job(fault, network.endpoints, SHORT, prelude=(
                "setsid sh -c \"trap '' TERM; sleep 600\" &")).await_start()
            waiter = self.job(f"after-{fault}", *self.at, LONG)
            if fault == "outage":
                network.pause()
            elif fault == "suspension":
                os.killpg(holder.process.pid, signal.SIGSTOP)  # as Ctrl-Z does
            elif fault == "kill-group":
                os.killpg(holder.process.pid, signal.SIGKILL)  # as `timeout -s KILL` does
            else:
                holder.process.kill()
            waiter.await_start().finish()
            waiter.expect(0)
            self.assertEqual(self.overlaps(), [])
            network.resume()
            holder.process.send_signal(signal.SIGCONT)
            holder.expect(-signal.SIGKILL if fault.startswith("kill") else LOST)

    def test_the_leftovers_of_a_killed_command_run_on_if_lock_survives(self):
        self.start()
        holder = self.job("holder", *self.at, LONG, prelude="head -n 1 <&8 >/dev/null & kill -9 $$")
        holder.expect(255, "they go on without")
        self.assertTrue(self.is_any_job_running())
        holder.finish()
        self.await_no_job()

    def test_a_killed_supervisor_takes_along_the_job_and_nothing_else(self):
        self.start()
        lock = shlex.join([self.quoratectl, *self.at, "lock", LONG, "L", "--", "sh", "-c",
                           "exec 9>guard; flock 9; sleep 600 & kill -9 $PPID; wait"])
        # `lock` inherits the reader of the pipe as its child, and that prints only after its exit.
        self.assertEqual(self.cron(f"mkfifo out; ((cat out; echo alive) & exec {lock} >out) | cat"),
                         "alive\n")
        self.assertIn("signal: killed", self.stderr)
        self.assertFalse(self.is_any_job_running())

    def test_a_command_can_prompt_on_the_terminal(self):
        self.start()
        terminal = self.terminal(self.quoratectl, *self.at, "lock", LONG, "L", "--", "sh", "-c",
                                 'read -r word </dev/tty; echo "got $word"')
        terminal.type("yes\n")
        self.assertIn("got yes", terminal.finish())

    def test_terminate_passes_on_the_status_and_ends_leftovers(self):
        self.start()
        lock = [*self.at, "lock", "--terminate", LONG, "L", "--"]
        self.assertIn("L/", self.ctl(*lock, "sh", "-c", "echo $ETCD_LOCK_KEY; exit 7", status=7))
        self.ctl(*lock, "nosuchprogram", status=1)
        self.assertIn("not found in $PATH", self.stderr)
        # `timeout` opens a process group of its own.
        holder = self.job("holder", *self.at, LONG, "--terminate",
                          prelude="timeout 600 sleep 600 &")
        holder.await_start().finish()
        holder.expect(255, "left processes running")
        self.assertFalse(self.is_any_job_running())

    def test_terminate_names_the_orphan_of_a_watchdog(self):
        self.start()
        script = ('mkfifo "$1"; (sleep 600 & echo $! >"$1"; wait) & read -r pid <"$1";'
                  'until grep -q sleep /proc/$pid/comm; do :; done; kill $!; wait; echo $pid')
        orphan = self.ctl(*self.at, "lock", "--terminate", LONG, "L", "--", "sh", "-c", script,
                          "sh", self.path("fifo"), status=255).strip()
        self.assertIn(f'terminated: "sleep" (PID {orphan}).', self.stderr)
        self.assertIn("watchdog", self.stderr)

    def test_terminate_outlives_quoratectl(self):
        self.start()
        for victims in (["lock"], ["supervisor"], ["supervisor", "lock"]):
            name = "-".join(victims)
            holder = self.job(name, *self.at, LONG, "--terminate",
                              prelude='echo $PPID >"$1.parent"').await_start()
            supervisor = int(Path(self.path(f"{name}.parent")).read_text(encoding="ascii"))
            stat = Path(f"/proc/{supervisor}/stat")
            wait_for("the supervisor waits", lambda: ") S " in stat.read_text(encoding="ascii"))
            pids = {"lock": holder.process.pid, "supervisor": supervisor}
            with paused(holder.process):
                for victim in victims:
                    os.kill(pids[victim], signal.SIGKILL)
                self.await_no_job()
            self.assertNotEqual(holder.status(), 0)
            self.ctl(*self.at, "del", "jobs/", "--prefix")

    def test_an_interrupt_reaches_the_command_and_frees_the_lock(self):
        self.start()
        for name, flags in (("plain", []), ("supervised", ["--terminate"])):
            terminal = self.terminal(self.quoratectl, *self.at, "lock", LONG, *flags,
                                     "jobs/nightly", *self.job_words(name))
            wait_for("the job starts", lambda: os.path.exists(self.path(f"{name}.started")))
            # A shell that is about to fork may put off the signal, so type again.
            wait_for("lock exits", lambda: terminal.process.poll() is not None
                     or terminal.type("\x03"), pause=1)
            self.assertIn("Error: signal: interrupt", terminal.finish())
            self.assertEqual((terminal.process.returncode, self.queue()), (255, []))
        holder = self.job("holder", *self.at, LONG, "--terminate").await_start()
        holder.process.terminate()
        holder.expect(255, "signal: terminated")
        self.assertEqual(self.queue(), [])

    def test_a_command_inherits_what_it_does_under_flock(self):
        self.start()
        ignored = "sh -c 'for s in %s; do kill -$s $$; done; echo alive'"
        for line, modes in (
                ("seq 100000 | $LOCK cksum", MODES),
                ("seq 3 >in; $LOCK sh -c 'cat; cat <&7' <in 7<in", MODES),
                ("$LOCK find /proc/self/fd/ -lname 'socket:*' -o -lname 'anon_inode:*'", MODES),
                ("env --block-signal=CHLD $LOCK echo ran", MODES),
                ("env --ignore-signal=CHLD $LOCK echo ran", MODES),
                ("env --block-signal=USR1 $LOCK grep SigBlk /proc/self/status", SHARED_MODES),
                ("trap '' HUP QUIT PIPE; $LOCK " + ignored % "HUP QUIT PIPE", MODES),
                ("trap '' INT TERM; $LOCK " + ignored % "INT TERM", SHARED_MODES)):
            expected = self.cron(line, None)
            for mode in modes:
                self.assertEqual((self.cron(line, f"--stdin {mode}"), self.stderr), (expected, ""),
                                 f"{mode} {line}")

    def test_the_command_of_a_watch_gets_no_connection(self):
        self.start()
        self.server.put("a", "1")
        listing = self.ctl(*self.at, "watch", "a", "--rev=1", "--", "sh", "-c",
                           "ls -l /proc/self/fd; exit 1", status=1)
        self.assertIn("0 -> /dev/null", listing)
        self.assertNotIn("socket:", listing)

    def test_dropped_input_is_reported_and_left_unread(self):
        self.start()
        self.cron("seq 2 >in; mkfifo go sent")
        for mode in MODES:
            for line, output, warnings in (
                    ("$LOCK cat", "", 0), ("$LOCK cat </dev/null", "", 0), ("$LOCK cat <in", "", 1),
                    ("cat in | while read n; do $LOCK cat; echo $n; done", "1\n2\n", 1),
                    ("(cat go in; : >sent) | $LOCK sh -c ': >go; cat sent -'", "", 1)):
                self.assertEqual(self.cron(line, mode), output)
                self.assertEqual(self.stderr.count("--stdin"), warnings, line)

    def test_the_input_may_begin_with_a_password(self):
        self.start()
        self.enable_auth(self.server)
        self.assertEqual(self.cron("printf 'pw\\ndata\\n' | $LOCK cat", "--stdin --user=root"),
                         "Password: \ndata\n")

    def test_a_flag_that_the_command_loses_is_reported(self):
        self.start()
        self.assertEqual(self.ctl("lock", "L", "echo", "a", "--hex", LONG, *self.at), "a\n")
        self.assertRegex(self.stderr, "^Warning: the command does not get --hex.*\n$")
        self.ctl("lock", "L", "./etcdctl", "del", "a", LONG, *self.at, status=1)
        self.assertIn("does not get --endpoints", self.stderr)

    def test_a_foreign_key_in_the_queue_is_named(self):
        self.start()
        self.server.put("backup/last-run", "today")
        named = '"backup/last-run", which has no lease'
        waiters = []
        for words in (["lock", LONG, "backup"], ["elect", "backup", "me"]):
            self.ctl(*self.at, "lock", "--no-wait", LONG, "backup", "true", status=BUSY)
            self.assertEqual(self.stderr.count(named), 1, self.stderr)
            waiters.append(Background(self, words[0], *self.at, *words))
            waiters[-1].await_text(named)
        self.delete("backup/last-run")
        waiters[0].await_text(self.queue("backup")[0])
        self.job("nested", *self.at, LONG).await_start()
        self.ctl(*self.at, "lock", "--no-wait", LONG, "jobs", "true", status=BUSY)
        self.assertIn('the key "jobs/nightly/', self.stderr)
        self.assertNotIn("no lease", self.stderr)

    def test_a_holder_reconnects_without_backoff(self):
        self.start()
        holder = self.job("holder", *self.at, "--ttl=30", "--terminate").await_start()
        self.restart_after_attempts(25)  # at one a second, SIGTERM would come first
        holder.finish()
        holder.expect(0)

    def test_a_call_reconnects_within_its_timeout(self):
        self.start()
        self.server.kill()
        waiter = Background(self, "waiter", *self.at, "lock", "--no-wait", LONG, "L", "true")
        self.restart_after_attempts(14)
        waiter.expect(0)

    def check_other_session(self, wrapper):
        """`wrapper` runs a shell's line in a new session."""
        self.start()
        work = "echo working; read line <&8"
        for name, status in (("lost", LOST), ("stopped", 255), ("unsupervised", 255)):
            holder = self.job(name, *self.at, LONG, "--terminate",
                              prelude=f"echo $PPID; {wrapper} '({work}); :'")
            holder.await_text("working")
            if name == "lost":
                self.delete(*self.queue())
            elif name == "stopped":
                holder.process.terminate()
            else:
                os.kill(int(holder.said().split()[0]), signal.SIGKILL)
            holder.expect(status)
            self.assertFalse(self.is_any_job_running(), name)
        self.job("leftover", *self.at, LONG, "--terminate",
                 prelude=f"{wrapper} '({work}) &'; exit").expect(255, "were terminated")
        self.assertFalse(self.is_any_job_running())

    def test_terminate_reaches_another_session(self):
        self.check_other_session("setsid sh -c")

    def test_terminate_reaches_a_job_under_su(self):
        if os.getuid() != 0 or not shutil.which("su"):
            self.skipTest("needs root and su")
        self.check_other_session("su -s /bin/sh nobody -c")

    def test_processes_that_outlive_the_lock_are_reported(self):
        self.start()
        work = """sh -c ': >$0.up; read line <&8' $1 & until [ -e $1.up ]; do :; done; exit"""
        for name, flags, prelude in (("plain", [], work),
                                     ("daemon", ["--terminate"], f"setsid {work}")):
            holder = self.job(name, *self.at, LONG, *flags, prelude=prelude)
            holder.expect(0, 'go on without lock "jobs/nightly"')
            self.assertTrue(self.is_any_job_running())
            holder.finish()
            self.await_no_job()

    def test_a_job_that_we_stopped_is_no_success(self):
        self.start()
        prelude = "trap 'exit 0' TERM HUP USR1; : >$1.started; while :; do :; done"
        for number, status in ((signal.SIGTERM, -signal.SIGTERM), (signal.SIGHUP, -signal.SIGHUP),
                               (signal.SIGUSR1, 0)):
            holder = self.job(number.name, *self.at, LONG, "--terminate", prelude=prelude)
            holder.await_start().process.send_signal(number)
            holder.expect(status)
            self.assertEqual(self.queue(), [])
        holder = self.job("lost", *self.at, LONG, "--terminate", prelude=prelude).await_start()
        self.delete(*self.queue())
        holder.expect(LOST)

    def test_a_signal_does_not_part_a_job_from_its_lock(self):
        self.start()
        holder = self.job("holder", *self.at, LONG, prelude="trap '' HUP").await_start()
        holder.process.send_signal(signal.SIGPIPE)
        for number in (signal.SIGHUP, signal.SIGUSR1, signal.SIGTERM):
            holder.process.send_signal(number)
            holder.await_text(f"got {number.name}")
        self.assertEqual(len(self.queue()), 1)
        holder.finish()
        holder.expect(-signal.SIGHUP)  # `lock` leads its session here, and so has passed it on
        holder = self.job("hung-up", *self.at, LONG).await_start()
        holder.process.send_signal(signal.SIGHUP)
        holder.expect(255, "signal: hangup")
        self.assertEqual(self.queue(), [])

    def test_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("the machine has no ::1")
        server = self.member("a")
        server.host = "::1"
        server.url, server.peer_url = (f"http://[::1]:{port}"
                                       for port in (server.port, server.peer_port))
        server.forms([server])
        server.start()
        for endpoint in (server.url, f"[::1]:{server.port}"):
            self.assertEqual(self.ctl(f"--endpoints={endpoint}", "lock", "L", "echo", "ok"), "ok\n")


if __name__ == "__main__":
    signal.signal(signal.SIGHUP, signal.SIG_DFL)  # `lock` passes an ignored signal on
    signal.signal(signal.SIGINT, signal.default_int_handler)
    main(side_by_side=True)
