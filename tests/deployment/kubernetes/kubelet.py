"""Kubernetes' API server and controllers, and a stand-in for the kubelet and the volumes' driver.

The stand-in runs each pod as a process: with an address of its own, the user and the read-only root
of its security context, and its variables, secrets and volumes. It reports the pod's probes to the
API server. A real kubelet would change the kernel's settings and control groups. It also stands in
for a DNS server with a cache.
"""

import base64
import contextlib
import http.client
import itertools
import json
import os
import re
import shlex
import shutil
import ssl
import subprocess
import threading
import time
import traceback

from support.certificates import issue, make_ca
from support.cluster_network import ip
from support.container_hosts import Hosts
from support.namespaces import hold_namespaces
from support.waiting import Wrong, wait_for

WAIT_SECONDS = 300  # an API server starts slowly on a busy machine
GRACE_SECONDS = 30
RESTART_SECONDS = 3
HOST = "10.9.1.254"  # the test's own address on the pods' bridge
ADDRESSES = (f"10.9.1.{number}" for number in itertools.count(1))
CONTROLLERS = "statefulset,job,disruption,garbagecollector,pvc-protection,serviceaccount"
# Stands in for `kubectl exec [-i] POD -- COMMAND` and `kubectl attach -i pod/POD`, which need a
# kubelet.
KUBECTL = """#!/bin/sh
[ "$1" != attach ] || exec cat >{folder}/${{3#pod/}}.stdin
[ "$1" = exec ] || exec {kubectl} "$@"
while [ "$1" != -- ]; do pod=$1; shift; done
shift
exec sh {folder}/$pod.exec "$@"
"""


class ControlPlane:
    """It keeps its objects in `store`, and writes the file `kubeconfig`."""

    def __init__(self, programs, store, folder, logs, address=HOST, controllers=CONTROLLERS,
                 flags=()):
        ca = make_ca(folder, "api-ca")
        certificate, key = issue(folder, "api", "api-ca", f"IP:127.0.0.1,IP:{address}")
        (folder / "tokens").write_text("admin,admin,1,system:masters\n")
        self.kubeconfig = folder / "kubeconfig"
        self.kubeconfig.touch(0o600)
        self.kubeconfig.write_text(json.dumps({
            "clusters": [{"name": "own", "cluster": {"server": "https://127.0.0.1:6443",
                                                     "certificate-authority": ca}}],
            "users": [{"name": "own", "user": {"token": "admin"}}],
            "contexts": [{"name": "own", "context": {"cluster": "own", "user": "own"}}],
            "current-context": "own"}))
        self._tls = ssl.create_default_context(cafile=ca)

        def spawn(name, *flags):
            with (logs / f"{name}.log").open("ab") as log:
                return subprocess.Popen([programs / name, *flags], stdout=log, stderr=log)
        server = spawn(
            "kube-apiserver", f"--etcd-servers={store.url}", "--bind-address=0.0.0.0", *flags,
            f"--advertise-address={address}", "--service-cluster-ip-range=10.96.0.0/16",
            f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}",
            f"--token-auth-file={folder / 'tokens'}", "--service-account-issuer=own",
            f"--service-account-key-file={certificate}",
            f"--service-account-signing-key-file={key}")

        def is_ready():
            if server.poll() is not None:
                raise Wrong("the API server has ended")
            with contextlib.suppress(Wrong, OSError):
                return self.ask("GET", "/api/v1/namespaces/default")
        wait_for("the API server is ready", is_ready, WAIT_SECONDS, pause=1)
        spawn("kube-controller-manager", f"--kubeconfig={self.kubeconfig}", "--leader-elect=false",
              "--secure-port=0", f"--controllers={controllers}")

    def ask(self, method, path, body=None):
        """Returns None if there is no such object."""
        connection = http.client.HTTPSConnection("127.0.0.1", 6443, context=self._tls,
                                                 timeout=WAIT_SECONDS)
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        with contextlib.closing(connection):
            connection.request(method, path, body and json.dumps(body),
                               {"Authorization": "Bearer admin", "Content-Type": kind})
            response = connection.getresponse()
            text = response.read()
        if response.status >= 300 and response.status != 404:
            raise Wrong(f"{method} {path} gets {response.status} {text[:500]}")
        return json.loads(text) if response.status < 300 else None


class Pod:
    def __init__(self, kubelet, manifest):
        self._kubelet, self._spec = kubelet, manifest["spec"]
        self._metadata = manifest["metadata"]
        self._container, = self._spec["containers"]
        self.name, self.labels = self._metadata["name"], self._metadata.get("labels", {})
        self._objects = f"/api/v1/namespaces/{self._metadata['namespace']}"
        self._folder = kubelet.folder / self._metadata["uid"]
        self.log = kubelet.logs / f"{self._metadata['namespace']}-{self.name}.log"
        self.address = next(ADDRESSES)
        self.is_ready = False
        self.start_count = 0
        self._process = self._holder = self._reported = self._started = None
        self._program = re.search(r"(\w+)(:[^/]*)?$", self._container["image"])[1]

    # ---- What the container sees

    def _secret(self, name):
        found = self._kubelet.api.ask("GET", f"{self._objects}/secrets/{name}")
        return {key: base64.b64decode(value) for key, value in found["data"].items()}

    def _variables(self):
        variables = dict(self._kubelet.image_variables, PATH="/programs")
        for source in self._container.get("envFrom", []):
            secret = self._secret(source["secretRef"]["name"])
            variables |= {key: value.decode() for key, value in secret.items()}
        for each in self._container.get("env", []):
            field = each.get("valueFrom", {}).get("fieldRef", {}).get("fieldPath")
            variables[each["name"]] = (self._metadata.get(field.removeprefix("metadata."), "")
                                       if field else expanded(each.get("value", ""), variables))
        return variables

    def _source_of(self, volume):
        """Returns the volume's folder, or None while its claim is missing or being deleted."""
        folder = self._folder / "volumes" / volume["name"]
        if name := volume.get("persistentVolumeClaim", {}).get("claimName"):
            path = f"{self._objects}/persistentvolumeclaims/{name}"
            claim = self._kubelet.api.ask("GET", path)
            if claim is None or "deletionTimestamp" in claim["metadata"]:
                return None
            self._kubelet.api.ask("PATCH", f"{path}/status", {"status": {"phase": "Bound"}})
            folder = self._kubelet.folder / claim["metadata"]["uid"]
        folder.mkdir(parents=True, exist_ok=True)
        if secret := volume.get("secret"):
            files = self._secret(secret["secretName"])
            for item in secret.get("items", [{"key": key, "path": key} for key in files]):
                (folder / item["path"]).write_bytes(files[item["key"]])
        shutil.chown(folder, group=self._spec["securityContext"]["fsGroup"])
        folder.chmod(0o2770)
        return folder

    def _make_namespaces(self, sources):
        """A process holds them, so that the pod keeps its address when the container restarts."""
        root = self._folder / "root"
        root.mkdir(parents=True)
        mounts = [(path, path) for path in ("/usr", "/lib", "/lib64", "/etc", "/dev", "/proc")]
        mounts += [(program, f"/programs/{name}") for name, program in self._kubelet.image.items()]
        mounts += [(sources[each["name"]], each["mountPath"])
                   for each in self._container.get("volumeMounts", [])]
        (root / "programs").mkdir()
        for name in self._kubelet.image:
            (root / "programs" / name).touch()
        lines = [["hostname", self.name], ["mount", "--bind", root, root]]
        lines += [["mount", "--mkdir", "--rbind", source, f"{root}{target}"]
                  for source, target in mounts]
        if self._container.get("securityContext", {}).get("readOnlyRootFilesystem"):
            lines.append(["mount", "-o", "remount,bind,ro", root])
        script = "\n".join(shlex.join(map(str, line)) for line in lines)
        self._holder = hold_namespaces("--net", "--mount", "--uts", script=script)
        pid, cable = self._holder.pid, "cable" + self.address.rpartition(".")[2]
        ip("link", "add", "name", cable, "type", "veth", "peer", "name", "eth0", "netns", str(pid))
        ip("link", "set", cable, "master", "others", "up")
        enter = ["nsenter", f"--target={pid}", "--net", "--mount", "--uts"]
        subprocess.run([*enter, "ip", "-batch", "-"], check=True, text=True,
                       input=f"address add {self.address}/24 dev eth0\n"
                             "link set eth0 up\nlink set lo up\n")
        return [*enter, shutil.which("chroot")], root

    def _prepare(self):
        """Returns False while the image or a volume is missing."""
        if self._program not in self._kubelet.image:
            return False
        sources = {volume["name"]: self._source_of(volume)
                   for volume in self._spec.get("volumes", [])}
        if None in sources.values():
            return False
        chroot, root = self._make_namespaces(sources)
        context = self._spec["securityContext"] | self._container.get("securityContext", {})
        variables = self._variables()
        inside = [*chroot, f"--userspec={context['runAsUser']}:{context['runAsGroup']}",
                  f"--groups={context['fsGroup']}", str(root), "/usr/bin/env", "-i",
                  "--chdir=" + self._container.get("workingDir", "/"),
                  *map("=".join, variables.items())]
        (self._kubelet.folder / f"{self.name}.exec").write_text(f'exec {shlex.join(inside)} "$@"')
        words = [*self._container.get("command", [self._program]), *self._container.get("args", [])]
        self._command = [*inside, *(expanded(word, variables) for word in words)]
        if self._container.get("stdin"):
            pipe = self._kubelet.folder / f"{self.name}.stdin"
            os.mkfifo(pipe)
            self._command = ["sh", "-c", 'exec "$@" <"$0"', pipe, *self._command]
        if "subdomain" in self._spec:
            domain = f"{self._spec['subdomain']}.{self._metadata['namespace']}.svc"
            self._kubelet.dns.add(self, [
                f"{host}{domain}{end}" for end in (".cluster.local", "")
                for host in (f"{self.name}.", "")])
        return True

    # ---- Its life

    def _passes(self, kind):
        if kind not in self._container:
            return True
        get = self._container[kind]["httpGet"]
        ports = {each["name"]: each["containerPort"] for each in self._container["ports"]}
        connection = http.client.HTTPConnection(self.address, ports.get(get["port"], get["port"]),
                                                timeout=self._container[kind]["timeoutSeconds"])
        failures = OSError, http.client.HTTPException
        with contextlib.closing(connection), contextlib.suppress(*failures):
            connection.request("GET", get["path"])
            return connection.getresponse().status == 200
        return False

    def look_after(self):
        if self._holder is None and not self._prepare():
            return
        status = self._process.poll() if self._process else None
        phase = "Running"
        if status is not None and self._spec["restartPolicy"] == "Never":
            phase = "Failed" if status else "Succeeded"
        elif self._process is None or (status is not None
                                       and time.monotonic() > self._started + RESTART_SECONDS):
            self.start_count += 1
            self._started = time.monotonic()
            with self.log.open("ab") as log:
                self._process = subprocess.Popen(self._command, stdin=subprocess.DEVNULL,
                                                 stdout=log, stderr=log)
        self.is_ready = self._process.poll() is None and all(
            map(self._passes, ("startupProbe", "livenessProbe", "readinessProbe")))
        report = {"phase": phase, "conditions": [{"type": "Ready", "status": str(self.is_ready)}]}
        if report != self._reported:
            self._reported = report
            # minReadySeconds counts from this time.
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            condition = report["conditions"][0] | {"lastTransitionTime": now}
            with contextlib.suppress(Wrong):  # another pod has this name by now
                self._kubelet.api.ask("PATCH", f"{self._objects}/pods/{self.name}/status", {
                    "metadata": {"uid": self._metadata["uid"]},
                    "status": report | {"conditions": [condition]}})

    def stop(self):
        self.is_ready = False
        if self._process:
            self._process.terminate()
            self._process.wait(GRACE_SECONDS)
            self._holder.kill()
            self._holder.wait()
            self._kubelet.dns.remove(self)


class Dns:
    """For `cache_seconds` after a pod has ended, its names lead to its address and to no other."""

    def __init__(self, folder):
        self.cache_seconds = 0
        self._hosts = Hosts(folder)
        self._cached = {}  # pod: until when
        self._waiting = {}  # pod: its names

    def add(self, pod, names):
        self._waiting[pod] = names
        self.update()

    def remove(self, pod):
        if self._waiting.pop(pod, None) is None:
            self._cached[pod] = time.monotonic() + self.cache_seconds
        self.update()

    def update(self):
        for pod in [pod for pod, end in self._cached.items() if end <= time.monotonic()]:
            del self._cached[pod]
            self._hosts.set(pod.address, [])
        for pod in list(self._waiting):
            if all(old.name != pod.name for old in self._cached):
                self._hosts.set(pod.address, self._waiting.pop(pod))


def expanded(text, variables):
    return re.sub(r"\$\((\w+)\)", lambda found: variables.get(found[1], found[0]), text)


class Kubelet:
    """`image` has a program for each name. A pod runs the one that its image is named after."""

    def __init__(self, api, image, image_variables, folder, logs):
        self.api, self.image, self.image_variables = api, image, image_variables
        self.folder, self.logs = folder, logs
        self.dns = Dns(folder)
        self.after_stop = lambda: None  # no pod starts, and DNS does not change, while this runs
        self.fault = None
        self._pods = {}  # by uid
        threading.Thread(target=self._run, daemon=True).start()

    def pods(self):
        if self.fault:
            raise Wrong(f"the kubelet's stand-in has failed: {self.fault}")
        return {pod.name: pod for pod in list(self._pods.values())}

    def _run(self):
        try:
            while not threading.Event().wait(0.5):
                wanted = {each["metadata"]["uid"]: each
                          for each in self.api.ask("GET", "/api/v1/pods")["items"]
                          if "deletionTimestamp" not in each["metadata"]}
                for uid in self._pods.keys() - wanted.keys():
                    self._pods[uid].stop()
                    del self._pods[uid]
                    self.after_stop()
                self.dns.update()
                for uid, manifest in wanted.items():
                    if uid not in self._pods:
                        self._pods[uid] = Pod(self, manifest)
                    self._pods[uid].look_after()
        except Exception:
            self.fault = traceback.format_exc()
            print(self.fault, flush=True)
