"""Libraries for LD_PRELOAD, with which a test changes what a program's system calls do."""

import os
import subprocess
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
