// What a replica is made of.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "server/auth/store.h"
#include "server/auth/token_provider.h"
#include "server/raft/node.h"
#include "server/replica/ports.h"

namespace quorate::replica {

struct Config {
  MemberId id;
  ClusterId cluster;
  std::string name;                      // published once the member runs
  std::vector<std::string> client_urls;  // likewise
  std::string api_version;               // "3.5.0": what the cluster version is set to
  raft::Config raft;
  bool strict_reconfig_check = true;         // no change of members that could cost the quorum
  std::size_t learners_max = 1;              // counts for the additions that this member proposes
  std::uint32_t request_timeout_ticks = 70;  // 5 s and two elections
  std::uint32_t read_retry_ticks = 5;        // 500 ms
  std::size_t request_bytes_max = 1'572'864;
  std::size_t cache_bytes_max = 16 << 20;
  // Of the newest rows of all keys, which come into memory once lists have looked up so many rows
  // in the file, or some more when there are many keys. See RowWarmer.
  std::size_t current_bytes_max = 512 << 20;
  std::size_t looked_up_min = 1000;
  std::int64_t quota_bytes = std::int64_t{2} << 30;  // negative: none
  std::int64_t lease_ttl_min = 2;                    // lease::shortest_ttl of the timing
  std::chrono::milliseconds election_timeout{1000};  // of the consensus
  std::chrono::seconds lease_checkpoint_interval{300};
  std::chrono::nanoseconds watch_progress_interval = std::chrono::minutes{10};
  bool marks_entries = false;            // for the archive: see EntryMark
  bool checks_history_at_start = false;  // see HistoryCheck
  // Between comparisons with the other members; 0: none.
  std::uint32_t hash_check_ticks = 600;    // of what was compacted
  std::uint32_t corrupt_check_ticks = 0;   // of everything
  std::uint64_t catchup_entries = 5000;    // kept in memory for followers that lag
  std::uint64_t apply_backlog_max = 5000;  // committed, not applied; beyond: too many requests
  // Rows not yet in the file; likewise. From three quarters of it on, writes wait. The entries that
  // are kept for followers take at most a quarter of it.
  std::size_t unflushed_bytes_max = 256 << 20;

  [[nodiscard]] std::chrono::milliseconds request_timeout() const {
    return election_timeout * request_timeout_ticks / raft.election_ticks;
  }
  // For a member that reads its whole history to hash it.
  [[nodiscard]] std::uint64_t hash_timeout_ticks() const {
    return std::uint64_t{100} * request_timeout_ticks;
  }
};

struct Ports {
  LogPort& log;
  BackendPort& backend;
  PeerPort& peers;
  TaskPort& tasks;
  auth::TokenProvider& tokens;
  auth::Store::PasswordHash hash_password;
  SnapshotPort* snapshots = nullptr;  // null: the member installs none
};

}  // namespace quorate::replica
