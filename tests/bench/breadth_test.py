"""The breadth benchmark covers every call and command, its rows run, and it counts rightly."""

import re
import tempfile
import unittest
from pathlib import Path

from breadth.bench import Bench, Clients
from breadth.costs import Cost, Result, worst_first
from breadth.counting_relay import CountingRelay
from breadth.inputs import SIZES, Inputs
from breadth.survey import LEFT_OUT, Survey
from servers import Cluster, Contender
from support.clients import messages
from support.program import take_program

ROOT = Path(__file__).resolve().parents[2]
SERVER, CTL = take_program("--server"), take_program("--ctl")


def commands():
    """Those that have no subcommands."""
    page = (ROOT / "docs/reference/commands.md").read_text(encoding="utf-8")
    found = re.findall(r"^#+ quoratectl (.+)$", page, re.MULTILINE)
    return {name for name in found if not any(other.startswith(name + " ") for other in found)}


def methods():
    text = "".join(file.read_text(encoding="utf-8") for file in (ROOT / "proto").glob("*.proto"))
    return {f"{service}/{method}"
            for service, body in re.findall(r"^service (\w+) \{(.*?)^\}", text, re.M | re.S)
            for method in re.findall(r"rpc (\w+)", body)}


class Breadth(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        messages.generate(str(cls.directory / "generated"))
        cls.ours = Contender("Quorate", "", SERVER, CTL, CTL, has_v2=True)

    def test_each_call_and_command_has_a_row_that_runs(self):
        survey = Survey(self.ours, None, self.directory, seed=1, runs=0)
        survey.run(SIZES[:1])
        self.assertEqual(survey.failures, {})
        self.assertEqual((methods() | commands()) - survey.used, LEFT_OUT.keys())

    def test_the_relay_counts_requests_that_wait_for_each_other(self):
        cluster = Cluster(self.ours, self.directory / "relayed", 1)
        self.addCleanup(cluster.close)
        cluster.start()
        Bench(cluster, Inputs(SIZES[0], 1)).put(b"key", b"v" * 100_000)
        relay = CountingRelay(cluster.members[0].port)
        clients = Clients(relay.port)
        for client, size in ((clients.grpc, 100_000), (clients.gateway, 133_333)):
            relay.reset()
            for _ in range(7):
                client("KV/Range", key=b"key")
            self.assertAlmostEqual(relay.byte_count() / 7, size, delta=1000)
            self.assertIn(relay.round_trips, range(7, 15))  # gRPC may send a request in two parts

    def test_a_seed_decides_the_inputs(self):
        one, again, other = (Inputs(SIZES[0], seed).pairs for seed in (1, 1, 2))
        self.assertEqual(one, again)
        self.assertNotEqual(one, other)

    def test_rows_are_ordered_by_their_worst_cost_and_a_floor_allows_twice_its_own(self):
        def result(name, cost, is_floor=False):
            return Result(name, "gRPC", "small", cost, "", is_floor, Cost(10, 100, 1, 1))

        results = [result("faster", Cost(5, 101, 1, 1)), result("floor", Cost(18, 100, 1, 1), True),
                   result("slower", Cost(12, 100, 1, 1)), result("syncs", Cost(5, 100, 300, 1))]
        self.assertEqual([(each.name, each.excess() > 1) for each in worst_first(results)],
                         [("syncs", True), ("slower", True), ("floor", False), ("faster", False)])


if __name__ == "__main__":
    unittest.main(warnings="ignore")
