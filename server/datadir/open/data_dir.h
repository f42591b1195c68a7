// Opens the data directory, and creates it on the first start.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/clock.h"
#include "common/executor.h"
#include "common/fs/posix_disk.h"
#include "common/log/log.h"
#include "common/text/url.h"
#include "server/backend/backend.h"
#include "server/datadir/first_cluster.h"
#include "server/datadir/layout.h"
#include "server/datadir/roster.h"
#include "server/replica/apply/restored.h"
#include "server/wal/wal.h"

namespace quorate::datadir {

// What the files of a member say, before anything in them is changed for this start.
struct Stored {
  wal::Identity identity;
  const Roster& roster;  // at the end of the WAL
  const raft::Restored& raft;
  bool was_forced = false;  // this start and the last have --force-new-cluster
  bool is_unused = false;   // the WAL is whole, and no client has ever written to it
};

// `discard` deletes an unused member's WAL and backend, and begins with Settings::first_cluster.
enum class Admission : std::uint8_t { start, discard };

struct Settings {
  Layout layout;
  std::uint64_t wal_segment_bytes = 0;
  bool syncs = true;           // false: --unsafe-no-fsync
  bool is_left_alone = false;  // --force-new-cluster
  std::size_t readers = 1;
  std::int64_t quota_bytes = -1;
  // Called only if the directory has no data yet. May throw std::runtime_error with a message.
  std::function<FirstCluster()> first_cluster{};
  std::string name{};            // --name
  std::vector<Url> peer_urls{};  // --initial-advertise-peer-urls
  // The stage of --v2-deprecation if that stage forbids v2 data; otherwise empty.
  std::string v2_forbidden_by{};
  std::string initial_cluster{};  // --initial-cluster
  std::string cluster_token{};    // --initial-cluster-token
  std::size_t learners_max = 1;   // --max-learners
  bool has_join = false;          // --join
  // Called if the directory has data, while it is locked. May block, and may throw.
  std::function<Admission(const Stored&)> admit{};
};

// The opened files and their contents.
struct DataDir {
  std::unique_ptr<PosixDisk> disk;
  std::unique_ptr<DiskLock> lock;
  std::unique_ptr<backend::Backend> backend;
  std::unique_ptr<wal::Wal> wal;
  wal::Identity identity;
  raft::Restored raft;
  bool is_index_saved = false;  // table.db-index holds exactly the rows of `state`
  replica::Restored state;      // its rows are read from `backend`, only once
  // The first entries of a new member's WAL, or the entries that --force-new-cluster adds. The
  // caller must append them, and wait until they are durable before it does anything else.
  std::optional<raft::Persist> bootstrap;
};

// Converts a loaded backend into the state that a replica restores. A corrupt row could make the
// index differ from that of the other members, so only the last copy of the data may start with
// one.
enum class Copies : std::uint8_t { several, one };
[[nodiscard]] replica::Restored restored_of(backend::Loaded loaded, backend::Backend& backend,
                                            Copies copies = Copies::several);

// Throws CorruptionError (corruption_error.h) or another std::runtime_error, with a message that
// says what to do. Existing data is then untouched.
[[nodiscard]] DataDir open_data_dir(const Settings& settings, Executor& executor,
                                    const Clock& clock, const Log& log);

// True if a Quorate or etcd member ran in this directory before.
[[nodiscard]] bool has_data(const Layout& layout);

}  // namespace quorate::datadir
