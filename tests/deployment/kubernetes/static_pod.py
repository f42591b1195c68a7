"""The static pod that kubeadm writes for etcd, on the real kubelet. No API server uses it."""

import base64
import json

import yaml
from kubernetes_test import KUBEADM, expect
from support.vm.network import GUEST
from support.waiting import Wrong, wait_for
from vm_node import ETCD_TAG, NAME, WAIT_SECONDS

COMPAT = "localhost/quorate:compat"
MANIFEST = "/etc/kubernetes/manifests/etcd.yaml"
PKI = "/etc/kubernetes/pki/etcd"
PODS = "/api/v1/namespaces/kube-system/pods"
BACKUP = """set -e
file=/backups/etcd-$(date +%Y%m%d-%H%M%S).db
etcdctl {flags} snapshot save "$file"
gzip "$file"
find /backups -name '*.gz' -mtime +7 -exec rm {{}} +
"""


def client_flags(root=""):
    return (f"--endpoints=https://{GUEST}:2379 --dial-timeout=60s --command-timeout=60s "
            f"--cacert={root}{PKI}/ca.crt --cert={root}{PKI}/healthcheck-client.crt "
            f"--key={root}{PKI}/healthcheck-client.key")


class StaticPod:
    """`run` runs a script in `folder`, outside the machine. There, kubeadm writes the node's files
    below node/. As a context manager it removes the pod at the end of the block."""

    def __init__(self, cluster, run, folder):
        self._cluster, self._run, self._folder = cluster, run, folder
        self._machine = cluster.machine

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._machine.run(f"rm -f {MANIFEST}")

    def _send(self, path):
        """The kubelet must not see half a file."""
        content = base64.b64encode((self._folder / f"node{path}").read_bytes()).decode()
        self._machine.run(f"umask 077; mkdir -p {PKI}; echo {content} | base64 -d >/etc/new; "
                          f"mv /etc/new {path}")

    def _ctl(self, words):
        def output():
            try:
                return self._run(f"quoratectl {client_flags('node')} {words}")
            except Wrong:
                return None
        return wait_for(f"`{words}` succeeds", output, WAIT_SECONDS, pause=2)

    def _apply(self, patch):
        """Patches etcd's manifest. The pod must pass kubeadm's probes, and have the data."""
        def is_ready():
            pod = self._cluster.api.ask("GET", f"{PODS}/etcd-{NAME}")
            return pod and pod["spec"]["containers"][0]["image"] == image and any(
                each["ready"] for each in pod["status"].get("containerStatuses", []))
        image = patch["spec"]["containers"][0]["image"]
        (self._folder / "patch.json").write_text(json.dumps(patch))
        self._run("kubectl patch --local -f etcd.before --patch-file patch.json -o yaml "
                  f">node{MANIFEST}")
        self._send(MANIFEST)
        wait_for(f"the pod of {image} is ready", is_ready, WAIT_SECONDS, pause=2)
        expect(self._ctl("get key").split() == ["key", "kept"], f"{image} lacks etcd's key")

    def start_etcd(self):
        self._cluster.import_images("/more-images")
        (self._folder / "node").mkdir()
        (self._folder / "node/kubeadm.yaml").write_text(yaml.safe_dump_all([
            KUBEADM | {"kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": GUEST},
                       "nodeRegistration": {"name": NAME, "criSocket": "unix:///none"}},
            KUBEADM | {"kind": "ClusterConfiguration", "etcd": {"local": {
                "imageRepository": "localhost", "imageTag": ETCD_TAG}},
                "kubernetesVersion": self._run("kubeadm version -o short").strip()}]))
        self._run("for phase in 'certs etcd-'{ca,server,peer,healthcheck-client} 'etcd local'; do\n"
                  "  kubeadm init phase $phase --rootfs $PWD/node --config /kubeadm.yaml\n"
                  f"done\ncp node{MANIFEST} etcd.before")
        for file in (self._folder / f"node{PKI}").iterdir():
            self._send(f"{PKI}/{file.name}")
        self._send(MANIFEST)
        self._ctl("put key kept")  # etcd 3.4 lacks the probes' endpoints

    def take_compat_image(self):
        self._apply({"spec": {"containers": [{"name": "etcd", "image": COMPAT}]}})
        said = self._run(f"kubectl exec etcd-{NAME} -- sh -c 'etcdctl {client_flags()} get key'")
        expect(said.split() == ["key", "kept"], f"the shell in the pod prints {said}")

    def run_backup_job(self):
        self._machine.run("mkdir /backups; touch -d 2020-01-01 /backups/old.gz")
        folders = {"pki": PKI, "backups": "/backups"}
        container = {
            "name": "backup", "image": COMPAT,
            "command": ["/bin/sh", "-c", BACKUP.format(flags=client_flags())],
            "volumeMounts": [{"name": name, "mountPath": path} for name, path in folders.items()]}
        pod = {"containers": [container], "restartPolicy": "Never", "hostNetwork": True,
               "automountServiceAccountToken": False,
               "volumes": [{"name": name, "hostPath": {"path": path}}
                           for name, path in folders.items()]}
        self._cluster.api.ask("POST", "/apis/batch/v1/namespaces/kube-system/cronjobs", {
            "metadata": {"name": "backup"},
            "spec": {"schedule": "* * * * *", "concurrencyPolicy": "Forbid",
                     "jobTemplate": {"spec": {"template": {"spec": pod}}}}})
        self._run("kubectl wait cronjob backup --for=jsonpath={.status.lastSuccessfulTime} "
                  f"--timeout={WAIT_SECONDS}s\nkubectl delete cronjob backup")
        names = self._machine.run("ls /backups/*.gz").decode().split()
        expect("/backups/old.gz" not in names, "the job has kept the old backup")
        saved = base64.b64decode(self._machine.run(f"base64 {names[0]}"))
        (self._folder / "saved.db.gz").write_bytes(saved)
        said = self._run("gunzip saved.db.gz; quoratectl snapshot get saved.db key")
        expect(said.split()[-2:] == ["key", "kept"], f"the backup has {said}")

    def take_small_image(self, text):
        patch = yaml.safe_load(text)
        image = patch["spec"]["containers"][0]["image"]
        self._machine.run(f"ctr -n k8s.io images tag localhost/quorate:latest {image}")
        self._apply(patch)
