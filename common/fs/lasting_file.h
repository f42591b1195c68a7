// Rules for the files that hold no data, but without which a server cannot start or run: its locks,
// and SQLite's table.db-wal and table.db-shm.
#pragma once

namespace quorate {

// True if the disk of this descriptor has so little space that a deleted file may not be created
// again. A full XFS refuses even an empty one. A signal handler may call this.
[[nodiscard]] bool is_disk_exhausted(int descriptor);

// Gives an empty lock file one byte, so that `find -empty -delete` skips it. Needs no disk space.
void make_lock_nonempty(int descriptor);

}  // namespace quorate
