// Streams rows from any source of a restore: those that make up one state, or the changes in a
// span.
#pragma once

#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/clock.h"
#include "common/fs/descriptor.h"
#include "ctl/offline/read/coverage.h"
#include "ctl/offline/snapshot_source.h"
#include "ctl/shell/failure.h"

namespace quorate::ctl::offline {

// One put or deletion. Times in this file are Unix times, and 0 if they are unknown.
struct BackupRow {
  std::string_view key;
  std::string_view value{};
  std::int64_t revision = 0;
  std::int64_t create_revision = 0;
  std::int64_t version = 0;  // 0: a deletion
  std::int64_t lease = 0;
  std::int64_t time = 0;
  std::optional<std::uint64_t> offset{};  // of the value, if it is in a snapshot
  // If not 0, the key was deleted in a gap: after this revision, and by `revision` at the latest.
  std::int64_t deleted_after = 0;
};

// Gets the rows of the selected keys, the oldest first. They are verified only when the whole read
// has succeeded.
struct RowSink {
  std::function<bool(std::string_view key)> selects;
  std::function<Status(const BackupRow&)> take;
  std::string v2_path = "/";  // for BackupReader::v2_key_count()
};

// With neither a revision nor a time, the newest state is wanted.
struct StateQuery {
  std::int64_t revision = 0;
  std::optional<Clock::Wall> time{};
  bool is_one_key = false;
  std::string revision_flag{};  // the command's flag that accepts an earlier state, if it has one
};

struct StateFacts {
  std::int64_t revision = 0;
  std::int64_t compacted = 0;
  std::int64_t time = 0;                               // at which the store had this state
  std::int64_t file_time = 0;                          // at which a single file was last modified
  std::uint64_t cluster = 0;                           // 0: unknown
  std::string history;                                 // only for a state from a folder
  std::map<std::int64_t, std::int64_t> lease_seconds;  // the TTLs that a restore would give
  Descriptor snapshot;                                 // for BackupRow::offset
};

// A change whose time is unknown passes the test of the times, unless it is certainly outside.
struct SpanQuery {
  std::int64_t after = 0;  // revisions
  std::int64_t last = INT64_MAX;
  std::int64_t since = 0;
  std::int64_t until = INT64_MAX;
  bool has_survivors = false;  // also the puts that have outlived the first snapshot's compaction
};

struct ReaderOptions {
  std::string argument;
  SourceOptions source;
  std::string history;
  bool ignores_gap = false;
  bool must_be_certain = false;  // refuse a state that a restore accepts with a warning
};

inline constexpr const char* kUnverifiedAdvice =
    "To trust such a file, run `snapshot restore --skip-hash-check`, and name the new data "
    "directory";

class BackupReader {
 public:
  // Progress and warnings go to `err`, which must outlive the reader.
  BackupReader(ReaderOptions options, std::ostream& err)
      : options_{std::move(options)}, err_{err} {}
  BackupReader(const BackupReader&) = delete;
  BackupReader& operator=(const BackupReader&) = delete;

  // Finds the kind of the source, and refuses the flags that do not apply to it. `time_flag` names
  // a flag that has given a time for this source, if any. Without this call, only a single snapshot
  // can be read.
  Outcome<> open(const FlagSet& flags, const std::string& time_flag);
  [[nodiscard]] bool is_folder() const { return is_folder_; }
  [[nodiscard]] const ReaderOptions& options() const { return options_; }

  // `facts` has its revisions before the sink gets the first row.
  Status read_state(const StateQuery& query, const RowSink& sink, StateFacts& facts);
  Result<Coverage> read_span(const SpanQuery& query, const RowSink& sink);
  // The v2 keys at and below the path of the last read. After read_span(), deleted keys count too.
  [[nodiscard]] std::uint64_t v2_key_count() const { return v2_key_count_; }

 private:
  Status read_file(FunctionRef<Status(const SnapshotSource&)> read);

  const ReaderOptions options_;
  std::ostream& err_;
  bool is_folder_ = false;
  std::uint64_t v2_key_count_ = 0;
  std::optional<SnapshotSource> file_;  // stays open, because a pipe can be read only once
};

}  // namespace quorate::ctl::offline
