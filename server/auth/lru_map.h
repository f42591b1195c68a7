// A map with string keys that tracks the least recently used entry.
#pragma once

#include <list>
#include <string>
#include <string_view>
#include <utility>

#include <boost/unordered/unordered_flat_map.hpp>

namespace quorate::auth {

template <class Value>
class LruMap {
 public:
  struct Entry {
    std::string key;
    Value value;
  };

  // Marks the entry as the most recently used. Null if there is no such entry.
  Value* use(std::string_view key) {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return nullptr;
    entries_.splice(entries_.end(), entries_, found->second);
    return &found->second->value;
  }

  // Replaces any entry with the same key. The entry keeps its address until it is erased.
  const Entry& put(std::string key, Value value) {
    erase(key);
    entries_.push_back({std::move(key), std::move(value)});
    by_key_.emplace(entries_.back().key, std::prev(entries_.end()));
    return entries_.back();
  }

  void erase(std::string_view key) {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return;
    const auto entry = found->second;
    by_key_.erase(found);
    entries_.erase(entry);
  }

  // Requires: it is not empty.
  [[nodiscard]] const Entry& oldest() const { return entries_.front(); }
  void drop_oldest() { erase(std::string{oldest().key}); }

  void clear() {
    by_key_.clear();
    entries_.clear();
  }
  [[nodiscard]] bool is_empty() const { return entries_.empty(); }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

 private:
  using Entries = std::list<Entry>;

  Entries entries_;  // least recently used first
  boost::unordered_flat_map<std::string_view, typename Entries::iterator> by_key_;  // into entries_
};

}  // namespace quorate::auth
