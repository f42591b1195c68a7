#!/usr/bin/python3 -B
"""Follows docs/helm.md against Kubernetes' API server and controllers, under the pod security
standard "restricted". The pods are real members (kubelet.py), and must lose no write.

    helm_test.py --source DIR --server PROGRAM --ctl PROGRAM [--kubernetes DIR] [--logs DIR]
                 [STEP...]

Needs root, and helm, etcd and MinIO as scripts/test provides them. Without --kubernetes, micromamba
installs the programs from conda-forge into build/kubernetes. All else runs in namespaces that reach
no network.
"""

import argparse
import contextlib
import http.client
import itertools
import json
import os
import re
import shutil
import ssl
import subprocess
import sys
import threading
import time
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
sys.path += [str(TESTS), str(TESTS / "process"), str(TESTS / "readme")]

import cluster_network  # noqa: E402
import object_store  # noqa: E402
import own_names  # noqa: E402
from kubelet import HOST, KUBECTL, WAIT_SECONDS, ControlPlane, Kubelet  # noqa: E402
from kubernetes_test import Manual, expect, installed_programs  # noqa: E402
from member import Member, Wrong, text, wait_for  # noqa: E402
from support.certificates import issue, make_authority  # noqa: E402
from support.etcd import require  # noqa: E402
from support.program import skip  # noqa: E402

BEFORE_THE_CHART = "e9a2fd61"  # a commit with the statefulset.yaml that people have installed
LOAD = {"key": text("load/"), "range_end": text("load0")}


class Bucket(object_store.Store):
    def _minio(self, folder):
        """The pods reach it too."""
        return [word.replace("=127.0.0.1:", "=:") for word in super()._minio(folder)]


class Client:
    """Writes new keys through each ready pod in turn."""

    def __init__(self, kubelet, domain, tls=None, password=None):
        self._kubelet, self._domain, self._tls, self._password = kubelet, domain, tls, password
        self._numbers = itertools.count()
        self._token = ""
        self.acknowledged = []

    def send(self, name, path, body, token=""):
        host = f"{name}.{self._domain}"
        connection = (http.client.HTTPSConnection(host, 2379, timeout=10, context=self._tls)
                      if self._tls else http.client.HTTPConnection(host, 2379, timeout=10))
        with contextlib.closing(connection):
            connection.request("POST", f"/v3/{path}", json.dumps(body),
                               {"Authorization": token} if token else {})
            return json.load(connection.getresponse())

    def attempt(self, name, path, body):
        with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
            response = self.send(name, path, body, self._token)
            if "header" in response:
                return response
            if self._password:
                login = {"name": "root", "password": self._password}
                self._token = self.send(name, "auth/authenticate", login).get("token", "")
        return None

    def ask(self, name, path, body):
        return wait_for(f"{name} responds to {path}", lambda: self.attempt(name, path, body),
                        WAIT_SECONDS, pause=0.2)

    def _write(self, is_over):
        while not is_over.wait(0.2):
            ready = sorted(name for name, pod in self._kubelet.pods().items() if pod.is_ready)
            number = next(self._numbers)
            key = text(f"load/{number}")
            if ready and self.attempt(ready[number % len(ready)], "kv/put", {"key": key}):
                self.acknowledged.append(key)

    @contextlib.contextmanager
    def writing(self):
        """Writes succeed before the block and after it."""
        def await_more():
            count = len(self.acknowledged) + 5
            wait_for("writes succeed", lambda: len(self.acknowledged) >= count, WAIT_SECONDS)
        is_over = threading.Event()
        writer = threading.Thread(target=self._write, args=[is_over], daemon=True)
        writer.start()
        try:
            await_more()
            yield
            await_more()
        finally:
            is_over.set()
            writer.join()

    def check(self, prefix, count):
        """These pods are the voters, and each has every write. Returns the members' ids."""
        names = [f"{prefix}-{number}" for number in range(count)]

        def voters():
            pods = self._kubelet.pods()
            if sorted(pods) != names or not all(pod.is_ready for pod in pods.values()):
                return None
            members = self.ask(names[0], "cluster/member/list", {})["members"]
            ids = {each.get("name", ""): each["ID"] for each in members}
            has_learner = any(each.get("isLearner") for each in members)
            return sorted(ids) == names and not has_learner and ids
        ids = wait_for(f"{names} are ready and vote", voters, WAIT_SECONDS, pause=0.5)
        acknowledged = set(self.acknowledged)  # more may come while the members are asked
        for name in names:
            found = {each["key"] for each in self.ask(name, "kv/range", LOAD).get("kvs", [])}
            expect(found >= acknowledged, f"{name} lacks {acknowledged - found}")
        return ids


class Operator:
    def __init__(self, args, folder):
        self.args, self.folder = args, folder
        self.manual = Manual(args.source, "docs/helm.md")
        cluster_network.make_networks()
        store = Member(args.server, folder, "--unsafe-no-fsync")
        self.api = ControlPlane(args.kubernetes, store, folder, args.logs)
        recipe = (args.source / "scripts/packaging/Containerfile").read_text()
        # The machine may be busy.
        variables = {"ETCDCTL_DIAL_TIMEOUT": "60s", "ETCDCTL_COMMAND_TIMEOUT": "60s",
                     **dict(re.findall(r"(QUORATE_\w+)=(\S+)", recipe))}
        self.kubelet = Kubelet(
            self.api, {"quorate": args.server, "quoratectl": args.ctl, "etcd": require("etcd")},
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

    def enter(self, namespace):
        wait_for("the earlier pods have ended", lambda: not self.kubelet.pods(), WAIT_SECONDS)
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
            make_authority(folder)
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

    def one_member_grows_and_is_closed(self):
        self.enter("small")
        (self.folder / "values.yaml").write_text("{}")
        client = self.client("quorate-headless", "small")
        self.run("deploy --set replicaCount=1")
        with client.writing():
            self.run("deploy")
        before = client.check("quorate", 3)
        tls = self.make_certificates("quorate-headless.small.svc.cluster.local")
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
        expect(set(map(text, keys)).issuperset(client.acknowledged), "writes are lost")
        expect("denied" in self.run(
            "! kubectl exec quorate-0 -- quoratectl get key"), "a certificate alone is enough")
        stranger = self.client("quorate-headless", "small", tls=tls, password="secret")
        with contextlib.suppress(OSError):
            stranger.send("quorate-0", "auth/status", {})
            raise Wrong("a client without a certificate gets a response")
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
        (self.folder / "values.yaml").write_text(self.manual.block("# values.yaml"))
        self.follow("openssl rand")
        self.follow("deploy\n")
        client = self.client("quorate-headless", "closed", tls=tls,
                             password=(self.folder / "root-password").read_text().strip())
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
        self.follow("deploy --set replicaCount=0 --set restore")
        after = client.check("quorate", 3)
        expect(not set(before.values()) & set(after.values()), "the old members are back")
        with client.writing():
            client.check("quorate", 3)

    def move_from_etcd(self):
        self.enter("moving")
        self.run(f"helm install shop {TESTS}/kubernetes/etcd_chart --wait")
        client = self.client("shop-etcd-headless", "moving")
        before = client.check("shop-etcd", 3)
        refusal = self.run("! helm upgrade shop scripts/packaging/chart --set nameOverride=etcd")
        expect("Forbidden" in refusal, f"another selector is not refused: {refusal}")
        with client.writing():
            status = self.follow("cat >move.yaml")
        expect(len(re.findall(r"\| shop-etcd-\d .*\| quorate ", status)) == 3, status)
        expect(client.check("shop-etcd", 3) == before, "the move has replaced a member")
        self.run("helm uninstall shop --wait")

    def apply_the_manifest_over_the_earlier_one(self):
        self.enter("plain")
        manifest, await_pods = "scripts/packaging/statefulset.yaml", (
            "kubectl rollout status statefulset quorate")
        self.run(f"git -C {self.args.source} show {BEFORE_THE_CHART}:{manifest} >old.yaml\n"
                 f"kubectl apply -f old.yaml\n{await_pods}")
        client = self.client("quorate-members", "plain")
        before, pods = client.check("quorate", 3), self.kubelet.pods()
        with client.writing():
            self.run(f"kubectl apply -f {manifest}\n{await_pods}")
        expect(client.check("quorate", 3) == before, "the new manifest has replaced a member")
        expect(not set(pods.values()) & set(self.kubelet.pods().values()), "an old pod is left")
        self.run(f"kubectl delete -f {manifest}")

    def run_steps(self):
        self.run("helm lint --strict scripts/packaging/chart")
        for step in (self.default_release, self.one_member_grows_and_is_closed, self.closed_release,
                     self.move_from_etcd, self.apply_the_manifest_over_the_earlier_one):
            if not self.args.steps or step.__name__ in self.args.steps:
                begin = time.monotonic()
                step()
                print(f"{step.__name__}: {time.monotonic() - begin:.0f} s", flush=True)
        self.manual.block("dependencies:")  # tests/packaging/chart_test.py uses it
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
    for name in ("source", "server", "ctl", "kubernetes", "logs"):
        parser.add_argument(f"--{name}", type=absolute, required=name not in ("kubernetes", "logs"))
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
