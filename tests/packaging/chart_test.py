#!/usr/bin/python3 -B
"""What helm makes of the chart, and which values it refuses. tests/kubernetes/helm_test.py runs it.

    chart_test.py --server PROGRAM [unittest's arguments]

QUORATE_HELM names the program helm.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import yaml

SOURCE = Path(__file__).resolve().parents[2]
sys.path.append(str(SOURCE / "tests"))

from support.program import skip, take_program  # noqa: E402

PACKAGING = SOURCE / "scripts/packaging"
CHART = PACKAGING / "chart"
HELM = os.environ.get("QUORATE_HELM", "")
EVERYTHING = {
    "auth": {"rbac": {"create": True, "rootPassword": "secret"},
             "tls": {"enabled": True, "existingSecret": "clients", "clientCertAuth": True},
             "peerTls": {"enabled": True, "existingSecret": "peers"}},
    "backup": {"url": "s3://backups/a", "existingSecret": "bucket", "recipients": ["age1abc"]},
    "auditLog": {"enabled": True, "reads": True},
    "metrics": {"serviceMonitor": {"enabled": True}, "prometheusRule": {"enabled": True}},
}


def helm(*words, values=None):
    return subprocess.run([HELM, *words, "--values=-"], input=json.dumps(values or {}), text=True,
                          capture_output=True, check=False)


def variables(**values):
    return [{"name": name, "value": value} for name, value in values.items()]


class Chart(unittest.TestCase):
    server = ""

    def render(self, values, chart=CHART, flags=()):
        """Returns the objects by "Kind/name"."""
        done = helm("template", "shop", chart, "--namespace=prod", *flags, values=values)
        self.assertEqual(done.returncode, 0, done.stderr)
        return {f"{each['kind']}/{each['metadata']['name']}": each
                for each in yaml.safe_load_all(done.stdout) if each}

    def pod(self, objects, name="StatefulSet/shop-quorate"):
        return objects[name]["spec"]["template"]["spec"]

    def member(self, objects, name="shop-quorate"):
        return self.pod(objects, f"StatefulSet/{name}")["containers"][0]

    def assert_refused(self, values, *words):
        done = helm("template", "shop", CHART, values=values)
        self.assertEqual(done.returncode, 1, values)
        for word in words:
            self.assertIn(word, done.stderr)

    def test_the_plain_manifest_is_that_of_the_chart(self):
        path = f"{os.path.dirname(HELM)}:{os.environ['PATH']}"
        made = subprocess.check_output([PACKAGING / "manifest.sh"], env={"PATH": path}, text=True)
        self.assertEqual((PACKAGING / "statefulset.yaml").read_text(), made,
                         "statefulset.yaml is stale; manifest.sh says how to renew it")

    def test_the_chart_passes_lint_and_has_the_number_of_the_release(self):
        done = helm("lint", "--strict", CHART, values=EVERYTHING)
        self.assertEqual(done.returncode, 0, done.stdout)
        release = re.search(r"\bversion *: *'([\d.]+)'", (SOURCE / "meson.build").read_text())[1]
        chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
        self.assertEqual((chart["version"], chart["appVersion"]), (release, release))

    def test_the_server_knows_every_flag_and_every_file_is_mounted(self):
        objects = self.render(EVERYTHING)
        pod = self.pod(objects)
        member = self.member(objects)
        folders = {each["name"]: each["mountPath"] for each in member["volumeMounts"]}
        files = [f"{folders[volume['name']]}/{item['path']}"
                 for volume in pod["volumes"] for item in volume["secret"]["items"]]
        page = subprocess.check_output([self.server, "--help"], text=True,
                                       stderr=subprocess.DEVNULL)
        for flag, _, value in (each.partition("=") for each in member["args"]):
            self.assertRegex(page, rf"(?m)^ *{flag}\s")
            if value.startswith("/run/"):
                self.assertIn(value, files)
        self.assertNotIn('"secret"', json.dumps(member))

    def test_the_alerts_watch_only_the_job_of_their_release(self):
        objects = self.render(EVERYTHING)
        endpoint, = objects["ServiceMonitor/shop-quorate"]["spec"]["endpoints"]
        job = endpoint["relabelings"][0]["replacement"]
        self.assertRegex(job, "quorate")
        groups = objects["PrometheusRule/shop-quorate"]["spec"]["groups"]
        rules = [rule for group in groups for rule in group["rules"]]
        self.assertEqual(len(rules), (CHART / "files/alerts.yaml").read_text().count(" expr:"))
        for rule in rules:
            self.assertEqual(set(re.findall(r'job=~?"[^"]*"', rule["expr"])), {f'job="{job}"'})

    def test_three_members_and_more_have_the_same_pods(self):
        three, five = (self.member(self.render({"replicaCount": count})) for count in (3, 5))
        self.assertEqual(three, five)
        self.assertIn("--bootstrap-expect=1", self.member(self.render({"replicaCount": 1}))["args"])

    def test_a_restore_fills_the_first_claim_and_gets_no_clients(self):
        objects = self.render({"replicaCount": 0, "persistence": {"storageClass": "-"},
                               "restore": {"from": "s3://b/a", "identitySecret": "age"}})
        template, = objects["StatefulSet/shop-quorate"]["spec"]["volumeClaimTemplates"]
        self.assertEqual(template["spec"]["storageClassName"], "")
        self.assertEqual(objects["PersistentVolumeClaim/data-shop-quorate-0"]["spec"],
                         template["spec"])
        self.assertNotIn("metadata", objects["Job/shop-quorate-restore-1"]["spec"]["template"])

    def test_a_restore_gets_its_point(self):
        for point in ("", "3f9a0c12e4b1-1207-58340", "3f9a0c12e4b1-1207-r58311"):
            objects = self.render({"replicaCount": 0,
                                   "restore": {"from": "s3://b/a", "point": point}})
            job, = self.pod(objects, "Job/shop-quorate-restore-1")["containers"]
            self.assertEqual(job["args"][2:], [f"--point={point}"] if point else [])

    def test_the_global_storage_classes_rank_as_in_the_charts_of_bitnami(self):
        for shared, own, expected in (({"storageClass": "a", "defaultStorageClass": "c"}, "b", "a"),
                                      ({"defaultStorageClass": "c"}, "b", "b"),
                                      ({"defaultStorageClass": "c"}, "", "c"),
                                      ({"storageClass": "-"}, "b", ""), ({}, "", None)):
            objects = self.render({"global": shared, "persistence": {"storageClass": own}})
            claim, = objects["StatefulSet/shop-quorate"]["spec"]["volumeClaimTemplates"]
            self.assertEqual(claim["spec"].get("storageClassName"), expected)

    def test_the_members_and_the_restore_pull_from_the_global_registry(self):
        objects = self.render({
            "replicaCount": 0, "restore": {"from": "s3://b/a"},
            "global": {"imageRegistry": "mirror:5000", "imagePullSecrets": [{"name": "a"}, "b"]},
            "image": {"registry": "own", "repository": "t/q", "tag": "v1", "pullSecrets": ["a"]}})
        for pod in (self.pod(objects), self.pod(objects, "Job/shop-quorate-restore-1")):
            self.assertEqual(pod["containers"][0]["image"], "mirror:5000/t/q:v1")
            self.assertEqual(pod["imagePullSecrets"], [{"name": "a"}, {"name": "b"}])
        self.assertEqual(self.member(self.render({"image": {"registry": "own"}}))["image"],
                         "own/quorate")

    def test_openshift_chooses_the_user_and_the_groups(self):
        openshift, ids = ["--api-versions=security.openshift.io/v1"], {"runAsUser", "fsGroup"}
        for mode, flags, expected in (("auto", [], ids), ("auto", openshift, set()),
                                      ("force", [], set()), ("disabled", openshift, ids)):
            values = {"global": {"compatibility": {"openshift": {"adaptSecurityContext": mode}}}}
            context = self.pod(self.render(values, flags=flags))["securityContext"]
            self.assertEqual(ids & set(context), expected)
            self.assertTrue(context["runAsNonRoot"])

    def test_mistyped_values_are_refused(self):
        self.assert_refused(
            {"replicas": 5, "replicaCount": "three", "persistence": {"size": "8GB"},
             "auth": {"rbac": {"craete": True}, "tls": {"enabled": "yes"}},
             "backup": {"url": "backups", "recipients": ["AGE-SECRET-KEY-1"]},
             "extraEnvVars": [{"name": "ETCD_MAX_TXN_OPS", "value": 500}]},
            "replicas", "replicaCount", "size", "craete", "enabled", "url", "recipients",
            "extraEnvVars")

    def test_a_protection_that_is_half_set_is_refused(self):
        self.assert_refused(
            {"auth": {"rbac": {"rootPassword": "secret"}, "tls": {"existingSecret": "clients"},
                      "peerTls": {"enabled": True}, "peer": {"secureTransport": True}}},
            "auth.rbac.create=true", "auth.tls.enabled=true", "auth.peerTls.existingSecret",
            "use auth.peerTls")
        self.assert_refused({"auth": {"rbac": {"enabled": True}}}, "needs auth.rbac.rootPassword")
        for password in ("secret ", "two\nlines"):
            self.assert_refused({"auth": {"rbac": {"create": True, "rootPassword": password}}},
                                "one line without blanks")

    def test_extra_settings_that_would_not_protect_the_store_are_refused(self):
        given = variables(
            ALLOW_NONE_AUTHENTICATION="no", ETCD_AUTO_TLS="true", ETCD_CERT_FILE="/a",
            ETCD_PEER_CLIENT_CERT_AUTH="1", ETCD_CFG_CLIENT_CERT_AUTH="true", ETCD_CONF_FILE="/b",
            ETCD_START_FROM_SNAPSHOT="yes", ETCD_DISASTER_RECOVERY="yes")
        given.append({"name": "ETCD_ROOT_PASSWORD", "valueFrom": {"secretKeyRef": {"name": "a"}}})
        flags = ["--client-cert-auth", "--peer-auto-tls", "--trusted-ca-file", "--config-file"]
        self.assert_refused({"extraEnvVars": given, "extraArgs": flags}, "Use auth.peerTls",
                            *(f"has {each['name']}," for each in given),
                            *(f"has {flag}," for flag in flags))
        self.assert_refused(EVERYTHING | {"extraEnvVars": variables(ETCD_ROOT_PASSWORD="other")},
                            "sets no password")

    def test_extra_settings_that_promise_nothing_or_take_effect_are_accepted(self):
        self.render({"extraArgs": ["--auto-tls=false"], "extraEnvVars": variables(
            ALLOW_NONE_AUTHENTICATION="yes", ETCD_ROOT_PASSWORD="", ETCD_PEER_AUTO_TLS="false",
            ETCD_START_FROM_SNAPSHOT="no")})
        self.render(EVERYTHING | {
            "extraArgs": ["--peer-cert-allowed-cn=a"],
            "extraEnvVars": variables(ALLOW_NONE_AUTHENTICATION="no", ETCD_CLIENT_CRL_FILE="/a")})

    def test_values_that_would_stop_the_members_are_refused(self):
        self.assert_refused(
            {"image": {"repository": "bitnamilegacy/etcd"}, "autoCompactionMode": "revision",
             "service": {"port": 2381}, "restore": {"from": "s3://b/a"},
             "volumePermissions": {"enabled": True},
             "extraEnvVars": [{"name": "ETCD_DATA_DIR", "value": "/data"}]},
            "an image of etcd", "number of revisions", "must differ", "replicaCount=0",
            "volumePermissions.enabled=false", "ETCD_DATA_DIR")

    def test_a_parent_finds_its_etcd_under_the_former_names(self):
        parent = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(CHART, parent / "charts/quorate")
        dependency = re.search(r"dependencies:\n.*\n", (SOURCE / "docs/helm.md").read_text())[0]
        (parent / "Chart.yaml").write_text(f"apiVersion: v2\nname: p\nversion: 1.0.0\n{dependency}")
        (parent / "templates").mkdir()
        (parent / "templates/client.yaml").write_text(
            'kind: Client\nmetadata:\n name: {{ include "common.names.fullname" .Subcharts.etcd }}')
        # The kinds of values that APISIX, Milvus and OpenEBS set.
        shared = {"imageRegistry": "mirror", "imagePullSecrets": ["pull"], "ofAnotherPart": 1}
        objects = self.render({"global": shared, "etcd": {
            "enabled": True, "name": "etcd", "prefix": "/p", "timeout": 30, "debug": False,
            "auth": {"rbac": {"create": True, "enabled": False, "rootPassword": "secret"},
                     "tls": {"enabled": False, "certFilename": "", "verify": True, "sni": ""},
                     "token": {"enabled": False}},
            "client": {"secureTransport": False}, "pdb": {"create": False},
            "containerSecurityContext": {"enabled": False}, "podAntiAffinityPreset": "hard",
            "persistence": {"storageClass": None, "accessMode": "ReadWriteOnce", "size": "10Gi"},
            "service": {"port": 2479, "nodePorts": {"clientPort": 31379, "peerPort": ""}},
            "readinessProbe": {"enabled": True, "periodSeconds": 20},
            "autoCompactionMode": "revision", "autoCompactionRetention": 1000000,
            "extraEnvVars": [{"name": "ETCD_ELECTION_TIMEOUT", "value": "2500"}]}}, parent)
        self.assertEqual(sorted(objects),
                         ["Client/shop-etcd", "Secret/shop-etcd", "Service/shop-etcd",
                          "Service/shop-etcd-headless", "StatefulSet/shop-etcd"])
        self.assertEqual(objects["Secret/shop-etcd"]["data"], {"etcd-root-password": "c2VjcmV0"})
        self.assertEqual(objects["Service/shop-etcd"]["spec"]["ports"],
                         [{"name": "client", "port": 2479}])
        member = self.member(objects, "shop-etcd")
        self.assertLessEqual({"--auto-compaction-retention=1000000",
                              "--listen-client-urls=http://0.0.0.0:2479"}, set(member["args"]))
        self.assertEqual(member["readinessProbe"]["periodSeconds"], 20)
        self.assertEqual(member["env"][-1]["value"], "2500")
        self.assertNotIn("securityContext", member)
        self.assertEqual(member["image"], "mirror/quorate")


if __name__ == "__main__":
    Chart.server = take_program("--server")
    if not os.access(HELM, os.X_OK):
        skip("set QUORATE_HELM to the program helm")
    unittest.main()
