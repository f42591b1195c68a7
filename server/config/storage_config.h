// Settings for storage, caches, compaction, backups and corruption checks.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace quorate::config {

struct StorageConfig {
  // Bytes of the backend at which writes are refused; after load() never 0, negative = no quota.
  std::int64_t quota_backend_bytes = 0;
  std::uint64_t max_snapshots = 5;  // files kept, 0 = all
  std::uint64_t max_wals = 5;
  // etcd's limits for a backend batch. They have no effect here (no_effect.cc).
  std::chrono::nanoseconds backend_batch_interval{0};  // 0 until load() has made it 100 ms
  std::int64_t backend_batch_limit = 0;                // 0 until load() has made it 10000
  std::string backend_bbolt_freelist_type = "map";     // etcd's; nothing here depends on it
  bool memory_mlock = false;
  std::uint64_t bootstrap_defrag_threshold_megabytes = 0;
  bool unsafe_no_fsync = false;

  std::uint64_t wal_segment_bytes = 16 << 20;  // see wal::Options::segment_bytes_max
  std::uint64_t value_cache_bytes = std::uint64_t{16} << 20;
  std::uint64_t list_cache_bytes = std::uint64_t{512} << 20;
  std::int64_t reader_threads = 0;  // read the backend; 0 = by the number of CPUs
};

enum class CompactionMode : std::uint8_t { off, periodic, revision };

struct CompactionConfig {
  std::string mode_name;                       // --auto-compaction-mode; never empty after load()
  std::string retention;                       // --auto-compaction-retention; empty means 0
  std::int64_t batch_limit = 0;                // revisions at once; load() turns 0 into 1000
  std::chrono::nanoseconds sleep_interval{0};  // between batches; load() turns 0 into 10 ms

  // load() derives these from mode_name and retention. The mode is off if the retention is 0.
  // With a retention, `size` is periodic too.
  bool is_by_size = false;
  bool is_default = false;  // neither flag was given
  CompactionMode mode = CompactionMode::off;
  std::chrono::nanoseconds period{0};  // periodic: history kept
  std::int64_t revisions = 0;          // revision: revisions kept
};

// Backups that the server makes by itself.
struct BackupConfig {
  std::string dir;  // empty: none
  std::chrono::nanoseconds interval{std::chrono::hours{24}};
  std::uint64_t keep = 7;
  bool is_continuous = false;
  std::string url;                      // of a bucket; empty: none
  std::vector<std::string> recipients;  // public keys of age, or files with them
  std::chrono::nanoseconds age_max{0};  // of a snapshot in the bucket; 0: no limit
  std::uint64_t spool_bytes = std::uint64_t{512} << 20;
  std::vector<std::string> users;        // v3 users who may save a snapshot without the root role
  std::uint64_t unsynced_bytes_max = 0;  // no flag: load() takes it from Budgets::archive

  [[nodiscard]] bool has_place() const { return !dir.empty() || !url.empty(); }
};

struct CheckConfig {
  bool auto_repair = false;
  std::chrono::nanoseconds corrupt_check_time{0};  // between checks of the members; 0 = never
  std::chrono::nanoseconds compact_hash_check_time{std::chrono::minutes{1}};
  std::chrono::nanoseconds downgrade_check_time{std::chrono::seconds{5}};
  std::chrono::nanoseconds warning_apply_duration{std::chrono::milliseconds{100}};
  std::chrono::nanoseconds warning_unary_request_duration{std::chrono::milliseconds{300}};
};

}  // namespace quorate::config
