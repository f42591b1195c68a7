// A flag that names a past state by its time, in the place of a flag that takes a revision.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "common/clock.h"
#include "ctl/shell/failure.h"
#include "ctl/shell/flag_set.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// The store had a revision from `earliest` to `latest` at the end of a second.
struct RevisionBounds {
  std::int64_t earliest = 0;  // 0: perhaps a compacted one
  std::int64_t latest = 0;
  std::int64_t compacted = 0;
};
// Nothing from etcd. An error's message is ready for the user.
Result<std::optional<RevisionBounds>> revision_bounds(Client& client, std::chrono::sys_seconds time,
                                                      Deadline deadline);

// Ends the error about a compacted state.
inline constexpr const char* kBackupAdvice =
    "Only a backup has older values: add --from-file, as in `undo --from-file`";

class TimeFlag {
 public:
  // Adds the flag `name`, beside `revision_flag`. The set must outlive this object.
  TimeFlag(FlagSet& flags, const char* name, const char* revision_flag, std::string help);
  TimeFlag(const TimeFlag&) = delete;
  TimeFlag& operator=(const TimeFlag&) = delete;

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const std::string& revision_flag() const { return revision_flag_; }
  [[nodiscard]] bool was_given() const;
  // Says what is wrong with the flag, or is empty.
  [[nodiscard]] std::string mistake() const;

  // The times of revisions come from the member's clock. So "10 minutes ago" counts from that
  // clock, and not from this machine's. Fails if the time lies in the member's future. Does nothing
  // without the flag. Requires: there is no mistake.
  [[nodiscard]] Outcome<> read_clock(Client& client, Deadline deadline);
  // Takes the place of read_clock() if there is no member to ask.
  void read_own_clock() {
    if (was_given()) now_ = std::chrono::system_clock::now();
  }
  [[nodiscard]] bool has_read_clock() const { return now_.has_value(); }

  // ---- These require read_clock()

  // Nothing without the flag.
  [[nodiscard]] std::optional<std::chrono::sys_seconds> time() const;
  [[nodiscard]] std::optional<Clock::Wall> exact_time() const;
  // The revision at that time, or `otherwise` without the flag. Fails rather than guess.
  Result<std::int64_t> revision(Client& client, Deadline deadline, std::int64_t otherwise) const;

 private:
  const FlagSet& flags_;
  const std::string name_;
  const std::string revision_flag_;
  std::optional<Clock::Wall> now_;
  std::string text_;
};

}  // namespace quorate::ctl::v3
