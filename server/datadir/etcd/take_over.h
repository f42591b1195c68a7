// Decides whose data a directory holds, and takes over etcd's. switch_over.h has the steps.
#pragma once

#include <cstdint>

#include "common/clock.h"
#include "common/log/log.h"
#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir::etcd {

// What member/snap holds.
enum class Snap : std::uint8_t {
  guard,         // either form of server/datadir/guard.h; or `snap` is missing
  empty,         // a directory without a database
  backend_copy,  // a copy tool has followed the link, or a user has put a saved backend there
  failed_start,  // the empty database that etcd creates before it fails on Quorate's WAL
  foreign,       // etcd's data, a snapshot, or files that cannot be read
};
[[nodiscard]] Snap examine_snap(const Layout& layout);

// True if an etcd member has run in the directory. False if etcd has only failed to start there,
// which leaves an empty database. Files that cannot be read count as data.
[[nodiscard]] bool has_etcd_data(const Layout& place);

// Fails if the directory holds data of both programs. Requires: has_etcd_data(place).
Status check_only_etcds(const Layout& place);

enum class Start : std::uint8_t { usual, forced };  // forced: with --force-new-cluster

// Calls check_not_overwritten(), and gives table.db its data back if only snap/db has it. Call
// before SQLite opens the backend for writing: it deletes the table.db-wal of an empty table.db.
// Requires, as does the next function: the caller holds DIR/LOCK.
Status claim_backend(const Layout& place, const Log& log, Start start = Start::usual);

// Makes snap/db the link again, unless it is etcd's. A file with data of its own moves aside.
void repair_guard(const Layout& place, const Log& log);

// Call at every start. Ensures: the directory holds Quorate's data or none, and etcd cannot start
// in it. Requires: the caller holds DIR/LOCK, and member/ exists.
Status take_over(const Layout& place, const Clock& clock, const Log& log,
                 Start start = Start::usual);

}  // namespace quorate::datadir::etcd
