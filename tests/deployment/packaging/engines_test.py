"""Runs the images under podman and Docker, in a virtual machine.

    scripts/test tests/deployment/packaging/engines_test.py [--image FILE] [--logs DIR]
        [CLASS[.TEST]...]

The default images are those that `scripts/package tar` wrote. `scripts/test --suite on-demand
engines` installs the other programs. The test runs in namespaces that reach no network.

The engines are Debian 12's Docker 20.10 and rootless podman 4.3. The cases follow the README and
docs/installation.md, and take compose.yaml through `down` and `up` with podman-compose and with
Compose v1 and v2. The members and their data must stay.

Other cases swap etcd's or Bitnami's image for ours. Keys and the root password must stay. After the
compat image, Bitnami's must work again. The former images hold Debian's etcd, with the users and
paths of etcd's and Bitnami's images. They lack Bitnami's scripts.
"""

import argparse
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from engine_host import COMPOSE_FILE, COMPOSE_V2, ENGINES, LISTEN, SOURCE, EngineHost, await_true
from support.etcd import require
from support.namespaces import enter_namespaces
from support.program import skip
from support.vm.image import require_tools
from support.vm.network import GUEST, enter_network
from support.waiting import Wrong

IMAGE = "localhost/quorate"
COMPAT = f"{IMAGE}:compat"
COMPOSE_PORTS = (2379, 22379, 32379)
KEY, VALUE = "a2V5", "a2VwdA=="  # "key" and "kept" in base64
ADVERTISE = "ETCD_ADVERTISE_CLIENT_URLS=http://localhost:2379"


def documented(page, begin):
    """The only line of the page that begins so."""
    line, = (each for each in (SOURCE / page).read_text().splitlines() if each.startswith(begin))
    return line


class EngineCase(unittest.TestCase):
    host = None

    def ask(self, port, path, **body):
        """Sends a request to a port that is published on the machine's loopback address."""
        request = (f"timeout 60 wget -qO- --post-data '{json.dumps(body)}' "
                   f"http://127.0.0.1:{port}/v3/{path}")
        return json.loads(await_true(request, lambda: self.host.inside(request)))

    def write_key(self):
        self.assertNotIn("kvs", self.ask(2379, "kv/range", key=KEY))
        self.ask(2379, "kv/put", key=KEY, value=VALUE)

    def read_key(self, port=2379):
        """Returns the ID of the member."""
        response = self.ask(port, "kv/range", key=KEY)
        self.assertEqual([each["value"] for each in response.get("kvs", [])], [VALUE])
        return response["header"]["member_id"]


class Recipes:
    """What the manual offers for both engines. `shell` runs a command beside the `engine`."""

    def tearDown(self):
        self.shell(f"""for id in $({self.engine} ps -aq); do
              {self.engine} logs $id || true; {self.engine} rm --force $id
            done
            {self.engine} volume prune --force; {self.engine} network prune --force""")

    def follow(self, page, begin):
        """Runs a line for podman, without waiting for the container's end."""
        line = documented(page, begin).replace("podman run", "podman run --detach")
        return self.shell(line.replace("podman", self.engine))

    def test_a_named_volume_outlives_the_container(self):
        self.follow("docs/installation.md", "podman run")
        self.write_key()
        self.shell(f"{self.engine} stop --time=300 quorate")
        status = self.shell(f"{self.engine} wait quorate")
        self.assertEqual(status.splitlines()[-1], "0")
        self.shell(f"{self.engine} rm quorate")
        self.follow("docs/installation.md", "podman run")
        self.read_key()
        await_true("status passes", lambda: self.follow("docs/installation.md", "podman exec"))

    def check_down_and_up(self, up):
        self.shell(up)
        self.write_key()
        members = [self.read_key(port) for port in COMPOSE_PORTS]
        self.assertEqual(len(set(members)), 3)
        self.shell(up.replace(" up -d", " down"))
        self.assertNotIn("quorate", self.shell(f"{self.engine} ps --all"))
        self.shell(up)
        self.assertEqual([self.read_key(port) for port in COMPOSE_PORTS], members)


class Podman(Recipes, EngineCase):
    engine = "podman"

    @classmethod
    def setUpClass(cls):
        cls.shell = cls.host.inside
        cls.shell(documented("docs/installation.md", "podman load"))

    def test_the_line_of_the_readme(self):
        self.follow("README.md", "podman load")
        self.write_key()
        self.read_key()

    def test_compat_lets_bitnami_come_back(self):
        def start(image):
            self.shell("podman run --detach --rm --name etcd --publish 127.0.0.1:2379:2379 "
                       f"--env {ADVERTISE} {volume} {image}")
        volume = "--volume data:/bitnami/etcd"
        self.shell("podman load -i former/bitnami.tar; podman load -i build/*.oci-compat.tar")
        start("localhost/bitnami")
        self.write_key()
        self.shell("podman stop --time=300 etcd")
        start(COMPAT)
        member = self.read_key()
        self.shell("podman exec etcd bash -c 'etcdctl endpoint health | grep healthy'")
        self.shell("podman stop --time=300 etcd")
        self.shell(f"podman run --rm {volume} {COMPAT} "
                   "etcdctl migrate to-etcd --data-dir /bitnami/etcd/data")
        start("localhost/bitnami")
        self.assertEqual(self.read_key(), member)

    def test_the_compose_file(self):
        # podman-compose 1.0.3 runs every health check through a shell, so ours cannot pass.
        self.check_down_and_up(f"podman-compose -f {COMPOSE_FILE} up -d")


class DockerCase(EngineCase):
    engine = "docker"
    shell = None

    @classmethod
    def setUpClass(cls):
        if not DockerCase.shell:
            cls.host.start_docker()
            cls.host.outside("docker load -i build/*.oci.tar")
            DockerCase.shell = cls.host.outside


class Docker(Recipes, DockerCase):
    def check_down_and_up(self, up):
        super().check_down_and_up(up)
        await_true("the health checks pass",
                   lambda: len(self.shell("docker ps -q --filter health=healthy").split()) == 3)

    def test_the_compose_file(self):
        self.check_down_and_up(documented("docs/containers.md", "docker compose -f"))

    def test_the_compose_file_with_compose_v1(self):
        self.check_down_and_up(documented("docs/containers.md", "sed /^name:/d"))


class Swap(DockerCase):
    """A compose file for etcd gets our image. The former images hold a real etcd."""

    DEFAULT = {"volumes": ["data:/default.etcd"], "environment": [LISTEN, ADVERTISE]}
    BITNAMI = {"volumes": ["data:/bitnami/etcd"],
               "environment": [ADVERTISE, "ETCD_ROOT_PASSWORD=secret"]}
    ROOT = "--user=root:secret"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.shell("docker load -i former/etcd.tar; docker load -i former/bitnami.tar")
        cls.shell(documented("docs/containers.md", "docker load"))

    def tearDown(self):
        self.shell("docker logs etcd || true; docker-compose down --volumes")

    def etcdctl(self, words):
        return self.shell(f"{require('etcdctl')} --endpoints={GUEST}:2379 --dial-timeout=120s "
                          f"--command-timeout=120s --keepalive-timeout=120s {words}")

    def up(self, shape, **settings):
        """Returns "serves", or the end of the server log if the container fails."""
        def outcome():
            if self.shell("docker inspect --format '{{.State.ExitCode}}' etcd") != "0":
                return self.shell("docker logs --tail=5 etcd")
            return self.shell(f"curl -sf --max-time 60 {GUEST}:2379/health") and "serves"
        service = {"image": IMAGE, "container_name": "etcd", "ports": ["2379:2379"]}
        (self.host.folder / "compose.yaml").write_text(json.dumps(
            {"services": {"etcd": service | shape | settings}, "volumes": {"data": {}}}))
        self.shell("docker-compose up -d")
        return await_true("the container serves or fails", outcome)

    def check_keys_stay(self, shape, values, login="", **settings):
        """The store has `values`, and keeps a further one through `down` and `up`."""
        self.assertEqual(self.up(shape, **settings), "serves")
        self.etcdctl(f"{login} put key/2 new")
        self.shell("docker logs etcd; docker-compose down")
        self.assertEqual(self.up(shape, **settings), "serves")
        self.assertEqual(self.etcdctl(f"{login} get --prefix key/ --print-value-only").split(),
                         [*values, "new"])
        if login:
            self.assertRaisesRegex(Wrong, "user name is empty", self.etcdctl, "put key/3 stranger")

    def test_the_default_volume_with_data(self):
        self.assertEqual(self.up(self.DEFAULT, image="localhost/etcd"), "serves")
        self.etcdctl("put key/1 old")
        self.assertRegex(self.up(self.DEFAULT), "/default.etcd.*user: '0:0'")
        self.check_keys_stay(self.DEFAULT, ["old"], user="0:0")

    def test_a_new_default_volume(self):
        self.check_keys_stay(self.DEFAULT, [])

    def fill_bitnami(self):
        self.assertEqual(self.up(self.BITNAMI, image="localhost/bitnami"), "serves")
        # Bitnami's scripts enable authentication.
        for words in ("put key/1 old", "user add root:secret", "user grant-role root root",
                      "auth enable"):
            self.etcdctl(words)

    def test_the_bitnami_volume_with_data(self):
        self.fill_bitnami()
        self.assertRegex(self.up(self.BITNAMI), "/bitnami/etcd.*user: '1001:0'")
        self.check_keys_stay(self.BITNAMI, ["old"], self.ROOT, user="1001:0")

    def test_a_new_bitnami_volume(self):
        self.check_keys_stay(self.BITNAMI, [], self.ROOT)

    def test_compat_runs_a_service_that_uses_the_shell(self):
        shape = {"volumes": ["data:/etcd-data"], "environment": [LISTEN, ADVERTISE],
                 "command": "sh -c 'etcd --data-dir /etcd-data'",
                 "healthcheck": {"interval": "5s", "test": [
                     "CMD-SHELL", "etcdctl endpoint health && wget -qO- localhost:2379/health"]}}
        self.assertEqual(self.up(shape, image="localhost/etcd"), "serves")
        self.etcdctl("put key/1 old")
        self.check_keys_stay(shape, ["old"], image=COMPAT)
        await_true("the health check passes",
                   lambda: self.shell("docker ps -q --filter health=healthy"))
        self.assertEqual(self.shell("docker stop --time=300 etcd; docker wait etcd"), "etcd\n0")

    def test_compat_lets_bitnami_come_back(self):
        self.fill_bitnami()
        self.check_keys_stay(self.BITNAMI, ["old"], self.ROOT, image=COMPAT)
        self.shell("docker-compose stop")
        self.shell(documented("docs/containers.md", "docker compose run"))
        self.assertEqual(self.up(self.BITNAMI, image="localhost/bitnami"), "serves")
        self.assertEqual(self.etcdctl(f"{self.ROOT} get key/2 --print-value-only"), "new")


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--image", type=Path, help="the small image, with the compat one beside it",
                        default=next(SOURCE.glob("build/quorate-*.oci.tar"), None))
    parser.add_argument("--logs", type=Path, help="keeps each command's output")
    parser.add_argument("tests", nargs="*", metavar="CLASS[.TEST]")
    args = parser.parse_args()
    if not args.image:
        skip("no image; run `scripts/package tar`")
    if not args.image.is_file():
        parser.error("--image must be a file")
    require_tools("curl")
    require("etcd")
    if not (ENGINES.is_dir() and COMPOSE_V2.exists()):
        skip("needs Debian 12's engines and Compose v2; see need_engines in scripts/setup.sh")
    # With process ids of its own, the test leaves nothing running however it ends.
    if not enter_namespaces("--net", "--pid", "--kill-child", "--mount-proc"):
        skip("this system allows no user namespaces")
    enter_network()
    # The machine's memory is a file. On a disk, the kernel would write it back all the time.
    subprocess.run(["mount", "-t", "tmpfs", "none", "/dev/shm"], check=True)
    with tempfile.TemporaryDirectory(prefix="quorate-engines-") as folder:
        logs = args.logs or Path(folder)
        logs.mkdir(parents=True, exist_ok=True)
        EngineCase.host = EngineHost(args.image.absolute(), Path(folder), Path("/dev/shm"), logs)
        with EngineCase.host.machine:
            EngineCase.host.boot()
            unittest.main(argv=[sys.argv[0], "--verbose", *args.tests])


if __name__ == "__main__":
    main()
