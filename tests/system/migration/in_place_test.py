"""Quorate starts on etcd's data directory as the same member, and gives it back.

Runs the etcd in QUORATE_PEERS, which may have any version from 3.4 to 3.7.
"""

import contextlib
import glob
import hashlib
import http.client
import json
import os
import shutil
import socket
import subprocess
import tempfile
import threading
from unittest import mock

from support.cases.member_case import lines_of, main, stop
from support.cases.snapshot_case import SnapshotCase
from support.clients.cluster_clients import PREFIX, Crowd
from support.clients.v2_client import ask
from support.cluster import leader_of, start_all
from support.cluster_member import change_members
from support.ctl import ctl_output, endpoints
from support.encoding import b64, key_value, revisions_of
from support.etcd import require
from support.seed import announced_seed
from support.waiting import WAIT_SECONDS, wait_for

ETCD = require("etcd")
VERSION = subprocess.check_output([ETCD, "--version"], text=True).split()[2]
HAS_V2 = VERSION < "3.6"
FLAGS = ["--logger=zap", *(["--enable-v2"] if HAS_V2 else [])]
# Snapshots fall between the writes, so the v2 store on disk lags behind the database.
OFTEN = "--snapshot-count=25"
EVERYTHING = {"key": b64("\0"), "range_end": b64("\0")}
SERVES = "serving client traffic insecurely"
NOBODY = 65534


def digests(directory):
    found = {}
    for path in glob.glob("**", root_dir=directory, recursive=True):
        if os.path.isfile(os.path.join(directory, path)):
            with open(os.path.join(directory, path), "rb") as file:
                found[path] = hashlib.file_digest(file, "sha1").hexdigest()
    return found


def request(member, method, path, body=None):
    with contextlib.closing(http.client.HTTPConnection(member.host, member.port)) as connection:
        connection.request(method, path, json.dumps(body), {"Content-Type": "application/json"})
        response = connection.getresponse()
        return response.status, response.read()


def without_ttl(node):
    return {**node, "ttl": None, "nodes": [without_ttl(child) for child in node.get("nodes", [])]}


def hash_of(member, revision=0):
    """Asks over gRPC, because etcd 3.4 has no such route in its gateway."""
    printed = ctl_output(endpoints(member), "endpoint", "hashkv", f"--rev={revision}",
                         "--write-out=json")
    hashed = json.loads(printed)[0]["HashKV"]
    return hashed["hash"], hashed["compact_revision"]


def state_of(member):
    """What clients can see of a member, other than its users."""
    keys = member.ask("kv/range", EVERYTHING)
    header = keys["header"]
    state = {
        "ids": (header["cluster_id"], header["member_id"]),
        "keys": (header["revision"], keys.get("kvs")),
        "hash": hash_of(member),
        "leases": sorted(each["ID"] for each in member.ask("lease/leases", {}).get("leases", [])),
        "members": sorted(member.ask("cluster/member/list", {})["members"], key=lambda m: m["ID"]),
    }
    if HAS_V2:
        tree = ask(member, "GET", "/", recursive="true", sorted="true", quorum="true")
        state["v2"] = without_ttl(tree["node"])
    return state


def fill(member, tag):
    lease = member.ask("lease/grant", {"TTL": 600})["ID"]
    member.put(f"{tag}/leased", lease=lease)
    for number in range(20):
        revision = member.put(f"{tag}/{number % 7}", f"{tag} {number}")
        if HAS_V2:
            ask(member, "POST", f"/{tag}/queue", value=f"<ü> {number}", ttl=3600)
    member.ask("kv/compaction", {"revision": revision - 5, "physical": True})
    member.ask("kv/deleterange", {"key": b64(f"{tag}/0")})
    member.put(f"{tag}/last", "acknowledged")
    return lease


class Renewer(threading.Thread):
    """Renews a lease through whichever members run."""

    def __init__(self, members, lease):
        super().__init__(daemon=True)
        self.must_stop = threading.Event()
        self._members = members
        self._lease = lease
        self.start()

    def run(self):
        while not self.must_stop.wait(0.5):
            for member in self._members:
                connection = http.client.HTTPConnection(member.host, member.port, timeout=1)
                with contextlib.closing(connection), contextlib.suppress(
                        OSError, http.client.HTTPException):
                    connection.request("POST", "/v3/lease/keepalive",
                                       json.dumps({"ID": self._lease}))
                    connection.getresponse().readline()


class InPlace(SnapshotCase):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.members = []

    def member(self, name, *flags):
        member = super().member(name, *flags)
        self.members.append(member)
        return member

    def tearDown(self):
        """Prints why members have ended, which a timeout does not tell."""
        for member in self.members:
            if member.process is not None:
                errors = [line for line in member.log().splitlines()
                          if '"level":"fatal"' in line or '"level":"panic"' in line]
                print(*errors, sep="\n", end="\n" if errors else "")

    def etcds(self, names, *flags):
        members = [self.member(name, *FLAGS, *flags) for name in names]
        for member in members:
            member.use(ETCD)
            member.forms(members)
        start_all(members)
        for member in members:
            wait_for("the cluster has etcd's version", lambda member=member: (
                f'"etcdcluster":"{VERSION[:4]}'.encode() in request(member, "GET", "/version")[1]))
        return members

    def to_quorate(self, member):
        member.kill()
        member.use(self.program)
        member.start()

    def to_etcd(self, member, *flags, end=stop):
        end(member)
        said = self.ctl("migrate", "to-etcd", f"--data-dir={member.directory}", *flags)
        self.assertIn(f"Start etcd {VERSION[:3]} ".encode(), said)
        member.use(ETCD)
        member.start()

    def check_etcd_ends(self, member):
        """etcd ends by itself, without serving and without changing a file."""
        before = digests(member.directory)
        done = subprocess.run([ETCD, *member.command()[1:]], capture_output=True, check=False,
                              timeout=WAIT_SECONDS)
        self.assertNotEqual(done.returncode, 0)
        self.assertNotIn(b"became follower", done.stderr)
        self.assertEqual(digests(member.directory), before)

    def there_and_back(self, member, *flags):
        fill(member, "etcd")
        before = state_of(member)
        self.to_quorate(member)
        self.assertEqual(state_of(member), before)
        fill(member, "quorate")
        before = state_of(member)
        self.to_etcd(member, *flags, end=type(member).kill)
        self.assertEqual(state_of(member), before)

    def test_a_killed_server_goes_there_and_back_twice(self):
        member, = self.etcds("a", OFTEN)
        self.there_and_back(member)
        self.there_and_back(member)

    def test_systemd_is_asked_for_time_while_the_conversion_runs(self):
        member, = self.etcds("a")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind("")  # an unused abstract name
            systemd.settimeout(WAIT_SECONDS)
            name = "@" + systemd.getsockname()[1:].decode()
            with mock.patch.dict(os.environ, NOTIFY_SOCKET=name):
                self.to_quorate(member)
            before_ready = set(iter(lambda: systemd.recv(100), b"READY=1"))
        self.assertEqual(before_ready, {b"EXTEND_TIMEOUT_USEC=90000000"})

    def test_no_write_is_missing_though_the_database_has_none(self):
        member, = self.etcds("a", "--backend-batch-interval=1h")
        for number in range(30):
            member.put(f"key {number}", "acknowledged")
        member.kill()
        files = digests(os.path.join(member.directory, "member"))
        self.to_quorate(member)
        self.assertEqual(member.ask("kv/range", EVERYTHING)["count"], "30")
        took, = lines_of(member, "took over etcd's data directory")
        self.assertGreaterEqual(took["last-index"] - took["applied-index"], 30)
        self.assertEqual(digests(*took["etcd-files-kept-in"]), files)
        stop(member)
        self.check_etcd_ends(member)

    def test_users_of_both_versions_and_an_alarm(self):
        member, = self.etcds("a", OFTEN, "--bcrypt-cost=4")
        fill(member, "etcd")
        if HAS_V2:
            root = {"user": "root", "password": "two"}
            self.assertEqual(request(member, "PUT", "/v2/auth/users/root", root)[0], 201)
            self.assertEqual(request(member, "PUT", "/v2/auth/enable")[0], 200)
        alarm = {"action": "ACTIVATE", "memberID": 1, "alarm": "NOSPACE"}  # no member ends it
        endpoint = f"--endpoints={member.url}"
        member.ask("maintenance/alarm", alarm)
        for words in ("user add root:three", "role add root", "user grant-role root root",
                      "auth enable"):
            self.ctl(endpoint, *words.split())
        member.kill()
        for starts, program in ((2, self.program), (3, ETCD)):
            if program == ETCD:
                stop(member)
                self.ctl("migrate", "to-etcd", f"--data-dir={member.directory}")
            member.use(program)
            member.spawn()  # the alarm makes /health fail
            read = (endpoint, "--user=root:three", "get", "etcd/last", "--print-value-only")
            member.await_line(SERVES, starts)
            self.assertEqual(self.ctl(*read), b"acknowledged\n")
            self.assertIn("user name is empty", self.refused(endpoint, "get", "etcd/last"))
            self.assertIn(b"NOSPACE", self.ctl(endpoint, "--user=root:three", "alarm", "list"))
            if HAS_V2:
                self.assertEqual(request(member, "GET", "/v2/auth/users")[0], 401)
                self.assertIn(b"root", self.ctl("--v2", endpoint, "-u", "root:two", "user", "list"))

    def test_a_log_on_another_file_system(self):
        other = tempfile.TemporaryDirectory(prefix="quorate-log-", dir="/dev/shm")
        self.addCleanup(other.cleanup)
        flag = f"--wal-dir={other.name}/wal"
        member, = self.etcds("a", OFTEN, flag)
        self.there_and_back(member, flag)
        self.assertTrue(glob.glob(f"{other.name}/wal/kept-etcd-1/*.wal"))

    def mount(self, path, size):
        os.makedirs(path, exist_ok=True)
        command = ["mount", "-t", "tmpfs", "-o", f"size={size},mode=700", "tmpfs", path]
        if subprocess.run(command, capture_output=True, check=False).returncode != 0:
            self.skipTest("cannot mount a file system")
        self.addCleanup(subprocess.run, ["umount", "--lazy", path], check=True)

    def test_mount_points_and_a_disk_that_is_too_small(self):
        member, = self.etcds("a", OFTEN)
        member.put_megabytes(8)
        stop(member)
        os.rename(member.directory, self.path("old"))
        inner = os.path.join(member.directory, "member")
        for path, size in ((member.directory, "400m"), (inner, "20m"), (f"{inner}/wal", "400m")):
            self.mount(path, size)
        shutil.copytree(self.path("old"), member.directory, dirs_exist_ok=True)
        member.use(self.program)
        self.assertIn("MB free, and the converted data needs about", self.refusal(member))
        self.assertEqual(digests(inner), digests(self.path("old", "member")))
        subprocess.run(["mount", "-o", "remount,size=400m", inner], check=True)
        member.use(ETCD)
        member.start()
        self.there_and_back(member)

    def test_a_directory_in_use_is_refused(self):
        member, = self.etcds("a")
        second = self.member("second", f"--data-dir={member.directory}")
        self.assertIn("is in use by a running etcd: stop it first", self.refusal(second))
        self.assertIn("running etcd", self.refused("snapshot", "restore", member.directory))
        self.to_quorate(member)
        self.assertIn("in use by a running server",
                      self.refused("migrate", "to-etcd", f"--data-dir={member.directory}"))

    def test_etcd_does_not_start_in_the_middle_of_a_move(self):
        member, = self.etcds("a")
        stop(member)
        self.write("a/proxy", b"kept-etcd-1\n")
        self.check_etcd_ends(member)

    def test_etcd_does_not_start_on_a_new_or_restored_directory(self):
        member = self.single()
        self.save(member)
        stop(member)
        self.check_etcd_ends(member)
        restored = self.member("b")
        restored.forms([restored])
        self.restore("s.db", restored)
        self.check_etcd_ends(restored)

    def test_etcd_does_not_start_without_our_wal_in_its_way(self):
        member = self.member("a")
        member.forms([member])
        member.start(f"--wal-dir={self.path('log')}")
        member.kill()  # table.db has had no checkpoint yet
        self.check_etcd_ends(member)
        shutil.rmtree(self.path("a/member/snap"))
        self.write("a/member/snap", b"the guard file")
        self.check_etcd_ends(member)

    def test_etcd_was_started_on_a_directory_of_an_earlier_release(self):
        member = self.single()
        member.put("key", "ours")
        stop(member)
        shutil.rmtree(self.path("a/member/snap"))
        member.use(ETCD)
        member.spawn()
        self.assertNotEqual(member.process.wait(WAIT_SECONDS), 0)
        self.assertTrue(os.path.exists(self.path("a/member/snap/db")))
        self.to_quorate(member)
        self.assertEqual(member.get("key"), "ours")

    def test_the_lock_of_a_failed_first_start_does_not_count_as_data(self):
        member, = self.etcds("a")
        member.put("key", "etcd's")
        stop(member)
        self.write("a/member/wal/LOCK", b"")
        self.to_quorate(member)
        self.assertEqual(member.get("key"), "etcd's")

    def test_data_of_both_programs_is_refused(self):
        member = self.member("a")
        member.forms([member])
        member.start(f"--wal-dir={self.path('log')}")
        stop(member)
        shutil.rmtree(self.path("a/member/snap"))
        member.use(ETCD)
        member.start()  # finds no log, and begins a new cluster
        member.kill()
        member.use(self.program)
        self.assertIn("data of both etcd and Quorate",
                      self.refusal(member, f"--wal-dir={self.path('log')}"))

    def test_a_restore_reads_the_directory_of_a_killed_etcd(self):
        member, = self.etcds("a", OFTEN, "--backend-batch-interval=1h")
        fill(member, "etcd")
        before = state_of(member)
        member.kill()
        files = digests(member.directory)
        restored = self.member("b")
        restored.forms([restored])
        self.restore(member.directory, restored)
        restored.start()
        after = state_of(restored)
        for part in before.keys() - {"ids", "members"}:
            self.assertEqual(after[part], before[part])
        self.assertEqual(digests(member.directory), files)

    def check_backups_of_etcdctl(self, *flags):
        """Starts on what `etcdctl backup` makes of a stopped etcd, and restores from it."""
        if not HAS_V2:
            self.skipTest("this etcdctl has no backup")
        source, = self.etcds("a", *flags)
        fill(source, "etcd")
        keys = state_of(source)["keys"]
        stop(source)
        for name, options in (("v2", []), ("both", ["--with-v3"])):
            member, restored = self.member(name), self.member(f"restored-{name}")
            subprocess.run([ETCD + "ctl", "backup", f"--data-dir={source.directory}",
                            f"--backup-dir={member.directory}", *options],
                           env={"ETCDCTL_API": "2"}, capture_output=True, check=True)
            for each in (member, restored):
                each.forms([each])
            self.restore(member.directory, restored)
            restored.start()
            files = digests(os.path.join(member.directory, "member"))
            self.assertIn("Start once with --force-new-cluster", self.refusal(member))
            self.assertEqual(digests(os.path.join(member.directory, "member")), files)
            member.start("--force-new-cluster")
            member.kill()
            member.start()
            for each in (member, restored):
                state = state_of(each)
                self.assertEqual([one["peerURLs"] for one in state["members"]], [[each.peer_url]])
                self.assertEqual(state["keys"], keys if options else ("1", None))
                queue = ask(each, "GET", "/etcd/queue", sorted="true")["node"]["nodes"]
                self.assertEqual([node["value"] for node in queue],
                                 [f"<ü> {number}" for number in range(20)])
                each.put("new", "write")
                self.assertEqual(each.get("new"), "write")

    def test_a_backup_by_etcdctl_without_a_snapshot_starts_when_it_is_forced(self):
        self.check_backups_of_etcdctl()

    def test_a_backup_by_etcdctl_with_a_snapshot_starts_when_it_is_forced(self):
        self.check_backups_of_etcdctl(OFTEN)

    def test_a_rollback_and_a_snapshot_take_no_more_space_than_etcd_took(self):
        member, = self.etcds("a")
        for number in range(10):
            puts = [{"request_put": key_value(f"{number}/{n}", "v" * 4200)}
                    for n in range(100)]
            member.ask("kv/txn", {"success": puts})
        self.ctl(f"--endpoints={member.url}", "defrag")
        before = int(member.status()["dbSize"])
        self.to_quorate(member)
        self.assertLessEqual(len(self.save(member)), before)
        stop(member)
        said = self.ctl("migrate", "to-etcd", f"--data-dir={member.directory}").decode()
        size = os.path.getsize(self.path("a/member/snap/db"))
        self.assertIn(f"--quota-backend-bytes well above {size},", said)
        self.assertIn("etcd refuses Quorate's own flags", said)
        member.use(ETCD)
        member.start(f"--quota-backend-bytes={before}")
        revision = member.put("0/0", "taken")
        member.ask("kv/compaction", {"revision": revision, "physical": True})
        self.assertEqual(member.ask("kv/range", EVERYTHING)["count"], "1000")

    def test_root_leaves_the_files_to_the_servers_user(self):
        if os.geteuid() != 0:
            self.skipTest("needs root")
        member, = self.etcds("a")
        self.to_quorate(member)
        stop(member)
        subprocess.run(["chown", "-R", str(NOBODY), member.directory], check=True)
        self.ctl("migrate", "to-etcd", f"--data-dir={member.directory}")
        paths = glob.glob(f"{member.directory}/**", recursive=True)
        self.assertEqual([path for path in paths if os.stat(path).st_uid != NOBODY], [])

    def test_a_learner_and_a_removed_member(self):
        first, = self.etcds("a", OFTEN)
        fill(first, "etcd")
        change_members(first, "add", {"peerURLs": ["http://127.0.0.1:1"], "isLearner": True})
        gone, = (each["ID"] for each in state_of(first)["members"] if each.get("isLearner"))
        change_members(first, "remove", {"ID": gone})
        learner = self.member("b", *FLAGS)
        change_members(first, "add", {"peerURLs": [learner.peer_url], "isLearner": True})
        learner.forms([first, learner], "--initial-cluster-state=existing")
        learner.use(ETCD)
        learner.spawn()
        for program in (self.program, ETCD):
            wait_for("the learner has started", lambda: all(
                each.get("name") for each in first.ask("cluster/member/list", {})["members"]))
            learner.await_line(SERVES, 1 if program != ETCD else 2)
            members = state_of(first)["members"]
            for member in (learner, first):
                member.kill()
                member.use(program)
                if program == ETCD:
                    self.ctl("migrate", "to-etcd", f"--data-dir={member.directory}")
            first.start()
            learner.spawn()
            self.assertEqual(state_of(first)["members"], members)
            first.put("key", program)
            read = (f"--endpoints={learner.url}", "get", "key", "--consistency=s")
            wait_for("the learner follows", lambda read=read, program=program: (
                program.encode() in self.run_ctl(*read).stdout))
            if program != ETCD:
                self.assertEqual(first.sqlite("SELECT key FROM members_removed"), f"{int(gone):x}")

    def test_a_cluster_moves_one_member_at_a_time_and_back(self):
        members = self.etcds("abc", "--snapshot-count=200", "--bcrypt-cost=4")
        lease = members[0].ask("lease/grant", {"TTL": 20})["ID"]
        members[0].put("renewed", "yes", lease=lease)
        renewer = Renewer(members, lease)
        self.addCleanup(renewer.must_stop.set)
        crowd = Crowd(members, announced_seed())
        users = []
        for move in (self.to_quorate, self.to_etcd):
            for member in members:
                users.append(f"user {len(users)}")
                member.ask("auth/user/add", {"name": users[-1], "password": "secret"})
                if HAS_V2:
                    ask(member, "POST", "/queue", value=users[-1])
                crowd.await_writes()
                number = member.id()
                move(member)
                self.assertEqual(member.id(), number)
                leader_of(members)
                crowd.await_writes()
                revision = members[0].put("hashed", "now")
                self.assertEqual([each.get("hashed") for each in members], ["now"] * 3)
                self.assertEqual(len({hash_of(each, revision) for each in members}), 1)
                if HAS_V2:
                    trees = [ask(each, "GET", "/queue", sorted="true", quorum="true")["node"]
                             for each in members]
                    self.assertEqual(trees, [trees[0]] * 3)
                    self.assertEqual([node["value"] for node in trees[0]["nodes"]], users)
            for member in members:
                self.assertEqual(member.ask("auth/user/list", {})["users"], users)
                self.assertEqual(member.get("renewed"), "yes")
        crowd.finish(lambda: written_keys(members[0]))

    def test_members_agree_on_the_indexes_of_v2_after_the_move(self):
        members = self.etcds("abc")
        for member in members:
            self.to_quorate(member)
            leader_of(members)
        # Each member refuses v2 until it has seen that no etcd is left.
        wait_for("version 2 is served", lambda: request(
            members[0], "PUT", "/v2/keys/first?value=1")[0] < 300)
        nodes = [ask(each, "GET", "/first", quorum="true")["node"] for each in members]
        self.assertEqual(nodes, [nodes[0]] * 3)
        ask(members[1], "PUT", "/first", value="2", prevIndex=nodes[0]["modifiedIndex"])
        for member in members:
            self.assertEqual(ask(member, "GET", "/first", quorum="true")["node"]["value"], "2")


def written_keys(member):
    found = member.ask("kv/range", {"key": b64(PREFIX), "range_end": b64(PREFIX[:-1] + "0")})
    return revisions_of(found)


if __name__ == "__main__":
    main(side_by_side=True)
