"""A node of the control plane: namespaces with their own address, name, /etc, /var and /run, and a
stand-in for the kubelet. The real kubelet would change the kernel's settings and control groups.

The nodes hang on a bridge in the test's own network namespace, which has no way out.
"""

import re
import shlex
import shutil
import subprocess
import tarfile
import threading
from pathlib import Path

import yaml
from support.namespaces import hold_namespaces, unshare
from support.waiting import Wrong, wait_for

WAIT_SECONDS = 300  # an API server starts slowly on a busy machine
GRACE_SECONDS = 30  # the kubelet's time between SIGTERM and SIGKILL
GATEWAY = "10.0.0.254"


def ip(commands, enter=()):
    subprocess.run([*enter, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def make_bridge():
    ip(["link set lo up", "link add nodes type bridge", f"address add {GATEWAY}/24 dev nodes",
        "link set nodes up"])


class Image:
    """Our container image, unpacked."""

    def __init__(self, source, folder):
        recipe = (source / "scripts/packaging/Containerfile").read_text()
        self.user, self.group = re.search(r"(?m)^USER (\d+):(\d+)", recipe).groups()
        self.variables = dict(re.findall(r"(?m)^(?:ENV| +) (\w+)=(\S+)", recipe))
        self.root = folder
        with tarfile.open(source / "build/container/root.tar") as tar:
            tar.extractall(folder, numeric_owner=True)

    def command(self, spec):
        """Returns a command that runs a pod's container with its user, volumes and variables."""
        container, = spec["containers"]
        volumes = {volume["name"]: volume["hostPath"]["path"] for volume in spec["volumes"]}
        lines = [["mkdir", "-p", *volumes.values()]]
        for source, target in [("/proc", "/proc"), *((volumes[mount["name"]], mount["mountPath"])
                                                     for mount in container["volumeMounts"])]:
            lines.append(["mount", "--mkdir", "--bind", source, f"{self.root}{target}"])
        context = container.get("securityContext", {})
        user = f"{context.get('runAsUser', self.user)}:{context.get('runAsGroup', self.group)}"
        variables = self.variables | {one["name"]: one["value"] for one in container.get("env", [])}
        lines.append(["exec", "env", "-i", *map("=".join, variables.items()),
                      shutil.which("chroot"), f"--userspec={user}", str(self.root),
                      *container["command"]])
        return unshare("--mount", script="\n".join(map(shlex.join, lines)))


class Pod:
    """A static pod that runs. Other images than ours are programs on the node's PATH."""

    def __init__(self, node, name, text):
        self.text = text
        self.manifest = yaml.safe_load(text)
        self.container, = self.manifest["spec"]["containers"]
        self.is_ours = "quorate" in self.container["image"]
        command = self.container["command"]
        if self.is_ours:
            command = node.image.command(self.manifest["spec"])
        with node.log_of(name).open("ab") as log:
            self.process = subprocess.Popen([*node.enter, *command], env=node.variables,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self):
        """Returns whether the pod ended within the grace period."""
        self.process.terminate()
        try:
            self.process.wait(GRACE_SECONDS)
            return True
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
            return False


class Node:
    def __init__(self, number, folder, logs, image, path):
        self.name, self.address = f"cp{number}", f"10.0.0.{number}"
        self.image = image
        self.faults = []  # of the members: one ended by itself, or did not end when told to
        self._folder, self._logs = folder / self.name, logs
        self.variables = {"PATH": path, "HOME": "/var/root", "LC_ALL": "C.UTF-8"}
        self._pods = {}
        self._held = set()
        self._lock = threading.Lock()
        self._make_namespaces()
        threading.Thread(target=self._follow_manifests, daemon=True).start()

    def _make_namespaces(self):
        for path in ("run", "var/root", "var/backups", "var/lib", "var/tmp"):
            self.file(path).mkdir(parents=True)
        self.write("/etc/hosts", f"127.0.0.1 localhost\n{self.address} {self.name}\n")
        self.write("/etc/resolv.conf", "nameserver 127.0.0.1\n")
        self.write("/etc/passwd", "root:x:0:0::/var/root:/bin/sh\n")
        self._holder = hold_namespaces(
            "--net", "--mount", "--uts", cwd=self._folder, script=f"hostname {self.name}\n"
            "for name in etc var run; do mount -n --bind $name /$name; done")
        self.enter = ["nsenter", f"--target={self._holder.pid}", "--net", "--mount", "--uts"]
        ip([f"link add {self.name} type veth peer name eth0 netns {self._holder.pid}",
            f"link set {self.name} master nodes up"])
        ip(["link set lo up", f"address add {self.address}/24 dev eth0", "link set eth0 up",
            f"route add default via {GATEWAY}"], self.enter)

    def file(self, path):
        """Maps a path below the node's /etc or /var to the test's view of it."""
        return Path(self._folder, path.lstrip("/"))

    def write(self, path, text):
        self.file(path).parent.mkdir(parents=True, exist_ok=True)
        self.file(path).write_text(text)

    def log_of(self, pod):
        return self._logs / f"{self.name}-{pod}.log"

    def attempt(self, script):
        return subprocess.run([*self.enter, "bash", "-ec", script], env=self.variables, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=WAIT_SECONDS, check=False)

    def run(self, script):
        """Runs a shell script as root, and returns its output."""
        done = self.attempt(script)
        with self.log_of("shell").open("a") as log:
            log.write(f"$ {script}\n{done.stdout}")
        if done.returncode != 0:
            raise Wrong(f"on {self.name}:\n{script}\n{done.stdout}")
        return done.stdout

    # ---- The kubelet's part

    def _manifests(self):
        texts = {}
        for file in self.file("/etc/kubernetes/manifests").glob("*.yaml"):
            try:
                texts[file.stem] = file.read_text()
            except FileNotFoundError:
                pass
        return {name: text for name, text in texts.items() if text and name not in self._held}

    def _follow_manifests(self):
        while not threading.Event().wait(0.3):
            self.settle()

    def settle(self):
        """Stops and starts pods until they are those of the manifests."""
        with self._lock:
            wanted = self._manifests()
            for name, pod in list(self._pods.items()):
                status = pod.process.poll()
                if status is None and wanted.get(name) == pod.text:
                    continue
                is_orderly = status is None and pod.stop()
                if name == "etcd" and pod.is_ours and not is_orderly:
                    self.faults.append(f"{self.name}: status {pod.process.returncode}")
                del self._pods[name]
            for name in wanted.keys() - self._pods.keys():
                self._pods[name] = Pod(self, name, wanted[name])

    def pod(self, name):
        self.settle()
        return self._pods[name]

    def kill(self, name):
        """Kills a pod, which stays dead until `revive`."""
        with self._lock:
            self._held.add(name)
            process = self._pods.pop(name).process
            process.kill()
            process.wait()

    def revive(self, name):
        self._held.remove(name)

    def await_probes(self, name):
        """Waits until the pod passes the probes of its manifest."""
        container = self.pod(name).container
        ports = {port["name"]: port["containerPort"] for port in container.get("ports", [])}
        for kind in ("startupProbe", "livenessProbe", "readinessProbe"):
            get = container[kind]["httpGet"]
            port = ports.get(get["port"], get["port"])
            url = f"{get['scheme']}://{get['host']}:{port}{get['path']}"
            self.await_success(f"curl --silent --fail --insecure --max-time 15 {url}")

    def await_success(self, script):
        def succeeds():
            if self.faults:
                raise Wrong(f"a member has failed: {self.faults}")
            return self.attempt(f"{{ {script}\n}} || {{ sleep 0.5; false; }}").returncode == 0
        try:
            wait_for(script, succeeds, WAIT_SECONDS)
        except Wrong:
            if self.faults:
                raise
            self.run(script)  # to show its output
