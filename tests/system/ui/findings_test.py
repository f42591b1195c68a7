"""The console shows the findings of `quoratectl status`, as far as its member knows the facts."""

import contextlib
import http.client
import json

from console_case import ConsoleCase, main
from support.clients.access_client import token
from support.cluster_member import ClusterMember
from support.ctl import endpoints, run_ctl
from support.waiting import Wrong

QUOTA = 2_000_000


class Health(ConsoleCase):
    names = ("alpha",)

    def test_a_response_without_findings_is_not_healthy(self):
        self.open("cluster")
        self.tab.sees(".health", "Healthy")
        self.tab.run("""{
          const fetched = window.fetch;
          window.fetch = async (url, options) => {
            const response = await fetched(url, options);
            if (!String(url).includes('inspect/overview')) return response;
            const {health, findings, ...rest} = await response.json();
            return Response.json(rest);
          };
        }""")
        self.tab.sees(".health", "Health unknown")


class FullStore(ConsoleCase):
    flags = (f"--quota-backend-bytes={QUOTA}", "--auto-compaction-retention=0")

    def test_the_alarms_of_all_members_make_the_one_finding_of_status(self):
        with contextlib.suppress(Wrong):
            for number in range(100):
                self.put(f"key{number}", "x" * (QUOTA // 10))
        for member in self.members:
            self.ask("maintenance/alarm", action="ACTIVATE", memberID=member.id(), alarm="NOSPACE")
        self.open("cluster", next(each for each in self.members if each is not self.member))

        def both_agree():
            report = json.loads(run_ctl(endpoints(self.member), "status", "-w", "json").stdout)
            return self.tab.texts(".findings .notice") == [
                f"{each['problem']} {each['advice']}".replace("`", "")
                for each in report["findings"]]
        self.tab.sees(".health", "1 problem")
        self.tab.wait("the console says what status says", both_agree)
        self.tab.sees(".findings code", "quoratectl compaction")
        self.tab.sees(".findings code", "quoratectl alarm disarm")


class Remarks(ConsoleCase):
    names = ("alpha",)

    def test_a_remark_is_shown_but_is_no_problem(self):
        learner = ClusterMember(self.member.program, self.directory, "beta")
        self.addCleanup(learner.stop_if_running)
        learner.joins(run_ctl(endpoints(self.member), "member", "add", "beta", "--learner",
                              f"--peer-urls={learner.peer_url}", status=0).stdout)
        self.open("cluster")
        self.tab.sees(".findings", "was added, but has not started")
        learner.spawn()
        self.tab.sees(".findings", "beta is a learner, and does not vote.")
        self.tab.sees(".health", "Healthy")


class IgnoredProtection(ConsoleCase):
    names = ("alpha",)

    def test_only_root_learns_the_setting_and_the_peer_port_nothing(self):
        member = self.member
        self.put("key")
        member.stop()
        member.start(f"--listen-client-urls=http://0.0.0.0:{member.port}", "--client-cert-auth")
        self.open("cluster")
        self.tab.sees(".findings", "--client-cert-auth of alpha asks for protection")
        with contextlib.closing(http.client.HTTPConnection(member.host, member.peer_port)) as peer:
            peer.request("GET", "/members/condition")
            response = peer.getresponse()
            self.assertEqual(response.status, 200)
            self.assertNotRegex(response.read(), b"warning|protection|alpha")

        for user in ("root", "ann"):
            self.ask("auth/user/add", name=user, password=f"{user}'s")
        self.ask("auth/user/grant", user="root", role="root")
        self.ask("auth/enable")
        for user, setting in (("ann", "A setting"), ("root", "--client-cert-auth")):
            type(self).token = token(member, user, f"{user}'s")
            overview = self.ask("inspect/overview")
            self.assertEqual([each["problem"] for each in overview["findings"]],
                             [f"{setting} of alpha asks for protection, but has no effect."])


if __name__ == "__main__":
    main()
