"""What helm makes of the chart, and which values it refuses. kubernetes/helm_test.py runs it.

QUORATE_HELM names the program helm.
"""

import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import yaml

from support.program import skip, take_program

SOURCE = Path(__file__).resolve().parents[3]
PACKAGING = SOURCE / "scripts/packaging"
CHART = PACKAGING / "chart"
HELM = os.environ.get("QUORATE_HELM", "")
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
EVERYTHING = {
    "auth": {"rbac": {"create": True, "rootPassword": "secret"},
             "tls": {"enabled": True, "existingSecret": "clients", "clientCertAuth": True},
             "peerTls": {"enabled": True, "existingSecret": "peers"}},
    "backup": {"url": "s3://backups/a", "existingSecret": "bucket", "recipients": ["age1abc"]},
    "auditLog": {"enabled": True, "reads": True},
    "metrics": {"serviceMonitor": {"enabled": True}, "prometheusRule": {"enabled": True}},
}
GUARD = "-remove-members-before-scaling-to-"
HOOK = "-remove-members-first-"
RESTORE = {"replicaCount": 0, "restore": {"from": "s3://b/a"}}


def helm(*words, values=None):
    return subprocess.run([HELM, *words, "--values=-"], input=json.dumps(values or {}), text=True,
                          capture_output=True, check=False)


def variables(**values):
    return [{"name": name, "value": value} for name, value in values.items()]


def blanked(values, blank, kept):
    """Returns the values with `blank` in the place of each, except for the names in `kept`."""
    return {name: blanked(value, blank, kept) if isinstance(value, dict) and value else blank
            for name, value in values.items() if name not in kept}


def restore_job(objects):
    job, = (each for name, each in objects.items() if name.startswith("Job/shop-quorate-restore-"))
    return job


def hook(objects):
    job, = (each for name, each in objects.items() if HOOK in name)
    return job


def restore_pod(objects):
    return restore_job(objects)["spec"]["template"]["spec"]


class Chart(unittest.TestCase):
    server = ""

    def render(self, values, chart=CHART, flags=()):
        """Returns the objects by "Kind/name"."""
        done = helm("template", "shop", chart, "--namespace=prod", *flags, values=values)
        self.assertEqual(done.returncode, 0, done.stderr)
        return {f"{each['kind']}/{each['metadata']['name']}": each
                for each in yaml.load_all(done.stdout, LOADER) if each}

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

    def test_backup_users_need_no_bucket(self):
        args = self.member(self.render({"backup": {"users": ["cron", "velero"]}}))["args"]
        self.assertEqual([each for each in args if "backup" in each],
                         ["--backup-users=cron,velero"])

    def compaction_flags(self, **values):
        return " ".join(each.removeprefix("--auto-compaction-")
                        for each in self.member(self.render(values))["args"] if "compact" in each)

    def test_only_the_default_hour_gives_way_to_the_size(self):
        flags = self.compaction_flags
        self.assertEqual(flags(), "mode=size retention=1h")
        self.assertEqual(flags(autoCompactionMode="periodic"), "mode=periodic retention=1h")
        self.assertEqual(flags(autoCompactionRetention="7d"), "mode=periodic retention=7d")
        self.assertEqual(flags(extraArgs=["--auto-compaction-retention=0"]),
                         "mode=periodic retention=1h retention=0")

    def test_without_a_retention_all_history_stays(self):
        for retention in (0, "0", "", None):
            self.assertEqual(self.compaction_flags(autoCompactionRetention=retention),
                             "retention=0")
        own = variables(ETCD_AUTO_COMPACTION_RETENTION="5h")
        self.assertEqual(self.compaction_flags(autoCompactionRetention=0, extraEnvVars=own), "")

    def test_compaction_by_size_has_no_retention(self):
        self.assertEqual(self.compaction_flags(autoCompactionMode="size"), "mode=size")
        self.assert_refused({"autoCompactionMode": "size", "autoCompactionRetention": "7d"},
                            "Remove autoCompactionRetention")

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
        self.assertEqual(restore_job(objects)["spec"]["template"]["metadata"],
                         {"labels": {"quorate/restore": "shop-quorate"}})

    def test_no_tool_prunes_the_restored_claim_or_the_password(self):
        objects = self.render(EVERYTHING | RESTORE)
        for name in ("PersistentVolumeClaim/data-shop-quorate-0", "Secret/shop-quorate"):
            annotations = objects[name]["metadata"]["annotations"]
            self.assertEqual(annotations["helm.sh/resource-policy"], "keep")
            self.assertIn("Prune=false", annotations["argocd.argoproj.io/sync-options"])
            self.assertEqual(annotations["kustomize.toolkit.fluxcd.io/prune"], "disabled")

    def test_a_restore_has_the_settings_of_the_members(self):
        objects = self.render(EVERYTHING | RESTORE | {
            "commonLabels": {"team": "a"}, "podAnnotations": {"role": "b"},
            "podLabels": {"identity": "c", "app.kubernetes.io/name": "quorate"},
            "serviceAccount": {"create": True}, "tolerations": [{"operator": "Exists"}],
            "extraEnvVars": variables(AWS_ROLE_SESSION_NAME="$(NAMESPACE)")})
        self.assertEqual(restore_job(objects)["spec"]["template"]["metadata"], {
            "labels": {"team": "a", "identity": "c", "quorate/restore": "shop-quorate"},
            "annotations": {"role": "b"}})
        job, members = restore_pod(objects), self.pod(objects)
        for field in members.keys() - {"affinity", "containers", "volumes"}:
            self.assertEqual(job[field], members[field])
        self.assertEqual(job["volumes"][1:], members["volumes"])
        container, = job["containers"]
        for field in ("image", "envFrom", "resources", "securityContext", "volumeMounts"):
            self.assertEqual(container[field], self.member(objects)[field])
        self.assertEqual([each["name"] for each in container["env"]],
                         ["POD_NAME", "NAMESPACE", "AWS_ROLE_SESSION_NAME"])

    def test_a_restore_takes_a_file_from_a_volume_or_from_standard_input(self):
        values = {"replicaCount": 0, "restore": {"from": "/old/last.db"}}
        self.assert_refused(values, "is a path in the pod")
        job, = restore_pod(self.render(values | {
            "extraVolumeMounts": [{"name": "old", "mountPath": "/old"}]}))["containers"]
        self.assertEqual(job["args"][0], "/old/last.db")
        job, = restore_pod(self.render(values | {"restore": {"from": "-"}}))["containers"]
        self.assertEqual((job["args"][0], job["stdin"], job["stdinOnce"]), ("-", True, True))

    def test_a_restore_gets_its_point_and_a_new_job_in_the_same_revision(self):
        names = set()
        for point in ("", "3f9a0c12e4b1-1207-58340", "3f9a0c12e4b1-1207-r58311"):
            objects = self.render({"replicaCount": 0,
                                   "restore": {"from": "s3://b/a", "point": point}})
            job, = restore_pod(objects)["containers"]
            self.assertEqual(job["args"][2:], [f"--point={point}"] if point else [])
            names.add(restore_job(objects)["metadata"]["name"])
        self.assertEqual(len(names), 3)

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
        for pod in (self.pod(objects), restore_pod(objects)):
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
        self.assert_refused({"auth": {"rbac": {"enabled": True}}}, "requires auth.rbac.rootPass")
        self.assert_refused({"service": {"type": "NodePort", "loadBalancerSourceRanges": ["a"]}},
                            "does not restrict a NodePort")
        for password in ("secret ", "two\nlines"):
            self.assert_refused({"auth": {"rbac": {"create": True, "rootPassword": password}}},
                                "a single line without")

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
                            "which Quorate ignores")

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
            "an etcd image", "number of revisions", "must differ", "replicaCount=0",
            "volumePermissions.enabled=false", "ETCD_DATA_DIR")
        self.assert_refused(
            {"readinessProbe": {"enabled": False},
             "extraArgs": ["--listen-client-urls=http://127.0.0.1:2379", "--read-replica"]},
            "readinessProbe.enabled=true", "would close the port", "only voting members")
        self.render({"replicaCount": 1, "readinessProbe": {"enabled": False},
                     "extraArgs": ["--listen-client-urls=http://[::]:2379,unix://q:0"]})

    def test_extra_settings_that_the_server_refuses_beside_the_flags_are_refused(self):
        given = variables(ETCD_INITIAL_CLUSTER_STATE="existing", ETCD_DISCOVERY="a",
                          ETCD_DISCOVERY_SRV="a", ETCD_DISCOVERY_TOKEN="a",
                          ETCD_DISCOVERY_ENDPOINTS="a")
        self.assert_refused({"extraEnvVars": given},
                            *(f"has {each['name']}, which conflicts" for each in given))
        self.assert_refused({"extraArgs": ["--initial-cluster-state=existing"]}, "which conflicts")
        self.assert_refused({"extraArgs": ["--log-level=warn"],
                             "extraEnvVars": variables(ETCD_LOG_LEVEL="warn")}, "has its flag")
        self.render({"extraEnvVars": variables(ETCD_INITIAL_CLUSTER_STATE="new"),
                     "extraArgs": ["--discovery="]})
        self.render({"extraEnvVars": variables(ETCD_INITIAL_CLUSTER_STATE="existing"),
                     "extraArgs": ["--bootstrap-expect=0"]})

    def test_the_hook_needs_nothing_that_the_release_creates_and_gets_no_clients(self):
        nodes = {"nodeAffinity": {"a": "b"}}
        job = hook(self.render(EVERYTHING | {
            "replicaCount": 5, "serviceAccount": {"create": True},
            "affinity": nodes | {"podAffinity": {"c": "d"}}}))
        self.assertEqual(job["metadata"]["annotations"]["helm.sh/hook"], "pre-rollback,pre-upgrade")
        self.assertEqual(job["spec"]["template"]["metadata"]["labels"],
                         {"quorate/scale-check": "shop-quorate"})
        pod = job["spec"]["template"]["spec"]
        container, = pod["containers"]
        self.assertFalse({"serviceAccountName", "volumes", "envFrom"} & {*pod, *container})
        self.assertEqual(pod["affinity"], nodes)
        self.assertEqual([each["value"] for each in container["env"][1:]],
                         ["http://shop-quorate-headless.$(NAMESPACE).svc.cluster.local:2381", "5"])
        for values in ({"replicaCount": 0}, {"scaleCheck": {"enabled": False}}):
            self.assertFalse([name for name in self.render(values) if HOOK in name])

    def test_the_password_file_of_the_manual_has_only_the_password(self):
        line = re.search(r".*>root-password", (SOURCE / "docs/helm.md").read_text())[0]
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["bash", "-ec", line], cwd=folder, check=True)
        self.assertRegex((folder / "root-password").read_text(), r"\A\w{32}\Z")

    def test_an_update_waits_for_the_peers_and_quoratectl_takes_flags(self):
        member = self.member(self.render(EVERYTHING))
        self.assertEqual(member["readinessProbe"]["httpGet"]["path"], "/readyz?include=peers")
        self.assertEqual([each["name"] for each in member["env"][2:]],
                         [f"QUORATECTL_DEFAULT_{name}"
                          for name in ("ENDPOINTS", "CACERT", "CERT", "KEY")])

    def test_other_names_change_an_immutable_object_that_comes_first(self):
        def fixed(values):
            return self.render(values)["ConfigMap/shop-quorate-fixed-names"]
        usual = fixed({})
        self.assertTrue(usual["immutable"])
        self.assertEqual(usual["metadata"]["annotations"], {"argocd.argoproj.io/sync-wave": "-1"})
        self.assertEqual(fixed(EVERYTHING | {"commonLabels": {"a": "b"}})["data"], usual["data"])
        for values in ({"nameOverride": "a"}, {"fullnameOverride": "a"},
                       {"selectorLabels": {"a": "b"}}, {"service": {"headlessName": "a"}}):
            self.assertNotEqual(fixed(values)["data"], usual["data"])

    def test_values_that_are_null_or_empty_have_their_defaults(self):
        defaults = yaml.safe_load((CHART / "values.yaml").read_text())
        # For these, values.yaml gives "empty" or "null" a meaning.
        kept = {"clusterDomain", "autoCompactionRetention", "podAntiAffinityPreset", "resources"}
        contexts = {"podSecurityContext", "containerSecurityContext"}
        turned_on = {"backup": {"url": "s3://b/a"}, "networkPolicy": {"enabled": True},
                     "auth": {"peerTls": {"enabled": True, "existingSecret": "peers"}},
                     "metrics": {"serviceMonitor": {"enabled": True}}}
        flags = ["--set=backup.url=s3://b/a,networkPolicy.enabled=true,auth.peerTls.enabled=true",
                 "--set=auth.peerTls.existingSecret=peers,metrics.serviceMonitor.enabled=true"]
        expected = self.render(turned_on)
        for blank in (None, ""):
            self.assertEqual(self.render(blanked(defaults, blank, kept | contexts), flags=flags),
                             expected)
        self.assertEqual(self.render(dict.fromkeys(defaults.keys() - kept)), self.render({}))
        self.assertEqual(self.render({
            "podLabels": {"a": None}, "extraArgs": ["", None], "tolerations": [None],
            "extraEnvVars": variables(ETCD_NAME="", ETCD_DATA_DIR=None)}), self.render({}))
        context = self.pod(self.render({"podSecurityContext": {"fsGroup": None}}))
        self.assertNotIn("fsGroup", context["securityContext"])
        self.assertEqual(*(self.render({
            "podSecurityContext": {"runAsUser": blank}, "resources": {"requests": {"cpu": blank}},
            "containerSecurityContext": {"runAsUser": blank}}) for blank in ("", None)))

    def test_unknown_values_are_accepted_only_if_they_are_unset(self):
        self.assertEqual(self.render({"resourcesPreset": None, "sidecars": [], "logLevel": "",
                                      "service": {"headless": {"annotations": {}}}}),
                         self.render({}))
        self.assert_refused({"sidecars": [{}], "usePasswordFiles": False, "replicas": 0,
                             "service": {"headless": {"annotations": {"a": "b"}}}},
                            "sidecars", "usePasswordFiles", "replicas", "headless", "no such value")

    def test_argo_cd_cannot_sync_a_scale_down_that_breaks_quorum(self):
        def guards(count, *flags):
            objects = self.render({"replicaCount": count}, flags=flags)
            return {name: each["immutable"] for name, each in objects.items() if GUARD in name}
        sizes = {count: guards(count) for count in (0, 1, 2, 3, 5, 7)}
        refused = {(old, new) for old in sizes for new in sizes for name in sizes[new]
                   if sizes[old].get(name) and not sizes[new][name]}
        self.assertEqual(refused, {(2, 1), (3, 1), (3, 2), (5, 1), (5, 2), (7, 1), (7, 2), (7, 3)})
        self.assertEqual(guards(3, "--is-upgrade"), {})

    def test_templates_of_helm_are_expanded_and_those_of_other_tools_stay(self):
        vault = '{{ with secret "a" }}{{ .Data.b }}{{ end }}'
        objects = self.render({
            "extraEnvVars": variables(ETCD_CORS="https://{{ .Release.Name }}.example.com"),
            "extraArgs": ["--host-whitelist={{ .Release.Namespace }}"],
            "backup": {"existingSecret": '{{ include "quorate.fullname" . }}-bucket'},
            "auth": {"rbac": {"create": True, "rootPassword": "{{ .Values"}},
            "podAnnotations": {"vault": vault, "size": "{{ .Values.persistence.size }}"}})
        member = self.member(objects)
        self.assertEqual(member["env"][-1]["value"], "https://shop.example.com")
        self.assertEqual(member["args"][-1], "--host-whitelist=prod")
        self.assertEqual(member["envFrom"], [{"secretRef": {"name": "shop-quorate-bucket"}}])
        pod = objects["StatefulSet/shop-quorate"]["spec"]["template"]
        self.assertEqual(pod["metadata"]["annotations"], {"vault": vault, "size": "8Gi"})

    def test_the_usual_values_of_other_charts_take_effect(self):
        objects = self.render(EVERYTHING | {
            "commonLabels": {"team": "a", "app.kubernetes.io/name": "b"},
            "terminationGracePeriodSeconds": 60,
            "serviceAccount": {"create": True, "annotations": {"role": "c"}},
            "service": {"type": "LoadBalancer", "loadBalancerSourceRanges": ["192.0.2.0/24"],
                        "clientPortNameOverride": "tcp-c", "peerPortNameOverride": "tcp-p",
                        "metricsPortNameOverride": "http-m"}})
        selector = {"app.kubernetes.io/name": "quorate", "app.kubernetes.io/instance": "shop"}
        pods, service = (objects[f"{kind}/shop-quorate"]["spec"]
                         for kind in ("StatefulSet", "Service"))
        for each in (*objects.values(), pods["template"]):
            self.assertEqual(each["metadata"]["labels"], selector | {"team": "a"})
        self.assertEqual((pods["selector"]["matchLabels"], service["selector"]), (selector,) * 2)
        self.assertEqual(pods["volumeClaimTemplates"][0]["metadata"], {"name": "data"})
        self.assertEqual(self.pod(objects)["terminationGracePeriodSeconds"], 60)
        self.assertEqual(self.pod(objects)["serviceAccountName"], "shop-quorate")
        self.assertEqual(objects["ServiceAccount/shop-quorate"]["metadata"]["annotations"],
                         {"role": "c"})
        self.assertEqual(service["loadBalancerSourceRanges"], ["192.0.2.0/24"])
        ports = service["ports"] + objects["Service/shop-quorate-headless"]["spec"]["ports"]
        self.assertEqual([each["name"] for each in ports], ["tcp-c", "tcp-c", "tcp-p", "http-m"])
        self.assertEqual(objects["ServiceMonitor/shop-quorate"]["spec"]["endpoints"][0]["port"],
                         "http-m")
        own = self.render({"serviceAccount": {"name": "own"}})
        self.assertEqual(self.pod(own)["serviceAccountName"], "own")

    def test_the_network_policy_leaves_the_peer_port_to_the_members(self):
        for allows_all in (True, False):
            policy = self.render({"networkPolicy": {"enabled": True, "allowExternal": allows_all}})[
                "NetworkPolicy/shop-quorate"]["spec"]
            members, metrics, clients = policy["ingress"]
            self.assertEqual(members, {"from": [{"podSelector": policy["podSelector"]}]})
            self.assertEqual(metrics, {"ports": [{"port": "metrics"}]})
            self.assertEqual(clients["ports"], [{"port": "client"}])
            self.assertEqual("from" not in clients, allows_all)
        self.assert_refused({"networkPolicy": {"enabled": False, "allowExternal": False},
                             "serviceAccount": {"annotations": {"role": "a"}}},
                            "networkPolicy.enabled=true", "serviceAccount.create=true")

    def test_the_notes_say_that_the_policy_adds_to_those_of_cilium_and_calico(self):
        """`helm template` omits the notes, so a copy of the chart has them in an object."""
        chart = Path(self.enterContext(tempfile.TemporaryDirectory()), "chart")
        shutil.copytree(CHART, chart)
        text = (CHART / "templates/NOTES.txt").read_text()
        (chart / "templates/notes.yaml").write_text(
            '{{- define "notes" }}' + text + "{{ end }}\nkind: Notes\nmetadata: {name: all}\n"
            'text: {{ include "notes" . | toJson }}\n')

        def notes(kind, **policy):
            return self.render({"networkPolicy": policy}, chart,
                               [f"--api-versions={kind}"])["Notes/all"]["text"]
        cilium = "cilium.io/v2/CiliumNetworkPolicy"
        for kind, plugin in ((cilium, "Cilium"),
                             ("projectcalico.org/v3/NetworkPolicy", "Calico"),
                             ("crd.projectcalico.org/v1/GlobalNetworkPolicy", "Calico")):
            self.assertRegex(notes(kind), f"policies of {plugin}\\. .*networkPolicy.allowExternal")
        for text in (notes("example.test/v1/NetworkPolicy"), notes(cilium, enabled=False),
                     notes(cilium, allowExternal=False)):
            self.assertNotIn("allowExternal", text)

    def test_the_network_policy_is_the_default_and_admits_further_listeners(self):
        name = "NetworkPolicy/shop-quorate"
        self.assertEqual(self.render({})[name],
                         self.render({"networkPolicy": {"enabled": True}})[name])
        self.assertNotIn(name, self.render({"networkPolicy": {"enabled": False}}))
        mesh = {"ports": [{"port": 15020}]}
        _, metrics, clients, extra = self.render({
            "networkPolicy": {"extraIngress": [mesh]},
            "extraArgs": ["--listen-client-urls=http://0.0.0.0:2379,http://[::1]:4001",
                          "--listen-metrics-urls=http://0.0.0.0:2381, http://0.0.0.0:9090",
                          "--listen-peer-urls=http://0.0.0.0:2380,http://0.0.0.0:7001"],
            "extraEnvVars": variables(ETCD_LISTEN_CLIENT_HTTP_URLS="http://0.0.0.0:8080"),
        })[name]["spec"]["ingress"]
        self.assertEqual([each["port"] for each in metrics["ports"]], ["metrics", 9090])
        self.assertEqual([each["port"] for each in clients["ports"]], ["client", 4001, 8080])
        self.assertEqual(extra, mesh)

    def test_the_policy_of_the_plain_manifest_selects_and_admits_only_its_own_pods(self):
        objects = {each["kind"]: each["spec"]
                   for each in yaml.safe_load_all((PACKAGING / "statefulset.yaml").read_text())}
        own = {"matchLabels": objects["StatefulSet"]["template"]["metadata"]["labels"]}
        self.assertEqual(objects["NetworkPolicy"]["podSelector"], own)
        self.assertEqual(objects["NetworkPolicy"]["ingress"], [
            {"from": [{"podSelector": own}]}, {"ports": [{"port": "metrics"}]},
            {"ports": [{"port": "client"}]}])

    def test_the_plain_manifest_leads_no_client_to_a_release_of_the_chart(self):
        labels = self.render({})["StatefulSet/shop-quorate"]["spec"]["selector"]["matchLabels"]
        objects = {f"{each['kind']}/{each['metadata']['name']}": each["spec"].get("selector")
                   for each in yaml.safe_load_all((PACKAGING / "statefulset.yaml").read_text())}
        for selector in (objects["Service/quorate"], objects["Service/quorate-join"],
                         objects["PodDisruptionBudget/quorate"]["matchLabels"]):
            self.assertFalse(selector.items() <= labels.items())
        self.assertEqual(objects["StatefulSet/quorate"]["matchLabels"],
                         {"app.kubernetes.io/name": "quorate"}, "a selector cannot change")

    def test_a_parent_keeps_the_names_of_its_own_library(self):
        parent = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(CHART, parent / "charts/quorate")
        name = '"common.names.fullname"'
        for path, content in (
                ("Chart.yaml", "{apiVersion: v2, name: p, version: 1.0.0}"),
                ("templates/own.yaml", "kind: Own\nmetadata:\n name: {{ include " + name + " . }}"),
                ("charts/common/Chart.yaml",
                 "{apiVersion: v2, name: common, version: 1.0.0, type: library}"),
                ("charts/common/templates/lib/chart/_names.tpl",
                 "{{ define " + name + " }}orders{{ end }}")):
            (parent / path).parent.mkdir(parents=True, exist_ok=True)
            (parent / path).write_text(content)
        self.assertLessEqual({"Own/orders", "StatefulSet/shop-quorate"},
                             self.render({}, parent).keys())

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
        self.assertEqual(sorted(name for name in objects if "-remove-members-" not in name),
                         ["Client/shop-etcd", "ConfigMap/shop-etcd-fixed-names",
                          "NetworkPolicy/shop-etcd", "Secret/shop-etcd", "Service/shop-etcd",
                          "Service/shop-etcd-headless", "StatefulSet/shop-etcd"])
        self.assertEqual(objects["Secret/shop-etcd"]["data"], {"etcd-root-password": "c2VjcmV0"})
        self.assertEqual(objects["Service/shop-etcd"]["spec"]["ports"],
                         [{"name": "client", "port": 2479, "targetPort": "client"}])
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
