// Owns the audit log, if the member has one, and reports the lines that it loses.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "server/audit/audit_log.h"
#include "server/audit/own_changes.h"
#include "server/runtime/runtime.h"

namespace quorate {

// Thread: main.
class Auditing {
 public:
  // Throws std::runtime_error with a message if the file cannot be opened.
  explicit Auditing(Runtime& runtime);

  // Both are null without --audit-log.
  [[nodiscard]] audit::AuditLog* log() const { return log_.get(); }
  [[nodiscard]] replica::OwnChangeListener* own_changes() {
    return own_changes_ ? &*own_changes_ : nullptr;
  }

  // Updates the metric, and warns of lost lines. Call each second, and before a scrape.
  void count_lost_lines();
  // The lines lost since the start, or 0 if the last half hour has lost none.
  [[nodiscard]] std::uint64_t lines_lost_lately();

  // The first and the last line of a run. `last`: the index of the last entry in the Raft log.
  void start(Index last) const;
  void stop(Index last) const;

 private:
  Runtime& runtime_;
  metrics::Counter& lost_lines_;
  std::unique_ptr<audit::AuditLog> log_;
  std::optional<audit::OwnChanges> own_changes_;
  std::optional<Clock::Steady> warned_at_;
  std::optional<Clock::Steady> lost_at_;
};

}  // namespace quorate
