"""The console says whose figures it shows, and which keys they cover."""

from console_case import ConsoleCase, main, prefix_range
from support.clients.access_client import token
from support.cluster import leader_of
from support.encoding import b64
from support.ports import free_port
from support.waiting import wait_for

NOTE = "Only keys that you may read are included."


class Members(ConsoleCase):
    def test_a_new_leader_does_not_know_the_lag_of_the_dead_one(self):
        dead = self.member
        others = [each for each in self.members if each is not dead]
        dead.kill()
        self.addCleanup(dead.start)
        type(self).member = wait_for("another member leads", lambda: leader_of(others))
        self.put("key")
        for member in others:
            self.open("cluster", member)
            self.tab.sees(".members tr:has(small)", member.name)
            self.tab.sees_exactly(".members td:nth-child(5)",
                                  ["–" if each is dead else "0" for each in self.members])


class OneMember(ConsoleCase):
    names = ("alone",)

    def test_the_charts_name_their_member_and_call_no_transaction_a_write(self):
        self.open("cluster")
        self.tab.sees_exactly(".chart .card-head span", ["on alone"] * 3)
        self.tab.sees(".figure", "0 watchers on alone")

        def counted():
            self.ask("kv/txn", success=[{"request_range": {"key": b64("key")}}])
            legend = dict(each.split() for each in self.tab.texts(".chart:first-child .legend div"))
            return [label for label, rate in legend.items() if rate not in ("0", "–")]
        self.assertEqual(self.tab.wait("the chart counts something", counted), ["Transactions"])
        self.sees_only_text_without_overflow()

    def test_a_member_that_has_never_started_is_not_called_unreachable(self):
        added = self.ask("cluster/member/add", isLearner=True,
                         peerURLs=[f"http://127.0.0.1:{free_port()}"])["member"]
        self.addCleanup(self.ask, "cluster/member/remove", ID=added["ID"])
        self.open("cluster")
        self.tab.sees_exactly(".members tr:not(:has(small)) .badge", ["Not started"])


class WithUsers(ConsoleCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.put_all(["cfg/port", "logs/1"], "x" * 100)
        cls.ask("auth/role/add", name="cfg")
        cls.ask("auth/role/grant", name="cfg", perm={"permType": "READ", **prefix_range("cfg/")})
        for user, role in (("root", "root"), ("ann", "cfg"), ("nobody", None)):
            cls.ask("auth/user/add", name=user, password=f"{user}'s")
            if role:
                cls.ask("auth/user/grant", user=user, role=role)
        cls.ask("auth/enable")
        cls.token = token(cls.member, "root", "root's")


class WithoutLeader(WithUsers):
    names = ("alpha", "beta")

    def test_a_reloaded_page_still_knows_the_users_rights(self):
        self.open("activity")
        self.log_in("ann")
        self.tab.sees_exactly(".feed li a", ["cfg/port"])
        next(each for each in self.members if each is not self.member).kill()
        wait_for("the member has no leader", lambda: "leader" not in self.ask("maintenance/status"))
        self.tab.reload()
        self.tab.sees(".feed", NOTE)
        self.tab.sees_exactly(".feed li a", ["cfg/port"])


class Users(WithUsers):
    names = ("alone",)

    def test_each_view_says_that_it_has_only_readable_keys(self):
        self.open("cluster")
        self.log_in("ann")
        self.tab.sees(".space", NOTE)
        self.tab.click("cfg/")
        self.tab.sees_exactly(".space td:first-child", ["port"])
        self.assertNotIn(NOTE, self.tab.texts(".space")[0])
        self.tab.click("Keys")
        self.tab.sees(".browser", NOTE)
        self.tab.sees(".details .facts", "Readable keys 1")
        self.tab.click("Activity")
        self.tab.sees(".feed", NOTE)

    def test_a_store_is_not_called_empty_for_a_user_without_roles(self):
        self.open("cluster")
        self.log_in("nobody")
        self.tab.sees_exactly(".space .state", ["No keys that you may read"])

    def test_the_login_after_a_restart_names_that_cause(self):
        self.open("cluster")
        self.log_in("root")
        self.tab.sees(".space", "logs/")
        self.assertNotIn(NOTE, self.tab.texts(".space")[0])
        self.member.stop()
        self.member.start()
        type(self).token = token(self.member, "root", "root's")
        self.tab.sees("form", "the member has restarted")


if __name__ == "__main__":
    main()
