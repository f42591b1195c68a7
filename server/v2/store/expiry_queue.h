// The nodes that end by themselves, by when.
#pragma once

#include <cstddef>
#include <optional>
#include <set>

#include "server/v2/store/node.h"

namespace quorate::v2store {

// Thread: main. A node's time must not change while it is in here.
class ExpiryQueue {
 public:
  void add(Node& node) { nodes_.insert(&node); }
  void remove(Node& node) { nodes_.erase(&node); }

  // The next to end; null if there is none. Of two that end in the same nanosecond the one whose
  // path comes first, so that every member ends them in the same order.
  [[nodiscard]] Node* first() const { return nodes_.empty() ? nullptr : *nodes_.begin(); }
  // `now` if any has ended by then, or an earlier moment by which `nodes_max` have.
  [[nodiscard]] std::optional<Clock::Wall> ended(Clock::Wall now, std::size_t nodes_max) const;
  [[nodiscard]] std::size_t size() const { return nodes_.size(); }

 private:
  struct Earlier {
    bool operator()(const Node* a, const Node* b) const;
  };
  std::set<Node*, Earlier> nodes_;
};

}  // namespace quorate::v2store
