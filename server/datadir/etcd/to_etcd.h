// Rollback: turns a stopped member's data directory into etcd's, in place, as the same member.
// switch_over.h has the steps.
//
//   Quorate                                    etcd
//   the backend, at entry A                    the database, with the consistent index A
//   its v2 store and members                   a .snap file at entry A
//   the entries after A, committed or not      the WAL
//   term, vote, commit index, both ids         the WAL
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "common/result.h"
#include "server/datadir/etcd/progress.h"
#include "server/datadir/layout.h"
#include "server/wal/contents.h"

namespace quorate::datadir::etcd {

struct GivenBack {
  wal::Identity identity{};
  std::string cluster_version{};  // "3.5.0"; empty if the cluster has none yet
  // What counts towards --quota-backend-bytes: in Quorate until now, and in etcd from now on.
  std::uint64_t backend_bytes = 0;
  std::uint64_t database_bytes = 0;
  // The directories with Quorate's files. Empty, like the rest, if the directory was etcd's
  // already.
  std::vector<std::filesystem::path> kept{};
};

// Refuses a directory that is in use, and data that an etcd of the cluster's version would lose or
// crash on. Also finishes a move that a crash interrupted.
[[nodiscard]] Result<GivenBack> give_back(const Layout& place, Progress progress);

}  // namespace quorate::datadir::etcd
