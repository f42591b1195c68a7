"""Compares the decoder with kubectl, for every kind that a real API server can store.

    scripts/test tests/deployment/kubernetes/decoder_test.py [--kubernetes DIR] [--record FILE]

The API server runs twice: as usual, and with all alpha and beta APIs, CBOR and encryption.
Without --kubernetes, micromamba installs the programs from conda-forge into build/kubernetes.
--record writes the samples for the quick test, tests/unit/kube/samples.json.
"""

import argparse
import base64
import contextlib
import difflib
import http.client
import itertools
import json
import re
import ssl
import string
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml
from programs import installed_programs
from support.ports import free_port
from support.server import Server
from support.waiting import Wrong, expect, wait_for

WAIT_SECONDS = 300
ENCRYPTION = {
    "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
    "resources": [{"resources": ["secrets"], "providers": [
        {"aescbc": {"keys": [{"name": "key1", "secret": base64.b64encode(bytes(32)).decode()}]}}]}]}
# The API server keeps these for itself, and serves none of them.
PRIVATE_KEYS = ("/registry/masterleases/", "/registry/ranges/", "/registry/peerserverleases/")
# The API server stores some kinds in these versions, but serves them only on request.
STORED_BETAS = "resource.k8s.io/v1beta2=true,storage.k8s.io/v1beta1=true"
# The schema of Kubernetes 1.36 has dropped the alpha versions of these.
RETIRED_KINDS = {"PodCertificateRequest", "StorageVersionMigration"}
SAMPLES = {"/registry/configmaps/default/texts", "/registry/pods/default/web",
           "/registry/example.com/widgets/default/w", "/registry/secrets/default/s",
           "/registry/statefulsets/default/web"}


def make_credentials(folder):
    """Returns the values of the variables in objects.yaml."""
    def openssl(words):
        return subprocess.run(["openssl", *words.split()], cwd=folder, check=True,
                              capture_output=True).stdout

    def encoded(words):
        return base64.b64encode(openssl(words)).decode()
    openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=api -days 2 "
            "-addext subjectAltName=IP:127.0.0.1 -keyout api.key -out api.crt")
    (folder / "tokens").write_text("word,admin,1,system:masters\n")
    (folder / "pod-uid").write_text("p")
    (folder / "encryption.json").write_text(json.dumps(ENCRYPTION))
    return {"REQUEST": encoded("req -new -key api.key -subj /CN=a"),
            "CERTIFICATE": json.dumps((folder / "api.crt").read_text()),
            "PUBLIC_KEY": encoded("pkey -in api.key -pubout -outform DER"),
            "PROOF": encoded("dgst -sha256 -sign api.key pod-uid")}


class ApiServer:
    def __init__(self, args, folder, store):
        self.args, self.folder, self.store = args, folder, store
        self.port = free_port()
        self.tls = ssl.create_default_context(cafile=folder / "api.crt")
        self.resources = {}  # by apiVersion and kind

    @contextlib.contextmanager
    def running(self, *flags):
        log = self.folder / "api.log"
        with log.open("w") as output:
            process = subprocess.Popen([
                self.args.kubernetes / "kube-apiserver", f"--etcd-servers={self.store.url}",
                "--bind-address=127.0.0.1", f"--secure-port={self.port}",
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                "--tls-cert-file=api.crt", "--tls-private-key-file=api.key",
                "--token-auth-file=tokens", "--service-account-issuer=own",
                "--service-account-key-file=api.crt", "--service-account-signing-key-file=api.key",
                "--service-cluster-ip-range=10.77.1.0/24", *flags],
                cwd=self.folder, stdout=output, stderr=output)

        def is_ready():
            if process.poll() is not None:
                raise Wrong(f"the API server has exited: {log.read_text()[-2000:]}")
            with contextlib.suppress(OSError, http.client.HTTPException):
                return self.send("GET", "/readyz")[0] == 200
            return False
        try:
            wait_for("the API server is ready", is_ready, WAIT_SECONDS, pause=0.5)
            yield
        finally:
            process.kill()
            process.wait()

    def send(self, method, path, body=None):
        content = "application/merge-patch+json" if method == "PATCH" else "application/json"
        with contextlib.closing(http.client.HTTPSConnection(
                "127.0.0.1", self.port, context=self.tls, timeout=WAIT_SECONDS)) as connection:
            connection.request(method, path, body and json.dumps(body),
                               {"Authorization": "Bearer word", "Content-Type": content})
            response = connection.getresponse()
            return response.status, response.read().decode()

    def ask(self, method, path, body=None):
        status, text = self.send(method, path, body)
        if status >= 300:
            raise Wrong(f"{method} {path} gets {status} {text[:1000]}")
        return json.loads(text)

    def kubectl(self, *words):
        return subprocess.check_output(
            [self.args.kubernetes / "kubectl", f"--server=https://127.0.0.1:{self.port}",
             "--certificate-authority=api.crt", "--token=word", "--cache-dir=cache", *words],
            cwd=self.folder, text=True, env={"HOME": str(self.folder)})

    def discover(self):
        groups = self.ask("GET", "/apis")["groups"]
        for version in ["v1", *(each["groupVersion"] for g in groups for each in g["versions"])]:
            status, text = self.send("GET", base_of(version))
            for resource in json.loads(text)["resources"] if status == 200 else []:
                if "/" not in resource["name"] and "watch" in resource["verbs"]:
                    self.resources[version, resource["kind"]] = resource

    def collection_of(self, item):
        resource = self.resources[item["apiVersion"], item["kind"]]
        space = item["metadata"].get("namespace", "default")
        scope = f"/namespaces/{space}" if resource["namespaced"] else ""
        return f"{base_of(item['apiVersion'])}{scope}/{resource['name']}"

    def create(self, item):
        if item["kind"] == "Widget":
            wait_for("the custom resource is served", lambda: self.discover()
                     or ("example.com/v1", "Widget") in self.resources, WAIT_SECONDS)
        if (item["apiVersion"], item["kind"]) not in self.resources:
            return
        path = self.collection_of(item)
        self.ask("POST", f"{path}?fieldValidation=Strict&fieldManager=creator", item)
        if "status" in item:
            self.ask("PATCH", f"{path}/{item['metadata']['name']}/status?fieldManager=reporter",
                     {"status": item["status"]})

    def stored(self):
        """Returns the value and the mod revision of each key."""
        span = {"key": b"/registry/", "range_end": b"/registry0"}
        found = self.store.ask("kv/range",
                               {name: base64.b64encode(key).decode() for name, key in span.items()})
        return {base64.b64decode(row["key"]).decode():
                (base64.b64decode(row["value"]), int(row["mod_revision"])) for row in found["kvs"]}


def base_of(api_version):
    return "/api/v1" if api_version == "v1" else f"/apis/{api_version}"


class Comparison:
    def __init__(self, args, api):
        self.args, self.api = args, api
        self.faults = []
        self.kinds = set()
        self.samples = {}

    def decode(self, value, *words):
        done = subprocess.run([self.args.decoder, *words], input=value, capture_output=True,
                              check=False)
        if done.returncode != 0:
            raise Wrong(f"cannot decode {value[:80]}: {done.stderr}")
        return done.stdout.decode(), done.stderr.decode()

    def printed(self, items, output, *flags):
        """What kubectl prints for each of the API server's objects."""
        (self.api.folder / "objects.json").write_text(
            '{"apiVersion": "end/v1", "kind": "End"}'.join(items))
        text = self.api.kubectl("patch", "--local", "--type=merge", "--patch={}", "-f",
                                "objects.json", "-o", output, *flags)
        # kubectl does not separate these documents by itself.
        return re.split(r'apiVersion: end/v1\nkind: End\n|{\s*"apiVersion": "end/v1"[^}]*}\n', text)

    def objects(self):
        """Yields key, value, mod revision and the API server's JSON of the stored version."""
        for key, (value, revision) in self.api.stored().items():
            text, warnings = self.decode(value, "json")
            item = json.loads(text)
            if value.startswith(b"k8s:enc:"):
                expect("an encrypted value", item["encrypted"], "k8s:enc:aescbc:v1:key1:")
                self.samples["encrypted"] = {"value": base64.b64encode(value).decode()}
                self.kinds.add("Secret")
                continue
            self.kinds.add(item["kind"])
            if key.startswith(PRIVATE_KEYS) or (warnings and item["kind"] in RETIRED_KINDS):
                print(f"not compared: {key} {warnings}")
                continue
            if warnings:
                self.faults.append(f"{key}: {warnings}")
            if (item["apiVersion"], item["kind"]) not in self.api.resources:
                if value.startswith(b"k8s"):
                    self.faults.append(f"{key}: {item['apiVersion']} is not served")
                    continue
                # The API server stores CRDs as JSON in a version that it does not serve.
                print(f"compared with the stored JSON: {key} {item['apiVersion']}")
                item = json.loads(value)
                item["metadata"]["resourceVersion"] = str(revision)
                yield key, value, revision, json.dumps(item)
                continue
            path = f"{self.api.collection_of(item)}/{item['metadata']['name']}"
            served = self.api.send("GET", path)[1]
            if json.loads(served)["metadata"]["resourceVersion"] == str(revision):  # not renewed
                yield key, value, revision, served

    def run(self):
        objects = list(self.objects())
        for output, is_managed in itertools.product(("json", "yaml"), (True, False)):
            printed = self.printed([each[3] for each in objects], output,
                                   f"--show-managed-fields={is_managed}")
            for (key, value, revision, _), expected in zip(objects, printed, strict=True):
                words = [output, *["managed"] * is_managed, f"version={revision}"]
                found = self.decode(value, *words)[0]
                if found != expected:
                    self.faults.append(f"{key} {words}:\n" + "".join(list(difflib.unified_diff(
                        expected.splitlines(True), found.splitlines(True), n=1))[2:40]))
                if key in SAMPLES and not is_managed:
                    name = key.split("/")[-3] + ("-cbor" if value.startswith(b"\xd9") else "")
                    self.samples.setdefault(name, {}).update({
                        "value": base64.b64encode(value).decode(), "version": revision,
                        output: expected})
        missing = {kind for _, kind in self.api.resources} - self.kinds
        if missing:
            self.faults.append(f"objects.yaml lacks {sorted(missing)}")
        print(f"compared {len(objects)} objects; {len(self.kinds)} kinds are stored")


def compare(args, folder, name, objects, *flags):
    with Server(args.server, folder, name).start() as store:
        api = ApiServer(args, folder, store)
        comparison = Comparison(args, api)
        with api.running(*flags):
            api.discover()
            for item in objects:
                try:
                    api.create(item)
                except Wrong as error:
                    comparison.faults.append(str(error))
            comparison.run()
        return comparison


def main():
    def absolute(path):
        return Path(path).absolute()
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    for name in ("source", "server", "decoder"):
        parser.add_argument(f"--{name}", required=True, type=absolute)
    parser.add_argument("--kubernetes", metavar="DIR", type=absolute,
                        help="has kube-apiserver and kubectl")
    parser.add_argument("--record", metavar="FILE", type=absolute)
    args = parser.parse_args()
    args.kubernetes = args.kubernetes or installed_programs(args.source)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        template = string.Template(Path(__file__).with_name("objects.yaml").read_text())
        objects = yaml.safe_load(template.safe_substitute(make_credentials(folder)))
        usual = compare(args, folder, "usual", objects, f"--runtime-config={STORED_BETAS}")
        alpha = compare(args, folder, "alpha", objects, "--runtime-config=api/all=true",
                        "--feature-gates=AllAlpha=true,AllBeta=true",
                        "--encryption-provider-config=encryption.json")
    samples = alpha.samples | usual.samples
    if args.record:
        args.record.write_text(json.dumps(samples, indent=1, sort_keys=True) + "\n")
    print(*usual.faults, *alpha.faults, sep="\n")
    expect("the rarer forms", {"widgets", "widgets-cbor", "encrypted"} - samples.keys(), set())
    return 1 if usual.faults or alpha.faults else 0


if __name__ == "__main__":
    sys.exit(main())
