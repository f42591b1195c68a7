// Which state a table holds.
#pragma once

#include <string>

#include "common/id.h"
#include "server/backend/sqlite.h"

namespace quorate::backend {

// The point of the log that it stands for, and who takes part then: confState, as in etcd's file.
struct SnapshotMeta {
  Index applied;
  Term term;
  std::string conf_state;
};
[[nodiscard]] SnapshotMeta meta_of(Database& backend);

}  // namespace quorate::backend
