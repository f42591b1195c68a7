// The nodes of all namespaces, found by their paths. Tree keeps only the structure. Store decides
// which changes are allowed and what they mean.
//
// A path may have half a million parts, so no function here recurses.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "server/v2store/expiry_queue.h"
#include "server/v2store/node.h"

namespace quorate::v2store {

class FrozenWalk;

[[nodiscard]] std::string path_of(const Node& node);

// Thread: main.
class Tree {
 public:
  Tree();  // with a root
  ~Tree();
  Tree(const Tree&) = delete;
  Tree& operator=(const Tree&) = delete;

  // The result of following a path as far as its nodes exist.
  struct Place {
    Node* node = nullptr;      // the last node on the path; never null
    std::string_view missing;  // the first part that does not exist; empty if the path exists
    std::size_t length = 0;    // of the path up to `node`, or up to and with the missing part
    [[nodiscard]] bool is_found() const { return missing.empty(); }
  };
  [[nodiscard]] Place locate(std::string_view path) const;
  [[nodiscard]] Node* find(std::string_view path) const;  // null: there is none

  // Requires: `parent` has no child of that name.
  Node& add(Directory& parent, std::string_view name, NodeState state);
  // Replaces `node` by a file or directory with `state`. Requires: `node` is a file.
  Node& replace(Node& node, NodeState state);
  // Sets the node's state. Requires: `is_directory` does not change.
  void change(Node& node, NodeState state);
  // Removes the node and its descendants. Requires: not the root.
  void remove(Node& node);
  void clear();  // all but the root
  void swap(Tree& other);

  [[nodiscard]] Node& root() const { return *root_; }
  [[nodiscard]] const ExpiryQueue& expiring() const { return expiring_; }
  [[nodiscard]] std::size_t size() const { return size_; }  // the root not counted
  // The paths and values of all nodes.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  friend class FrozenWalk;
  void remove_leaf(Node& node);
  void before_change(const Directory* parent, std::string_view name, const Node* node) const;
  void finish_walks() const;

  Directory* root_;
  ExpiryQueue expiring_;
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
  mutable std::vector<FrozenWalk*> walks_;  // each adds and removes itself
};

}  // namespace quorate::v2store
