"""Commands that write one file."""

import json
from pathlib import Path

from file_calls import TRACED
from files import copy_out
from scenarios.scenario import Scenario
from support.waiting import Wrong

# By the name of the file that each writes.
_COMMANDS = {
    "plain.db": "snapshot save",
    "packed.db.zst": "snapshot save --compress",
    "keys.json": "export ''",
}


class Save(Scenario):
    """`snapshot save` and `export` make a file or replace it. The server is outside."""
    name = "save"

    def set_up(self) -> None:
        self._source = self.host_member("source")
        self._source.start()
        self._target = ""
        self._key_count = 0  # grows with each command, and so tells a new file from an old one
        self._allowed: dict[str, set[int | None]] = {name: {None} for name in _COMMANDS}

    def recover(self) -> None:
        copy = copy_out(self.machine, "/data", self.directory / "saved")
        for name, allowed in self._allowed.items():
            found = self._count_keys(copy / name) if (copy / name).exists() else None
            if found not in allowed:
                raise Wrong(f"{name} is lost or outdated: it has {found} keys, not {allowed}")
            self._allowed[name] = {found}

    def prepare(self) -> None:
        self._key_count += 1
        self.host_ctl("--endpoints", self._source.url, "put", str(self._key_count),
                      self.rng.randbytes(5000).hex())
        self._target = self.rng.choice(list(_COMMANDS))

    def work(self) -> None:
        self._allowed[self._target].add(self._key_count)
        self.machine.run(f"{TRACED} quoratectl --endpoints={self._source.url} --dial-timeout=1m "
                         f"--command-timeout=2m {_COMMANDS[self._target]} /data/{self._target}")
        self._allowed[self._target] = {self._key_count}

    def _count_keys(self, file: Path) -> int:
        """Fails unless the file is complete."""
        if file.suffix != ".json":
            status = json.loads(self.host_ctl("snapshot", "status", "-w", "json", file))
            return int(status["totalKey"])
        try:
            return len(json.loads(file.read_bytes()))
        except ValueError as error:
            raise Wrong(f"{file.name} is incomplete: {error}") from None
