// The nodes of all namespaces, found by their paths. It knows no rules but those of a tree; which
// changes are allowed and what they mean is the keyspace's.
//
// Paths may have half a million parts, so nothing here calls itself for what lies below a node.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "server/v2/store/expiry_queue.h"
#include "server/v2/store/node.h"

namespace quorate::v2store {

[[nodiscard]] std::string path_of(const Node& node);

// Thread: main.
class Tree {
 public:
  Tree();  // with a root
  ~Tree();
  Tree(const Tree&) = delete;
  Tree& operator=(const Tree&) = delete;

  // How far a path leads.
  struct Place {
    Node* node = nullptr;      // the last node on it; never null
    std::string_view missing;  // the first part that `node` has no child for; empty: it is there
    std::size_t length = 0;    // of the path up to `node`, or up to and with the missing part
    [[nodiscard]] bool is_found() const { return missing.empty(); }
  };
  [[nodiscard]] Place locate(std::string_view path) const;
  [[nodiscard]] Node* find(std::string_view path) const;  // null: there is none

  // Requires: `parent` has no child of that name.
  Node& add(Directory& parent, std::string_view name, NodeState state);
  // Becomes a file or directory of that state, under the same name. Requires: `node` is a file.
  Node& replace(Node& node, NodeState state);
  // What changes of a file, and of a directory's times. Requires: it stays what it is.
  void change(Node& node, NodeState state);
  // With all below. Requires: not the root.
  void remove(Node& node);
  void clear();  // all but the root
  void swap(Tree& other) noexcept;

  [[nodiscard]] Node& root() const { return *root_; }
  [[nodiscard]] const ExpiryQueue& expiring() const { return expiring_; }
  [[nodiscard]] std::size_t size() const { return size_; }  // the root not counted

 private:
  void remove_leaf(Node& node);

  Directory* root_;
  ExpiryQueue expiring_;
  std::size_t size_ = 0;
};

}  // namespace quorate::v2store
