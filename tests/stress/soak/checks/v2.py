"""Linearizability of v2. The indexes order the values of a key, and each write names the value that
it replaces. So no response may go back, and the writes of a key must form one chain."""

import threading
import time

from stress.soak.checks.history import Version, fingerprint
from stress.soak.checks.registers import require
from stress.soak.deployment import Json
from stress.soak.timeline import Timeline


class V2Check:
    def __init__(self, timeline: Timeline) -> None:
        self._count = timeline.count
        self._floors: dict[str, int] = {}
        self._indexes: dict[tuple[str, str], int | None] = {}  # of the values that may be applied
        self._values: dict[int, str] = {}
        self._seen: dict[tuple[str, int], float] = {}  # when a client first saw each index
        self._successors: dict[tuple[str, int], int] = {}
        self._lock = threading.RLock()

    def floor(self, key: str) -> int:
        """The newest index of the key that any client has seen."""
        return self._floors.get(key, 0)

    def request(self, key: str, value: str) -> None:
        self._indexes[key, value] = None

    def refuse(self, key: str, value: str) -> None:
        with self._lock:
            require(self._indexes.pop((key, value)) is None, f"v2 refuses {value}, but applies it")

    def observe(self, source: str, key: str, floor: int, node: Json | None) -> int:
        """Returns the node's index, or 0 for a missing key."""
        index: int = node["modifiedIndex"] if node else 0
        where = f"{source} has index {index} in v2's {key}"
        require(index >= floor, f"{where}, after {floor} was seen")
        if node:
            value = fingerprint(node["value"].encode())
            with self._lock:
                require(self._indexes.get((key, value), -1) in (None, index),
                        f"{where} with {value}, which was not written there")
                require(self._values.setdefault(index, value) == value,
                        f"{where} with {value}, but it was {self._values[index]}")
                self._indexes[key, value] = index
                self._seen.setdefault((key, index), time.monotonic())
                self._floors[key] = max(index, self.floor(key))
        self._count("v2 values")
        return index

    def difference(self, state: dict[str, Version], moment: float) -> str | None:
        """Each key must have a written value, and none older than a client saw before `moment`."""
        with self._lock:
            for key, (index, value) in state.items():
                if (self._indexes.get((key, value or ""), -1) not in (None, index)
                        or self._values.get(index, value) != value):
                    return f"v2's {key} has {value} at index {index}, which was not written there"
            for (key, index), seen in self._seen.items():
                if seen < moment and (found := state.get(key, Version()).revision) < index:
                    return f"v2's {key} has index {found}, but the age promises {index}"
        return None

    def acknowledge(self, source: str, key: str, floor: int, if_index: int, response: Json) -> int:
        previous = self.observe(source, key, floor, response.get("prevNode"))
        index = self.observe(source, key, previous + 1, response["node"])
        where = f"{source} replaces index {previous} of v2's {key} by {index}"
        require(if_index in (0, previous), f"{where}, although the condition was {if_index}")
        require(self._successors.setdefault((key, previous), index) == index,
                f"{where}, and so did {self._successors[key, previous]}")
        return index
