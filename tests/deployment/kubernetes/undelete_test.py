"""Follows docs/kubernetes.md: deleted objects and a namespace come back from the archive.

    scripts/test tests/deployment/kubernetes/undelete_test.py [--kubernetes DIR]

Without --kubernetes, micromamba installs the programs from conda-forge into build/kubernetes.
"""

import argparse
import contextlib
import json
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

import shop
from decoder_test import WAIT_SECONDS, ApiServer, make_credentials
from programs import installed_programs
from support.page import Page
from support.server import Server
from support.waiting import expect, wait_for

KEY = "/registry/deployments/default/web"


class ControllerManager:
    """Runs while its manifest exists, as under a kubelet."""

    def __init__(self, args, api):
        self.args, self.api, self.process = args, api, None
        self.manifest = api.folder / "manifests/kube-controller-manager.yaml"
        self.manifest.parent.mkdir()
        self.manifest.touch()
        (api.folder / "kubeconfig").write_text(json.dumps({
            "clusters": [{"name": "a", "cluster": {"server": f"https://127.0.0.1:{api.port}",
                                                   "certificate-authority": "api.crt"}}],
            "users": [{"name": "a", "user": {"token": "word"}}],
            "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}],
            "current-context": "a"}))

    def follow_manifest(self):
        if not self.manifest.exists():
            self.close()
        elif self.process is None:
            with (self.api.folder / "controllers.log").open("a") as log:
                self.process = subprocess.Popen(
                    [self.args.kubernetes / "kube-controller-manager", "--kubeconfig=kubeconfig",
                     "--leader-elect=false", "--secure-port=0", "--kube-api-qps=200",
                     "--flex-volume-plugin-dir=plugins"],
                    cwd=self.api.folder, stdout=log, stderr=log)

    def close(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None


def eventually(what, condition):
    wait_for(what, condition, WAIT_SECONDS, pause=1)


class Story:
    def __init__(self, args, api, controllers):
        self.args, self.api, self.controllers = args, api, controllers
        self.blocks = ["\n".join(lines)
                       for _, _, lines in Page(args.source, "docs/kubernetes.md").blocks()]

    def shell(self, script):
        ctl = shlex.join([str(self.args.ctl), f"--endpoints={self.api.store.url}"])
        programs = f'quoratectl() {{ {ctl} "$@"; }}\n'
        return subprocess.check_output(
            ["bash", "-e", "-o", "pipefail", "-c", programs + script], text=True,
            cwd=self.api.folder, env={"HOME": str(self.api.folder)})

    def follow(self, begin, revision=0, key=KEY):
        block, = (each for each in self.blocks if each.startswith(begin))
        block = re.sub(r"--to-revision \d+", f"--to-revision {revision} --yes", block)
        block = block.replace("/var/backups/quorate", "backups").replace("/etc/kubernetes", ".")
        output = self.shell(block.replace(KEY, key))
        self.controllers.follow_manifest()
        return output

    def compact(self):
        """Afterwards, only the archive has the past."""
        revision = self.api.store.put("mark")
        eventually("the archive is current", lambda: f"revision {revision}:" in self.shell(
            "quoratectl history mark --from-file backups || true"))
        self.shell(f"quoratectl compaction --physical {revision}")

    def get(self, *words):
        return json.loads(self.api.kubectl("get", *words, "-o", "json"))

    def await_pod(self, image):
        eventually(f"a pod has {image}", lambda: any(
            pod["spec"]["containers"][0]["image"] == image
            for pod in self.api.ask("GET", "/api/v1/namespaces/default/pods")["items"]))

    def bring_back_a_deployment(self):
        self.api.kubectl("create", "deployment", "web", "--image=nginx:1.27")
        first = self.get("deployment", "web")
        self.api.kubectl("set", "image", "deployment/web", "nginx=nginx:1.28")
        last = self.get("deployment", "web")
        printed = self.api.kubectl("get", "deployment", "web", "-o", "yaml")
        # The controllers start after this first command of the page.
        expect("the decoded object", self.follow("quoratectl get /registry/deployments"), printed)
        self.await_pod("nginx:1.28")
        self.api.kubectl("delete", "deployment", "web", "--cascade=foreground")
        self.compact()
        history = self.follow(f"quoratectl history {KEY}")
        for line in (", manager kubectl-set", "-       - image: nginx:1.27",
                     "+       - image: nginx:1.28"):
            expect(f"the history has {line!r}", line + "\n" in history, True)
        # The second undo reverts an object that exists.
        for version, image in ((last, "nginx:1.28"), (first, "nginx:1.27")):
            self.follow(f"quoratectl undo --exact {KEY}", version["metadata"]["resourceVersion"])
            expect("the Deployment", shop.essence(self.get("deployment", "web")),
                   shop.essence(version))
            self.await_pod(image)
            self.await_controllers()

    def bring_back_what_kubectl_cannot_apply(self):
        (self.api.folder / "large").write_text("line\n" * 70_000)
        self.api.kubectl("create", "secret", "generic", "one", "--from-literal=word=open")
        self.api.kubectl("create", "job", "one", "--image=busybox")
        self.api.kubectl("create", "configmap", "one", "--from-file=large")
        before = {kind: self.get(kind, "one") for kind in ("secrets", "jobs", "configmaps")}
        self.api.kubectl("delete", ",".join(before), "one")
        self.compact()
        for kind, item in before.items():
            self.follow(f"quoratectl undo --exact {KEY}", item["metadata"]["resourceVersion"],
                        f"/registry/{kind}/default/one")
            expect(kind, shop.essence(self.get(kind, "one")), shop.essence(item))

    def await_controllers(self):
        """Waits until the garbage collector has reached new work at the end of its queue."""
        gone = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "gone", "uid": "1"}}
        path = "/api/v1/namespaces/default/configmaps"
        for _ in range(2):
            self.api.ask("POST", path, {"metadata": {"name": "orphan", **shop.owned_by(gone)}})
            eventually("the garbage collector works",
                       lambda: self.api.send("GET", path + "/orphan")[0] == 404)

    def await_volume(self, phase):
        eventually(f"the volume is {phase}", lambda: self.api.ask(
            "GET", "/api/v1/persistentvolumes/disk")["status"]["phase"] == phase)

    def bring_back_the_namespace(self, is_terminating):
        if is_terminating:
            self.api.ask("POST", shop.PATH + "/configmaps",
                         {"metadata": {"name": "stuck", "finalizers": ["example.com/wait"]}})
        before = shop.objects(self.api)
        self.api.ask("DELETE", shop.PATH)
        self.await_volume("Released")
        eventually("the namespace is deleted",
                   lambda: is_terminating or self.api.send("GET", shop.PATH)[0] == 404)
        later = self.api.ask("POST", "/api/v1/namespaces/default/configmaps",
                             {"metadata": {"generateName": "shop"}})
        self.compact()

        changes = self.follow("quoratectl history /registry/namespaces").split("revision ")
        deletion = next(each for each in changes if "+   deletionTimestamp" in each)
        self.follow("mv /etc/kubernetes/manifests/kube-controller-manager")
        self.follow("quoratectl undo --exact /registry/namespaces", int(deletion.split(":")[0]) - 1)
        self.follow("mv /etc/kubernetes/kube-controller-manager")

        self.await_volume("Bound")
        self.await_controllers()
        after = shop.objects(self.api)
        expect("the objects that differ",
               [name for name in before | after if before.get(name) != after.get(name)], [])
        expect("the namespace", self.get("namespace", "shop")["status"]["phase"], "Active")
        expect("the claim", self.get("-n", "shop", "pvc", "data-db-0")["status"]["phase"], "Bound")
        self.get("configmap", later["metadata"]["name"])
        print(f"{len(after)} objects are back", flush=True)

    def fill_the_namespace(self):
        shop.create(self.api)
        eventually("the controllers have created the pods",
                   lambda: len(self.api.ask("GET", shop.PATH + "/pods")["items"]) == shop.PODS)
        self.await_volume("Bound")
        self.await_controllers()

    def run(self):
        self.bring_back_a_deployment()
        self.bring_back_what_kubectl_cannot_apply()
        self.fill_the_namespace()
        self.bring_back_the_namespace(is_terminating=False)
        self.bring_back_the_namespace(is_terminating=True)


def main():
    def absolute(path):
        return Path(path).absolute()
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    for name in ("source", "server", "ctl"):
        parser.add_argument(f"--{name}", required=True, type=absolute)
    parser.add_argument("--kubernetes", metavar="DIR", type=absolute,
                        help="has kube-apiserver, kube-controller-manager and kubectl")
    args = parser.parse_args()
    args.kubernetes = args.kubernetes or installed_programs(args.source)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        make_credentials(folder)
        flags = (f"--backup-dir={folder / 'backups'}", "--backup-continuous")
        with Server(args.server, folder, "store", *flags).start() as store:
            api = ApiServer(args, folder, store)
            with api.running("--encryption-provider-config=encryption.json"):
                wait_for("the default namespace exists",
                         lambda: api.send("GET", "/api/v1/namespaces/default")[0] == 200,
                         WAIT_SECONDS)
                with contextlib.closing(ControllerManager(args, api)) as controllers:
                    Story(args, api, controllers).run()


if __name__ == "__main__":
    main()
