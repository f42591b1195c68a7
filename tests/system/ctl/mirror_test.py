"""make-mirror gives each key one name, at the first start and at every later one, and writes
nowhere else. A mirror that is stopped says how to go on."""

import re
import signal
import subprocess

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import CTL, ctl_output
from support.waiting import WAIT_SECONDS, Wrong, wait_for

GO_ON = re.compile(r"to resume, add --rev=(\d+)")

# The flags, and the name that the key "app/x" gets in the mirror.
COMBINATIONS = [
    (["--prefix=app/"], "app/x"),
    (["--prefix=app/", "--dest-prefix=copy/"], "copy/x"),
    (["--prefix=app/", "--dest-prefix="], "app/x"),  # as in etcdctl, empty means unset
    (["--prefix=app/", "--no-dest-prefix"], "x"),
    ([], "app/x"),
    (["--dest-prefix=all/"], "all/app/x"),
    (["--no-dest-prefix"], "app/x"),
]


class Ctl:
    """quoratectl for one server."""

    def __init__(self, server):
        self.endpoint = f"127.0.0.1:{server.client_port}"

    def command(self, *words):
        return [CTL, "--endpoints=" + self.endpoint, *words]

    def __call__(self, *words):
        return ctl_output("--endpoints=" + self.endpoint, *words, timeout=WAIT_SECONDS)

    def pairs(self):
        lines = self("get", "", "--from-key").splitlines()
        return dict(zip(lines[::2], lines[1::2]))

    def revision(self):
        return int(re.search(r'"revision":(\d+)', self("get", "x", "-w=json"))[1])


class Mirror:
    """A mirror that runs."""

    def __init__(self, source, destination, flags):
        self.process = subprocess.Popen(
            source.command("make-mirror", *flags, destination.endpoint), stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, text=True)

    def stop(self, number=signal.SIGINT):
        self.process.send_signal(number)
        _, complaints = self.process.communicate(timeout=WAIT_SECONDS)
        return complaints


class MirrorTest(ClusterCase):
    def setUp(self):
        super().setUp()
        self.source, self.destination = (Ctl(self.lone_server(name)) for name in "ab")

    def await_pairs(self, expected):
        try:
            wait_for("the mirror has the pairs", lambda: self.destination.pairs() == expected)
        except Wrong:
            self.assertEqual(self.destination.pairs(), expected)

    def test_every_combination_of_flags_names_a_key_the_same_after_a_restart(self):
        for flags, name in COMBINATIONS:
            with self.subTest(flags=flags):
                self.source("del", "", "--from-key")
                self.destination("del", "", "--from-key")
                self.source("put", "app/x", "first")
                # The mirror must not change these unrelated keys.
                foreign = {key: "foreign" for key in ("x", "app/x", "copy/x", "all/app/x", "z")
                           if key != name}
                for key, value in foreign.items():
                    self.destination("put", key, value)
                mirror = Mirror(self.source, self.destination, flags)
                self.await_pairs({**foreign, name: "first"})
                self.source("put", "app/x", "second")
                self.await_pairs({**foreign, name: "second"})
                went_on = GO_ON.search(mirror.stop())
                self.assertEqual(mirror.process.returncode, -signal.SIGINT)
                self.assertIsNotNone(went_on)
                # The last change may be repeated, if its response was still in flight.
                self.assertIn(int(went_on[1]) - self.source.revision(), (0, 1))

                self.source("put", "app/x", "third")
                mirror = Mirror(self.source, self.destination, [*flags, "--rev=" + went_on[1]])
                self.await_pairs({**foreign, name: "third"})
                self.source("del", "app/x")
                self.await_pairs(foreign)
                mirror.stop()

    def test_removing_the_prefix_leaves_no_name_for_a_key_equal_to_the_prefix(self):
        self.source("put", "app/", "1")
        self.source("put", "app/x", "2")
        mirror = Mirror(self.source, self.destination, ["--prefix=app/", "--no-dest-prefix"])
        self.await_pairs({"x": "2"})
        self.source("put", "app/", "3")
        self.source("del", "app/")
        self.source("put", "app/y", "4")
        self.await_pairs({"x": "2", "y": "4"})
        self.assertEqual(mirror.stop().count('skipped "app/": nothing is left of its name'), 1)

    def test_a_cluster_is_not_copied_into_itself_without_end(self):
        self.source("put", "app/x", "1")
        before = self.source.revision()
        for flags in ([], ["--prefix=app/"], ["--prefix=app/", "--dest-prefix=app/copy/"],
                      ["--dest-prefix=copy/"], ["--rev=2"]):
            with self.subTest(flags=flags):
                mirror = Mirror(self.source, self.source, flags)
                _, complaint = mirror.process.communicate(timeout=WAIT_SECONDS)
                self.assertEqual(mirror.process.returncode, 128)
                self.assertIn("Error: the destination is the source itself", complaint)
        self.assertEqual(self.source.revision(), before)

    def test_a_mirror_within_one_cluster_never_overwrites_a_source_key(self):
        source = {"a/x": "1", "a/a/x": "2", "a/y": "3"}
        for key, value in source.items():
            self.source("put", key, value)
        self.destination = self.source
        mirror = Mirror(self.source, self.source, ["--prefix=a/", "--no-dest-prefix"])
        self.await_pairs({**source, "x": "1", "y": "3"})
        self.assertIn('skipped "a/a/x": it would overwrite "a/x"', mirror.stop())


if __name__ == "__main__":
    main()
