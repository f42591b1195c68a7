"""The small and the large input, generated from a seed."""

import random
from dataclasses import dataclass


@dataclass(frozen=True)
class Size:
    name: str
    keys: int         # of a prefix
    value_bytes: int  # of a single value; the keys of a prefix have short ones
    items: int        # leases, changes of one key, and keys that are written one at a time
    accounts: int     # users, roles and permissions


SIZES = (Size("small", 100, 100, 10, 3), Size("large", 50_000, 1_000_000, 1_000, 200))


class Inputs:
    """The same seed gives the same inputs. Each count lies within a fifth of the size's."""

    def __init__(self, size: Size, seed: int) -> None:
        self._random = random.Random(seed)
        self.size = size.name
        self.keys, self.value_bytes, self.items, self.accounts = (
            round(count * self._random.uniform(0.8, 1.2))
            for count in (size.keys, size.value_bytes, size.items, size.accounts))
        self.value = self.text(self.value_bytes)
        # In no order, as applications write them. There are about a hundred keys in a folder.
        folders = [self.text(6) for _ in range(self.keys // 100 + 1)]
        self.pairs = [(b"%s/%s" % (self._random.choice(folders), self.text(12)),
                       self.text(self._random.randrange(20, 500))) for _ in range(self.keys)]

    def text(self, length: int) -> bytes:
        return self._random.randbytes(length // 2 + 1).hex().encode()[:length]

    def ttl(self) -> int:
        """No lease expires during a run."""
        return 3600 + self._random.randrange(3600)
