"""Libraries for LD_PRELOAD, with which a test changes what a program's system calls do."""

import functools
import os
import subprocess
import tempfile
from pathlib import Path


def build_library(source: Path, directory: str | Path, *flags: str) -> Path:
    library = Path(directory, f"{source.stem}.so")
    subprocess.run(["cc", "-shared", "-fPIC", "-O1", *flags, source, "-o", library, "-ldl"],
                   check=True)
    return library


def preloading(library: Path) -> dict[str, str]:
    """The environment variables. AddressSanitizer would insist on being the first library."""
    return {"LD_PRELOAD": str(library),
            "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"}


@functools.cache
def _cpus_library() -> Path:
    """All tests share one, in the build folder."""
    source = Path(__file__).with_name("cpus.c")
    library = source.parents[2] / "build" / "cpus.so"
    if not library.exists() or library.stat().st_mtime < source.stat().st_mtime:
        library.parent.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=library.parent) as directory:
            build_library(source, directory).replace(library)
    return library


def showing_cpus(cpus: int, environment: dict[str, str]) -> dict[str, str]:
    """Adds the variables with which a program sees this many CPUs."""
    libraries = f"{environment.get('LD_PRELOAD', '')} {_cpus_library()}".strip()
    options = environment.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"
    return environment | {"LD_PRELOAD": libraries, "ASAN_OPTIONS": options, "SHOWN_CPUS": str(cpus)}
