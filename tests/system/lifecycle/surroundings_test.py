"""The server copes with its process environment: limits, signals, standard files that are closed or
that nobody reads, a busy service manager."""

import contextlib
import ctypes
import fcntl
import glob
import http.client
import json
import os
import pathlib
import resource
import signal
import socket
import subprocess
import tempfile
import unittest

from support import server as server_process
from support.ports import free_port
from support.program import take_program
from support.slow_disk import is_strace_allowed
from support.waiting import WAIT_SECONDS, wait_for

SERVER = take_program("--server")


class Server(server_process.Server):
    """Is spawned in a directory of its own. `options` are for subprocess.Popen."""

    def __init__(self, *flags, environment=(), **options):
        self._place = tempfile.TemporaryDirectory(prefix="quorate-process-")
        super().__init__(SERVER, self._place.name, "one")
        self.environment.update(environment)
        self.forms([self], *flags)
        self.spawn(**options)

    def __exit__(self, *_):
        self.kill()
        self._place.cleanup()

    def status_of_put(self, size):
        """The status of a put of a value of so many bytes; None if the server ended meanwhile."""
        with contextlib.closing(self.new_connection()) as connection:
            try:
                body = json.dumps({"key": "a2V5", "value": "AAAA" * (size // 3)})
                connection.request("POST", "/v3/kv/put", body)
                return connection.getresponse().status
            except (ConnectionError, http.client.HTTPException):
                return None

    def line(self, message):
        """Waits for a line of the log."""
        return wait_for(f"the log has {message!r}", lambda: self.lines(message))[0]

    def all_lines(self):
        """Every line of the log must be JSON."""
        return [json.loads(line) for line in self.log().split("\n")[:-1]]


def messages(lines):
    return [line["msg"] for line in lines]


class Limits(unittest.TestCase):
    def test_more_clients_than_the_soft_limit_of_files_are_served(self):
        def lower():
            resource.setrlimit(resource.RLIMIT_NOFILE, (200, 2000))

        with Server(preexec_fn=lower) as server, contextlib.ExitStack() as connections:
            server.await_ready()
            for _ in range(300):
                connection = connections.enter_context(contextlib.closing(server.new_connection()))
                connection.request("GET", "/health")
                self.assertEqual(connection.getresponse().read()[:16], b'{"health":"true"')

    def test_the_table_is_not_mapped_if_the_address_space_is_limited(self):
        def is_mapped(limit):
            def lower():
                resource.setrlimit(resource.RLIMIT_AS, (limit, limit))

            with Server(preexec_fn=lower) as server:
                self.assertEqual(server.await_ready().status_of_put(3), 200)
                with contextlib.closing(server.new_connection()) as connection:
                    connection.request("POST", "/v3/maintenance/defragment", "{}")  # a checkpoint
                    self.assertEqual(connection.getresponse().status, 200)
                server.line("finished defragment")
                with open(f"/proc/{server.process.pid}/maps", encoding="utf-8") as maps:
                    return any(line.endswith("/table.db\n") for line in maps)

        if resource.getrlimit(resource.RLIMIT_AS)[1] != resource.RLIM_INFINITY:
            self.skipTest("the address space is limited already")
        self.assertTrue(is_mapped(resource.RLIM_INFINITY))
        self.assertFalse(is_mapped(1 << 60))  # enough for a sanitizer too


class Resources(unittest.TestCase):
    def test_the_log_has_the_budgets_and_the_threads_for_the_usable_cpus(self):
        def use_one_cpu():
            os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])

        class OnRealCpus(Server):
            cpus = None

        with OnRealCpus("--client-memory-bytes=12345678", preexec_fn=use_one_cpu) as server:
            line = server.line("memory budgets and threads")
            self.assertEqual([line[name] for name in ("usable-cpus", "reader-threads")], [1, 2])
            self.assertEqual(line["client-memory-bytes"], 12345678)
            self.assertLessEqual(line["usable-memory-bytes"],
                                 os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGESIZE"))


class EntryPoint(unittest.TestCase):
    """In the image, a container's command becomes the arguments of the server."""

    def attempt(self, *words, path=""):
        return subprocess.run([SERVER, *words], env={"PATH": path}, capture_output=True, text=True,
                              timeout=WAIT_SECONDS, check=False)

    def test_a_command_may_begin_with_a_name_of_the_server(self):
        for name in ("etcd", "/usr/local/bin/etcd", "quorate"):
            self.assertIn(f"  {os.path.basename(name)} [flags]",
                          self.attempt(name, "--help").stderr)
        self.assertIn("is not a valid flag", self.attempt("--name=a", "etcd").stderr)

    def test_a_flag_that_ends_like_a_program_is_a_flag(self):
        for name in ("etcd", "quorate", "etcdctl"):
            said = self.attempt(f"--snapshot-count=/{name}", "--version").stderr
            self.assertIn(f'invalid value "/{name}"', said)

    def test_a_command_may_name_another_program_of_the_image(self):
        with tempfile.TemporaryDirectory() as folder:
            for name in ("etcdctl", "etcdutl", "quoratectl", "quorate-wal-dump", "echo"):
                os.symlink("/bin/echo", f"{folder}/{name}")
                self.assertEqual(self.attempt(name, "get", path=folder).stdout,
                                 "" if name == "echo" else "get\n")
        missing = self.attempt("/nowhere/etcdctl")
        self.assertEqual(missing.returncode, 1)
        self.assertIn('cannot run "/nowhere/etcdctl": no such file', missing.stderr)


class FirstDataDir(Server):
    def command(self):
        program, *flags = super().command()
        flags.remove(f"--data-dir={self.directory}")
        return [program, *flags[-1:], *flags[:-1]]


class AbandonedDefault(unittest.TestCase):
    def test_only_a_store_of_release_0_4_stops_a_first_data_dir(self):
        place = self.enterContext(tempfile.TemporaryDirectory())
        with Server("--data-dir=one.etcd", cwd=place) as server:
            server.await_ready().stop()
        with FirstDataDir(f"--data-dir={place}/etcd", cwd=place) as server:
            self.assertIn("holds a store, but is not in use", server.await_ready().log())
        os.truncate(f"{place}/one.etcd/member/wal/LOCK", 0)  # as that release leaves it
        with FirstDataDir(f"--data-dir={place}/etcd", cwd=place) as server:
            self.assertEqual(server.process.wait(WAIT_SECONDS), 1)
            self.assertIn("Set --data-dir=one.etcd to keep", server.log())


class RelativePaths(unittest.TestCase):
    def test_a_path_may_be_relative_to_the_working_directory(self):
        for form in ("{}", "{}/", "./{}", "new/{}", "file:{}"):
            data, log, backups = (form.format(name) for name in ("data", "log", "backups"))
            flags = (f"--data-dir={data}", f"--wal-dir={log}", f"--backup-dir={backups}",
                     "--backup-continuous", "--log-outputs=stderr,lines")
            with self.subTest(form), tempfile.TemporaryDirectory() as place:
                for _ in ("start", "restart"):
                    with Server(*flags, cwd=place) as server:
                        self.assertEqual(server.await_ready().status_of_put(3), 200)
                        wait_for("a backup is made", lambda: glob.glob(f"{place}/{backups}/*.db"))
                        server.stop()
                        self.assertNotIn("error", [line["level"] for line in server.all_lines()])
                for files in (f"{data}/member/table.db", f"{log}/*.wal", "lines"):
                    self.assertTrue(glob.glob(f"{place}/{files}"), files)


def small_pipe():
    """Returns the read and write ends of a pipe that holds one page."""
    ends = os.pipe()
    fcntl.fcntl(ends[1], fcntl.F_SETPIPE_SZ, 4096)
    return ends


class Addresses(unittest.TestCase):
    def test_the_unspecified_address_accepts_ipv4_and_ipv6(self):
        for host in ("0.0.0.0", "[::]"):
            port = free_port()
            with self.subTest(host), Server(f"--listen-client-urls=http://{host}:{port}") as server:
                server.port = port
                server.await_ready()
                socket.create_connection(("::1", port), WAIT_SECONDS).close()


class Logs(unittest.TestCase):
    # The server logs a line for each unknown variable, up to a hundred. These lines add up to more
    # than a megabyte.
    MANY = {f"ETCD_UNKNOWN_{i}": "x" * 12_000 for i in range(100)}

    def test_the_server_serves_while_standard_error_is_not_read(self):
        read_end, write_end = small_pipe()
        with Server(stderr=write_end, environment=self.MANY) as server, open(read_end) as reader:
            os.close(write_end)
            server.await_ready()
            self.assertEqual(server.status_of_put(10), 200)

            # A late reader gets the buffered lines, and then the number of dropped lines.
            lines = []
            while not lines or "dropped" not in lines[-1]:
                lines.append(json.loads(next(reader)))
            unknown = messages(lines).count("unrecognized environment variable")
            self.assertGreater(unknown, 50)
            self.assertGreaterEqual(lines[-1]["dropped"], 100 - unknown)
            server.process.terminate()
            self.assertIn("received signal; shutting down", messages(map(json.loads, reader)))

    def test_the_server_ends_although_nobody_reads_standard_error(self):
        read_end, write_end = small_pipe()
        with Server(stderr=write_end, environment=self.MANY) as server:
            os.close(write_end)
            self.assertEqual(server.await_ready().stop(), -signal.SIGTERM)
        os.close(read_end)

    def test_the_server_survives_a_closed_pipe_on_standard_error(self):
        read_end, write_end = os.pipe()
        with Server("--log-level=debug", stderr=write_end) as server:
            os.close(write_end)
            os.close(read_end)
            self.assertEqual(server.await_ready().status_of_put(10), 200)

    def test_the_reason_of_an_abort_is_the_last_line(self):
        def limit_files():
            resource.setrlimit(resource.RLIMIT_FSIZE, (4_000_000, 4_000_000))
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

        with Server("--wal-segment-bytes=1000000", preexec_fn=limit_files) as server:
            server.await_ready()
            while server.status_of_put(900_000) == 200:
                pass
            self.assertEqual(server.process.wait(WAIT_SECONDS), -signal.SIGABRT)
            last = server.all_lines()[-1]
            self.assertEqual(last["level"], "fatal")
            self.assertRegex(last["msg"], "^writing the (log|WAL|backend) failed: ")

    def test_two_threads_that_abort_at_once_lose_no_line(self):
        def no_core():
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

        def blocks_abort(thread):
            with open(f"/proc/{thread}/status", encoding="ascii") as status:
                mask = next(line for line in status if line.startswith("SigBlk:")).split()[1]
            return int(mask, 16) >> (signal.SIGABRT - 1) & 1

        read_end, write_end = small_pipe()
        many = dict(list(self.MANY.items())[:5])
        with Server(stderr=write_end, environment=many, preexec_fn=no_core) as server:
            os.close(write_end)
            pid = server.await_ready().process.pid
            for name in ("wal", "store"):
                thread = next(int(task.name) for task in pathlib.Path(f"/proc/{pid}/task").iterdir()
                              if (task / "comm").read_text() == f"{name}\n")
                self.assertEqual(ctypes.CDLL(None).tgkill(pid, thread, signal.SIGABRT), 0)
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    wait_for("the thread handles the signal", lambda: blocks_abort(thread))
            with open(read_end, encoding="utf-8") as reader:
                self.assertIn("ready to serve client requests", reader.read())
            self.assertEqual(server.process.wait(WAIT_SECONDS), -signal.SIGABRT)

    def test_a_log_file_has_each_line_at_once(self):
        with tempfile.NamedTemporaryFile() as log:
            with Server(f"--log-outputs={log.name}") as server:
                server.await_ready()
                wait_for("a line", lambda: b"serving client traffic insecurely" in log.read())
                self.assertEqual(os.path.getsize(server.log_file), 0)

    def test_a_log_on_a_full_disk_blocks_no_request(self):
        with Server("--log-outputs=/dev/full") as server:
            self.assertEqual(server.await_ready().status_of_put(10), 200)

    def test_a_fifo_needs_no_reader(self):
        with tempfile.TemporaryDirectory() as directory:
            fifo = os.path.join(directory, "log")
            os.mkfifo(fifo)
            with Server(f"--log-outputs={fifo}") as server:
                self.assertEqual(server.await_ready().status_of_put(10), 200)
                with open(fifo, encoding="utf-8") as reader:
                    self.assertEqual(json.loads(next(reader))["msg"], "Running: ")


class AwaitedLines(unittest.TestCase):
    """Lines of the log that scripts and etcd's end-to-end tests wait for."""

    def test_a_start_logs_the_lines_of_etcd_in_order(self):
        with Server("--bootstrap-defrag-threshold-megabytes=5") as server:
            last = "serving client traffic insecurely; this is strongly discouraged!"
            server.line(last)
            capabilities = server.line("enabled capabilities for version")
            self.assertEqual(capabilities["cluster-version"], "3.7")
            said = messages(server.all_lines())
            order = [said.index(message) for message in (
                "Running: ", "starting an etcd server", "Skipping defragmentation",
                "ready to serve client requests", last)]
            self.assertEqual(order, sorted(order))

    def test_slow_requests_are_logged_without_their_values(self):
        with Server("--warning-unary-request-duration=1ns") as server:
            server.await_ready().status_of_put(30)
            line = server.line("request stats")
            self.assertEqual(line["level"], "warn")
            self.assertEqual(line["response type"], "/etcdserverpb.KV/Put")
            self.assertEqual(line["request content"], 'key: "key" value: <30 bytes>')
            self.assertRegex(line["remote"], r"^127\.0\.0\.1:\d+$")

    def test_a_rejected_peer_is_logged(self):
        peer = f"https://127.0.0.1:{free_port()}"
        with Server("--peer-auto-tls", f"--listen-peer-urls={peer}",
                    f"--initial-advertise-peer-urls={peer}",
                    f"--initial-cluster=one={peer}") as server:
            server.await_ready()
            with socket.create_connection(("127.0.0.1", int(peer.split(":")[-1]))) as stranger:
                stranger.sendall(b"\x16\x03\x01\x00\x05nonsense")
                stranger.settimeout(WAIT_SECONDS)
                while stranger.recv(100):
                    pass
            server.line("rejected connection on peer endpoint")


class StandardFiles(unittest.TestCase):
    def test_closed_standard_files_are_replaced_by_dev_null(self):
        def close_all():
            for file in (0, 1, 2):
                os.close(file)

        with Server(stdin=None, stdout=None, stderr=None, preexec_fn=close_all) as server:
            server.await_ready()
            for file in (0, 1, 2):
                self.assertEqual(os.readlink(f"/proc/{server.process.pid}/fd/{file}"), "/dev/null")


class ServiceManager(unittest.TestCase):
    def test_a_busy_service_manager_gets_the_ready_message_later(self):
        with tempfile.TemporaryDirectory() as directory, \
                socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager, \
                socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as others:
            path = os.path.join(directory, "notify")
            manager.bind(path)
            manager.settimeout(WAIT_SECONDS)
            others.setblocking(False)
            with contextlib.suppress(BlockingIOError):
                while True:
                    others.sendto(b"STATUS=of another service", path)
            with Server(environment={"NOTIFY_SOCKET": path}) as server:
                self.assertEqual(server.await_ready().status_of_put(10), 200)
                while manager.recv(100) != b"READY=1":
                    pass


class Signals(unittest.TestCase):
    def test_informational_signals_do_not_end_the_server(self):
        with Server() as server:
            server.await_ready()
            for notice in ("PIPE", "USR1", "USR2", "XCPU", "XFSZ", "IO", "PWR", "WINCH", "URG"):
                server.process.send_signal(getattr(signal, f"SIG{notice}"))
                self.assertTrue(server.is_ready())

    def test_usr1_logs_the_state_of_the_member(self):
        with Server() as server:
            server.await_ready().process.send_signal(signal.SIGUSR1)
            parts = {part.split()[0] for part in server.line("state of this member")["parts"]}
            self.assertLessEqual(
                {"replica", "key_index", "leases", "watch", "wal", "client_memory"}, parts)

    def test_sigterm_sigint_and_sighup_stop_the_server_cleanly(self):
        def heed_hangups():  # the tests themselves may run under nohup
            signal.signal(signal.SIGHUP, signal.SIG_DFL)

        for request in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            with self.subTest(request), Server(preexec_fn=heed_hangups) as server:
                self.assertEqual(server.await_ready().stop(request), -request)
                self.assertIn("received signal; shutting down", messages(server.all_lines()))

    def test_the_server_ignores_sighup_under_nohup(self):
        def ignore_hangups():
            signal.signal(signal.SIGHUP, signal.SIG_IGN)

        with Server(preexec_fn=ignore_hangups) as server:
            server.await_ready().process.send_signal(signal.SIGHUP)
            self.assertEqual(server.status_of_put(10), 200)


class Names(unittest.TestCase):
    def test_a_name_in_another_encoding_is_readable_for_clients(self):
        name = "Gr\u00f6\u00dfe".encode("latin-1")
        peer = f"http://127.0.0.1:{free_port()}"
        with Server(b"--name=" + name, f"--listen-peer-urls={peer}",
                    f"--initial-advertise-peer-urls={peer}",
                    b"--initial-cluster=" + name + f"={peer}".encode()) as server:
            server.await_ready()
            with contextlib.closing(server.new_connection()) as connection:
                connection.request("POST", "/v3/cluster/member/list", "{}")
                [member] = json.loads(connection.getresponse().read())["members"]
            self.assertEqual(member["name"], "Gr\ufffd\ufffde")

    def test_the_server_behaves_as_etcd_under_that_name(self):
        def run(*flags):
            return subprocess.run([link, *flags], capture_output=True, text=True, check=False)

        with tempfile.TemporaryDirectory() as directory:
            link = os.path.join(directory, "etcd")
            os.symlink(SERVER, link)
            version = run("--version").stdout.splitlines()
            self.assertEqual([line.split(":")[0] for line in version],
                             ["etcd Version", "Git SHA", "Go Version", "Go OS/Arch"])
            help_text = run("--help")
            self.assertNotIn("quorate", help_text.stdout + help_text.stderr)
            refusal = run("--log-level=error", "--heartbeat-interval=0").stderr
            self.assertEqual(refusal, "etcd: --heartbeat-interval must be at least 1 (set to 0)\n")


@unittest.skipUnless(is_strace_allowed(), "strace cannot trace here")
class SharedParentTest(unittest.TestCase):
    def test_two_servers_create_the_parent_of_their_directories_at_once(self):
        slow_mkdir = ["strace", "-D", "-o/dev/null", "-einject=mkdirat:delay_enter=1s:when=1"]
        for flags in ([], ["--auto-tls"]):
            directory = self.enterContext(tempfile.TemporaryDirectory())
            servers = [self.enterContext(server_process.Server(SERVER, directory, name, *flags))
                       for name in "ab"]
            for server in servers:
                server.directory = os.path.join(directory, "parent", server.name)
                server.forms([server])
                urls = f"--listen-client-urls={server.url},https://127.0.0.1:{free_port()}"
                server.spawn(*[urls] if flags else [], through=slow_mkdir)
            for server in servers:
                server.await_ready()


if __name__ == "__main__":
    unittest.main()
