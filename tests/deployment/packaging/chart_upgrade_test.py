"""Which upgrades the chart refuses, and which hooks it adds, given the live objects.

QUORATE_HELM names the program helm.
"""

import json
import os
import shutil
import tempfile
import unittest
from pathlib import Path

import yaml

from chart_test import CHART, EVERYTHING, HELM, LOADER, RESTORE, helm, skip, variables


class Upgrade(unittest.TestCase):
    """A parent chart replaces the template that looks up live objects, and passes its own."""

    POD_STATES = {
        "R": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]},
        "u": {"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}],
              "containerStatuses": [{"name": "quorate", "state": {"running": {}}}]},
        "c": {"phase": "Running",
              "containerStatuses": [{"name": "quorate", "state": {"waiting": {}}}]},
        "p": {"phase": "Pending"}}
    NEW_IMAGE = {"image": {"tag": "new"}}

    def setUp(self):
        self.parent = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(CHART, self.parent / "charts/quorate")
        (self.parent / "Chart.yaml").write_text("{apiVersion: v2, name: p, version: 1.0.0}")
        (self.parent / "templates").mkdir()
        (self.parent / "templates/_lookup.tpl").write_text(
            '{{ define "quorate.lookup" }}{{ get (first .).Values.global.live '
            '(print (index . 2) "/" (last .)) | default "{}" }}{{ end }}')

    def upgrade(self, live, values):
        return helm("template", "shop", self.parent, "--is-upgrade", values={
            "quorate": values,
            "global": {"live": {name: json.dumps(each) for name, each in live.items()}}})

    @staticmethod
    def stateful_sets(done):
        return [each for each in yaml.load_all(done.stdout, LOADER)
                if each and each["kind"] == "StatefulSet"]

    def installed(self, pods, **values):
        """`pods` has a letter for each: Ready, unready, crashing or pending."""
        members, = self.stateful_sets(self.upgrade({}, {"replicaCount": len(pods), **values}))
        members["status"] = {"readyReplicas": pods.count("R")}
        return {"StatefulSet/shop-quorate": members} | {
            f"Pod/shop-quorate-{number}": {"metadata": {}, "status": self.POD_STATES[state]}
            for number, state in enumerate(pods)}

    def assert_outcome(self, live, values, refusal):
        done = self.upgrade(live, values)
        self.assertEqual(done.returncode, 1 if refusal else 0, (values, done.stderr))
        self.assertIn(refusal, done.stderr)

    def has_policy(self, spec, values=None, release=None):
        """Whether the chart renders its policy beside a live one, which `release` has created."""
        annotations = {"meta.helm.sh/release-name": release} if release else {}
        live = {"metadata": {"name": "live", "annotations": annotations}, "spec": spec}
        done = self.upgrade({"NetworkPolicy/": {"items": [live]}}, values or {})
        self.assertEqual(done.returncode, 0, done.stderr)
        return "kind: NetworkPolicy" in done.stdout

    def test_the_default_policy_gives_way_to_one_that_selects_a_member(self):
        def term(key, operator, *values):
            return {"matchExpressions": [{"key": key, "operator": operator, "values": values}]}
        name = "app.kubernetes.io/name"
        for selector, selects in (
                ({}, True), ({"matchLabels": {name: "quorate", "team": "a"}}, True),
                ({"matchLabels": {name: "quorate", "team": "b"}}, False),
                ({"matchLabels": {"absent": ""}}, False),
                ({"matchLabels": {"statefulset.kubernetes.io/pod-name": "shop-quorate-2"}}, True),
                (term(name, "In", "web", "quorate"), True), (term(name, "In", "web"), False),
                (term("absent", "NotIn", "a"), True), (term("team", "NotIn", "a"), False),
                (term("team", "Exists"), True), (term("absent", "Exists"), False),
                (term("absent", "DoesNotExist"), True), (term(name, "DoesNotExist"), False),
                (term("team", "Exists") | {"matchLabels": {name: "web"}}, False)):
            with self.subTest(selector):
                self.assertEqual(self.has_policy({"podSelector": selector},
                                                 {"podLabels": {"team": "a"}}), not selects)

    def test_only_an_ingress_policy_from_outside_counts_and_an_explicit_value_wins(self):
        ingress, egress = ({"podSelector": {}, "policyTypes": [each]}
                           for each in ("Ingress", "Egress"))
        self.assertTrue(self.has_policy(egress))
        self.assertTrue(self.has_policy(ingress, release="shop"))
        self.assertFalse(self.has_policy(ingress, release="other"))
        self.assertTrue(self.has_policy(ingress, {"networkPolicy": {"enabled": True}}))
        self.assertFalse(self.has_policy(egress, {"networkPolicy": {"enabled": False}}))
        live = {"NetworkPolicy/": {"items": [{"metadata": {"name": "live"}, "spec": ingress}]}}
        self.assert_outcome(live, {"networkPolicy": {"allowExternal": False}},
                            "Set networkPolicy.enabled=true")

    def test_a_later_default_deny_does_not_take_the_policy_that_connects_the_members(self):
        own = {"metadata": {"name": "shop-quorate",
                            "annotations": {"meta.helm.sh/release-name": "shop"}},
               "spec": {"podSelector": {}}}
        for rules, stays in (({}, True), ({"ingress": [{"ports": [{"port": 2379}]}]}, False)):
            other = {"metadata": {"name": "later"}, "spec": {"podSelector": {}} | rules}
            done = self.upgrade({"NetworkPolicy/": {"items": [other, own]}}, {})
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual("kind: NetworkPolicy" in done.stdout, stays, rules)

    def test_a_scale_down_drops_no_ready_pod(self):
        for pods, count, more, refusal in (
                ("RRR", 2, {}, "for shop-quorate-2 first"), ("RRc", 2, {}, ""),
                ("RRRRR", 3, {}, "for shop-quorate-3 and shop-quorate-4 first"),
                ("RRRR", 3, {}, "for shop-quorate-3 first"), ("RRRcc", 3, self.NEW_IMAGE, ""),
                ("pRRcc", 3, self.NEW_IMAGE, "would break quorum")):
            with self.subTest(pods=pods):
                self.assert_outcome(self.installed(pods), {"replicaCount": count} | more, refusal)

    def test_an_upgrade_asks_the_members_only_if_one_may_lack_a_pod(self):
        three, claim = self.installed("RRR"), "PersistentVolumeClaim/data-shop-quorate-3"
        for live, asks in ((self.installed("RRRcc"), True), (three, False),
                           (three | {claim: {"metadata": {}}}, True)):
            self.assertIn("helm.sh/hook: pre-rollback" + (",pre-upgrade\n" if asks else "\n"),
                          self.upgrade(live, {}).stdout)

    def test_an_update_must_not_stop_a_pod_that_the_quorum_needs(self):
        for pods, refusal in (("RuR", "Wait for shop-quorate-1"), ("RRp", ""), ("pRRRR", ""),
                              ("ppR", ""), ("cuR", "Wait for shop-quorate-0 and shop-quorate-1"),
                              ("pRu", "Wait for shop-quorate-0 to"), ("RRu", ""), ("uRc", ""),
                              ("ppuuR", "would break quorum"), ("pRRRu", ""), ("ccR", ""),
                              ("uuu", ""), ("ccu", "")):
            with self.subTest(pods=pods):
                self.assert_outcome(self.installed(pods),
                                    {"replicaCount": len(pods)} | self.NEW_IMAGE, refusal)
        claim = {"PersistentVolumeClaim/data-shop-quorate-3": {"metadata": {}}}
        self.assert_outcome(self.installed("Ruu") | claim, self.NEW_IMAGE, "raise replicaCount")
        live = self.installed("pRR")
        self.assert_outcome(live, {"service": {"type": "NodePort"}}, "")
        live["StatefulSet/shop-quorate"]["spec"]["updateStrategy"] = {"type": "OnDelete"}
        self.assert_outcome(live, self.NEW_IMAGE, "")

    def test_a_healthy_cluster_keeps_its_peer_urls_and_is_not_forced(self):
        live = self.installed("RRR")
        self.assert_outcome(live, {"service": {"peerPort": 2480}}, "cannot change")
        self.assert_outcome(live, {"extraEnvVars": variables(ETCD_FORCE_NEW_CLUSTER="true")},
                            "all members are ready")

    def test_only_a_sole_member_changes_its_peer_url(self):
        tls = {"auth": {"peerTls": EVERYTHING["auth"]["peerTls"]}}
        claim = {"PersistentVolumeClaim/data-shop-quorate-1": {"metadata": {}}}
        for pods, claims, count, refusal in (
                ("R", {}, 1, ""), ("R", {}, 3, "cannot change"), ("RRR", {}, 0, "cannot change"),
                ("", claim, 3, "cannot change"), ("", {}, 3, ""), ("RRu", {}, 3, "")):
            with self.subTest(pods=pods, count=count):
                self.assert_outcome(self.installed(pods) | claims, tls | {"replicaCount": count},
                                    refusal)

    def test_no_empty_pod_gets_client_settings_that_the_members_lack(self):
        tls = {"auth": {"tls": {"enabled": True, "existingSecret": "clients"}}}
        mutual = {"auth": {"tls": EVERYTHING["auth"]["tls"]}}
        no_claims = {"persistence": {"enabled": False}}
        for before, after, refusal in (
                ({}, tls, ""), ({}, tls | {"replicaCount": 5}, "then raise replicaCount"),
                (no_claims, no_claims | tls, "Without volumes"),
                (no_claims, no_claims | {"service": {"port": 2479}}, "Without volumes"),
                (no_claims | mutual, no_claims | tls, "Without volumes"),
                (no_claims | tls, no_claims | mutual, "")):
            with self.subTest(before=before, after=after):
                self.assert_outcome(self.installed("RRR", **before), after, refusal)

    def test_a_parent_with_the_first_chart_must_upgrade_to_0_9_first(self):
        live = self.installed("RRR")
        self.assert_outcome(live, {}, "")
        del live["StatefulSet/shop-quorate"]["metadata"]["annotations"]
        for values in ({}, {"replicaCount": 0}):
            self.assert_outcome(live, values, "Upgrade to chart 0.9.0 first")

    def test_no_member_starts_before_the_restore_has_succeeded(self):
        live = self.installed("", **RESTORE)
        job = live["StatefulSet/shop-quorate"]["metadata"]["annotations"]["quorate/restore-job"]
        self.assertIn(f"  name: {job}\n", self.upgrade({}, RESTORE).stdout)
        self.assert_outcome(live, {}, "")
        for status, refusal in (({"active": 1}, "has not succeeded"), ({"succeeded": 1}, "")):
            self.assert_outcome(live | {f"Job/{job}": {"status": status}}, {}, refusal)

    def test_all_pods_are_replaced_only_if_no_quorum_runs_and_no_data_is_lost(self):
        def replaces(live, values):
            done = self.upgrade(live, values)
            self.assertEqual(done.returncode, 0, done.stderr)
            return len(self.stateful_sets(done)) == 2
        no_claims = {"persistence": {"enabled": False}}
        for pods, values, expected in (("ucp", {}, True), ("uup", {}, False), ("Rpp", {}, False),
                                       ("ppp", no_claims, True), ("cpp", no_claims, False)):
            self.assertEqual(replaces(self.installed(pods, **values), values | self.NEW_IMAGE),
                             expected, pods)
        live = self.installed("ppp")
        self.assertEqual([replaces(live, values) for values in (self.NEW_IMAGE, {}, no_claims)],
                         [True, False, False])
        live["StatefulSet/shop-quorate"]["spec"]["persistentVolumeClaimRetentionPolicy"] = {
            "whenDeleted": "Delete"}
        self.assertFalse(replaces(live, self.NEW_IMAGE))


if __name__ == "__main__":
    if not os.access(HELM, os.X_OK):
        skip("set QUORATE_HELM to the program helm")
    unittest.main()
