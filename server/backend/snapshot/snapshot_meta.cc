#include "server/backend/snapshot/snapshot_meta.h"

namespace quorate::backend {

SnapshotMeta meta_of(Database& backend) {
  const auto number = [&backend](const char* sql) {
    return static_cast<std::uint64_t>(backend.number(sql));
  };
  return {Index{number("SELECT value FROM meta WHERE key = 'consistent_index'")},
          Term{number("SELECT value FROM meta WHERE key = 'term'")},
          backend.text("SELECT value FROM meta WHERE key = 'confState'")};
}

}  // namespace quorate::backend
