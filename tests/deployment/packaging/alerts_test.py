"""The alerts and the dashboard fit the server and the docs. alerts_fire_test.py runs them."""

import re
import urllib.request
from pathlib import Path

from monitoring_files import ALERTS, QUERIES, ROOT
from support.cases import member_case
from support.certificates import issue
from support.cluster import form, start_all
from support.page import Page
from support.ports import free_port

MANUAL = (ROOT / "docs/monitoring.md").read_text()
METRICS = (ROOT / "docs/reference/metrics.md").read_text()


class Files(member_case.MemberCase):
    def served_metrics(self):
        """Some series appear only with a certificate, a peer, a request, an alarm or a login."""
        certificate, key = issue(self.directory, "server")
        members = [self.member(name, f"--cert-file={certificate}", f"--key-file={key}")
                   for name in "ab"]
        member = members[0]
        member.flags.append(f"--listen-client-urls={member.url},https://127.0.0.1:{free_port()}")
        start_all(form(members))
        member.put("a", "b")
        member.ask("maintenance/alarm", {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1})
        password = Path(self.directory, "password")
        password.write_text("secret")
        secured = self.single(f"--root-password-file={password}", name="c")
        served = set()
        for each in (member, secured):
            with urllib.request.urlopen(f"{each.url}/metrics") as response:
                served |= set(re.findall(r"^\w+", response.read().decode(), re.MULTILINE))
        return served

    def test_the_server_has_every_metric_that_is_named(self):
        queries = [rule["expr"] for rule in ALERTS.values()] + [query for _, query in QUERIES]
        named = set(re.findall(r"\b(?:etcd|quorate|grpc_server|process)_\w+", " ".join(queries)))
        served = self.served_metrics()
        self.assertEqual(named - served, set())
        self.assertEqual(set(re.findall(r"^\| `(quorate_\w+)`", METRICS, re.MULTILINE)),
                         {name for name in served if name.startswith("quorate_")})

    def test_each_alert_links_to_a_heading_of_the_recovery_page(self):
        page = Page(ROOT, "docs/recovery.md")
        headings = {f"{page.name}#{anchor}" for anchor in page.anchors()}
        self.assertEqual({rule["annotations"]["runbook"] for rule in ALERTS.values()} - headings,
                         set())

    def test_the_manual_lists_each_alert_with_its_severity_and_its_delay(self):
        rows = re.findall(r"^\| `(Quorate\w+)` \| (\w+) \|.*\| (?:(\d+m)in )?\|$",
                          MANUAL.replace(" min |", "min |"), re.MULTILINE)
        self.assertEqual(rows, [(name, rule["labels"]["severity"], rule.get("for", ""))
                                for name, rule in ALERTS.items()])


if __name__ == "__main__":
    member_case.main()
