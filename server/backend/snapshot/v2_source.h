// Supplies the v2 store's nodes for a snapshot's bucket `v2`; see server/v2store/stored_node.h.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "common/boltfile/pair_source.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/v2store/event_index.h"

namespace quorate::backend {

class V2Source final : public boltfile::PairSource {
 public:
  V2Source(Database& database, const std::atomic<bool>& is_cancelled);

  // True if the v2 store has any node that a snapshot must include.
  [[nodiscard]] static bool has_nodes(Database& database);

  Result<std::optional<Size>> next_size() override;
  Result<std::optional<Entry>> next() override;

 private:
  // One of the two passes: the first reads sizes, the second reads pairs.
  struct Walk {
    explicit Walk(Database& database);
    Result<std::optional<Entry>> next(const std::atomic<bool>& is_cancelled);
    Statement rows;
    v2store::EventIndex index;  // of the last event
    std::uint64_t number = 0;
    std::string key;
    std::string value;
  };

  const std::atomic<bool>& is_cancelled_;
  Walk sizes_;
  Walk pairs_;
};

}  // namespace quorate::backend
