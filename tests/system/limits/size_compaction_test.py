"""With --auto-compaction-mode=size, history never raises NOSPACE, and live data still does."""

import concurrent.futures
import itertools
import json
import random
import threading

from support.cases.access_case import AccessCase
from support.cases.member_case import main
from support.clients.access_client import CHEAP_HASHES, must
from support.clients.grpc_calls import Caller, Client, failure_of
from support.cluster import form, lead, leader_of, start_all
from support.cluster_member import ClusterMember, await_same_hash
from support.ctl import endpoints, run_ctl
from support.etcd import ETCD, needs_etcd
from support.member import MEGABYTE
from support.waiting import wait_for

QUOTA = 16 * MEGABYTE
BY_SIZE = ("--auto-compaction-mode=size", f"--quota-backend-bytes={QUOTA}")
VALUE = bytes(MEGABYTE // 8)
SMALL_VALUE = bytes(200)
PER_QUOTA = QUOTA // len(VALUE)
SHORT_HISTORIES = "quorate_short_history_compactions_total"
NO_SPACE = "mvcc: database space exceeded"
COMPACTED = "etcdserver: mvcc: required revision has been compacted"


def overview(member):
    return member.ask("inspect/overview", {})


def flush(member):
    """Waits until the backend has all writes. The size of its file lacks them before."""
    member.ask("inspect/usage", {})


def compactions(*members):
    return sum(len(member.lines("completed auto size compaction")) for member in members)


def findings(member):
    report = json.loads(run_ctl(endpoints(member), "status", "-w", "json").stdout)
    return {each["kind"]: each["advice"] for each in report["findings"]}


def update(caller, count, key=b"key"):
    return [caller.put(key, VALUE) for _ in range(count)][-1]


def insert_small(member, caller, share):
    """Fills this share of the quota with small values, and returns their keys."""
    keys = []
    while (missing := int(share * QUOTA) - int(member.status()["dbSizeInUse"])) > 0:
        for _ in range(1 + missing // (300 * 128)):
            keys += [b"small/%07d" % (len(keys) + each) for each in range(128)]
            caller.put_all(keys[-128:], SMALL_VALUE)
    return keys


def update_at_random(caller, keys, share):
    choice = random.Random(1)
    for _ in range(int(share * QUOTA) // (128 * len(SMALL_VALUE))):
        caller.put_all(choice.sample(keys, 128), SMALL_VALUE)


def rewrites(member):
    return len(member.lines("rewrote the backend to return free space"))


def insert(caller, count):
    for number in range(count):
        caller.put(b"live/%d" % number, VALUE)


class SizeCompactionTest(AccessCase):
    def test_ten_quotas_of_updates_pass_through_the_kill_of_the_leader(self):
        backups = self.path("backups")
        # A put waits for its member's disk, which other tests share. This gives it 25 s.
        patient = "--election-timeout=10000"
        members = self.cluster("abc", *BY_SIZE, f"--backup-dir={backups}", "--backup-continuous",
                               patient)
        leader = leader_of(members)
        followers = [member for member in members if member is not leader]
        started = int(leader.status()["raftIndex"])  # an archive may begin with a gap
        tickets, is_half_done = itertools.count(), threading.Event()

        def write(number):
            caller, revision = self.anonymous(followers[number % 2]), 0
            while (ticket := next(tickets)) < 10 * PER_QUOTA:
                revision = caller.put(b"key%d" % number, VALUE)
                if ticket >= 5 * PER_QUOTA:
                    is_half_done.set()
            return revision

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            writers = [pool.submit(write, number) for number in range(8)]
            for each in writers:
                each.add_done_callback(lambda _: is_half_done.set())
            is_half_done.wait()  # each put has a timeout
            leader.kill()
            newest = max(each.result() for each in writers)
        self.assertEqual(newest, 10 * PER_QUOTA + 1)
        leader.start()
        await_same_hash(members)
        self.assertNotIn("alarms", overview(leader))
        # Three eighths of the quota remain, less the live data.
        self.anonymous(leader).call("KV/Range", key=b"key0", revision=newest - PER_QUOTA // 4)
        self.assertLess(len({line["revision"] for member in members
                             for line in member.lines("completed auto size compaction")}), 80)
        survivor = followers[0]
        wait_for("the archive has the last write",
                 lambda: int(overview(survivor)["backup"].get("archived_revision", 0)) >= newest)
        self.assertEqual([line for line in survivor.lines()
                          if line.get("last-index-in-gap", 0) > started], [])

    def test_only_a_compaction_that_leaves_less_than_an_hour_counts_as_short(self):
        for name, sql, count in (("recent", "UPDATE revision_times SET time = time - 3000", 1),
                                 ("old", "UPDATE revision_times SET time = time - 3700", 0),
                                 ("unknown", "DELETE FROM revision_times", 0)):
            with self.subTest(name):
                member = self.single(*BY_SIZE, name=name)
                update(self.anonymous(member), PER_QUOTA * 2 // 3)
                member.stop()
                member.edit(sql)
                member.start()
                update(self.anonymous(member), PER_QUOTA // 6)
                member.await_line("completed auto size compaction")
                self.assertEqual(member.metric(SHORT_HISTORIES), count)

    def test_a_clients_compaction_and_a_retention_never_count_as_short(self):
        member = self.single(*BY_SIZE, "--auto-compaction-retention=1s")
        member.ask("kv/compaction", {"revision": member.put("key", "first")})
        member.put("key", "second")
        member.await_line("completed auto periodic compaction")
        self.assertEqual(member.metric(SHORT_HISTORIES), 0)

    def test_history_that_fits_stays(self):
        member = self.single(*BY_SIZE)
        caller = self.anonymous(member)
        update(caller, PER_QUOTA * 2 // 3)
        flush(member)
        self.assertEqual(caller.call("KV/Range", key=b"key", revision=2)["count"], 1)

    def test_live_data_raises_the_alarm_and_costs_no_history(self):
        member = self.single(*BY_SIZE)
        caller = self.anonymous(member)
        caller.put(b"heartbeat", b"first")
        caller.put(b"heartbeat", b"second")
        insert(caller, PER_QUOTA * 85 // 100)
        wait_for("status blames live data",
                 lambda: "Live data" in findings(member).get("space", ""))
        for number in range(PER_QUOTA):
            if refusal := caller.refusal("KV/Put", key=b"more/%d" % number, value=VALUE):
                break
        self.assertEqual(refusal, NO_SPACE)
        self.assertRegex(findings(member)["alarm"], "Live data .* ends by itself")
        self.assertEqual(caller.call("KV/Range", key=b"heartbeat", revision=2)["kvs"][0]["value"],
                         b"first")

        caller.call("KV/DeleteRange", key=b"live/", range_end=b"live0")
        wait_for("status blames no live data", lambda: "Live data" not in findings(member)["alarm"])
        run_ctl(endpoints(member), "alarm", "disarm", status=0)
        update(caller, PER_QUOTA)

    def test_a_large_delete_can_be_undone(self):
        member = self.single(*BY_SIZE)
        caller = self.anonymous(member)
        update(caller, PER_QUOTA * 30 // 100)
        insert(caller, PER_QUOTA * 40 // 100)
        deleted = caller.call("KV/DeleteRange", key=b"live/", range_end=b"live0")
        update(caller, PER_QUOTA // 10)
        member.await_line("finished scheduled compaction")
        before = caller.call("KV/Range", key=b"live/", range_end=b"live0", count_only=True,
                             revision=deleted["header"]["revision"] - 1)
        self.assertEqual(before["count"], PER_QUOTA * 40 // 100)

    def test_a_delete_in_many_steps_stays_until_puts_take_a_third_of_the_space(self):
        member = self.single(*BY_SIZE)
        caller = self.anonymous(member)
        count = PER_QUOTA * 78 // 100
        insert(caller, count)
        self.assertTrue(overview(member).get("full_of_live_data"))
        for number in range(count // 2):
            caller.call("KV/DeleteRange", key=b"live/%d" % number)
        self.assertFalse(overview(member).get("full_of_live_data"))
        update(caller, PER_QUOTA * 6 // 100)
        flush(member)
        self.assertEqual(caller.call("KV/Range", key=b"live/0", revision=count + 1)["count"], 1)
        update(caller, PER_QUOTA * 6 // 100)
        member.await_line("completed auto size compaction")

    def test_tombstones_do_not_keep_an_emptied_store_full(self):
        member = self.single(*BY_SIZE)
        caller = self.anonymous(member)
        keys = (b"%08d" % number + bytes(3000) for number in itertools.count())
        self.assertIn(NO_SPACE, failure_of(
            lambda: [caller.put_all(itertools.islice(keys, 10)) for _ in range(QUOTA)])[1])
        caller.call("KV/DeleteRange", key=b"\0", range_end=b"\0")
        run_ctl(endpoints(member), "alarm", "disarm", status=0)
        update(caller, PER_QUOTA)

    def test_pages_that_compactions_leave_sparse_are_repacked(self):
        """Each new key lies between two updates, so SQLite's leaves stay a third full."""
        member = self.single(*BY_SIZE)
        caller, value = self.anonymous(member), bytes(200)
        for number in range(QUOTA // 2 // (42 * 250)):
            keys = [key for each in range(42)
                    for key in (b"new/%d/%d" % (number, each), b"a%d" % each, b"b%d" % each)]
            caller.put_all(keys, value)
        self.assertNotIn("alarms", overview(member))

    def test_updates_go_on_beside_much_live_data(self):
        caller = self.anonymous(self.single(*BY_SIZE))
        insert(caller, PER_QUOTA * 9 // 10)
        newest = update(caller, PER_QUOTA)
        self.assertEqual(caller.call("KV/Range", key=b"key", revision=newest - 1)["count"], 1)

    def test_random_updates_go_on_beside_the_live_data_that_the_manual_allows(self):
        member = self.single(*BY_SIZE)
        caller = self.anonymous(member)
        update_at_random(caller, insert_small(member, caller, 0.95), 0.5)
        self.assertNotIn("alarms", overview(member))
        wait_for("the quiet store has returned its space",
                 lambda: int(overview(member)["file_bytes"]) < QUOTA * 1.35)

    def test_a_full_store_is_not_rewritten_again_and_again(self):
        member = self.single(*BY_SIZE)
        caller = self.anonymous(member)
        keys = insert_small(member, caller, 0.995)
        update_at_random(caller, keys, 0.1)
        self.assertLessEqual(rewrites(member), 1)
        self.assertIn(NO_SPACE, failure_of(lambda: insert(caller, 2))[1])

    def test_a_store_beyond_its_quota_is_compacted_and_repacked(self):
        member = self.single(BY_SIZE[0])
        caller = self.anonymous(member)
        update_at_random(caller, insert_small(member, caller, 0.7), 0.6)
        caller.call("KV/Compact", revision=update(caller, 1), physical=True)
        update(caller, 2 * PER_QUOTA)
        member.stop()
        member.start(BY_SIZE[1])
        update(self.anonymous(member), 1)
        self.assertNotIn("alarms", overview(member))

    def test_the_mode_frees_a_store_that_history_has_filled(self):
        member = self.single(BY_SIZE[1])
        caller = self.anonymous(member)
        self.assertIn(NO_SPACE, failure_of(lambda: update(caller, 2 * PER_QUOTA))[1])
        flush(member)
        self.assertIn(BY_SIZE[0], findings(member)["alarm"])
        member.stop()
        member.spawn(BY_SIZE[0])
        member.await_line("ready to serve", 2)
        run_ctl(endpoints(member), "alarm", "disarm", status=0)
        update(caller, 2 * PER_QUOTA)

    def test_a_paused_reader_pays_and_not_the_writer(self):
        member = self.single(*BY_SIZE)
        writer = self.anonymous(member)
        insert(writer, PER_QUOTA * 45 // 100)
        # Without this option, gRPC's window would grow until the whole response fits.
        client = Client(member, options=[("grpc.http2.bdp_probe", 0)])
        self.addCleanup(client.close)
        parts = Caller(client).stream("KV/RangeStream", {"key": b"live/", "range_end": b"live0"})
        next(parts)
        update(writer, 2 * PER_QUOTA)
        self.assertEqual(failure_of(lambda: list(parts)), ("OUT_OF_RANGE", COMPACTED))

    def test_v2_waits_too_and_raises_no_alarm(self):
        member = self.single(*BY_SIZE)
        update(self.anonymous(member), PER_QUOTA * 7 // 10)
        for number in range(12):  # faster than the backend writes them
            must(member, "PUT", f"/v2/keys/{number}", "value=" + "v" * MEGABYTE)
        connection = member.new_connection()
        self.addCleanup(connection.close)
        connection.request("PUT", "/v2/keys/large", "value=" + "v" * (6 * MEGABYTE),
                           {"Content-Type": "application/x-www-form-urlencoded"})
        self.assertEqual(json.load(connection.getresponse())["errorCode"], 300)
        self.assertNotIn("alarms", overview(member))

    def test_a_v2_delete_frees_its_space_at_once(self):
        member = self.single(*BY_SIZE)
        for number in range(14):
            must(member, "PUT", f"/v2/keys/old/{number}", "value=" + "v" * MEGABYTE)
        flush(member)
        must(member, "DELETE", "/v2/keys/old?recursive=true")
        must(member, "PUT", "/v2/keys/new", "value=" + "v" * (6 * MEGABYTE))

    def test_history_fails_no_v2_write_while_authentication_is_on(self):
        member = self.single(CHEAP_HASHES, "--enable-v2", *BY_SIZE)
        update(self.secure(member).login("ann"), PER_QUOTA * 7 // 10, key=b"a")
        for number in range(12):
            must(member, "PUT", f"/v2/keys/{number}", "value=" + "v" * MEGABYTE)

    def imported(self, member, count):
        with open(self.path("keys.json"), "w", encoding="ascii") as file:
            json.dump([{"key": f"new/{count}/{number}", "value": "v" * len(VALUE)}
                       for number in range(count)], file)
        return run_ctl(endpoints(member), "import", file.name)

    def test_an_import_counts_on_the_compaction(self):
        member = self.single(*BY_SIZE)
        update(self.anonymous(member), PER_QUOTA * 7 // 10)
        self.assertEqual(self.imported(member, PER_QUOTA * 6 // 10).returncode, 0)
        self.assertIn("quota", self.imported(member, PER_QUOTA // 2).stderr)
        self.assertNotIn("alarms", overview(member))

    def test_an_import_does_not_count_the_gaps(self):
        member = self.single(BY_SIZE[1])
        caller = self.anonymous(member)
        update_at_random(caller, insert_small(member, caller, 0.45), 0.2)
        caller.call("KV/Compact", revision=update(caller, 1), physical=True)
        self.assertGreater(member.metric("quorate_backend_used_bytes"), QUOTA * 0.6)
        self.assertEqual(self.imported(member, PER_QUOTA * 45 // 100).returncode, 0)
        self.assertNotIn("alarms", overview(member))

    def test_authentication_does_not_stop_it(self):
        member = self.single(CHEAP_HASHES, *BY_SIZE)
        update(self.secure(member).login("ann"), 2 * PER_QUOTA, key=b"a")
        self.assertGreater(compactions(member), 0)

    def test_a_retention_applies_as_well(self):
        member = self.single(*BY_SIZE, "--auto-compaction-retention=1s")
        newest = update(self.anonymous(member), 3)
        wait_for("the old revisions are compacted",
                 lambda: int(overview(member).get("compact_revision", 0)) == newest)

    @needs_etcd
    def test_it_works_beside_etcd_whoever_leads(self):
        etcd = ClusterMember(ETCD, self.directory, "etcd", "--logger=zap")
        self.addCleanup(etcd.stop_if_running)
        ours = [self.member(name, *BY_SIZE) for name in "ab"]
        members = form([*ours, etcd])
        start_all(members)
        for leader in (ours[0], etcd):
            lead(leader, members)
            before = update(self.anonymous(ours[1]), 1)
            update(self.anonymous(ours[1]), 2 * PER_QUOTA)
            self.assertEqual(self.anonymous(etcd).refusal("KV/Range", key=b"key", revision=before),
                             COMPACTED.removeprefix("etcdserver: "))


if __name__ == "__main__":
    main()
