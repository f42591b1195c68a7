"""The console shows the members, the load, the space, leases and backups, and what goes wrong."""

import os

from console_case import ConsoleCase, main
from support.cluster import leader_of
from support.ports import free_port
from support.waiting import Wrong, paused, wait_for


class Cluster(ConsoleCase):
    def test_a_healthy_cluster_at_a_glance(self):
        self.put("big/inner/one", "x" * 30000)
        self.put("big/inner/one", "x" * 20000)
        self.put("small", "x" * 1000)
        for number in range(1, 8):
            lease = self.ask("lease/grant", TTL=3600, ID=2**62 + number)["ID"]
            self.put(f"session/{number}", lease=lease)
        self.tab.open(f"{self.member.url}/ui")
        self.tab.sees(".health", "Healthy")
        self.tab.sees_exactly(".members td:nth-child(2)", [
            "Leader" if member is self.member else "Follower" for member in self.members])
        self.tab.sees_exactly(".members td:nth-child(4)", [f"{m.id():x}" for m in self.members])
        self.tab.sees_exactly(".members td:nth-child(5)", ["0", "0", "0"])
        self.tab.sees(".backups", "This member makes no backups")

        self.tab.sees(".space tbody tr:first-child", "big/ 1 20 kB 30 kB")
        self.tab.click("big/")
        self.tab.sees_exactly(".space td:first-child", ["inner/"])

        self.tab.sees(".leases li", "of 1 h 4000000000000001")
        self.tab.click("Next")
        self.tab.sees_exactly(".leases li a", ["session/6", "session/7"])

        def charts_show_writes():
            self.put("load")
            reads, writes, _, failed, median = self.tab.texts(".legend strong")[:5]
            return (reads, failed) == ("0", "0") and writes not in "0–" and median.endswith("s")
        self.tab.wait("the charts show writes and their latency", charts_show_writes)
        self.assertTrue(all(self.tab.each(".plot .line", "(line) => line.getAttribute('d')")))

    def test_a_follower_shows_the_lag_of_a_frozen_member(self):
        frozen, follower = (member for member in self.members if member is not self.member)
        self.open("cluster", follower)
        self.tab.sees_exactly(".members td:nth-child(5)", ["0", "0", "0"])
        self.enterContext(paused(frozen.process))
        for _ in range(3):
            self.put("behind")

        def shows_the_lag():  # the cluster may add entries of its own
            lags = dict(zip(self.members, self.tab.texts(".members td:nth-child(5)")))
            return lags[frozen].isdigit() and int(lags[frozen]) >= 3 and lags[follower] == "0"
        self.tab.wait("the frozen member lacks the three puts", shows_the_lag)

    def test_an_alarm_names_its_member_and_what_to_do(self):
        alarm = {"memberID": self.members[1].id(), "alarm": "NOSPACE"}
        self.open("cluster")
        self.ask("maintenance/alarm", action="ACTIVATE", **alarm)
        self.tab.sees(".findings", "Alarm NOSPACE on beta")
        self.tab.sees(".findings", "quoratectl alarm disarm")
        self.ask("maintenance/alarm", action="DEACTIVATE", **alarm)
        self.tab.sees(".health", "Healthy")

    def test_the_loss_of_members_the_leader_and_the_connection(self):
        member = self.member
        first, second = (other for other in self.members if other is not member)
        self.put("kept", "still here")
        self.open("cluster")
        self.tab.sees(".health", "Healthy")
        first.kill()
        self.tab.sees(".findings", f"{first.name} is unreachable")
        self.tab.sees(".findings", "The cluster stops if one more member fails.")
        second.kill()
        self.tab.sees(".findings", "--force-new-cluster, once. First run quoratectl status with")
        self.tab.sees("#notice", f"{member.name} has no leader. It cannot reach 2 of 3 members.")
        self.tab.sees(".leases", "No leader")
        self.open("keys", key="kept")
        self.tab.sees("pre", "still here")
        self.tab.sees(".row", "kept")
        self.tab.click("Delete")
        self.agree("Delete 1 key")
        self.tab.sees(".problem", "No leader")
        self.tab.press("Escape")
        member.kill()
        self.tab.sees("#notice", f"{member.name} does not respond")
        self.open("keys", key="another")
        self.tab.sees(".details", "This could not be read")

        def spawn(each):
            each.spawn(f"--backup-dir={self.directory}/backups-{each.name}", "--backup-interval=1s",
                       "--backup-continuous")
        spawn(member)
        self.tab.sees("#notice", f"{member.name} is starting")
        self.tab.reload()
        self.tab.sees("#notice", f"{member.name} is starting")
        spawn(first)
        spawn(second)
        for each in self.members:
            each.await_ready()
        type(self).member = leader_of(self.members)
        self.put("another", "after the return")
        self.tab.sees("pre", "after the return")
        self.tab.sees_exactly("#notice", [""])
        self.tab.click("Cluster")
        self.tab.sees(".backups", "s ago")
        self.tab.sees(".backups", "up to revision")


class Links(ConsoleCase):
    def test_a_member_shows_that_nobody_can_dial_it(self):
        first, second = (member for member in self.members if member is not self.member)
        self.open("cluster")
        self.tab.sees(".health", "Healthy")
        second.stop()
        second.start(f"--listen-peer-urls=http://127.0.0.1:{free_port()}")
        self.open("cluster", second)
        self.tab.sees(".findings", f"cannot dial {second.name}")
        self.tab.sees(".findings", first.name)
        second.stop()
        second.start()
        self.tab.sees(".health", "Healthy")


class Setup(ConsoleCase):
    def test_the_mistakes_of_a_member_show_on_the_others(self):
        other = next(member for member in self.members if member is not self.member)
        self.put("key")
        other.stop()
        other.environment = {"QUORATE_IMAGE_DATA_DIR": "/image", "ETCD_ROOT_PASSWORD": "x"}
        other.start()
        os.rename(other.directory, f"{other.directory}.moved")
        self.open("cluster")
        self.tab.sees(".findings", f"ETCD_ROOT_PASSWORD of {other.name} protects nothing")
        self.tab.sees(".findings", f"The data directory of {other.name} was moved")


class Names(ConsoleCase):
    names = ("a\x1b\x9b\u202eé",)

    def test_the_controls_in_a_name_are_escaped(self):
        shown = r"a\x1b\xc2\x9b\xe2\x80\xaeé"
        self.open("cluster")
        self.tab.sees_exactly(".members bdi", [shown])
        self.ask("maintenance/alarm", action="ACTIVATE", memberID=self.member.id(), alarm="NOSPACE")
        self.tab.sees(".findings", r'Alarm NOSPACE on "a\x1b\u009b\u202eé"')
        self.assertNotRegex(self.tab.run("document.title + document.body.textContent"),
                            "[\x1b\x9b\u202e]")


class Corruption(ConsoleCase):
    flags = ("--value-cache-bytes=0",)

    def test_the_corruption_of_a_member_shows_on_the_others(self):
        corrupted = next(member for member in self.members if member is not self.member)
        self.put("key", "value")
        self.open("cluster")
        self.tab.sees(".health", "Healthy")
        wait_for("the table has the row", lambda: corrupted.sqlite("SELECT main FROM revisions"))
        corrupted.open_shell("UPDATE revisions SET key = CAST('kez' AS BLOB);").communicate()
        corrupted.ask("maintenance/defragment", {})  # brings the change into the mapped file
        self.assertRaises(Wrong, corrupted.get, "key")
        self.tab.sees(".findings", f"{corrupted.name} has detected corruption in its data")
        self.tab.sees_exactly(".members tr:has(.warning) bdi", [corrupted.name])
        self.open("keys", corrupted)
        # The edit has also made the defrag give up its copy.
        self.tab.sees(".health", f"2 problems on {corrupted.name}")


if __name__ == "__main__":
    main()
