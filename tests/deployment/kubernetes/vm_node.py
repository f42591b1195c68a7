"""A real node in a virtual machine: the kubelet, containerd and runc.

The control plane and CoreDNS run outside the machine, where they need no emulation.
"""

import json
import shutil
import subprocess
from pathlib import Path

from kubelet import CONTROLLERS, ControlPlane
from support.container_image import archive_of, compat_beside, former_image
from support.vm.image import GO_SETTINGS, PACKAGES, PREPARE_FOR_CONTAINERS, Image
from support.vm.machine import Machine
from support.vm.network import GUEST, HOST
from support.waiting import Wrong

WAIT_SECONDS = 900  # emulation on a busy host is slow
NAME = "node"
PODS = "10.244.0.0/24"
VOLUME_COUNT = 20  # none is used twice
SANDBOX = "localhost/sandbox:latest"
ETCD_TAG = "3.4.23-0"  # kubeadm chooses etcd's flags by the tag

# The usual settings: a response lives for 30 seconds, also one that says "no such name".
COREFILE = """.:53 {{
  errors
  kubernetes cluster.local {{
    kubeconfig {kubeconfig}
    ttl 30
  }}
  cache 30
}}
"""
CONTAINERD = f"""version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{SANDBOX}"
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/bin"
"""
NETWORK = {"cniVersion": "1.0.0", "name": "pods", "plugins": [{
    "type": "bridge", "isDefaultGateway": True, "ipam": {"type": "host-local", "subnet": PODS}}]}
KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
    "authorization": {"mode": "AlwaysAllow"},
    "clusterDNS": [HOST], "clusterDomain": "cluster.local", "resolvConf": "",
    "cgroupDriver": "cgroupfs", "failSwapOn": False, "makeIPTablesUtilChains": False,
    "localStorageCapacityIsolation": False, "imageGCHighThresholdPercent": 100,
    "runtimeRequestTimeout": "10m", "staticPodPath": "/etc/kubernetes/manifests"}
PREPARE = f"""{PREPARE_FOR_CONTAINERS}
hostname {NAME}
echo 1 >/proc/sys/net/ipv4/ip_forward
mkdir -p /var/log /etc/kubernetes/manifests $(seq {VOLUME_COUNT} | sed s,^,/volumes/,)"""


def _sandbox_image():
    """The process that keeps a pod's namespaces is busybox's sleep."""
    return archive_of(SANDBOX, {"/sleep": next(PACKAGES.glob("**/bin/busybox")).read_bytes()},
                      {"Entrypoint": ["/sleep", "1000d"]})


class Cluster:
    """`tools` has the folders `kubernetes`, `coredns` and `runtime`. As a context manager it
    kills the machine at the end of the block. The other processes end with the test's namespaces.
    """

    def __init__(self, tools, archive, store, folder, logs):
        self._tools, self._folder, self._logs = tools, folder, logs
        self.api = ControlPlane(
            tools.kubernetes, store, folder, logs, address=HOST,
            controllers=f"{CONTROLLERS},cronjob,endpointslice,persistentvolume-binder",
            # No controller watches the node, so a slow machine loses no pods.
            flags=["--disable-admission-plugins=TaintNodesByCondition",
                   "--kubelet-preferred-address-types=InternalIP"])
        self._spawn(tools.kubernetes / "kube-scheduler", f"--kubeconfig={self.api.kubeconfig}",
                    "--leader-elect=false", "--secure-port=0")
        (folder / "Corefile").write_text(COREFILE.format(kubeconfig=self.api.kubeconfig))
        self._spawn(tools.coredns / "coredns", "-conf", folder / "Corefile")
        subprocess.run(["ip", "route", "add", PODS, "via", GUEST], check=True)
        self._offer_volumes()
        # The machine's memory is a file. On a disk, the kernel would write it back all the time.
        self._memory = folder / "machine"
        self._memory.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "none", self._memory], check=True)
        self.machine = Machine(self._disk(archive), self._memory, cpus=2, megabytes=2500)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.machine.kill()
        subprocess.run(["umount", self._memory], check=True)

    def _spawn(self, program, *flags):
        with (self._logs / f"{program.name}.log").open("wb") as log:
            subprocess.Popen([program, *flags], stdout=log, stderr=log)

    def _offer_volumes(self):
        on_node = {"key": "kubernetes.io/hostname", "operator": "In", "values": [NAME]}
        for number in range(1, VOLUME_COUNT + 1):
            self.api.ask("POST", "/api/v1/persistentvolumes", {
                "metadata": {"name": f"volume-{number}"},
                "spec": {"capacity": {"storage": "8Gi"}, "accessModes": ["ReadWriteOnce"],
                         "local": {"path": f"/volumes/{number}"},
                         "nodeAffinity": {"required": {
                             "nodeSelectorTerms": [{"matchExpressions": [on_node]}]}}}})

    def _disk(self, archive):
        image = Image(self._folder, ("overlay", "bridge", "veth"))
        image.add_program(self._tools.kubernetes / "kubelet", "kubelet")
        for name in ("containerd", "containerd-shim-runc-v2", "ctr", "runc", "bridge",
                     "host-local", "loopback"):
            image.add_program(next(path for path in self._tools.runtime.glob(f"usr/**/{name}")
                                   if path.is_file() and "share" not in path.parts), name)
        for name in ("mount", "umount"):  # the kubelet uses options that busybox lacks
            image.add_program(shutil.which(name), name)
        image.add_file(archive, "/images/quorate.tar")
        (image.tree / "images/sandbox.tar").write_bytes(_sandbox_image())
        image.add_file(compat_beside(archive), "/more-images/compat.tar")
        (image.tree / "more-images/etcd.tar").write_bytes(
            former_image(f"localhost/etcd:{ETCD_TAG}"))
        kubeconfig = json.loads(self.api.kubeconfig.read_text())
        cluster = kubeconfig["clusters"][0]["cluster"]
        image.add_file(cluster["certificate-authority"], "/etc/api-ca.crt")
        cluster |= {"server": f"https://{HOST}:6443", "certificate-authority": "/etc/api-ca.crt"}
        for name, text in {"kubeconfig": json.dumps(kubeconfig),
                           "kubelet.json": json.dumps(KUBELET),
                           "cni/net.d/pods.conflist": json.dumps(NETWORK),
                           "containerd/config.toml": CONTAINERD, "group": "root:x:0:\n",
                           "machine-id": "1" * 32, "os-release": "PRETTY_NAME=busybox\n"}.items():
            path = Path(image.tree, "etc", name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        image.build(root_megabytes=12_000)
        return image

    def start_node(self):
        """Returns before the node is ready."""
        def spawn(name, flags=""):
            self.machine.spawn(f"{GO_SETTINGS} exec {name} {flags}",
                               (self._logs / f"{name}.log").open("wb"))
        self.machine.boot()
        self.machine.run(PREPARE)
        spawn("containerd")
        self.machine.run("until [ -S /run/containerd/containerd.sock ]; do sleep 1; done")
        spawn("kubelet", f"--config=/etc/kubelet.json --kubeconfig=/etc/kubeconfig "
                         f"--node-ip={GUEST} --housekeeping-interval=60s")
        self.import_images("/images")

    def import_images(self, folder):
        """/more-images has the compat image and one of etcd."""
        loading = self.machine.spawn(
            f"set -e; for file in {folder}/*; do ctr -n k8s.io images import $file; done")
        if loading.wait(WAIT_SECONDS) != 0:
            raise Wrong(f"containerd refuses an image: {loading.output.decode()}")
