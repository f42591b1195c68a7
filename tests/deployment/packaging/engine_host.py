"""A virtual machine with Debian's podman and Docker.

Docker's clients run outside the machine, where they need no emulation.
"""

import shlex
import shutil
import subprocess
import time
from pathlib import Path

from support.container_image import compat_beside, former_image
from support.vm.image import GO_SETTINGS, PREPARE_FOR_CONTAINERS, Image
from support.vm.machine import Machine
from support.vm.network import GUEST, HOST
from support.waiting import Wrong, wait_for

SOURCE = Path(__file__).resolve().parents[3]
# need_engines in scripts/setup.sh provides both.
ENGINES = SOURCE / "build/engines"
COMPOSE_V2 = SOURCE / "build/compose/bin/docker-compose"
COMPOSE_FILE = "scripts/packaging/compose.yaml"
LISTEN = "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379"
WAIT_SECONDS = 600  # emulation on a busy host is slow

# While the machine is busy, its clock advances by 2 ns for each instruction. So a busy host causes
# no timeouts inside, and the compose file needs no changes.
CLOCK = ("-icount", "shift=1")
DOCKER = f"tcp://{GUEST}:2375"
HOME = "/home/user"
MODULES = ("overlay", "veth", "tun", "br_netfilter", "nf_conntrack_netlink", "xfrm_user",
           "nft_compat", "nft_chain_nat", "xt_addrtype", "xt_comment", "xt_conntrack", "xt_mark",
           "xt_MASQUERADE", "xt_multiport", "xt_nat", "xt_tcpudp")
ETC = {"passwd": f"root:x:0:0::/:/bin/sh\nuser:x:1000:1000::{HOME}:/bin/sh\n",
       "group": "root:x:0:\nuser:x:1000:\n", "resolv.conf": f"nameserver {HOST}\n",
       "subuid": "user:100000:65536\n", "subgid": "user:100000:65536\n",
       "os-release": "PRETTY_NAME=busybox\n"}
# On Debian, the packages' scripts, udev and the login do this.
PREPARE = f"""{PREPARE_FOR_CONTAINERS}
hostname engines
mkdir -p /dev/shm /var/tmp /run/user/1000
chmod 1777 /dev/shm /var/tmp
chmod 666 /dev/net/tun
chmod u+s /usr/bin/newuidmap /usr/bin/newgidmap
chown -R user:user {HOME} /run/user/1000
ln -s /run /var/run
ln -s iptables-nft /usr/sbin/iptables
ln -s ip6tables-nft /usr/sbin/ip6tables"""
EXPORTS = f"export PATH=/usr/sbin:/usr/bin:/sbin:/bin PYTHONPYCACHEPREFIX=/tmp {GO_SETTINGS}"


def await_true(what, is_so):
    """A command that fails meanwhile is repeated."""
    def attempt():
        try:
            return is_so()
        except Wrong:
            return False
    return wait_for(what, attempt, WAIT_SECONDS, pause=2)


def _former_images(folder):
    (folder / "etcd.tar").write_bytes(former_image("localhost/etcd:latest"))
    (folder / "bitnami.tar").write_bytes(former_image(
        "localhost/bitnami:latest", "1001", [LISTEN, "ETCD_DATA_DIR=/bitnami/etcd/data"]))
    return {f"former/{name}": folder / name for name in ("etcd.tar", "bitnami.tar")}


def _disk(folder, files):
    image = Image(folder, MODULES)
    for name in ("etc", "lib", "lib64", "sbin", "usr"):
        shutil.copytree(ENGINES / name, image.tree / name, symlinks=True, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("doc", "locale", "man", "perl"))
    for name, text in ETC.items():
        (image.tree / "etc" / name).write_text(text)
    for path, source in files.items():
        image.add_file(source, f"{HOME}/{path}")
    image.build(root_megabytes=8000)
    return image


class EngineHost:
    """Its commands run in folders that have the compose file and the images where a checkout has
    them, and former/etcd.tar and former/bitnami.tar. They return their output, and must succeed."""

    def __init__(self, archive, folder, memory, logs):
        self.folder, self._logs = folder, logs
        files = {"build/quorate-VERSION.oci.tar": archive,
                 "build/quorate-VERSION.oci-compat.tar": compat_beside(archive),
                 COMPOSE_FILE: SOURCE / COMPOSE_FILE, **_former_images(folder)}
        self.machine = Machine(_disk(folder, files), memory, CLOCK, megabytes=2000)
        for path, target in {**files, ".docker/cli-plugins/docker-compose": COMPOSE_V2,
                             "bin/docker": ENGINES / "usr/bin/docker",
                             "bin/docker-compose": ENGINES / "usr/bin/docker-compose"}.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).symlink_to(target)

    def boot(self):
        self.machine.boot()
        self.machine.run(PREPARE)

    def start_docker(self):
        daemon = self.machine.spawn(f"{EXPORTS}; exec dockerd --host={DOCKER} --tls=false",
                                    (self._logs / "dockerd.log").open("wb"))
        await_true("Docker starts", lambda: daemon.poll() or self.outside("docker version"))
        if daemon.poll():
            raise Wrong(f"dockerd exits: {daemon.output[-2000:].decode()}")

    def inside(self, script):
        """Runs as a user without privileges."""
        session = f"set -e; {EXPORTS} XDG_RUNTIME_DIR=/run/user/1000; cd; {script}"
        process = self.machine.spawn(f"su user -c {shlex.quote(session)}")
        return self._checked(script, process.wait(WAIT_SECONDS), process.output)

    def outside(self, script):
        variables = {"PATH": f"{self.folder}/bin:/usr/bin:/bin", "HOME": str(self.folder),
                     "PYTHONPATH": f"{ENGINES}/usr/lib/python3/dist-packages",
                     "DOCKER_HOST": DOCKER, "COMPOSE_HTTP_TIMEOUT": str(WAIT_SECONDS)}
        done = subprocess.run(["bash", "-ec", script], cwd=self.folder, env=variables, check=False,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=WAIT_SECONDS)
        return self._checked(script, done.returncode, done.stdout)

    def _checked(self, script, status, output):
        said = output.decode(errors="replace")
        with (self._logs / "shell.log").open("a") as log:
            log.write(f"{time.strftime('%T')} $ {script}\n{said}\n")
        if status != 0:
            raise Wrong(f"`{script}` exits with {status}: {said[-2000:]}")
        return said.strip()
