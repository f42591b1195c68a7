"""Commands that write in batches give each Kubernetes object a revision of its own, because a watch
resumes after the last revision that it saw. Other keys still share transactions."""

import json
import os
import re
import subprocess

from browse_case import BrowseCase, Terminal
from support.cases.shared_server import main
from support.encoding import b64
from support.relay import Relay
from support.waiting import wait_for

PODS = [f"/registry/pods/shop/web-{number:02}" for number in range(70)]
# Under another --etcd-prefix, only the value shows an object.
VALUES = {"protobuf": b"k8s\0\n\t\n\x02v1\x12\x03Pod\x12\0",
          "json": b'{"apiVersion":"example.com/v1","kind":"Widget"}',
          "cbor": b"\xd9\xd9\xf7\xa2japiVersionbv1dkindcPod",
          "encrypted": b"k8s:enc:aescbc:v1:key1:\x8f\x01"}
ELSEWHERE = {f"/tenant/{form}/{name}": value for form, value in VALUES.items() for name in "ab"}
OTHERS = ["/z/a", "/z/b", "/z/c"]
SEPARATE = sorted([[key] for key in [*PODS, *ELSEWHERE]] + [OTHERS])


class CuttingRelay(Relay):
    """Loses the responses to the first writes, once several of those writes have been applied."""

    def __init__(self, case):
        self.case, self.before = case, case.revision()
        self.is_mended = False
        super().__init__(case.server.client_port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source) and not self.is_mended and (
                    self.case.revision() > self.before):
                wait_for("several writes",
                         lambda: self.case.revision() >= self.before + 8 or self.is_mended)
                raise ConnectionAbortedError
            yield chunk


class Objects(BrowseCase):
    def fill(self):
        self.put_all(PODS + OTHERS)
        for key, value in ELSEWHERE.items():
            self.put(key, value)
        return self.revision()

    def changes_after(self, revision):
        """Returns the keys that each later revision has changed, sorted."""
        states = [self.stored(each) for each in range(revision, self.revision() + 1)]
        return sorted(sorted(key.decode() for key in old | new if old.get(key) != new.get(key))
                      for old, new in zip(states, states[1:]))

    def exported(self):
        file = os.path.join(self.scratch, "all.ndjson")
        self.run_ctl("export", "/", file)
        return file

    def check(self, expected, *words):
        """The plan says that the command is not atomic, and the command makes these revisions."""
        before = self.revision()
        self.assertIn("is not atomic", self.run_ctl(*words, "--dry-run").stderr)
        done = self.run_ctl(*words)
        self.assertEqual(self.changes_after(before), expected)
        return done

    def test_undo_creates_changes_and_deletes(self):
        empty, full = self.revision(), self.fill()
        self.put_all([*PODS, *ELSEWHERE, *OTHERS], "plain")
        overwritten = self.revision()
        for revision in (full, overwritten, full, empty, full):
            done = self.check(SEPARATE, "undo", "/", f"--to-revision={revision}", "--yes")
            self.assertIn("is not atomic", done.stderr)
            self.assertIn("Restored 81 keys.", done.stdout)
            self.assertEqual(self.stored(), self.stored(revision))

    def test_the_plan_warns_before_the_question(self):
        full = self.fill()
        self.clear()
        status, screen = self.terminal("undo", "/", f"--to-revision={full}").finish("n\n")
        self.assertEqual(status, 1)
        self.assertRegex(screen, r"(?s)81 to create.*is not atomic.*Restore 81 keys\?")

    def test_one_object_needs_no_warning(self):
        full = self.fill()
        self.clear()
        self.lines("undo", "--exact", PODS[0], f"--to-revision={full}", "--yes")
        self.assertIs(self.json("mv", PODS[0], "/aside")["atomic"], True)

    def test_undo_skips_an_object_that_has_changed_since_the_plan(self):
        full = self.fill()
        self.clear()
        undo = self.terminal("undo", "/registry/", f"--to-revision={full}")
        undo.await_text("[y/N]")
        self.put(PODS[3], "newer")
        status, screen = undo.finish("y\n")
        self.assertEqual(status, 1)
        self.assertIn(f"Not restored: {PODS[3]} (it has changed", screen)
        self.assertIn("Restored 69 keys.", screen)
        self.assertEqual(self.stored()[PODS[3].encode()], (b"newer", 0))

    def test_import_creates_and_replaces(self):
        full = self.fill()
        file = self.exported()
        self.clear()
        self.assertIn("81 created, 0 changed", self.check(SEPARATE, "import", file).stdout)
        self.assertEqual(self.stored(), self.stored(full))
        with open(file, "w") as out:
            json.dump(dict.fromkeys([*PODS, *ELSEWHERE, *OTHERS], "plain"), out)
        self.assertIn("0 created, 81 changed",
                      self.check(SEPARATE, "import", "--format=json", file).stdout)

    def test_imported_objects_keep_their_ttl(self):
        file = os.path.join(self.scratch, "events.json")
        with open(file, "w") as out:
            json.dump([{"key": key, "value": "v", "ttl": 3600} for key in PODS], out)
        self.check([[key] for key in PODS], "import", file)
        self.assertNotIn(0, [lease for _, lease in self.stored().values()])

    def test_del_with_a_pattern(self):
        self.fill()
        self.assertEqual(self.check(SEPARATE, "del", "--pattern", "/**").stdout, "81\n")

    def test_del_prints_the_keys_in_order_and_the_revision_that_has_them(self):
        self.put_all(["/a", *PODS, *OTHERS])
        full = self.revision()
        _, screen = self.terminal("del", "--pattern", "/**", "--prev-kv").finish()
        self.assertEqual(re.findall(r"^/\S+$", screen, re.M), ["/a", *PODS, *OTHERS])
        self.assertIn(f"Deleted 74 keys. Revision {full} has them", screen)

    def test_del_deletes_values_that_are_too_large_to_read(self):
        self.put("/tenant/large", "x" * 200_000)
        before = self.fill()
        self.run_ctl("del", "--pattern", "/tenant/**", "--max-recv-bytes=100000",
                     "--max-request-bytes=100000")
        self.assertEqual(self.changes_after(before),
                         sorted([key] for key in [*ELSEWHERE, "/tenant/large"]))

    def test_del_with_a_prefix_stays_atomic(self):
        before = self.fill()
        self.lines("del", "--prefix", "/registry/")
        self.assertEqual(self.changes_after(before), [PODS])

    def test_cp_and_mv(self):
        self.fill()

        def copies(keys, old, new):
            return [key.replace(old, new, 1) for key in keys]

        self.check(sorted([key] for key in copies(ELSEWHERE, "/tenant/", "/other/")),
                   "cp", "--prefix", "/tenant/", "/other/")
        self.check([[key] for key in copies(OTHERS, "/z/", "/registry/z/")],
                   "cp", "--prefix", "/z/", "/registry/z/")
        # A moved object is never in both places.
        moved = self.check([[key.replace("/registry/pods/", "/aside/"), key] for key in PODS],
                           "mv", "--prefix", "/registry/pods/", "/aside/", "-w=json")
        self.assertEqual(json.loads(moved.stdout), {"moved": 70, "atomic": False})
        self.assertIn("each Kubernetes object needs its own revision", moved.stderr)

    def test_a_mirror_splits_a_revision(self):
        source = self.start_server([])
        revision = source.put("unmirrored", "v")
        pairs = dict.fromkeys(PODS + OTHERS, "v") | ELSEWHERE
        source.ask("kv/txn", {"success": [{"request_put": {"key": b64(key), "value": b64(value)}}
                                          for key, value in pairs.items()]})
        source.ask("kv/deleterange", {"key": b64("/"), "range_end": b64("0")})
        source.put("/last", "v")
        before = self.revision()
        command = [self.command()[0], f"--endpoints=127.0.0.1:{source.client_port}", "make-mirror",
                   f"--rev={revision + 1}", self.endpoint]
        with subprocess.Popen(command, stderr=subprocess.DEVNULL) as mirror:
            try:
                wait_for("the last change", lambda: b"/last" in self.stored())
            finally:
                mirror.terminate()
        self.assertEqual(self.changes_after(before), sorted(2 * SEPARATE + [["/last"]]))
        self.assertEqual(list(self.stored()), [b"/last"])

    def test_several_writes_are_in_flight_and_a_second_run_finishes(self):
        full = self.put_all(PODS)
        file = self.exported()
        self.clear()
        cut = subprocess.run([self.command()[0], "--endpoints=" + CuttingRelay(self).url, "import",
                              file], capture_output=True, text=True, check=False)
        self.assertEqual(cut.returncode, 1)
        self.assertIn("0 of 70 keys are imported", cut.stderr)
        self.assertLess(len(self.stored()), len(PODS))
        self.run_ctl("import", file)
        self.assertEqual(self.stored(), self.stored(full))

    def test_an_undo_outlives_lost_responses_and_the_compaction_of_its_revision(self):
        self.put_all(PODS[:40] + OTHERS)
        full, wanted = self.revision(), self.stored()
        self.clear()
        self.put_all(PODS[30:] + OTHERS[1:], "mistake")
        relay = CuttingRelay(self)
        undo = Terminal([self.command()[0], "--endpoints=" + relay.url, "--command-timeout=60s",
                         "undo", "/", f"--to-revision={full}"], self.environment)
        undo.await_text("[y/N]")
        undo.type("y\n")
        undo.await_text("Trying again")
        self.compact(self.revision())
        relay.is_mended = True
        status, screen = undo.finish()
        self.assertEqual(status, 0, screen)
        self.assertIn(f"Restored {len(PODS + OTHERS)} keys.", screen)
        self.assertEqual(self.stored(), wanted)


class Denials(BrowseCase):
    def test_an_import_counts_the_writes_in_flight_and_a_deletion_stops(self):
        keys = ["/registry/a/1", "/registry/b/1", "/registry/b/2"]
        self.put_all(keys)
        file = os.path.join(self.scratch, "keys.json")
        with open(file, "w") as out:
            json.dump(dict.fromkeys(keys, "new"), out)
        login = [self.limited_user(read="/", readwrite="/registry/b/"), "--dial-timeout=60s"]
        refusal = self.refusal("import", file, *login)
        self.assertIn('cannot import "/registry/a/1": etcdserver: permission denied', refusal)
        self.assertIn("2 of 3 keys are imported", refusal)
        done = self.run_ctl("del", "--pattern", "/registry/**", "--prev-kv", *login, status=1)
        self.assertIn("cannot delete /registry/a/1: permission denied", done.stderr)
        done = self.run_ctl("del", "--pattern", "/registry/b/*", "--prev-kv", *login)
        self.assertEqual(done.stdout, "2\n/registry/b/1\nnew\n/registry/b/2\nnew\n")


if __name__ == "__main__":
    main()
