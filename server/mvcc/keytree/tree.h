// The counted B+ tree over packed nodes. Each child in an inner node comes with the number of live
// keys below it, so that a key's rank, and with two ranks the count of a range, costs one descent.
// A child without live keys tells since when it has had none, so that a walk can skip it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "server/mvcc/keytree/blocks.h"
#include "server/mvcc/keytree/entry.h"
#include "server/mvcc/keytree/node.h"
#include "server/mvcc/keytree/node_maker.h"

namespace quorate::mvcc::keytree {

// Inner nodes have two children at least when they are made, and a tree with this many levels
// would not fit in any memory.
constexpr std::size_t kLevelsMax = 48;

// The path from the root to a position between two entries of a leaf. Valid until the tree changes.
class Path {
 public:
  struct Step {
    Node* node;
    std::uint32_t at;
  };

  [[nodiscard]] std::size_t levels() const { return levels_; }  // 0: the tree is empty
  [[nodiscard]] const Step& step(std::size_t level) const { return steps_[level]; }  // 0 = root
  [[nodiscard]] const Node& leaf() const { return *steps_[levels_ - 1].node; }
  [[nodiscard]] std::uint32_t at() const { return steps_[levels_ - 1].at; }
  [[nodiscard]] bool is_exact() const { return is_exact_; }  // the key sought is entry at()
  // Requires: is_exact.
  [[nodiscard]] Entry entry() const { return Entry{leaf().cell(at())}; }

  // Move to the start of the next leaf, or to the end of the previous one. If there is no such
  // leaf, they return false and leave the path unchanged. They skip subtrees whose keys were all
  // deleted at or before `at`; by default, none.
  bool next_leaf(std::optional<Revision> at = {});
  bool previous_leaf(std::optional<Revision> at = {});
  // Where the next leaf begins: no key before this one is in it. Nothing for the last leaf.
  [[nodiscard]] std::optional<std::string> next_leaf_key() const;

 private:
  friend class Tree;
  enum class Direction : std::uint8_t { forward, backward };
  bool move(Direction direction, std::optional<Revision> at);
  void push(Node* node, std::uint32_t at);
  [[nodiscard]] Child child(std::size_t level) const;  // the one the path goes through

  std::array<Step, kLevelsMax> steps_;
  std::size_t levels_ = 0;
  bool is_exact_ = false;
};

// Thread: main.
class Tree {
 public:
  struct Limits {
    std::size_t leaf_bytes_max;
    std::size_t inner_bytes_max;
  };

  Tree(Blocks& blocks, const Limits& limits);
  ~Tree();  // also frees the histories
  Tree(const Tree&) = delete;
  Tree& operator=(const Tree&) = delete;

  // The path to the first entry not less than `key`, or to the end of the leaf where `key` belongs.
  [[nodiscard]] Path seek(std::string_view key) const;
  // The path to the end of the last leaf.
  [[nodiscard]] Path seek_end() const;

  // Requires: `path` leads to where `key` is missing.
  void insert(const Path& path, std::string_view key, const Entry& entry);
  // Adds a whole leaf at the end. Requires: its keys ascend, and follow all keys of the tree.
  void append_leaf(std::span<const NodeMaker::Item> items);
  // Requires: `path` is exact.
  void update(const Path& path, const Entry& entry);
  // Like update(), for entry `i` of the path's leaf. Requires: is_live() does not change.
  static void set_same_life(const Path& path, std::uint32_t i, const Entry& entry);
  // Takes dead entries (their histories are gone already) out of the leaf `path` leads to.
  // `doomed`: their numbers, ascending. The path is invalid afterwards.
  void erase_dead(const Path& path, std::span<const std::uint32_t> doomed);

  [[nodiscard]] std::uint64_t live() const { return live_; }
  // How many live keys are less than `key`.
  [[nodiscard]] std::uint64_t live_before(std::string_view key) const;

  [[nodiscard]] std::size_t levels() const { return levels_; }
  [[nodiscard]] std::uint64_t node_count() const { return nodes_; }
  // Walks the whole tree and aborts if it is broken. Returns the memory of all its blocks.
  std::size_t check() const;

 private:
  struct Checker;

  [[nodiscard]] NodeKind kind_at(const Path& path, std::size_t level) const;
  [[nodiscard]] std::size_t bytes_max(NodeKind kind) const;
  [[nodiscard]] static std::uint64_t live_in(NodeKind kind, const Node& node, std::uint32_t end);
  [[nodiscard]] static Child child_of(NodeKind kind, Node* node);
  void add_live(const Path& path, std::uint64_t count);
  // Call when the path's leaf gets keys that were deleted up to `at`. It loses `lost` live keys.
  void add_dead(const Path& path, Revision at, std::uint64_t lost);
  // Puts `node` where the path's node of that level was.
  void replace(const Path& path, std::size_t level, Node* node);
  void insert_at(const Path& path, std::size_t level, std::uint32_t at, std::string_view key,
                 const Cell& cell);
  void grow_root(NodeKind kind, const NodeMaker::Halves& halves);
  void erase_at(const Path& path, std::size_t level, std::span<const std::uint32_t> doomed);
  void merge_if_small(const Path& path, std::size_t level);
  void shrink_root();
  void destroy(Node* node, std::size_t level) noexcept;

  Blocks& blocks_;
  NodeMaker maker_;
  Limits limits_;
  Node* root_ = nullptr;
  std::size_t levels_ = 0;
  std::uint64_t live_ = 0;
  Revision last_deletion_;
  std::uint64_t nodes_ = 0;
};

}  // namespace quorate::mvcc::keytree
