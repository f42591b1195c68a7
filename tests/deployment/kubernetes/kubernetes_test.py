"""Follows docs/kubernetes.md on a control plane of three nodes that kubeadm has set up with etcd.

    scripts/test tests/deployment/kubernetes/kubernetes_test.py [--etcd PROGRAM] [--kubernetes DIR]
        [--logs DIR]

The first node runs Kubernetes' API server, controller manager and scheduler. After each step, no
acknowledged object may be lost, a watch must have had every one, and the controllers must work.

Needs root, and the image's files from `scripts/package tar`. Without --kubernetes, micromamba
installs the programs from conda-forge into build/kubernetes. All else runs in namespaces that reach
no network and have their own /etc and /var.
"""

import argparse
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

from support import own_names
import yaml
from api import Api, Load
from node import WAIT_SECONDS, Image, Node, make_bridge
from programs import installed_programs
from support.page import Page
from support.waiting import Wrong, wait_for

SKIPPED = 77
KUBEADM = {"apiVersion": "kubeadm.k8s.io/v1beta4"}
PATCHES = "/etc/kubernetes/patches"
SYSTEM_PODS = "/api/v1/namespaces/kube-system/pods"
BUMP = 1000000000


def expect(is_so, what):
    if not is_so:
        raise Wrong(what)


def version_of(*command):
    output = subprocess.check_output(command, text=True)
    return re.search(r"\d+\.\d+\.\d+", output)[0]


class Manual:
    """The blocks of the page. It knows which of them the test has not used."""

    def __init__(self, source, page):
        self._blocks = ["\n".join(lines) + "\n"
                        for _, _, lines in Page(source, page).blocks()]
        self.unused = set(self._blocks)

    def block(self, begin):
        found, = (block for block in self._blocks if block.startswith(begin))
        self.unused.discard(found)
        return found


class ControlPlane:
    def __init__(self, args, folder):
        self.manual = Manual(args.source, "docs/kubernetes.md")
        # lifecycle/plain_text_test.py follows the first two, and undelete_test.py the rest.
        for begin in ("grep -rla", "quoratectl compact", "quoratectl get /registry",
                      "quoratectl history /registry/deployments", "revision 5210",
                      "quoratectl undo --exact /registry/deployments",
                      "quoratectl history /registry/namespaces",
                      "mv /etc/kubernetes/manifests/kube-controller-manager",
                      "quoratectl undo --exact /registry/namespaces",
                      "mv /etc/kubernetes/kube-controller-manager"):
            self.manual.block(begin)
        image = Image(args.source, folder / "image")
        programs = folder / "bin"
        programs.mkdir()
        (programs / "etcd").symlink_to(args.etcd)
        (programs / "quoratectl").symlink_to(image.root / "usr/bin/quorate")
        self.version = version_of(args.kubernetes / "kubeadm", "version", "-o", "short")
        self.etcd_version = version_of(args.etcd, "--version")
        make_bridge()
        path = f"{programs}:{args.kubernetes}:/usr/sbin:/usr/bin:/sbin:/bin"
        self.nodes = [Node(number, folder, args.logs, image, path) for number in (1, 2, 3)]
        self.first = self.nodes[0]
        self.api = self.load = None
        self.check_count = 0

    # ---- The operator's tools

    def script(self, node, text):
        return (f"name={node.name} address={node.address}\n{self.manual.block('export ')}"
                f"export ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s\n{text}")

    def run(self, node, text):
        return node.run(self.script(node, text))

    def follow(self, node, begin):
        """Runs the block of the page that begins so."""
        output = self.run(node, self.manual.block(begin))
        node.settle()
        return output

    def save_patch(self, node, name):
        node.write(f"{PATCHES}/{name}", self.manual.block(f"# {PATCHES}/{name}"))

    def kubeadm(self, node, phases, *documents):
        node.write("/etc/kubeadm.yaml", yaml.safe_dump_all(KUBEADM | one for one in documents))
        for phase in phases:
            node.run(f"kubeadm {phase} --config /etc/kubeadm.yaml")

    def init(self, phases, cluster):
        self.kubeadm(
            self.first, [f"init phase {phase}" for phase in phases],
            {"kind": "InitConfiguration",
             "localAPIEndpoint": {"advertiseAddress": self.first.address}},
            {"kind": "ClusterConfiguration", "kubernetesVersion": f"v{self.version}",
             "controlPlaneEndpoint": f"{self.first.address}:6443",
             # The default of five minutes would leave the test without a compaction.
             "apiServer": {"extraArgs": [{"name": "etcd-compaction-interval", "value": "30s"}]},
             **cluster})

    def join(self, node, **settings):
        """kubeadm adds the node's member as a learner, and promotes it."""
        for name in ("admin.conf", "pki/sa.key", "pki/sa.pub",
                     *(f"pki/{ca}.{part}" for part in ("crt", "key")
                       for ca in ("ca", "front-proxy-ca", "etcd/ca"))):
            path = f"/etc/kubernetes/{name}"
            node.write(path, self.first.file(path).read_text())
        self.kubeadm(
            node, ["join phase control-plane-prepare certs", "join phase etcd-join"],
            {"kind": "JoinConfiguration",
             "discovery": {"file": {"kubeConfigPath": "/etc/kubernetes/admin.conf"}},
             "controlPlane": {"localAPIEndpoint": {"advertiseAddress": node.address}}, **settings})
        self.await_member(node)

    def publish(self, node, name):
        """Makes the mirror of a static pod, as the kubelet does. The API server validates the
        manifest, and kubeadm finds the members by these pods."""
        pod = node.pod(name)
        digest = hashlib.md5(pod.text.encode()).hexdigest()
        mirror = yaml.safe_load(pod.text)
        mirror["metadata"]["name"] = f"{name}-{node.name}"
        mirror["metadata"].setdefault("annotations", {}).update(
            {"kubernetes.io/config.mirror": digest, "kubernetes.io/config.hash": digest})
        mirror["spec"].update(nodeName=node.name,
                              tolerations=[{"operator": "Exists", "effect": "NoExecute"}])
        self.api.create("/api/v1/nodes", {"metadata": {"name": node.name}})
        self.api.ask("DELETE", f"{SYSTEM_PODS}/{name}-{node.name}?gracePeriodSeconds=0", also=[404])
        self.api.create(SYSTEM_PODS, mirror)

    def await_member(self, node):
        if node.pod("etcd").is_ours:  # etcd 3.4 lacks the probes' endpoints
            node.await_probes("etcd")
        node.await_success(self.script(node, "quoratectl endpoint health --cluster"))
        self.publish(node, "etcd")

    def status(self, node):
        return json.loads(self.run(node, "quoratectl endpoint status -w json"))[0]["Status"]

    def leader(self):
        found = []

        def is_elected():
            statuses = {node: self.status(node) for node in self.nodes}
            found[:] = [node for node, status in statuses.items()
                        if status["header"]["member_id"] == status.get("leader")]
            return len(found) == 1
        wait_for("one member leads", is_elected, WAIT_SECONDS)
        return found[0]

    # ---- What must hold after each step

    def check_controllers(self):
        """A deployment gets its pods, and the garbage collector deletes them after it."""
        self.check_count += 1
        name = f"web-{self.check_count}"
        deployments = "/apis/apps/v1/namespaces/default/deployments"
        self.api.create(deployments, {"metadata": {"name": name}, "spec": {
            "replicas": 2, "selector": {"matchLabels": {"app": name}},
            "template": {"metadata": {"labels": {"app": name}},
                         "spec": {"containers": [{"name": "web", "image": "web"}]}}}})

        def pod_count():
            time.sleep(0.2)  # each list costs the API server time
            path = f"/api/v1/namespaces/default/pods?labelSelector=app%3D{name}"
            return len(self.api.ask("GET", path)["items"])
        wait_for("the deployment has its pods", lambda: pod_count() == 2, WAIT_SECONDS)
        self.api.ask("DELETE", f"{deployments}/{name}", also=[404])
        wait_for("the pods are deleted", lambda: pod_count() == 0, WAIT_SECONDS)

    def check(self, dead=None):
        self.load.check()
        self.check_controllers()
        # The API server lists from its cache, so ask each member too.
        acknowledged = {f"/registry/configmaps/load/{name}" for name in [*self.load.acknowledged]}
        for node in self.nodes:
            expect(not node.faults, f"a member has failed: {node.faults}")
            if node is not dead:
                keys = self.run(node, "quoratectl get /registry/configmaps/ --prefix --keys-only")
                lost = acknowledged - set(keys.split())
                expect(not lost, f"{node.name} lacks {sorted(lost)}")
        if not dead:  # compares the hashes, and looks for alarms
            self.first.await_success(self.script(self.first, "quoratectl migrate check"))

    # ---- The steps

    def start_on_etcd(self):
        # kubeadm chooses etcd's flags by the tag.
        cluster = {"etcd": {"local": {"imageTag": f"{self.etcd_version}-0"}}}
        self.init(["certs all", "kubeconfig all", "etcd local", "control-plane apiserver"], cluster)
        self.first.await_probes("kube-apiserver")
        self.api = Api(self.first)
        self.init(["upload-config all", "bootstrap-token", "control-plane controller-manager",
                   "control-plane scheduler"], cluster)
        self.await_member(self.first)
        for name in ("kube-apiserver", "kube-controller-manager", "kube-scheduler"):
            self.publish(self.first, name)
        for node in self.nodes[1:]:
            self.join(node)
        self.api.create("/api/v1/namespaces", {"metadata": {"name": "load"}})
        wait_for("the namespace has its first object", lambda: self.api.versions()[0], WAIT_SECONDS)
        self.load = Load(self.api, "first")

    def move_node(self, node):
        member = self.status(node)["header"]["member_id"]
        self.save_patch(node, "etcd.yaml")
        self.follow(node, "cp /etc/kubernetes/manifests/etcd.yaml")
        self.await_member(node)
        expect(node.file("/var/lib/etcd/member/table.db").exists(), "Quorate has not taken over")
        expect(self.status(node)["header"]["member_id"] == member, "the member has another id")
        return self.follow(node, "quoratectl endpoint health")

    def move_in_place(self):
        self.follow(self.first, "quoratectl migrate check")
        for node in self.nodes:
            print(self.move_node(node))
            self.check()

    def go_back_and_move_again(self):
        self.follow(self.first, "mv /etc/kubernetes/manifests/etcd.yaml")
        self.follow(self.first, "quoratectl migrate to-etcd")
        self.await_member(self.first)
        expect(self.status(self.first)["version"] == self.etcd_version, "etcd does not run")
        self.check()
        self.move_node(self.first)

    def kill_the_leader(self):
        """The API server's own member lives on, and passes its requests to the next leader."""
        if self.leader() is self.first:
            other = self.status(self.nodes[1])["header"]["member_id"]
            self.run(self.first, f"quoratectl move-leader {other:x}")
        self.outlive(self.leader())

    def outlive(self, node):
        node.kill("etcd")
        self.check(dead=node)
        node.revive("etcd")
        self.await_member(node)

    def kill_the_api_servers_member(self):
        self.first.kill("etcd")
        self.first.revive("etcd")
        self.await_member(self.first)

    def finish_and_restart_each_with_backups(self):
        self.run(self.first, "quoratectl migrate finish")
        for node in self.nodes:
            self.save_patch(node, "etcd-backup.yaml")
            self.follow(node, "cd /etc/kubernetes\n")
            self.await_member(node)
            node.await_success("quoratectl snapshot status /var/backups/quorate")

    def replace_a_member_with_kubeadm(self):
        node = self.nodes[2]
        member = self.status(node)["header"]["member_id"]
        node.kill("etcd")
        node.run("rm -r /var/lib/etcd /etc/kubernetes/manifests/etcd.yaml")
        node.revive("etcd")
        self.run(self.first, f"quoratectl member remove {member:x}")
        self.join(node, patches={"directory": PATCHES})
        expect(node.pod("etcd").is_ours, "kubeadm has not applied the patch")
        expect(not self.status(node).get("isLearner"), "kubeadm has not promoted the member")

    def upgrade_with_kubeadm(self):
        node = self.first
        member = node.pod("etcd")
        # kubeadm wants to know a container runtime, but this phase does not use it.
        node.write("/var/lib/kubelet/instance-config.yaml",
                   "containerRuntimeEndpoint: unix:///run/none.sock\n")
        for flags in ("--etcd-upgrade=false", ""):  # without the flag, the tag protects the pod
            node.run(f"kubeadm upgrade node phase control-plane {flags}")
            expect(node.pod("etcd") is member, "kubeadm has replaced the member's pod")
        certificate = node.file("/etc/kubernetes/pki/etcd/server.crt")
        before = certificate.read_text()
        self.follow(node, "for name in etcd-server")
        served = node.attempt("openssl s_client -connect 127.0.0.1:2379").stdout
        expect(before != certificate.read_text() and certificate.read_text() in served,
               "the member does not use its new certificate")

    def await_a_compaction(self):
        self.first.await_success(self.script(
            self.first, "quoratectl get key --rev 1 2>&1 | grep 'has been compacted'"))

    def list_from_the_cache(self):
        """A consistent list comes from the cache only if the store reports a watch's progress."""
        def cached_count():
            metrics = self.api.ask("GET", "/metrics")
            return sum(map(float, re.findall(
                r'(?m)^apiserver_watch_cache_consistent_read_total\{fallback="false".*'
                r'resource="secrets".*success="true"\} (\S+)', metrics)))
        before = cached_count()
        wait_for("a list of a quiet resource comes from the cache",
                 lambda: self.api.ask("GET", "/api/v1/secrets") and cached_count() > before,
                 WAIT_SECONDS)

    def restore(self):
        snapshot = "/var/backups/kubernetes.db"
        self.follow(self.first, f"quoratectl snapshot save {snapshot}")
        status = json.loads(self.run(self.first, f"quoratectl snapshot status {snapshot} -w json"))
        self.load.check()
        self.load.stop()
        before, newest = self.api.versions()
        saved = {name: version for name, version in before.items() if version <= status["revision"]}
        expect(saved != before, "nothing was written after the snapshot")
        for node in self.nodes[1:]:
            shutil.copy(self.first.file(snapshot), node.file(snapshot))
            node.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "")  # they run none
        for begin in ("mv /etc/kubernetes/manifests/{", "mv /var/lib/etcd/member",
                      "mv /etc/kubernetes/{"):
            for node in self.nodes:
                self.follow(node, begin)
        self.first.await_probes("kube-apiserver")
        for node in self.nodes:
            self.await_member(node)
        after, version = self.api.versions()
        expect(after == saved, f"the objects differ: {after.items() ^ saved.items()}")
        expect(version >= status["revision"] + BUMP, f"the revision is only {version}")
        event = next(self.api.watch(newest))
        expect(event["object"].get("code") == 410, f"a watch from before the restore gets {event}")
        self.load = Load(self.api, "restored")

    def use_the_members_as_an_external_cluster(self):
        self.load.stop()
        self.init(["control-plane apiserver"], yaml.safe_load(self.manual.block("apiVersion: ")))
        self.first.await_probes("kube-apiserver")
        self.publish(self.first, "kube-apiserver")
        self.load = Load(self.api, "external")
        self.load.check()
        leader = self.leader()
        self.outlive(leader)
        if leader is not self.first:
            self.outlive(self.first)

    def run_steps(self):
        print(f"Kubernetes {self.version}, etcd {self.etcd_version}", flush=True)
        for step in (self.start_on_etcd, self.move_in_place, self.go_back_and_move_again,
                     self.kill_the_leader, self.kill_the_api_servers_member,
                     self.finish_and_restart_each_with_backups, self.replace_a_member_with_kubeadm,
                     self.upgrade_with_kubeadm, self.await_a_compaction, self.restore,
                     self.list_from_the_cache, self.use_the_members_as_an_external_cluster):
            begin = time.monotonic()
            step()
            self.check()
            print(f"{step.__name__}: {time.monotonic() - begin:.0f} s; the load has "
                  f"{len(self.load.acknowledged)} objects, {self.load.failed_count} writes failed",
                  flush=True)
        expect(not self.manual.unused, f"blocks of the page have not run: {self.manual.unused}")


def run_test(args):
    folder = Path(own_names.folder())
    args.logs = args.logs or folder / "logs"
    args.logs.mkdir(parents=True, exist_ok=True)
    try:
        ControlPlane(args, folder).run_steps()
    except Exception:
        for log in sorted(args.logs.glob("*.log")):
            print(f"{log.name} ends:", *log.read_text().splitlines()[-10:], sep="\n")
        raise
    return 0


def main():
    def absolute(path):
        return Path(path).absolute()
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--source", required=True, metavar="DIR", type=absolute)
    parser.add_argument("--etcd", metavar="PROGRAM", type=absolute,
                        default=os.environ.get("QUORATE_PEERS", "") + "/usr/bin/etcd",
                        help="default: that of QUORATE_PEERS")
    parser.add_argument("--kubernetes", metavar="DIR", type=absolute,
                        help="has kubeadm, kubectl and the programs of the control plane")
    parser.add_argument("--logs", metavar="DIR", type=absolute, help="keeps the programs' logs")
    args = parser.parse_args()
    for reason, holds in {
        "not root": os.geteuid() != 0,
        "no image; scripts/package tar makes its files":
            not (args.source / "build/container/root.tar").exists(),
        f"no {args.etcd}": not args.etcd.exists(),
    }.items():
        if holds:
            print("skipped:", reason)
            return SKIPPED
    args.kubernetes = args.kubernetes or installed_programs(args.source)
    # With process ids of its own, the test leaves no server behind however it ends.
    return own_names.run_inside(lambda: run_test(args), ["--pid", "--kill-child", "--mount-proc"])


if __name__ == "__main__":
    sys.exit(main())
