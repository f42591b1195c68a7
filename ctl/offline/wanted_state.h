// The flags that name a past state, and the way from them to a plan. A restore and the readers of
// backups share them.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

#include "common/fs/scratch_directory.h"
#include "ctl/offline/snapshot_source.h"
#include "ctl/shell/failure.h"
#include "server/backup/restore/restore_plan.h"

namespace quorate::ctl::offline {

// A time includes the changes of its own second, as it does on a server.
void want_time(Clock::Wall time, backup::Wanted& wanted);

// The command declares those that it has.
struct StateFlags {
  std::int64_t revision = 0;
  std::string time;
  std::string history;
  std::string point;
  bool ignores_gap = false;

  // For a folder of backups.
  [[nodiscard]] Outcome<backup::Wanted> wanted(const FlagSet& flags,
                                               const SourceOptions& source) const;
  // For any other source.
  [[nodiscard]] static Outcome<> check_for_file(const FlagSet& flags, const std::string& argument);
};

[[nodiscard]] Outcome<> check_for_folder(const SourceOptions& source);
// The refusal of a flag that does not apply to a single snapshot.
[[nodiscard]] Failure needs_folder(const std::string& flag, const std::string& argument);

struct PlannedState {
  std::optional<ScratchDirectory> scratch;  // has the snapshot that came from a bucket
  backup::Catalog catalog;
  backup::RestorePlan plan;
  bool is_encrypted = false;
};

// True if the folder must be read as a bucket, or as a copy of one.
[[nodiscard]] bool is_bucket(const std::string& folder, const std::string& history);

// Calls `is_cancelled` before it creates any file, and whenever the plan's segments are downloaded.
Result<PlannedState> plan_state(const std::string& folder, backup::Wanted wanted,
                                const SourceOptions& options,
                                const std::function<bool()>& is_cancelled, std::ostream& err);

}  // namespace quorate::ctl::offline
