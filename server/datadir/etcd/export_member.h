// Makes a snapshot file from the data directory of a stopped member, of Quorate or of etcd. As
// a last resort, makes one from Quorate's backend alone.
#pragma once

#include <filesystem>
#include <string_view>

#include "common/function_ref.h"
#include "common/id.h"
#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// The last entry of a Raft log.
struct LogEnd {
  Term term;
  Index index;
};

// Passes the file to `sink` chunk by chunk, with its hash at the end. An error from `go_on` or
// `sink` stops the work. The member's files are only read. During the call, a copy of the backend
// lies in a directory below `scratch`. Refuses a directory that a server uses.
//
// The snapshot has the effect of every entry of the WAL, as with --force-new-cluster: the member
// may have died before it noted that the last acknowledged writes were committed.
Result<LogEnd> export_member(const Layout& member, const std::filesystem::path& scratch,
                             FunctionRef<Status()> go_on,
                             FunctionRef<Status(std::string_view)> sink);

struct LoneBackend {
  Revision revision;
  bool is_of_one_moment = true;  // false: its leases and users may not fit its keys
};

// The same for a backend without its WAL, and with BACKEND-wal if that file exists. Refuses a
// backend that is corrupt or has applied nothing.
[[nodiscard]] Result<LoneBackend> export_backend(const std::filesystem::path& backend,
                                                 const std::filesystem::path& scratch,
                                                 FunctionRef<Status()> go_on,
                                                 FunctionRef<Status(std::string_view)> sink);

// True if export_backend() reads a write-ahead file with this backend.
[[nodiscard]] bool has_write_ahead(const std::filesystem::path& backend);

}  // namespace quorate::datadir
