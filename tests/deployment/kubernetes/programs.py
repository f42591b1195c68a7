"""Kubernetes' programs, from conda-forge."""

import shutil
import subprocess

from support.program import skip

PACKAGES = ("kubernetes-server=1.34", "kubernetes-client=1.34")


def installed_programs(source):
    """Returns the folder with Kubernetes' programs, and installs them at the first call."""
    prefix = source / "build/kubernetes"
    if not (prefix / "bin/kubeadm").exists():
        if not shutil.which("micromamba"):
            skip("no micromamba, and no --kubernetes")
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", prefix,
                        "--override-channels", "--channel", "conda-forge", *PACKAGES], check=True)
    return prefix / "bin"
