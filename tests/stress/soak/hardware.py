"""The clock and the disk of one machine, as bad_hardware.c shows them to its programs."""

import os
import struct
from pathlib import Path

SOURCE = Path(__file__).with_name("bad_hardware.c")
SETTINGS = ("clock_seconds", "sync_milliseconds", "syncs_fail", "writes_fail", "reads_fail",
            "place_milliseconds", "place_fails")


class Hardware:
    def __init__(self, library: Path, name: str) -> None:
        path = library.with_name(f"{name}.hardware")
        path.write_bytes(bytes(8 * len(SETTINGS)))
        self._file = os.open(path, os.O_WRONLY)
        self.environment = {"LD_PRELOAD": str(library), "BAD_HARDWARE": str(path)}

    def give_second_disk(self, place: Path | str) -> None:
        """To the paths that begin with `place`, from the program's next start on."""
        self.environment["BAD_PLACE"] = os.path.realpath(place)

    def set(self, setting: str, value: int) -> None:
        os.pwrite(self._file, struct.pack("q", value), 8 * SETTINGS.index(setting))
