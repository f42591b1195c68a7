"""Follows docs/helm.md against Kubernetes' API server and controllers, under the pod security
standard "restricted". The pods are real members (kubelet.py), and must lose no write.

    scripts/test tests/deployment/kubernetes/helm_test.py [--kubernetes DIR] [--logs DIR]
        [--old-server PROGRAM] [STEP...]

--old-server is the server of the previous release. Without it, its chart runs this server.

Needs root, and helm, etcd and MinIO as scripts/test provides them. Without --kubernetes, micromamba
installs the programs from conda-forge into build/kubernetes. All else runs in namespaces that reach
no network.
"""

import argparse
import contextlib
import os
import re
import shutil
import ssl
import subprocess
import sys
import time
from pathlib import Path

import yaml

from kubelet import HOST, KUBECTL, WAIT_SECONDS, ControlPlane, Kubelet
from kubernetes_test import Manual, expect
from programs import installed_programs
from pod_client import LOAD, Client
from release import previous
from support import cluster_network, object_store, own_names
from support.certificates import issue, make_ca
from support.encoding import b64
from support.etcd import require
from support.member import Member
from support.program import skip
from support.waiting import Wrong, wait_for

TESTS = Path(__file__).resolve().parent.parent
DNS_CACHE_SECONDS = 6  # long enough for an update that does not wait to outrun it


class Bucket(object_store.Store):
    def _minio(self, folder):
        """The pods reach it too."""
        return [word.replace("=127.0.0.1:", "=:") for word in super()._minio(folder)]


class Operator:
    def __init__(self, args, folder):
        self.args, self.folder = args, folder
        self.synced = {}
        self.manual = Manual(args.source, "docs/helm.md")
        cluster_network.make_networks()
        store = Member(args.server, folder, "--unsafe-no-fsync")
        self.api = ControlPlane(args.kubernetes, store, folder, args.logs)
        recipe = (args.source / "scripts/packaging/Containerfile").read_text()
        # The machine may be busy.
        variables = {"ETCDCTL_DIAL_TIMEOUT": "60s", "ETCDCTL_COMMAND_TIMEOUT": "60s",
                     **dict(re.findall(r"(QUORATE_\w+)=(\S+)", recipe))}
        self.kubelet = Kubelet(
            self.api, {"quorate": args.server, "quoratectl": args.ctl, "etcd": require("etcd"),
                       "old": args.old_server or args.server},
            variables, folder, args.logs)
        programs = folder / "bin"
        programs.mkdir()
        (programs / "kubectl").touch(0o755)
        (programs / "kubectl").write_text(
            KUBECTL.format(kubectl=args.kubernetes / "kubectl", folder=folder))
        (programs / "helm").symlink_to(os.environ["QUORATE_HELM"])
        (programs / "quoratectl").symlink_to(args.ctl)
        (folder / "scripts").symlink_to(args.source / "scripts")
        self.variables = {"PATH": f"{programs}:/usr/bin:/bin", "HOME": str(folder),
                          "KUBECONFIG": str(self.api.kubeconfig)}

    def run(self, script):
        done = subprocess.run(["bash", "-ec", self.manual.block("deploy() ") + script], text=True,
                              cwd=self.folder, env=self.variables, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
                              timeout=3 * WAIT_SECONDS)
        with (self.args.logs / "shell.log").open("a") as log:
            log.write(f"$ {script}\n{done.stdout}")
        expect(done.returncode == 0, f"{script}\n{done.stdout}")
        return done.stdout

    def follow(self, begin):
        return self.run(self.manual.block(begin))

    def refuse(self, script, words):
        refusal = self.run(f"! {script}")
        expect(words in refusal, f"{script} does not say {words}: {refusal}")

    def sync(self, *flags):
        """Does what Argo CD does: renders, runs the hooks, applies in waves, and prunes."""
        rendered = self.run("helm template quorate scripts/packaging/chart "
                            f"--values values.yaml {' '.join(flags)}")
        objects = {f"{each['kind']}/{each['metadata']['name']}": each
                   for each in yaml.safe_load_all(rendered) if each}
        for name, each in list(objects.items()):
            if "pre-upgrade" in each["metadata"].get("annotations", {}).get("helm.sh/hook", ""):
                self.run_hook(name, objects.pop(name))

        def option(each, name):
            return each["metadata"].get("annotations", {}).get(f"argocd.argoproj.io/{name}", "")
        for wave in sorted({int(option(each, "sync-wave") or 0) for each in objects.values()}):
            (self.folder / "wave.yaml").write_text(yaml.safe_dump_all(
                each for each in objects.values() if int(option(each, "sync-wave") or 0) == wave))
            self.run("kubectl apply -f wave.yaml")
        for name, each in self.synced.items():
            if name not in objects and "Prune=false" not in option(each, "sync-options"):
                self.run(f"kubectl delete {name}")
        self.synced = objects

    def run_hook(self, name, job):
        (self.folder / "hook.yaml").write_text(yaml.safe_dump(job))
        self.run("kubectl apply -f hook.yaml")
        status = wait_for(f"{name} ends", lambda: re.search(r"Complete|Failed", self.run(
            f"kubectl get {name} -o jsonpath='{{.status.conditions[*].type}}'")), WAIT_SECONDS, 1)
        self.run(f"kubectl delete {name} --cascade=foreground")
        expect(status[0] == "Complete", f"{name} has failed")

    def refuse_sync(self, value, words):
        try:
            self.sync(f"--set={value}")
            raise AssertionError(f"the sync has applied {value}")
        except Wrong as refusal:
            expect(words in str(refusal), refusal)

    def enter(self, namespace):
        wait_for("the earlier pods have ended", lambda: not self.kubelet.pods(), WAIT_SECONDS)
        # Only the readiness probe protects an update.
        (self.folder / "values.yaml").write_text("minReadySeconds: 0\n")
        self.synced = {}
        self.run(f"kubectl create namespace {namespace}\n"
                 f"kubectl label ns {namespace} pod-security.kubernetes.io/enforce=restricted\n"
                 f"kubectl config set-context --current --namespace={namespace}\n"
                 "until kubectl get serviceaccount default; do sleep 1; done")
        refusal = self.run("! kubectl run careless --image=localhost/quorate --dry-run=server")
        expect("violates PodSecurity" in refusal, f"the namespace is not restricted: {refusal}")

    def client(self, service, namespace, **access):
        return Client(self.kubelet, f"{service}.{namespace}.svc.cluster.local", **access)

    def make_certificates(self, domain):
        for name in ("clients", "peers"):
            folder = self.folder / name
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            make_ca(folder)
            issue(folder, "tls", "ca", f"DNS:{domain},DNS:*.{domain}")
            (folder / "ca.key").unlink()
        return ssl.create_default_context(cafile=self.folder / "clients/ca.crt")

    def define_the_kinds_of_prometheus(self):
        schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
        for kind in ("ServiceMonitor", "PrometheusRule"):
            plural = f"{kind.lower()}s"
            self.api.ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
                "metadata": {"name": f"{plural}.monitoring.coreos.com"},
                "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced",
                         "names": {"kind": kind, "plural": plural},
                         "versions": [{"name": "v1", "served": True, "storage": True,
                                       "schema": {"openAPIV3Schema": schema}}]}})

    # ---- The steps

    def default_release(self):
        self.enter("first")
        client = self.client("quorate-headless", "first")
        expect("The cluster is healthy" in self.follow("helm install "), "status finds a fault")
        with client.writing():
            before = client.check("quorate", 3)
        self.run("helm uninstall quorate --wait")
        wait_for("the pods have ended", lambda: not self.kubelet.pods(), WAIT_SECONDS)
        self.follow("helm install ")
        expect(client.check("quorate", 3) == before, "the new release has other members")
        self.run("helm uninstall quorate --wait")

    def first_install_with_a_wrong_image(self):
        self.enter("wrong")
        notes = self.run("helm install quorate scripts/packaging/chart --set image.repository=none")
        expect("kubectl delete pod -n wrong -l " in notes, notes)
        wait_for("the pods exist", lambda: len(self.kubelet.pods()) == 3, WAIT_SECONDS)
        claims = "kubectl get pvc -o jsonpath='{..uid}'"
        before = self.run(claims)
        self.follow("helm upgrade quorate ")
        client = self.client("quorate-headless", "wrong")
        client.check("quorate", 3)
        expect(self.run(claims) == before, "the upgrade has replaced a PVC")
        self.update_a_degraded_cluster(client)
        self.run("helm uninstall quorate --wait")

    def update_a_degraded_cluster(self, client):
        """The first pod cannot pull the image any more, and needs another."""
        self.kubelet.image["mirror"] = self.kubelet.image.pop("quorate")
        self.run("kubectl delete pod quorate-0\n"
                 "kubectl wait --for=jsonpath='{.status.readyReplicas}'=2 statefulset/quorate\n"
                 "echo 'image: {repository: localhost/mirror}' >>values.yaml")
        self.refuse("deploy", "Wait for quorate-0")
        old = set(self.kubelet.pods().values())
        with client.keeping_the_quorum():
            self.follow("strategy() ")
            self.await_update(client, lambda pod: pod not in old)
        self.kubelet.image["quorate"] = self.kubelet.image.pop("mirror")

    def ten_updates_beside_a_dns_cache(self):
        self.enter("rolling")
        client = self.client("quorate-headless", "rolling")
        self.run("deploy")
        before = client.check("quorate", 3)
        self.kubelet.dns.cache_seconds = DNS_CACHE_SECONDS
        with client.keeping_the_quorum():
            for number in map(str, range(10)):
                self.run(f"deploy --set-string podLabels.update={number}")
                self.await_update(client, lambda pod: pod.labels.get("update") == number)
        self.kubelet.dns.cache_seconds = 0
        expect(client.check("quorate", 3) == before, "an update has replaced a member")
        self.run("helm uninstall quorate --wait")

    def await_update(self, client, is_new):
        wait_for("all pods are new", lambda: sum(map(is_new, self.kubelet.pods().values())) == 3,
                 WAIT_SECONDS, pause=0.5)
        return client.check("quorate", 3)

    def upgrade_from_the_previous_chart_and_roll_back(self):
        self.enter("earlier")
        client = self.client("quorate-headless", "earlier", password="secret")
        self.run(f"mkdir previous; git -C {self.args.source} archive {previous.COMMIT}:scripts/"
                 "packaging/chart | tar -x -C previous\n"
                 "helm install quorate previous --wait --set image.repository=localhost/old "
                 "--set auth.rbac.create=true,auth.rbac.rootPassword=secret")
        before = client.check("quorate", 3)
        for script in ("helm upgrade quorate scripts/packaging/chart --reuse-values --wait "
                       "--set image.repository=localhost/quorate,minReadySeconds=0",
                       "helm rollback quorate 1 --wait"):
            old = set(self.kubelet.pods().values())
            with client.keeping_the_quorum():
                self.run(script)
                after = self.await_update(client, lambda pod: pod not in old)
            expect(after == before, f"{script} has replaced a member")
        self.run("helm uninstall quorate --wait")

    def no_change_takes_the_cluster_down(self):
        self.enter("guarded")
        client = self.client("quorate-headless", "guarded")
        self.run("deploy --set replicaCount=1")
        self.run("helm rollback quorate 1 --wait\ndeploy")
        before, pods = client.check("quorate", 3), self.kubelet.pods()
        for value, words in (("replicaCount=1", "for quorate-1 and quorate-2 first"),
                             ("replicaCount=2", "for quorate-2 first"),
                             ("fullnameOverride=a", "Set fullnameOverride=quorate"),
                             ("selectorLabels.a=b", "Set selectorLabels"),
                             ("service.headlessName=a", "Set service.headlessName"),
                             ("service.peerPort=2480", "cannot change"),
                             ("auth.peerTls.enabled=true,auth.peerTls.existingSecret=a",
                              "cannot change"),
                             ("extraArgs[0]=--force-new-cluster", "all members are ready")):
            self.refuse(f"deploy --set '{value}'", words)
        self.refuse("helm rollback quorate 1", "remove-members-first")
        self.run("helm rollback quorate\nkubectl delete job --all")
        wait_for("only the same pods run", lambda: self.kubelet.pods() == pods, WAIT_SECONDS)
        with client.keeping_the_quorum():
            self.run("deploy --set image.repository=none --wait=false")
            wait_for("the update has begun", lambda: self.kubelet.pods() != pods, WAIT_SECONDS)
            self.run("deploy")
        expect(client.check("quorate", 3) == before, "a member is replaced")
        self.lose_the_majority(client, before["quorate-0"])
        self.run("helm uninstall quorate --wait")

    def lose_the_majority(self, client, survivor):
        self.run("kubectl delete pvc data-quorate-1 data-quorate-2 --wait=false\n"
                 "kubectl delete pod quorate-1 quorate-2")
        self.run(self.manual.block("stop() ") + self.manual.block("stop\n"))
        expect(client.check("quorate", 3)["quorate-0"] == survivor, "the survivor is replaced")

    def restore_a_file(self):
        self.enter("file")
        client = self.client("quorate-headless", "file")
        self.run("deploy")
        with client.writing():
            before = client.check("quorate", 3)
        self.run("kubectl exec quorate-0 -- quoratectl --endpoints=localhost:2379 snapshot save - "
                 ">backup.db 2>/dev/null")
        self.follow("deploy --set replicaCount=0\n")
        self.run("deploy --set replicaCount=0 --set restore.from=-")
        self.refuse("deploy", "has not succeeded")
        self.follow("deploy --set replicaCount=0\n")
        self.follow("deploy --set replicaCount=0 --set restore.from=-")
        expect(client.check("quorate", 3) != before, "the old members are back")
        self.run("helm uninstall quorate --wait")

    def as_argo_cd_runs_it(self):
        self.enter("argo")
        client = self.client("quorate-headless", "argo")
        self.sync()
        with client.writing():
            before, pods = client.check("quorate", 3), self.kubelet.pods()
        for value in ("fullnameOverride=a", "replicaCount=2,scaleCheck.enabled=false"):
            self.refuse_sync(value, "immutable")

        self.make_certificates("quorate-headless.argo.svc.cluster.local")
        self.run("kubectl create secret generic peers --from-file=peers")
        with client.keeping_the_quorum():
            self.sync("--set=auth.peerTls.enabled=true,auth.peerTls.existingSecret=peers")
            wait_for("the update stops at the first pod", lambda: (
                "quorate-1 cannot dial this member" in pods["quorate-2"].log.read_text()
                and self.kubelet.pods().get("quorate-2") not in (None, pods["quorate-2"])),
                WAIT_SECONDS, pause=0.5)
        with client.keeping_the_quorum():
            self.sync()
            expect(client.check("quorate", 3) == before, "the revert has replaced a member")
        expect(self.kubelet.pods()["quorate-1"] is pods["quorate-1"], "the update has gone on")

        self.run("kubectl exec quorate-0 -- quoratectl snapshot save - >backup.db 2>/dev/null")
        self.sync("--set=replicaCount=0")
        self.run("kubectl delete pvc --all")
        self.sync("--set=replicaCount=0,restore.from=-,image.repository=none")
        self.sync("--set=replicaCount=0,restore.from=-")
        job, = wait_for("the second job runs", lambda: [
            name for name, pod in self.kubelet.pods().items() if pod.is_ready], WAIT_SECONDS)
        self.run(f"kubectl attach -i pod/{job} <backup.db\n"
                 "kubectl wait --for=condition=Complete --timeout=5m job --all")
        self.sync()
        client.check("quorate", 3)
        self.follow("kubectl exec quorate-0 -- quoratectl member remove")
        self.sync("--set=replicaCount=1")
        client.check("quorate", 1)
        self.run("kubectl delete statefulset quorate")

    def five_members_refuse_three_pods(self):
        self.enter("five")
        client = self.client("quorate-headless", "five")
        self.run("deploy\ndeploy --set replicaCount=5")
        before = client.check("quorate", 5)
        self.refuse("deploy", "for quorate-3 and quorate-4 first")
        self.refuse_sync("replicaCount=3,image.tag=next", "remove-members-first")
        self.refuse("helm rollback quorate 1", "remove-members-first")
        self.run("helm rollback quorate\nkubectl delete job --all\ndeploy --set replicaCount=0")
        wait_for("the pods have ended", lambda: not self.kubelet.pods(), WAIT_SECONDS)
        self.run("deploy --wait=false")
        client.ask("quorate-0", "kv/range", LOAD)
        self.refuse("deploy --set image.tag=next", "remove-members-first")
        self.refuse("deploy", "remove-members-first")  # restarts no pod, so only the hook objects
        self.run("kubectl delete job --all\ndeploy --set replicaCount=5")
        expect(client.check("quorate", 5) == before, "a member is replaced")

        # No template can tell a missing pod from a removed member.
        self.run("kubectl exec quorate-0 -- quoratectl member remove quorate-4\n"
                 "kubectl wait --for=condition=Ready=false pod/quorate-4")
        program = self.kubelet.image.pop("quorate")
        self.kubelet.image["mirror"] = program
        self.run("kubectl delete pod quorate-3")
        shrink = "deploy --set image.repository=localhost/mirror"
        self.refuse(shrink, "remove-members-first")
        self.run("kubectl exec quorate-0 -- quoratectl member remove quorate-3")
        old = set(self.kubelet.pods().values())
        self.run(shrink)
        self.await_update(client, lambda pod: pod not in old)
        self.kubelet.image["quorate"] = self.kubelet.image.pop("mirror")
        self.run("helm uninstall quorate --wait")

    def one_member_grows_and_is_closed(self):
        self.enter("small")
        client = self.client("quorate-headless", "small")
        tls = self.make_certificates("quorate-headless.small.svc.cluster.local")
        self.run("deploy --set replicaCount=1\n"
                 "kubectl create secret generic peers --from-file=peers\n"
                 "echo 'auth: {peerTls: {enabled: true, existingSecret: peers}}' >>values.yaml")
        with client.writing():
            self.run("deploy --set replicaCount=1\ndeploy")
        before = client.check("quorate", 3)
        self.run("echo secret >root-password\n"
                 "kubectl create secret generic quorate-tls --from-file=clients\n"
                 "deploy --set auth.rbac.create=true,auth.rbac.rootPassword=secret --set "
                 "auth.tls.enabled=true,auth.tls.existingSecret=quorate-tls,"
                 "auth.tls.clientCertAuth=true")
        self.follow("kubectl delete pvc data-quorate-1")
        wait_for("the member is replaced", lambda: f"{int(before['quorate-1']):x}" not in self.run(
            "ctl member list"), WAIT_SECONDS, pause=2)
        self.run("kubectl rollout status statefulset quorate")
        keys = self.run("ctl get load/ --prefix --keys-only").split()
        expect(set(map(b64, keys)).issuperset(client.acknowledged), "writes are lost")
        expect("denied" in self.run(
            "! kubectl exec quorate-0 -- quoratectl get key"), "a certificate alone is enough")
        stranger = self.client("quorate-headless", "small", tls=tls, password="secret")
        with contextlib.suppress(OSError):
            stranger.send("quorate-0", "auth/status", {})
            raise Wrong("a client without a certificate gets a response")
        self.run("helm rollback quorate 3\nkubectl get secret quorate")
        self.run("helm uninstall quorate --wait")

    def closed_release(self):
        self.enter("closed")
        self.define_the_kinds_of_prometheus()
        tls = self.make_certificates("quorate-headless.closed.svc.cluster.local")
        bucket = Bucket()
        bucket.ask("PUT", "/backups")
        keys = {"AWS_ACCESS_KEY_ID": object_store.KEY_ID,
                "AWS_SECRET_ACCESS_KEY": object_store.SECRET,
                "AWS_ENDPOINT_URL": f"http://{HOST}:{bucket.port}"}
        self.variables |= keys
        (self.folder / "bucket.env").write_text("".join(f"{k}={v}\n" for k, v in keys.items()))
        with (self.folder / "values.yaml").open("a") as values:
            values.write(self.manual.block("# values.yaml"))
        self.follow("openssl rand")
        self.follow("deploy\n")
        client = self.client("quorate-headless", "closed", tls=tls,
                             password=(self.folder / "root-password").read_text())
        with client.writing():
            self.lose_a_volume(client)
            self.scale(client)
        self.restore(client)
        expect("user name is empty" in str(client.send("quorate-2", "kv/range", LOAD)),
               "the restored cluster is open")
        expect('"load/' in self.kubelet.pods()["quorate-0"].log.read_text(), "no audit log")
        self.run("kubectl get servicemonitor/quorate prometheusrule/quorate\n"
                 "helm uninstall quorate --wait")
        bucket.close()

    def lose_a_volume(self, client):
        first = client.check("quorate", 3)
        self.follow("kubectl delete pvc data-quorate-1")
        wait_for("the member is replaced",
                 lambda: client.check("quorate", 3)["quorate-1"] != first["quorate-1"],
                 WAIT_SECONDS)

    def scale(self, client):
        ids, pods = client.check("quorate", 3), self.kubelet.pods()
        for _ in range(2):  # the second time, the pods must not find their old volumes
            self.follow("deploy --set replicaCount=5")
            client.check("quorate", 5)
            self.follow("ctl member remove")
            expect(client.check("quorate", 3) == ids, "scaling has replaced a member")
        expect(self.kubelet.pods() == pods and all(pod.start_count == 1 for pod in pods.values()),
               "scaling has restarted a pod")

    def restore(self, client):
        revision = client.ask("quorate-0", "kv/range", LOAD)["header"]["revision"]
        trial = self.manual.block("quoratectl snapshot restore").strip() + " || true"
        wait_for("the bucket has every write",
                 lambda: f'"revision": {revision},' in self.run(trial), WAIT_SECONDS, pause=2)
        before = client.check("quorate", 3)
        self.follow("deploy --set replicaCount=0\n")
        self.follow("deploy --set replicaCount=0 --set restore.from=s3")
        after = client.check("quorate", 3)
        expect(not set(before.values()) & set(after.values()), "the old members are back")
        with client.writing():
            client.check("quorate", 3)

    def move_from_etcd(self):
        self.enter("moving")
        self.run(f"helm install shop {TESTS}/kubernetes/etcd_chart --wait")
        client = self.client("shop-etcd-headless", "moving")
        before = client.check("shop-etcd", 3)
        self.refuse("helm upgrade shop scripts/packaging/chart --set nameOverride=etcd",
                    "Set selectorLabels")
        with client.writing():
            status = self.follow("cat >move.yaml")
        expect(len(re.findall(r"\| shop-etcd-\d .*\| quorate ", status)) == 3, status)
        expect(client.check("shop-etcd", 3) == before, "the move has replaced a member")
        self.run("helm uninstall shop --wait")

    def apply_the_manifest_over_the_previous_one(self):
        self.enter("plain")
        manifest, await_pods = "scripts/packaging/statefulset.yaml", (
            "kubectl rollout status statefulset quorate")
        self.run(f"git -C {self.args.source} show {previous.COMMIT}:{manifest} |\n"
                 "sed s,localhost/quorate,localhost/old, >old.yaml\n"
                 f"kubectl apply -f old.yaml\n{await_pods}")
        client = self.client("quorate-members", "plain")
        before, pods = client.check("quorate", 3), self.kubelet.pods()
        with client.keeping_the_quorum():
            self.run(f"kubectl apply -f {manifest}\n{await_pods}")
        expect(client.check("quorate", 3) == before, "the new manifest has replaced a member")
        expect(not set(pods.values()) & set(self.kubelet.pods().values()), "an old pod is left")
        self.run(f"kubectl delete -f {manifest}")

    def run_steps(self):
        self.run("helm lint --strict scripts/packaging/chart")
        for step in (self.default_release, self.first_install_with_a_wrong_image,
                     self.ten_updates_beside_a_dns_cache,
                     self.upgrade_from_the_previous_chart_and_roll_back,
                     self.no_change_takes_the_cluster_down, self.restore_a_file,
                     self.as_argo_cd_runs_it, self.five_members_refuse_three_pods,
                     self.one_member_grows_and_is_closed, self.closed_release,
                     self.move_from_etcd, self.apply_the_manifest_over_the_previous_one):
            if not self.args.steps or step.__name__ in self.args.steps:
                begin = time.monotonic()
                step()
                print(f"{step.__name__}: {time.monotonic() - begin:.0f} s", flush=True)
        self.manual.block("dependencies:")  # tests/deployment/packaging/chart_test.py uses it
        expect(self.args.steps or not self.manual.unused, f"unused blocks: {self.manual.unused}")


def run_test(args):
    folder = Path(own_names.folder())
    args.logs = args.logs or folder / "logs"
    args.logs.mkdir(parents=True, exist_ok=True)
    try:
        Operator(args, folder).run_steps()
    except Exception:
        for log in sorted(args.logs.glob("*.log")):
            print(f"{log.name} ends:", *log.read_text().splitlines()[-10:], sep="\n")
        raise
    return 0


def main():
    def absolute(path):
        return Path(path).absolute()
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    for name in ("source", "server", "ctl", "kubernetes", "logs", "old-server"):
        parser.add_argument(f"--{name}", type=absolute,
                            required=name in ("source", "server", "ctl"))
    parser.add_argument("steps", nargs="*", metavar="STEP")
    args = parser.parse_args()
    require("etcd")
    if os.geteuid() != 0:
        skip("not root")
    if not object_store.IS_INSTALLED or not os.access(os.environ.get("QUORATE_HELM", ""), os.X_OK):
        skip("no MinIO in QUORATE_STORES, or no QUORATE_HELM")
    args.kubernetes = args.kubernetes or installed_programs(args.source)
    # With process ids of its own, the test leaves no server behind however it ends.
    return own_names.run_inside(lambda: run_test(args), ["--pid", "--kill-child", "--mount-proc"])


if __name__ == "__main__":
    sys.exit(main())
