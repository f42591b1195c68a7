// Copies the write-ahead file into the main file without keeping the disk busy for long at a time.
#pragma once

#include <chrono>
#include <cstddef>

#include "common/function_ref.h"
#include "server/backend/kept_file.h"
#include "server/backend/sqlite.h"

namespace quorate::backend {

// Positions in the write-ahead file, in pages. They only say which parts of the files are worth
// writing in advance, so wrong numbers cost time, and no data.
struct WriteAhead {
  std::size_t page_bytes = 0;
  std::size_t settled = 0;  // the end at the last complete checkpoint
  std::size_t synced = 0;   // the end at the last checkpoint
  std::size_t end = 0;
};

// SQLite's own checkpoint syncs megabytes at once, and the log's next write waits for all of them:
// 40 to 75 ms were measured. This function first has the kernel write the data slice by slice, with
// pauses in which others can use the disk. The syncs that follow have little left to do. The
// slicing ends after `time_to_spread`, because a writer that falls behind would delay every client.
//
// SQLite's order is kept (https://sqlite.org/wal.html). The write-ahead file is durable before a
// page of the main file changes. The main file is durable before a commit can overwrite the
// write-ahead file, because the only writer does nothing else during this call.
//
// `copy` runs SQLite's checkpoint. It returns true if all commits are in the main file, and false
// if readers still need the write-ahead file; so does this function. Afterwards all earlier commits
// are durable, at least in the write-ahead file.
// Requires: `database` is the file's only writer. Thread: the writer thread, which this call
// blocks.
bool checkpoint_gently(Database& database, const KeptFile& backend, const WriteAhead& pages,
                       FunctionRef<bool()> copy, std::chrono::nanoseconds time_to_spread);

// Makes the pages that were copied into the main file durable.
void sync_backend(Database& database);
// Makes what was committed to the write-ahead file durable.
void sync_write_ahead(Database& database);

}  // namespace quorate::backend
