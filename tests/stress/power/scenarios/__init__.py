"""What the machine does when it loses power."""

from scenarios.backups import Backups
from scenarios.cluster import Install, Repair
from scenarios.etcd import Rollback, Takeover
from scenarios.restore import Restore
from scenarios.save import Save
from scenarios.scenario import Scenario
from scenarios.writes import Checkpoint, Defrag, Repack, Writes

_ALL: tuple[type[Scenario], ...] = (Writes, Checkpoint, Defrag, Repack, Install, Restore, Takeover,
                                    Rollback, Repair, Save, Backups)
SCENARIOS = {kind.name: kind for kind in _ALL}
