// The nodes of the tree: files have a value, directories have children. A node is one block of
// memory with its name at the end. A file takes 72 bytes plus its name. Its value is stored apart,
// and shared with events and rows.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include <boost/intrusive/set.hpp>

#include "common/clock.h"
#include "common/shared_bytes.h"
#include "server/v2store/event_index.h"

namespace quorate::v2store {

// All of a node but its place in the tree.
struct NodeState {
  SharedBytes value{};    // a file's
  EventIndex created{};   // the event that made the node
  EventIndex modified{};  // the last event that changed the node
  Clock::Wall expires{};  // the epoch: never
  bool is_directory = false;

  [[nodiscard]] bool can_expire() const { return expires != Clock::Wall{}; }
  friend bool operator==(const NodeState&, const NodeState&) = default;
};

struct Directory;

using NodeHook = boost::intrusive::set_base_hook<boost::intrusive::optimize_size<true>>;

// Made and changed by Tree alone. Addresses stay until the node is removed.
struct Node : NodeHook, NodeState {
  std::uint32_t name_size = 0;  // fits into NodeState's padding
  Directory* parent = nullptr;  // null: the root

  // The last part of the path; empty for the root.
  [[nodiscard]] std::string_view name() const;
};
static_assert(sizeof(Node) == 72);

struct NameOfNode {
  using type = std::string_view;
  std::string_view operator()(const Node& node) const { return node.name(); }
};

using Children = boost::intrusive::set<Node, boost::intrusive::key_of_value<NameOfNode>,
                                       boost::intrusive::compare<std::less<std::string_view>>,
                                       boost::intrusive::constant_time_size<false>>;

struct Directory : Node {
  Children children{};        // by name, byte by byte
  std::size_t path_size = 0;  // 0 for the root
};

inline std::string_view Node::name() const {
  const void* end =
      is_directory ? static_cast<const Directory*>(this) + 1 : static_cast<const void*>(this + 1);
  return {static_cast<const char*>(end), name_size};
}

// Null for a file.
[[nodiscard]] inline const Directory* as_directory(const Node& node) {
  return node.is_directory ? static_cast<const Directory*>(&node) : nullptr;
}
[[nodiscard]] inline Directory* as_directory(Node& node) {
  return node.is_directory ? static_cast<Directory*>(&node) : nullptr;
}

}  // namespace quorate::v2store
