"""Small container images for tests, made without an engine."""

import io
import sys
import tarfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "scripts/packaging"))

import oci_archive  # noqa: E402


def _tar(files):
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for name, data in files.items():
            entry = tarfile.TarInfo(name.lstrip("/"))
            entry.size, entry.mode = len(data), 0o775
            if name.endswith("/"):
                entry.type = tarfile.DIRTYPE
            archive.addfile(entry, io.BytesIO(data))
    return content.getvalue()


def archive_of(name, files, settings):
    """Returns an archive that any engine loads. `files` maps each path to its bytes, and a folder's
    path ends with a slash. All belong to root, with mode 775. `settings` is the OCI `config`."""
    layout = oci_archive.layout_of(
        _tar(files), {"architecture": "amd64", "os": "linux", "config": settings})
    for index in ("index.json", "manifest.json"):
        layout[index] = layout[index].replace(oci_archive.NAME.encode(), name.encode())
    return _tar(layout)
