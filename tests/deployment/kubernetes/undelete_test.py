"""Follows docs/kubernetes.md: a deleted Deployment comes back from the archive after a compaction.

    scripts/test tests/deployment/kubernetes/undelete_test.py [--kubernetes DIR]

Without --kubernetes, micromamba installs the programs from conda-forge into build/kubernetes.
"""

import argparse
import json
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

from decoder_test import WAIT_SECONDS, ApiServer, make_credentials
from programs import installed_programs
from support.page import Page
from support.server import Server
from support.waiting import expect, wait_for

KEY = "/registry/deployments/default/web"


class Story:
    def __init__(self, args, api):
        self.args, self.api = args, api
        self.blocks = ["\n".join(lines)
                       for _, _, lines in Page(args.source, "docs/kubernetes.md").blocks()]

    def shell(self, script):
        ctl = shlex.join([str(self.args.ctl), f"--endpoints={self.api.store.url}"])
        kubectl = shlex.join([
            str(self.args.kubernetes / "kubectl"), f"--server=https://127.0.0.1:{self.api.port}",
            "--certificate-authority=api.crt", "--token=word", "--cache-dir=cache"])
        programs = f'quoratectl() {{ {ctl} "$@"; }}; kubectl() {{ {kubectl} "$@"; }}\n'
        return subprocess.check_output(
            ["bash", "-e", "-o", "pipefail", "-c", programs + script], text=True,
            cwd=self.api.folder, env={"HOME": str(self.api.folder)})

    def follow(self, begin, revision=0):
        block, = (each for each in self.blocks if each.startswith(begin))
        block = re.sub(r"--revision \d+", f"--revision {revision}", block)
        return self.shell(block.replace("/var/backups/quorate", "backups"))

    def deployment(self):
        return json.loads(self.api.kubectl("get", "deployment", "web", "-o", "json"))

    def run(self):
        self.api.kubectl("create", "deployment", "web", "--image=nginx:1.27", "--replicas=0")
        first = self.deployment()
        self.api.kubectl("set", "image", "deployment/web", "nginx=nginx:1.28")
        last = self.deployment()
        expect("the decoded object", self.follow("quoratectl get /registry/deployments"),
               self.api.kubectl("get", "deployment", "web", "-o", "yaml"))

        self.api.kubectl("delete", "deployment", "web")
        self.shell(f"quoratectl compaction --physical {self.api.store.put('later')}")
        expect("the live history", self.shell(f"quoratectl history {KEY}"), "")
        wait_for("the archive has the deletion",
                 lambda: ": deleted" in self.follow("quoratectl history"), WAIT_SECONDS, pause=0.5)
        history = self.follow("quoratectl history")
        print(history)
        for line in (", manager kubectl-set", "-       - image: nginx:1.27",
                     "+       - image: nginx:1.28"):
            expect(f"the history has {line!r}", line + "\n" in history, True)

        self.follow("quoratectl snapshot get", re.search(r"revision (\d+): changed", history)[1])
        expect("the Deployment that came back", self.deployment()["spec"], last["spec"])

        # An older version also goes over an object that still exists.
        revision = self.deployment()["metadata"]["resourceVersion"]
        self.api.kubectl("set", "image", "deployment/web", "nginx=nginx:1.27")
        expect("the changed Deployment", self.deployment()["spec"], first["spec"])
        wait_for("the archive has the change",
                 lambda: self.follow("quoratectl history").count(": changed") == 2, WAIT_SECONDS,
                 pause=0.5)
        self.follow("quoratectl snapshot get", revision)
        expect("the Deployment that was rolled back", self.deployment()["spec"], last["spec"])


def main():
    def absolute(path):
        return Path(path).absolute()
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    for name in ("source", "server", "ctl"):
        parser.add_argument(f"--{name}", required=True, type=absolute)
    parser.add_argument("--kubernetes", metavar="DIR", type=absolute,
                        help="has kube-apiserver and kubectl")
    args = parser.parse_args()
    args.kubernetes = args.kubernetes or installed_programs(args.source)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        make_credentials(folder)
        flags = (f"--backup-dir={folder / 'backups'}", "--backup-continuous")
        with Server(args.server, folder, "store", *flags).start() as store:
            api = ApiServer(args, folder, store)
            with api.running():
                wait_for("the default namespace exists",
                         lambda: api.send("GET", "/api/v1/namespaces/default")[0] == 200,
                         WAIT_SECONDS)
                Story(args, api).run()


if __name__ == "__main__":
    main()
