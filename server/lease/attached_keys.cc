#include "server/lease/attached_keys.h"

#include <cstring>
#include <functional>
#include <limits>
#include <memory>
#include <new>
#include <utility>

#include "common/ensure.h"

namespace quorate::lease {

// The key's bytes follow the entry. A key that is too long for a block is allocated separately, and
// a pointer to it follows instead.
struct AttachedKeys::Entry {
  static constexpr std::size_t kInlineMax = KeyBlocks::kBlockBytesMax - 4 * sizeof(std::uint32_t);

  Address left = 0;
  Address right = 0;
  Lease lease = 0;
  std::uint32_t size = 0;  // of the key

  [[nodiscard]] bool is_inline() const { return size <= kInlineMax; }
  [[nodiscard]] std::size_t block_bytes() const {
    return sizeof(Entry) + (is_inline() ? size : sizeof(char*));
  }
  [[nodiscard]] char* tail() { return reinterpret_cast<char*>(this + 1); }
  [[nodiscard]] char* key() {
    if (is_inline()) return tail();
    char* bytes = nullptr;
    std::memcpy(&bytes, tail(), sizeof bytes);
    return bytes;
  }
};

std::size_t AttachedKeys::Hash::operator()(std::string_view key) const {
  return std::hash<std::string_view>{}(key);
}

AttachedKeys::AttachedKeys() : table_{0, Hash{this}, Equal{this}} {}

AttachedKeys::~AttachedKeys() {
  clear();
}

AttachedKeys::Entry& AttachedKeys::entry(Address at) const {
  return *std::launder(static_cast<Entry*>(blocks_.at(at)));
}

std::string_view AttachedKeys::key_at(Address at) const {
  Entry& found = entry(at);
  return {found.key(), found.size};
}

void AttachedKeys::attach(Lease lease, std::string_view key) {
  const auto found = table_.find(key);
  if (found == table_.end()) {
    const Address made = make_entry(key);
    link(lease, made);
    table_.insert(made);
  } else if (entry(*found).lease != lease) {
    unlink(*found);
    link(lease, *found);
  }
}

void AttachedKeys::detach(std::string_view key) {
  if (table_.empty()) return;  // without leases, a put need not hash its key
  const auto found = table_.find(key);
  if (found == table_.end()) return;
  const Address at = *found;
  table_.erase(found);
  unlink(at);
  free_entry(at);
  shrink_table();
}

void AttachedKeys::detach_all(Lease lease) {
  if (lease >= roots_.size()) return;
  free_tree(std::exchange(roots_[lease], 0));
  shrink_table();
}

void AttachedKeys::free_tree(Address root) {
  if (root == 0) return;
  free_tree(entry(root).left);
  free_tree(entry(root).right);
  table_.erase(root);
  free_entry(root);
}

void AttachedKeys::clear() {
  for (Lease lease = 0; lease < roots_.size(); ++lease) detach_all(lease);
  roots_.clear();
}

std::optional<AttachedKeys::Lease> AttachedKeys::lease_of(std::string_view key) const {
  if (table_.empty()) return {};
  const auto found = table_.find(key);
  if (found == table_.end()) return {};
  return entry(*found).lease;
}

void AttachedKeys::visit(Lease lease, Visitor visitor) const {
  if (lease < roots_.size()) visit_tree(roots_[lease], visitor);
}

void AttachedKeys::visit_tree(Address root, Visitor visitor) const {
  for (Address at = root; at != 0; at = entry(at).right) {
    visit_tree(entry(at).left, visitor);
    visitor(key_at(at));
  }
}

std::optional<std::string_view> AttachedKeys::first_key(Lease lease, std::string_view from) const {
  std::optional<std::string_view> least;
  for (Address at = lease < roots_.size() ? roots_[lease] : 0; at != 0;) {
    const std::string_view key = key_at(at);
    const bool is_less = key < from;
    if (!is_less) least = key;
    at = is_less ? entry(at).right : entry(at).left;
  }
  return least;
}

AttachedKeys::Address AttachedKeys::make_entry(std::string_view key) {
  ENSURE(key.size() <= std::numeric_limits<std::uint32_t>::max());
  Entry fresh;
  fresh.size = static_cast<std::uint32_t>(key.size());
  const Address at = blocks_.take(fresh.block_bytes());
  Entry* made = new (blocks_.at(at)) Entry{fresh};
  if (made->is_inline()) {
    key.copy(made->tail(), key.size());
  } else {
    char* bytes = std::make_unique_for_overwrite<char[]>(key.size()).release();
    key.copy(bytes, key.size());
    std::memcpy(made->tail(), &bytes, sizeof bytes);
  }
  return at;
}

void AttachedKeys::free_entry(Address at) {
  Entry& old = entry(at);
  if (!old.is_inline()) delete[] old.key();
  blocks_.give(at, old.block_bytes());
}

// A hash of the entry's place in memory: it takes no space, and a client cannot choose it. The
// tree's shape thus differs between members, but no result depends on the shape. The mixer is
// splitmix64's.
std::uint64_t AttachedKeys::priority(Address at) const {
  std::uint64_t bits = reinterpret_cast<std::uintptr_t>(blocks_.at(at));
  bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9;
  return (bits ^ (bits >> 27)) * 0x94d049bb133111eb;
}

// The entry replaces the first subtree of lower priority on its way, and splits it by its key.
void AttachedKeys::link(Lease lease, Address at) {
  if (lease >= roots_.size()) roots_.resize(lease + 1, 0);
  const std::string_view key = key_at(at);
  const std::uint64_t own = priority(at);
  Address* place = &roots_[lease];
  while (*place != 0 && priority(*place) > own) {
    place = key < key_at(*place) ? &entry(*place).left : &entry(*place).right;
  }
  entry(at).lease = lease;
  Address* less = &entry(at).left;
  Address* greater = &entry(at).right;
  for (Address rest = std::exchange(*place, at); rest != 0;) {
    if (key_at(rest) < key) {
      *less = rest;
      less = &entry(rest).right;
      rest = *less;
    } else {
      *greater = rest;
      greater = &entry(rest).left;
      rest = *greater;
    }
  }
  *less = *greater = 0;
}

// The entry's two subtrees merge in its place.
void AttachedKeys::unlink(Address at) {
  const std::string_view key = key_at(at);
  Address* place = &roots_[entry(at).lease];
  while (*place != at) place = key < key_at(*place) ? &entry(*place).left : &entry(*place).right;
  Address less = entry(at).left;
  Address greater = entry(at).right;
  while (less != 0 && greater != 0) {
    if (priority(less) > priority(greater)) {
      *place = less;
      place = &entry(less).right;
      less = *place;
    } else {
      *place = greater;
      place = &entry(greater).left;
      greater = *place;
    }
  }
  *place = less != 0 ? less : greater;
}

// A rehash blocks the event loop, so it waits until few keys are left.
void AttachedKeys::shrink_table() {
  constexpr std::size_t kKeptBuckets = 1 << 16;
  constexpr std::size_t kBucketsPerKeyMax = 64;
  if (table_.bucket_count() > kKeptBuckets + kBucketsPerKeyMax * table_.size()) table_.rehash(0);
}

}  // namespace quorate::lease
