// What a store has to write so that the keyspace is there again after a restart. Three tables do:
// nodes by path, the last events by index, and one row for the rest.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "server/v2/store/event.h"
#include "server/v2/store/node.h"
#include "server/v2/store/statistics.h"

namespace quorate::v2store {

// Puts a node's row, or takes rows away: the node's and those of all below it, whose paths begin
// with `key` and a slash.
struct NodeChange {
  std::string key{};
  std::optional<NodeState> state{};
};

struct Changes {
  std::vector<NodeChange> nodes{};  // to be carried out in this order
  // To be added to the stored history; from then on it holds no event before `history_begin`. So a
  // write costs one row put and one taken, and never more than History::kEventsMax rows lie there.
  std::vector<EventPtr> events{};
  EventIndex history_begin{};
  EventIndex index{};     // of the last event
  std::size_t bytes = 0;  // of keys and values: about what these changes keep in memory
  Statistics statistics{};

  [[nodiscard]] bool is_empty() const { return nodes.empty() && events.empty(); }
};

}  // namespace quorate::v2store
