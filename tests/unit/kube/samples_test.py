"""Compares the decoder with what Kubernetes itself has printed, without an API server.

tests/deployment/kubernetes/decoder_test.py has recorded samples.json from kubectl. The schema's
folder has Kubernetes' own fixtures: an object of each kind with every field set, as protobuf, JSON
and YAML.
"""

import base64
import json
import subprocess
import unittest
from pathlib import Path

from support.program import take_program

DECODER = take_program("--decoder")
SCHEMA = Path(take_program("--schema"))
SAMPLES = json.loads(Path(__file__).with_name("samples.json").read_text(encoding="utf-8"))
# Parameters and responses of the API, which are never stored.
NOT_OBJECTS = ("Options", ".APIGroup", ".APIVersions", ".Status", ".WatchEvent")
# Its fixture lacks what the API server adds to the claim templates. It has a sample instead.
NOT_AS_SERVED = (".StatefulSet",)


def decode(value, *words):
    return subprocess.run([DECODER, *words], input=value, capture_output=True, check=False)


def value_of(name):
    return base64.b64decode(SAMPLES[name]["value"])


class SamplesTest(unittest.TestCase):
    def printed(self, value, *words):
        done = decode(value, *words)
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        return done.stdout.decode()

    def compare(self, *names):
        for name in names:
            for output in ("json", "yaml"):
                with self.subTest(name=name, output=output):
                    version = f"version={SAMPLES[name]['version']}"
                    self.assertEqual(self.printed(value_of(name), output, version),
                                     SAMPLES[name][output])

    def need_schema(self):
        if not (SCHEMA / "api/resource/v1").is_dir():
            self.skipTest("the samples need the schema of Kubernetes 1.34 or later")

    def test_protobuf_is_printed_as_by_kubectl(self):
        self.need_schema()
        self.compare("configmaps", "pods", "secrets", "statefulsets")

    def test_a_custom_resource_is_printed_as_by_kubectl(self):
        self.compare("widgets", "widgets-cbor")

    def test_an_unknown_kind_has_its_metadata(self):
        done = decode(value_of("configmaps").replace(b"ConfigMap", b"FutureMap", 1), "json")
        expected = json.loads(SAMPLES["configmaps"]["json"])["metadata"]
        del expected["resourceVersion"]
        self.assertEqual(json.loads(done.stdout)["metadata"], expected)
        self.assertIn({"1": "address", "2": "10.0.0.1"}, json.loads(done.stdout)["2"])
        self.assertIn(b"kind FutureMap of v1 is shown by its field numbers", done.stderr)

    def test_an_encrypted_value_shows_its_prefix(self):
        done = decode(value_of("encrypted"), "yaml")
        self.assertEqual(done.returncode, 0)
        self.assertIn(b"k8s:enc:aescbc:v1:key1:", done.stdout)

    def test_a_truncated_value_is_an_error(self):
        for name in SAMPLES.keys() - {"encrypted"}:
            with self.subTest(name=name):
                done = decode(value_of(name)[:-30], "yaml")
                self.assertEqual((done.returncode, done.stdout), (1, b""))

    def test_the_fixtures_of_every_kind(self):
        fixtures = [path for path in sorted(SCHEMA.glob("api/testdata/HEAD/*.pb"))
                    if not path.stem.endswith(NOT_OBJECTS + NOT_AS_SERVED)]
        if not fixtures:
            self.skipTest("the schema has no fixtures")
        for path in fixtures:
            with self.subTest(kind=path.stem):
                value = path.read_bytes()
                self.assertEqual(self.printed(value, "yaml", "managed"),
                                 path.with_suffix(".yaml").read_text())
                self.assertEqual(json.loads(self.printed(value, "json", "managed")),
                                 json.loads(path.with_suffix(".json").read_text()))


if __name__ == "__main__":
    unittest.main()
