// Counts a backup's v2 keys at a path and below it. No command reads them from a backup, so a
// backup that has only v2 keys would look empty.
#pragma once

#include <cstdint>
#include <string>

#include "common/boltfile/file.h"
#include "server/datadir/snapshot/unversioned_state.h"

namespace quorate::ctl::offline {

class V2Keys {
 public:
  // `path` is clean: "/" or "/app".
  explicit V2Keys(const std::string& path);

  // The count is only for a hint, so this skips what it cannot read.
  void add(const boltfile::File& snapshot);
  // Ignores a deletion.
  void add(v2store::NodeChange node);
  // For the changes of an archive, including the deletions.
  [[nodiscard]] datadir::UnversionedState& state() { return state_; }

  [[nodiscard]] std::uint64_t count() const;

 private:
  [[nodiscard]] bool selects(const std::string& path, const v2store::NodeState& node) const;

  std::string folder_;  // as in the store, with a final slash
  datadir::UnversionedState state_;
};

}  // namespace quorate::ctl::offline
