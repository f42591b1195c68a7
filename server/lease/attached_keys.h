// Maps keys to their leases, and leases to their keys. Each key is stored once, in an entry that a
// hash table finds. The entries of a lease form a treap: a search tree by key, and a heap by random
// priority. Besides the key itself, an entry costs 16 bytes, and about 8 in the hash table.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <boost/unordered/unordered_flat_set.hpp>

#include "common/function_ref.h"
#include "server/lease/key_blocks.h"

namespace quorate::lease {

// Thread: main. The owner numbers the leases densely from 0. A lease need not be registered first.
class AttachedKeys {
 public:
  using Lease = std::uint32_t;
  using Visitor = FunctionRef<void(std::string_view key)>;

  AttachedKeys();
  ~AttachedKeys();
  AttachedKeys(const AttachedKeys&) = delete;
  AttachedKeys& operator=(const AttachedKeys&) = delete;

  // Attaches the key to this lease, and detaches it from any other.
  void attach(Lease lease, std::string_view key);
  // Does nothing if the key has no lease.
  void detach(std::string_view key);
  void detach_all(Lease lease);
  void clear();

  [[nodiscard]] std::optional<Lease> lease_of(std::string_view key) const;
  // In ascending order. The visitor must not change anything here.
  void visit(Lease lease, Visitor visitor) const;
  // The lease's least key that is not less than `from`, in O(log n). Valid until that key changes.
  [[nodiscard]] std::optional<std::string_view> first_key(Lease lease, std::string_view from) const;
  [[nodiscard]] std::size_t size() const { return table_.size(); }

 private:
  using Address = KeyBlocks::Address;
  struct Entry;
  struct Hash {
    using is_transparent = void;
    const AttachedKeys* keys;
    std::size_t operator()(std::string_view key) const;
    std::size_t operator()(Address entry) const { return (*this)(keys->key_at(entry)); }
  };
  struct Equal {
    using is_transparent = void;
    const AttachedKeys* keys;
    bool operator()(Address a, Address b) const { return a == b; }
    bool operator()(std::string_view key, Address b) const { return key == keys->key_at(b); }
    bool operator()(Address a, std::string_view key) const { return key == keys->key_at(a); }
  };

  [[nodiscard]] Entry& entry(Address at) const;
  [[nodiscard]] std::string_view key_at(Address at) const;
  [[nodiscard]] Address make_entry(std::string_view key);
  void free_entry(Address at);
  [[nodiscard]] std::uint64_t priority(Address at) const;
  void link(Lease lease, Address at);
  void unlink(Address at);
  void visit_tree(Address root, Visitor visitor) const;
  void free_tree(Address root);
  void shrink_table();

  KeyBlocks blocks_;
  boost::unordered_flat_set<Address, Hash, Equal> table_;
  std::vector<Address> roots_;  // by lease
};

}  // namespace quorate::lease
