"""Runs the images, the chart and the plain StatefulSet on a real kubelet, in a virtual machine.

    scripts/test tests/deployment/kubernetes/kubelet_test.py [--image FILE] [--updates COUNT]
        [--logs DIR] [SCENARIO...]

The default images are those that `scripts/package tar` wrote. `scripts/test --suite on-demand
kubelet` installs the other programs. The test runs in namespaces that reach no network.

It checks a rolling update, a lost volume and a restore. No write to a ready pod may fail or be
lost. A catch-up and stalled clients must cause no OOM kill at 256 MiB. The scenario `kubeadm` runs
kubeadm's static pod with both images, and a backup CronJob.

There is one node, without kube-proxy, TLS or authentication. The chart's probes get longer
timeouts.
"""

import argparse
import collections
import contextlib
import http.client
import itertools
import json
import re
import subprocess
import sys
import tarfile
import tempfile
import threading
import time
import traceback
import types
from pathlib import Path

import pressure
import vm_node
import yaml
from kubernetes_test import Manual, expect
from programs import installed_programs
from static_pod import StaticPod
from support.encoding import b64
from support.etcd import require
from support.member import MEGABYTE, Member
from support.namespaces import enter_namespaces
from support.program import skip
from support.vm.image import require_tools
from support.vm.network import enter_network
from support.waiting import wait_for
from vm_node import WAIT_SECONDS

SOURCE = Path(__file__).resolve().parents[3]
WITHOUT_CHART = ("statefulset", "kubeadm")
SCENARIOS = (*WITHOUT_CHART, "entry_point", "rolling_update", "lost_volume", "restore", "memory")
CHART = SOURCE / "scripts/packaging/chart"
MEMBERS = [f"quorate-{number}" for number in range(3)]
PORT = 2379
LOAD = {"key": b64("load/"), "range_end": b64("load0")}

Pod = collections.namedtuple("Pod", "uid address is_ready restarts")


def attempt(pod, path, body):
    """Returns the response, or what went wrong as a string."""
    connection = http.client.HTTPConnection(pod.address, PORT, timeout=30)
    try:
        connection.request("POST", f"/v3/{path}", json.dumps(body))
        response = json.load(connection.getresponse())
        return response if "header" in response else str(response)
    except (OSError, ValueError, http.client.HTTPException) as error:
        return repr(error)
    finally:
        connection.close()


class Writer:
    """Writes new keys through each ready pod in turn, as the clients' service would."""

    def __init__(self, pods):
        self._pods = pods
        self._numbers = itertools.count()
        self.acknowledged = []

    def _write(self, is_over, failures, times):
        while not is_over.wait(0.25):
            ready = sorted(item for item in self._pods().items() if item[1].is_ready)
            if not ready:
                failures.append("no pod is ready")
                continue
            number = next(self._numbers)
            name, pod = ready[number % len(ready)]
            begin = time.monotonic()
            response = attempt(pod, "kv/put", {"key": b64(f"load/{number}")})
            if (seconds := time.monotonic() - begin) > 1:
                result = "ok" if isinstance(response, dict) else response
                print(f"  a write to {name} took {seconds:.1f} s: {result}", flush=True)
            if isinstance(response, dict):
                self.acknowledged.append(b64(f"load/{number}"))
                times.append(time.monotonic())
            elif (now := self._pods().get(name)) and now.uid == pod.uid:
                failures.append(f"{time.strftime('%T')} {name}: {response}")

    @contextlib.contextmanager
    def writing(self):
        """No write may fail, unless its pod was deleted meanwhile."""
        def await_more():
            count = len(times) + 5
            wait_for("writes succeed", lambda: len(times) >= count, WAIT_SECONDS)
        is_over, failures, times = threading.Event(), [], []
        thread = threading.Thread(target=self._write, args=[is_over, failures, times], daemon=True)
        thread.start()
        try:
            await_more()
            yield
            await_more()
        finally:
            is_over.set()
            thread.join()
        pause = max(later - earlier for earlier, later in itertools.pairwise(times))
        print(f"  {len(times)} writes, the longest pause {pause:.1f} s", flush=True)
        expect(not failures, f"writes have failed: {failures[:10]}")


class Operator:
    def __init__(self, args, cluster, folder):
        self._args, self._cluster, self._folder = args, cluster, folder
        self._namespace = self._writer = None
        (folder / "scripts").symlink_to(SOURCE / "scripts")
        self._variables = {
            "PATH": f"{folder}/usr/bin:{args.tools.kubernetes}:{args.tools.helm}:/usr/bin",
            "HOME": str(folder), "KUBECONFIG": str(cluster.api.kubeconfig)}
        # Without a limit in the chart, the memory that it requests becomes the limit.
        resources = yaml.safe_load((CHART / "values.yaml").read_text())["resources"]
        limit = (resources["requests"] | (resources.get("limits") or {}))["memory"]
        self._limit_megabytes = int(limit[:-2]) * {"Mi": 1, "Gi": 1024}[limit[-2:]]
        # Under emulation, a probe alone can take seconds.
        probes = {f"{kind}Probe": {"timeoutSeconds": 30}
                  for kind in ("startup", "liveness", "readiness")}
        (folder / "values.json").write_text(
            json.dumps({"resources": {"limits": {"memory": limit}}, **probes}))

    def run(self, script):
        deploy = (f"deploy() {{ helm upgrade --install quorate {CHART} --reset-values --wait "
                  f'--timeout={WAIT_SECONDS}s --values values.json "$@"; }}\n')
        done = subprocess.run(["bash", "-ec", deploy + script], text=True, cwd=self._folder,
                              env=self._variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False, timeout=3 * WAIT_SECONDS)
        with (self._args.logs / "shell.log").open("a") as log:
            log.write(f"{time.strftime('%T')} $ {script}\n{done.stdout}")
        expect(done.returncode == 0, f"{script}\n{done.stdout}")
        return done.stdout

    def follow(self, begin, page="docs/helm.md"):
        """Runs the block of the page that begins so."""
        self.run(Manual(SOURCE, page).block(begin))

    def enter_new_namespace(self, name):
        self.run(f"""kubectl create namespace {name}
            kubectl label namespace {name} pod-security.kubernetes.io/enforce=restricted
            kubectl config set-context --current --namespace={name}""")
        self._namespace, self._writer = name, Writer(self.pods)

    def pods(self):
        """The members' pods, without those that are being deleted."""
        found = {}
        listed = self._cluster.api.ask("GET", f"/api/v1/namespaces/{self._namespace}/pods")
        for pod in listed["items"]:
            metadata, status = pod["metadata"], pod["status"]
            container, = status.get("containerStatuses", [{}])
            if metadata["name"] in MEMBERS and "deletionTimestamp" not in metadata:
                found[metadata["name"]] = Pod(metadata["uid"], status.get("podIP"),
                                              container.get("ready"), container.get("restartCount"))
        return found

    def ask(self, name, path, body):
        def response():
            found = attempt(self.pods()[name], path, body)
            return isinstance(found, dict) and found
        return wait_for(f"{name} responds to {path}", response, WAIT_SECONDS, pause=1)

    def check(self):
        """Three pods are ready, vote, and have every write. Returns the members' ids."""
        def voters():
            if sum(bool(pod.is_ready) for pod in self.pods().values()) < len(MEMBERS):
                return None
            members = self.ask(MEMBERS[0], "cluster/member/list", {})["members"]
            ids = {each.get("name", ""): each["ID"] for each in members}
            is_done = len(members) == len(ids) and not any("isLearner" in one for one in members)
            return is_done and sorted(ids) == MEMBERS and ids
        ids = wait_for("three members are ready and vote", voters, WAIT_SECONDS, pause=1)
        acknowledged = set(self._writer.acknowledged)
        for name, pod in self.pods().items():
            found = {each["key"] for each in self.ask(name, "kv/range", LOAD).get("kvs", [])}
            expect(found >= acknowledged, f"{name} lacks {acknowledged - found}")
            expect(pod.restarts == 0, f"the container of {name} has restarted")
        return ids

    def is_leader(self, name):
        status = self.ask(name, "maintenance/status", {})
        return status.get("leader") == status["header"]["member_id"]

    def budgets(self, pod):
        return json.loads(self.run(f"kubectl logs {pod} | grep 'memory budgets and threads'"))

    @contextlib.contextmanager
    def restoring(self):
        """Saves backup.db. The block must replace the cluster with one from that snapshot."""
        ids = self.check()
        self.run(f"quoratectl --endpoints={self.pods()[MEMBERS[0]].address}:{PORT} "
                 "--dial-timeout=60s snapshot save backup.db")
        self.ask(MEMBERS[0], "kv/put", {"key": b64("after the snapshot")})
        yield
        expect(not set(ids.values()) & set(self.check().values()), "the old members are back")
        expect("kvs" not in self.ask(MEMBERS[0], "kv/range", {"key": b64("after the snapshot")}),
               "the data is not that of the snapshot")
        with self._writer.writing():
            self.check()

    # ---- The scenarios

    def statefulset(self):
        """The files for use without Helm, unchanged."""
        self.enter_new_namespace("plain")
        self.run("kubectl apply -f scripts/packaging/statefulset.yaml")
        ids = self.check()
        with self._writer.writing():
            self.run(f"kubectl delete pod {MEMBERS[1]}")
            expect(self.check() == ids, "the new pod has not found its member on the volume")
        with self.restoring():
            self.follow("kubectl scale statefulset quorate --replicas=0", "docs/containers.md")
        self.run("kubectl scale statefulset quorate --replicas=0")

    def kubeadm(self):
        """kubeadm's etcd gets the compat image and a backup job, and then the manual's patch."""
        patch = Manual(SOURCE, "docs/kubernetes.md").block("# /etc/kubernetes/patches/etcd.yaml")
        self.run("kubectl config set-context --current --namespace=kube-system")
        with StaticPod(self._cluster, self.run, self._folder) as pod:
            pod.start_etcd()
            pod.take_compat_image()
            pod.run_backup_job()
            pod.take_small_image(patch)

    def install(self):
        self.enter_new_namespace("shop")
        self.run("deploy")
        with self._writer.writing():
            self.check()
        version = self.run("kubectl exec quorate-0 -- quorate --version")
        print(" ", *(line for line in version.splitlines() if "uorate" in line))

    def entry_point(self):
        """The command of a compose file for etcd's image, with other limits than the chart's."""
        container = {"name": "etcd", "image": "localhost/quorate", "imagePullPolicy": "Never",
                     "args": ["etcd", "--data-dir", "/etcd-data"],
                     "resources": {"limits": {"cpu": "1", "memory": "200Mi"}},
                     "readinessProbe": {"httpGet": {"path": "/readyz", "port": PORT},
                                        "periodSeconds": 2, "timeoutSeconds": 5}}
        self._cluster.api.ask("POST", "/api/v1/namespaces/default/pods", {
            "metadata": {"name": "etcd"},
            "spec": {"containers": [container], "automountServiceAccountToken": False}})
        self.run("kubectl -n default wait --for=condition=Ready pod etcd "
                 f"--timeout={WAIT_SECONDS}s\n"
                 "kubectl -n default exec etcd -- quorate etcdctl --dial-timeout=60s put key value")
        said = self.budgets("-n default etcd")
        expect((said["usable-memory-bytes"], said["usable-cpus"]) == (200 * MEGABYTE, 1),
               f"the server has missed its limits: {said}")
        self.run("kubectl -n default delete pod etcd --wait=false")

    def rolling_update(self):
        for number in range(self._args.updates):
            ids, before = self.check(), self.pods()
            with self._writer.writing():
                self.run(f"deploy --set-string podAnnotations.update={number}\n"
                         "kubectl rollout status statefulset quorate")
            expect(self.check() == ids, "the update has replaced a member")
            expect(all(pod.address != before[name].address for name, pod in self.pods().items()),
                   "a pod has kept its address, so the DNS cache was not tested")

    def lost_volume(self):
        ids = self.check()
        with self._writer.writing():
            self.follow("kubectl delete pvc data-quorate-1 --wait")
            after = self.check()
        expect([name for name in MEMBERS if after[name] != ids[name]] == ["quorate-1"],
               f"exactly one member must be new: {ids}, {after}")

    def restore(self):
        with self.restoring():
            self.follow("deploy --set replicaCount=0\n")
            self.follow("deploy --set replicaCount=0 --set restore.from=-")

    def memory(self):
        """A member is away while more is written than its limit. It then catches up under further
        writes, while the leader's slow clients ask for several times that limit."""
        self.check()
        limit = self._limit_megabytes
        said = self.budgets(MEMBERS[0])
        expect(said["usable-memory-bytes"] == limit * MEGABYTE, f"another limit is logged: {said}")
        away, follower, leader = sorted(MEMBERS, key=self.is_leader)
        pods = self.pods()
        groups = "/sys/fs/cgroup/kubepods/*/pod*"
        samples = self._args.logs / "memory.log"
        self._cluster.machine.spawn(
            f"while sleep 2; do awk '/^anon / {{ a = $2 }} /^sock / {{ print a + $2 }}' "
            f"{groups}/memory.stat; done", samples.open("wb"))
        self.run(f"kubectl cordon {vm_node.NAME}\nkubectl delete pod {away}")
        pressure.write((pods[leader].address, PORT), "large/", limit)
        with pressure.slow_clients((pods[leader].address, PORT), limit) as watched:
            self.run(f"kubectl uncordon {vm_node.NAME}")
            pressure.write((pods[follower].address, PORT), "watched/", watched)
            wait_for(f"{away} runs", lambda: self.pods()[away].address, WAIT_SECONDS, pause=1)
            pressure.write((pods[follower].address, PORT), "large/", limit // 4)
        self.check()
        found = self.ask(away, "kv/range", {"key": b64("large/"), "range_end": b64("large0"),
                                            "count_only": True, "serializable": True})
        expect(int(found["count"]) == limit, f"{away} has not caught up: {found}")
        kills = self._cluster.machine.run("grep oom_kill /proc/vmstat").decode().strip()
        expect(kills == "oom_kill 0", f"the kernel counts {kills}")
        peak = max(map(int, re.findall(r"(?m)^\d+$", samples.read_text()))) // MEGABYTE
        print(f"  no OOM kill at {limit} MiB; a pod's heap and sockets took up to {peak} MiB")

    def save_logs(self, step):
        folder = self._args.logs / step
        folder.mkdir(exist_ok=True)
        self.run(f"cd {folder}\n"
                 "kubectl get pods,pvc,events --all-namespaces -o wide >objects.log || true\n"
                 "for pod in $(kubectl get pods -o name); do\n"
                 "  kubectl logs --request-timeout=60s $pod >${pod#pod/}.log || true\n"
                 "done")
        for log in sorted(folder.glob("*.log")):
            print(f"{log.name} ends:", *log.read_text(errors="replace").splitlines()[-10:],
                  sep="\n", flush=True)


def unpack_server(archive, folder):
    """The image's programs also serve outside the machine, as the API server's store."""
    with tarfile.open(archive) as image:
        layer, = json.load(image.extractfile("manifest.json"))[0]["Layers"]
        with tarfile.open(fileobj=image.extractfile(layer)) as root:
            for name in ("quorate", "quoratectl"):
                root.extract(f"usr/bin/{name}", folder)
    return folder / "usr/bin/quorate"


def run_test(args, folder):
    """Returns the scenarios that have failed."""
    args.logs = args.logs or folder / "logs"
    args.logs.mkdir(parents=True, exist_ok=True)
    store = Member(unpack_server(args.image, folder), folder, "--unsafe-no-fsync")
    cluster = vm_node.Cluster(args.tools, args.image, store, folder, args.logs)
    operator = Operator(args, cluster, folder)

    def passes(name, step):
        print(f"{name}:", flush=True)
        begin = time.monotonic()
        try:
            step()
        except Exception:
            traceback.print_exc(file=sys.stdout)
            operator.save_logs(name)
            return False
        print(f"  {time.monotonic() - begin:.0f} s", flush=True)
        return True

    def failures_of(names):
        # A run is long, so a failure does not end it.
        return [name for name in names if not passes(name, getattr(operator, name))]
    chosen = args.scenarios or SCENARIOS
    with store, cluster:
        if not passes("boot", cluster.start_node):
            return ["boot"]
        failed = failures_of(name for name in chosen if name in WITHOUT_CHART)
        if with_chart := [name for name in chosen if name not in WITHOUT_CHART]:
            failed += failures_of(["install"]) or failures_of(with_chart)
        return failed


def main():
    def absolute(path):
        return Path(path).absolute()
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--image", type=absolute, help="the small image, with compat beside it",
                        default=next(SOURCE.glob("build/quorate-*.oci.tar"), None))
    parser.add_argument("--updates", type=int, default=1, help="rolling updates in a row")
    parser.add_argument("--logs", type=absolute)
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help=", ".join(SCENARIOS))
    args = parser.parse_args()
    if unknown := set(args.scenarios) - set(SCENARIOS):
        parser.error(f"no such scenario: {', '.join(sorted(unknown))}")
    if args.updates < 1 or (args.image and not args.image.is_file()):
        parser.error("--updates must be at least 1, and --image must be a file")
    if not args.image:
        skip("no image; run `scripts/package tar`")
    require_tools()
    require("etcd")
    tools = types.SimpleNamespace(coredns=SOURCE / "build/coredns/bin",
                                  helm=SOURCE / "build/helm/bin", runtime=SOURCE / "build/runtime")
    if not all(folder.is_dir() for folder in vars(tools).values()):
        skip("needs helm, CoreDNS and containerd; see need_kubelet in scripts/setup.sh")
    tools.kubernetes, args.tools = installed_programs(SOURCE), tools
    # With process ids of its own, the test leaves nothing running however it ends.
    if not enter_namespaces("--net", "--pid", "--kill-child", "--mount-proc"):
        skip("this system allows no user namespaces")
    enter_network()
    with tempfile.TemporaryDirectory(prefix="quorate-kubelet-") as folder:
        failed = run_test(args, Path(folder))
    print(f"failed: {', '.join(failed)}" if failed else "all scenarios have passed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
