// The data directory: opened, and on the first start made.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/clock.h"
#include "common/executor.h"
#include "common/log/log.h"
#include "common/text/url.h"
#include "server/backend/backend.h"
#include "server/datadir/first_cluster.h"
#include "server/datadir/layout.h"
#include "server/replica/apply/restored.h"
#include "server/wal/posix_disk.h"
#include "server/wal/wal.h"

namespace quorate::datadir {

struct Settings {
  Layout layout;
  std::uint64_t wal_segment_bytes = 0;
  bool syncs = true;           // false: --unsafe-no-fsync
  bool is_left_alone = false;  // --force-new-cluster
  std::size_t readers = 1;
  // Asked only when nothing is there yet. May throw std::runtime_error with a sentence.
  std::function<FirstCluster()> first_cluster;
  std::string name{};            // --name
  std::vector<Url> peer_urls{};  // --initial-advertise-peer-urls
  // The stage of --v2-deprecation if it forbids data of version 2; otherwise empty.
  std::string v2_forbidden_by{};
  std::string initial_cluster{};  // --initial-cluster
  std::string cluster_token{};    // --initial-cluster-token
};

// The opened files and what they said.
struct DataDir {
  std::unique_ptr<wal::PosixDisk> disk;
  std::unique_ptr<wal::DiskLock> lock;
  std::unique_ptr<backend::Backend> backend;
  std::unique_ptr<wal::Wal> wal;
  wal::Identity identity;
  raft::Restored raft;
  replica::Restored state;  // its rows come out of `table`, once
  // What the log of a new member begins with, or what --force-new-cluster adds to it. To be
  // appended, and durable before anything else happens.
  std::optional<raft::Persist> bootstrap;
};

// What a replica adopts of a table that was loaded.
[[nodiscard]] replica::Restored restored_of(backend::Loaded loaded, backend::Backend& backend);

// Throws std::runtime_error with a sentence that says what to do; what was there is untouched then.
[[nodiscard]] DataDir open_data_dir(const Settings& settings, Executor& executor,
                                    const Clock& clock, const Log& log);

}  // namespace quorate::datadir
