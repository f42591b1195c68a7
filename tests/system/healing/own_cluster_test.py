"""A machine acts only as a member of its own cluster, whatever the operator does to it."""

import os
import re
import shutil
import signal
import urllib.request

from joining import JoinCase, await_reason, await_serving, await_voters, ids_at, members_at, wipe
from support.cases.member_case import main
from support.cluster import QUICK, leader_of, start_all
from support.cluster_member import change_members, check_everywhere
from support.ctl import ctl_output, endpoints
from support.ports import free_port
from support.relay import LosingRelay
from support.waiting import WAIT_SECONDS, wait_for

FORCE = "--force-new-cluster"


def join_flag(members):
    return "--join=" + ",".join(member.url for member in members)


def name_file(member):
    return os.path.join(member.directory, "member", "cluster-name")


def await_said(member, words):
    wait_for(f'{member.name} says "{words}"', lambda: member.check_alive() or words in member.log())


def await_end(member, words):
    member.process.wait(2 * WAIT_SECONDS)
    if words not in member.log():
        raise AssertionError(f'{member.name} has ended without "{words}"; {member.log_tail()}')


class Case(JoinCase):
    def pods(self, names, *flags):
        """Machines with one command line. They are not started yet."""
        pods = [self.member(name, "--bootstrap-expect=3", *flags) for name in names]
        for pod in pods:
            pod.flags.append(join_flag(pods))
        return pods

    def running_pods(self, names, *flags):
        pods = self.pods(names, *flags)
        start_all(pods)
        await_voters(pods[0], names)
        await_serving(*pods)
        pods[0].put("colour", "green")
        check_everywhere(pods, {"colour": "green"})
        return pods

    def snapshot_of(self, member):
        ctl_output(endpoints(member), "snapshot", "save", self.path("snapshot"))
        return self.path("snapshot")

    def restore(self, snapshot, member):
        ctl_output("snapshot", "restore", snapshot, f"--data-dir={member.directory}")


class UsedDirectories(Case):
    def ran_alone(self, name):
        """A server that has run with the default name and the default advertised peer URL."""
        member = self.member(name)
        member.start("--name=default")
        return member

    def test_a_server_that_has_stored_nothing_joins(self):
        a, b = self.single(), self.ran_alone("b")
        a.put("colour", "green")
        b.kill()
        b.spawn(join_flag([a]))
        await_voters(a, "ab")
        await_serving(b)
        self.assertEqual(b.get("colour"), "green")

    def test_servers_that_have_stored_nothing_found_a_cluster(self):
        machines = [self.ran_alone(name) for name in "abc"]
        for machine in machines:
            machine.stop()
            machine.flags += [join_flag(machines), "--bootstrap-expect=3"]
        start_all(machines)
        await_voters(machines[0], "abc")

    def test_a_server_with_a_key_keeps_it_and_serves_nothing(self):
        a, b = self.single(), self.ran_alone("b")
        b.put("own", "key")
        b.kill()  # the key is only in the log
        self.assertIn(f"move {b.directory} away", self.refusal(b, join_flag([a])))
        a.kill()
        b.spawn(join_flag([a]))
        await_said(b, "has no response from " + a.url)
        self.assertNotIn("localhost:2380 (", b.log())  # its former peer URL is not in --join
        self.assertEqual((b.responds("/livez"), b.responds("/readyz")), (True, False))
        b.kill()
        self.assertEqual(b.start().get("own"), "key")

    def test_a_single_server_with_another_peer_port_can_grow(self):
        a, b = self.single(), self.member("b")
        a.put("colour", "green")
        a.stop()
        a.peer_url = f"http://{a.host}:{free_port()}"
        a.flags = [*QUICK, join_flag([a])]
        a.start()
        self.assertEqual(a.ask("cluster/member/list", {})["members"][0]["peerURLs"], [a.peer_url])
        b.spawn(join_flag([a]))
        await_voters(a, "ab")

    def test_the_first_member_starts_before_the_others_of_its_list_exist(self):
        a, b = self.single(), self.member("b")
        a.put("colour", "green")
        a.stop()
        a.flags.remove(f"--initial-cluster=a={a.peer_url}")
        a.start(join_flag([a, b]))
        b.spawn(join_flag([a, b]))
        await_voters(a, "ab")

    def unused_in_its_own_list(self, other):
        member = self.member("b").start()
        member.stop()
        member.spawn(join_flag([other, member]))
        await_said(member, "has no response from " + other.url)
        self.assertFalse(member.responds("/readyz"))
        return member

    def test_a_server_that_has_stored_nothing_waits_for_its_cluster_to_return(self):
        a = self.single()
        a.put("colour", "green")
        a.kill()
        b = self.unused_in_its_own_list(a)
        a.start()
        await_voters(a, "ab")
        await_serving(b)
        self.assertEqual(b.get("colour"), "green")

    def test_a_server_that_has_stored_nothing_starts_when_the_others_turn_out_empty(self):
        a = self.member("a")
        b = self.unused_in_its_own_list(a)
        a.spawn(join_flag([a, b]))
        await_voters(b.await_ready(), "ab")


class Restores(Case):
    def test_a_restored_machine_does_not_serve_beside_the_cluster(self):
        pods = self.running_pods("abc")
        snapshot = self.snapshot_of(pods[0])
        pods[2].kill()
        leader_of(pods[:2])
        new = self.member("new", "--name=c", join_flag(pods), "--bootstrap-expect=3")
        self.restore(snapshot, new)
        self.assertIn("was restored from a snapshot", self.refusal(new))

    def test_of_three_restored_pods_one_serves_and_the_others_join_it_when_they_are_wiped(self):
        pods = self.running_pods("abc")
        snapshot = self.snapshot_of(pods[0])
        for pod in pods:
            wipe(pod)
        for pod in pods:
            self.restore(snapshot, pod)
        for pod in pods:
            pod.spawn()
        first, = wait_for("one pod serves", lambda: [
            pod for pod in pods if pod.process.poll() is None and pod.responds("/readyz")])
        for pod in pods:
            if pod is not first:
                await_end(pod, "was restored from a snapshot")
                wipe(pod)
                pod.spawn()
        await_voters(first, "abc")
        await_serving(*pods)
        check_everywhere(pods, {"colour": "green"})


class ForcedMembers(Case):
    def test_of_two_forced_survivors_one_goes_on(self):
        pods = self.running_pods("abcde")
        for pod in pods:
            pod.kill()
        survivors = pods[3:]
        for pod in survivors:
            pod.spawn(FORCE)
        loser, = wait_for("one survivor ends",
                          lambda: [pod for pod in survivors if pod.process.poll() is not None])
        self.assertIn(f"{FORCE} is refused", loser.log())
        survivors.remove(loser)
        self.assertEqual(survivors[0].await_ready().get("colour"), "green")
        loser.spawn()
        await_end(loser, "has been permanently removed")

    def test_a_forced_member_is_never_silent_between_its_decision_and_its_start(self):
        a, *_ = pods = self.running_pods("abc")
        a.put_megabytes(20)
        for pod in pods:
            pod.kill()

        def phase():
            with urllib.request.urlopen(f"{a.peer_url}/founding", timeout=WAIT_SECONDS) as response:
                return re.search(r'"phase":"(\w+)"', response.read().decode())[1]

        a.spawn(FORCE)
        wait_for("the member listens", lambda: a.responds("/livez"))
        while phase() != "serving":  # a refused or lost connection raises an error
            a.check_alive()

    def test_one_lost_response_does_not_let_a_second_forced_member_start(self):
        a, b, _ = pods = self.running_pods("abc")
        for pod in pods:
            pod.kill()
        a.start(FORCE)
        relay = LosingRelay(a)
        b.flags.remove(join_flag(pods))
        lost = relay.lose_response(lambda listed: True, lambda: None)
        self.assertIn(f"{FORCE} is refused", self.refusal(b, FORCE, join_flag([relay])))
        self.assertTrue(lost.is_set())

    def test_the_flag_is_refused_while_the_cluster_works_but_a_copy_elsewhere_may_have_it(self):
        pods = a, b, c = self.running_pods("abc")
        c.stop()
        leader_of([a, b])
        self.assertIn(f"{FORCE} is refused", self.refusal(c, FORCE))
        copy = self.member("copy")
        shutil.copytree(c.directory, copy.directory)
        self.assertEqual(copy.start(FORCE).get("colour"), "green")
        c.start()
        await_voters(a, "abc")
        check_everywhere(pods, {"colour": "green"})

    def test_the_flag_is_refused_beside_a_leader_whose_peer_port_is_out_of_reach(self):
        a, b = self.single(), self.single(name="b")
        b.put("own", "key")
        for member in (a, b):
            member.stop()
            member.flags = [flag for flag in member.flags if not flag.startswith("--initial-")]
        a.start(f"--initial-advertise-peer-urls={self.member('nobody').peer_url}")
        self.assertIn("(rule unknown-cluster)", self.refusal(b, FORCE, join_flag([a])))

    def test_a_forced_member_does_not_make_the_majority_end(self):
        a, b, c = self.cluster("abc")
        c.kill()
        c.start(FORCE)
        for member in (a, b):
            await_said(member, "serves a cluster without this member")
        b.stop()
        wait_for("a has no leader", lambda: "leader" not in a.status())
        b.start()
        a.put("colour", "green")
        self.assertEqual(b.get("colour"), "green")

    def test_a_member_that_was_forced_out_of_sight_ends_when_it_sees_the_majority(self):
        a, b, c = self.running_pods("abc")
        c.kill()
        leader_of([a, b])
        for member in (a, b):
            member.process.send_signal(signal.SIGSTOP)
        c.start(FORCE)
        for member in (a, b):
            member.process.send_signal(signal.SIGCONT)
        await_end(c, "would cause a split brain")
        leader_of([a, b])
        a.put("colour", "red")
        self.assertEqual(b.get("colour"), "red")

    def test_lost_members_that_return_together_end(self):
        a, b, c = self.cluster("abc")
        for member in (a, b, c):
            member.kill()
        a.start(FORCE)
        for member in (b, c):
            member.spawn()
        for member in (b, c):
            await_end(member, "has been permanently removed")
            self.assertEqual(member.log().count("ready to serve"), 1)


class Names(Case):
    def test_a_machine_enters_only_a_cluster_of_its_token_or_any_without_one(self):
        green = self.single("--initial-cluster-token=green")
        green.stop()
        green.flags.remove("--initial-cluster-token=green")  # the data keeps the name
        green.start()
        b = self.joiner("b", at=[green])
        b.spawn("--initial-cluster-token=blue")
        await_reason(b, "--initial-cluster-token=blue")
        self.assertEqual(list(ids_at(green)), ["a"])
        b.kill()
        b.spawn()
        await_voters(green, "ab")
        await_serving(b)
        with open(name_file(b), encoding="utf-8") as name:
            self.assertEqual(name.read(), "green\n")

    def test_a_cluster_without_a_stored_name_takes_any_token(self):
        a = self.single()
        a.stop()
        os.remove(name_file(a))
        a.start()
        self.joiner("b", "--initial-cluster-token=blue", at=[a]).spawn()
        await_voters(a, "ab")

    def test_the_default_token_is_no_name_and_a_later_token_gets_a_warning(self):
        a = self.single()
        a.stop()
        with open(name_file(a), "r+", encoding="utf-8") as name:
            self.assertEqual(name.read(), "\n")
            name.seek(0)
            name.write("etcd-cluster\n")  # as some builds of 0.2 wrote it
        a.flags.remove(f"--initial-cluster=a={a.peer_url}")
        a.start(join_flag([a]), "--initial-cluster-token=shop")
        await_said(a, "--initial-cluster-token is not the cluster's name")
        self.joiner("b", "--initial-cluster-token=shop", at=[a]).spawn()
        await_voters(a, "ab")

    def test_a_name_that_an_editor_has_saved_fits_a_token_from_a_file_with_crlf(self):
        a = self.single()
        a.stop()
        with open(name_file(a), "wb") as name:
            name.write("\ufeffblue \r\n".encode())
        a.start()
        b = self.joiner("b", "--initial-cluster-token=blue\r", at=[a])
        b.spawn()
        wait_for("b joins or objects", lambda: "joined the" in b.log() or "Correct the" in b.log())
        self.assertIn("joined the cluster", b.log())

    def test_a_machine_that_sees_two_clusters_joins_neither(self):
        a, b = self.single(), self.single(name="b")
        c = self.joiner("c", at=[a, b])
        c.spawn()
        await_reason(c, "several clusters")
        self.assertEqual([list(ids_at(each)) for each in (a, b)], [["a"], ["b"]])
        b.kill()
        await_voters(a, "ac")

    def test_a_stale_address_does_not_hold_up_a_cluster_after_a_power_cut(self):
        pods = self.running_pods("abc")
        stranger = self.single(name="x")
        for pod in pods:
            pod.kill()
            pod.flags.append(join_flag([stranger]))
        start_all(pods)
        check_everywhere(pods, {"colour": "green"})
        await_said(pods[0], "remove it from --join")


class Clones(Case):
    def test_a_clone_does_not_act_as_the_original(self):
        pods = a, _, c = self.running_pods("abc")
        clone = self.member("d", join_flag(pods))
        c.stop()
        shutil.copytree(c.directory, clone.directory)
        clone.spawn()
        await_said(clone, "has a different name and peer URL")
        c.start()
        await_end(clone, "which is running")
        self.assertIn("which is running", self.refusal(clone, "--name=c"))
        self.assertEqual(sorted(ids_at(a)), list("abc"))

    def test_a_member_may_change_its_name_and_its_address(self):
        a, b, c = self.cluster("abc")
        moved = self.member("d")
        moved.advertises(moved.peer_url)
        moved.flags.append(f"--initial-cluster=d={moved.peer_url}")
        old_id = c.id()
        c.stop()
        os.rename(c.directory, moved.directory)
        moved.spawn()
        await_said(moved, f"member update {old_id:x} --peer-urls={moved.peer_url}")
        leader_of([a, b])
        change_members(a, "update", {"ID": old_id, "peerURLs": [moved.peer_url]})
        await_voters(a, "abd")
        self.assertEqual(ids_at(a)["d"], old_id)

    def test_the_member_that_stays_serves_when_the_others_have_moved(self):
        members = a, b, c = self.cluster("abc")
        for member in members:
            member.stop()
        moved = [self.member(member.name) for member in (a, b)]
        for member in moved:
            member.advertises(member.peer_url)
            member.flags.append(f"--initial-cluster={member.name}={member.peer_url}")
            member.spawn()
        c.start()
        for member in moved:
            change_members(c, "update", {"ID": ids_at(c)[member.name],
                                         "peerURLs": [member.peer_url]})
        await_serving(*moved)


class Removal(Case):
    def test_a_member_that_has_missed_its_removal_ends_after_its_probes_have_stopped(self):
        a, b = self.cluster("ab")
        c = self.member("c")
        change_members(a, "add", {"peerURLs": [c.peer_url]})
        c.forms([a, b, c], "--initial-cluster-state=existing")
        c.start()
        # Its first probe finds no leader. The lease outlasts the pause before the last one.
        lease = c.ask("lease/grant", {"TTL": 2})["ID"]
        wait_for("the lease ends",
                 lambda: c.ask("lease/timetolive", {"ID": lease}).get("TTL") == "-1")
        c.process.send_signal(signal.SIGSTOP)
        change_members(a, "remove", {"ID": ids_at(a)["c"]})
        c.process.send_signal(signal.SIGCONT)
        await_end(c, "has been permanently removed")


class FirstMachine(Case):
    def wiped_after_a_repair(self):
        a = self.single()
        a.flags.remove(f"--initial-cluster=a={a.peer_url}")
        b, c = self.member("b", join_flag([a])), self.member("c", join_flag([a]))
        start_all([b, c])
        await_voters(a, "abc")
        first_id = ids_at(b)["a"]
        wipe(a)
        a.spawn(join_flag([b, c]))
        wait_for("a has a new id", lambda: ids_at(b).get("a") not in (None, first_id))
        await_voters(b, "abc")
        wipe(a)
        return a, b, c

    def test_it_exits_after_it_has_lost_its_disk_although_it_has_had_a_new_id(self):
        a, b, _ = self.wiped_after_a_repair()
        a.spawn()
        await_end(a, "(rule split-brain)")
        b.put("colour", "green")

    def test_it_exits_also_if_a_machine_has_joined_its_empty_cluster(self):
        a, *others = self.wiped_after_a_repair()
        for member in others:
            member.process.send_signal(signal.SIGSTOP)
        a.start()
        self.member("d", join_flag([a]), "--read-replica").start()
        for member in others:
            member.process.send_signal(signal.SIGCONT)
        await_end(a, "(rule split-brain)")
        await_voters(others[0], "abc")


class Quorum(Case):
    def test_a_learner_gets_no_vote_beside_a_dead_voter(self):
        a, b, c = self.running_pods("abc")
        c.kill()
        leader = wait_for("a survivor leads", lambda: leader_of([a, b]))
        d = self.joiner("d", at=[a, b])
        d.spawn()
        await_said(leader, "would raise the quorum")
        self.assertEqual([each["name"] for each in members_at(a) if each.get("isLearner")], ["d"])
        c.start()
        await_voters(a, "abcd")

    def test_a_refused_twin_never_removes_the_member(self):
        a, b, c = self.running_pods("abc")
        twin = self.joiner("twin", "--name=c", at=[a, b])
        self.assertIn("two machines claim one name", self.refusal(twin))
        old_id = c.id()
        c.kill()
        twin.spawn()
        await_reason(twin, "was running when this machine first tried")
        change_members(a, "remove", {"ID": old_id})
        await_voters(a, "abc", old_ids=[old_id])

    def test_a_wiped_machine_keeps_its_member_until_it_can_enter(self):
        a, b, c = self.running_pods("abc")
        change_members(a, "add", {"peerURLs": [self.member("d").peer_url], "isLearner": True})
        before = ids_at(a)
        wipe(c)
        c.spawn()
        await_reason(c, "the cluster has reached --max-learners")
        leader_of([a, b])
        self.assertEqual(ids_at(a), before)
        change_members(a, "remove", {"ID": before[""]})
        await_voters(a, "abc", old_ids=[before["c"]])

    def test_a_joiner_that_nobody_reaches_says_so_and_joins_anew_after_its_removal(self):
        a = self.single()
        b = self.joiner("b", at=[a])
        b.spawn(f"--initial-advertise-peer-urls={self.member('nobody').peer_url}",
                f"--listen-peer-urls={b.peer_url}")
        await_said(b, "no leader has reached this member")
        change_members(a, "remove", {"ID": ids_at(a)[""]})
        await_end(b, "has been permanently removed")
        b.spawn()
        await_voters(a, "ab")


if __name__ == "__main__":
    main(side_by_side=True)
