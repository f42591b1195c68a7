// Tells whether a history ends in a state that Kubernetes uses.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

#include <boost/unordered/unordered_flat_set.hpp>

#include "server/mvcc/stored_form.h"

namespace quorate::datadir {

// Overwritten and deleted values do not count. So the result is the same for all members, however
// far each has compacted. Thread: one thread.
class KubernetesKeys {
 public:
  // Call with the rows in the order of the history.
  void add(const mvcc::StoredRow& row) {
    if (is_of_kubernetes(row)) {
      hashes_.insert(std::hash<std::string_view>{}(row.key));
    } else if (exist()) {
      hashes_.erase(std::hash<std::string_view>{}(row.key));
    }
  }

  [[nodiscard]] bool exist() const { return !hashes_.empty(); }

 private:
  // The API server notes its compactions in that key. Its objects are protobuf, or encrypted.
  static bool is_of_kubernetes(const mvcc::StoredRow& row) {
    if (row.fields.version == 0) return false;  // a tombstone
    return row.key == "compact_rev_key" || row.value.starts_with(std::string_view{"k8s\0", 4}) ||
           row.value.starts_with("k8s:enc:");
  }

  boost::unordered_flat_set<std::size_t> hashes_;  // of the keys
};

}  // namespace quorate::datadir
