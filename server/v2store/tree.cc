#include "server/v2store/tree.h"

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

#include "common/ensure.h"
#include "server/v2store/frozen_walk.h"
#include "server/v2store/path.h"

namespace quorate::v2store {
namespace {

template <class Kind>
Kind* make_node(std::string_view name, NodeState state) {
  void* block = ::operator new(sizeof(Kind) + name.size());
  auto* node = new (block) Kind{};
  static_cast<NodeState&>(*node) = std::move(state);
  node->name_size = static_cast<std::uint32_t>(name.size());
  if (!name.empty()) std::memcpy(static_cast<void*>(node + 1), name.data(), name.size());
  return node;
}

void destroy_node(Node& node) {
  void* block = &node;
  if (Directory* directory = as_directory(node)) {
    directory->~Directory();
  } else {
    node.~Node();
  }
  ::operator delete(block);
}

std::size_t path_size_of(const Node& node) {
  return node.parent->path_size + 1 + node.name_size;
}

// As std::less. Names mostly differ early, where this loop is faster than a call of memcmp.
struct NameOrder {
  bool operator()(std::string_view a, std::string_view b) const {
    const std::size_t early = std::min({a.size(), b.size(), std::size_t{8}});
    for (std::size_t i = 0; i < early; ++i) {
      if (a[i] != b[i]) return std::char_traits<char>::lt(a[i], b[i]);
    }
    return a.substr(early) < b.substr(early);
  }
};

}  // namespace

std::string path_of(const Node& node) {
  std::size_t size = 0;
  for (const Node* each = &node; each->parent != nullptr; each = each->parent) {
    size += 1 + each->name_size;
  }
  if (size == 0) return "/";
  std::string path(size, '/');
  for (const Node* each = &node; each->parent != nullptr; each = each->parent) {
    size -= each->name_size;
    std::memcpy(path.data() + size, each->name().data(), each->name_size);
    --size;
  }
  return path;
}

Tree::Tree() : root_{make_node<Directory>({}, NodeState{.is_directory = true})} {}

Tree::~Tree() {
  finish_walks();
  clear();
  destroy_node(*root_);
}

Tree::Place Tree::locate(std::string_view path) const {
  Node* node = root_;
  PathParts parts{path};
  for (std::string_view part = parts.next(); !part.empty(); part = parts.next()) {
    Directory* directory = as_directory(*node);
    if (directory == nullptr) {
      return {node, part, parts.so_far().size() - part.size() - 1};
    }
    const auto child = directory->children.find(part, NameOrder{});
    if (child == directory->children.end()) return {node, part, parts.so_far().size()};
    node = &*child;
  }
  return {node, {}, path.size()};
}

Node* Tree::find(std::string_view path) const {
  const Place place = locate(path);
  return place.is_found() ? place.node : nullptr;
}

Node& Tree::add(Directory& parent, std::string_view name, NodeState state) {
  before_change(&parent, name, nullptr);
  Node* node = state.is_directory ? make_node<Directory>(name, std::move(state))
                                  : make_node<Node>(name, std::move(state));
  node->parent = &parent;
  ENSURE(parent.children.insert(*node).second);
  if (node->can_expire()) expiring_.add(*node);
  if (Directory* directory = as_directory(*node)) directory->path_size = path_size_of(*node);
  ++size_;
  bytes_ += path_size_of(*node) + node->value.size();
  return *node;
}

Node& Tree::replace(Node& node, NodeState state) {
  ENSURE(!node.is_directory);
  if (!state.is_directory) {
    change(node, std::move(state));
    return node;
  }
  before_change(node.parent, node.name(), &node);
  Directory& parent = *node.parent;
  const std::string name{node.name()};
  remove_leaf(node);
  return add(parent, name, std::move(state));
}

void Tree::change(Node& node, NodeState state) {
  ENSURE(node.is_directory == state.is_directory);
  before_change(node.parent, node.name(), &node);
  const bool moves = node.expires != state.expires;
  if (moves && node.can_expire()) expiring_.remove(node);
  bytes_ = bytes_ - node.value.size() + state.value.size();
  static_cast<NodeState&>(node) = std::move(state);
  if (moves && node.can_expire()) expiring_.add(node);
}

// Removes the first leaf below `node` repeatedly, until `node` itself is removed.
void Tree::remove(Node& node) {
  ENSURE(node.parent != nullptr);
  for (FrozenWalk* const walk : std::vector{walks_}) walk->before_removal(node);
  for (Node* each = &node;;) {
    const Directory* directory = as_directory(*each);
    if (directory != nullptr && !directory->children.empty()) {
      each = &as_directory(*each)->children.begin().operator*();
      continue;
    }
    Node* parent = each->parent;
    const bool is_last = each == &node;
    remove_leaf(*each);
    if (is_last) return;
    each = parent;
  }
}

void Tree::swap(Tree& other) {
  finish_walks();
  other.finish_walks();
  std::swap(root_, other.root_);
  std::swap(expiring_, other.expiring_);
  std::swap(size_, other.size_);
  std::swap(bytes_, other.bytes_);
}

void Tree::clear() {
  while (!root_->children.empty()) remove(*root_->children.begin());
}

void Tree::before_change(const Directory* parent, std::string_view name, const Node* node) const {
  if (parent == nullptr) return;
  for (FrozenWalk* const walk : walks_) walk->keep(*parent, name, node);
}

void Tree::finish_walks() const {
  while (!walks_.empty()) walks_.back()->finish_();
}

void Tree::remove_leaf(Node& node) {
  if (node.can_expire()) expiring_.remove(node);
  node.parent->children.erase(node.parent->children.iterator_to(node));
  bytes_ -= path_size_of(node) + node.value.size();
  destroy_node(node);
  --size_;
}

}  // namespace quorate::v2store
