// member/cluster-name: one line, which is empty if the cluster has no name. A missing file means
// the same.
#pragma once

#include <string>
#include <string_view>

#include "common/log/log.h"
#include "server/bootstrap/decision/decision.h"
#include "server/datadir/layout.h"

namespace quorate::bootstrap {

// The methods throw std::runtime_error if the file cannot be read or written. Thread: main.
class NameFiles {
 public:
  // `place` must outlive this object.
  explicit NameFiles(const datadir::Layout& place) : place_{place} {}

  // For a new or restored member. Requires: member/ exists.
  void store(std::string_view token, Self& self) const;
  // Sets the cluster's name.
  void load(Self& self) const;
  // Call this when a member with data starts. Warns of a token that is not the cluster's name.
  void note_start(const Self& self, const Log& log) const;

 private:
  const datadir::Layout& place_;
};

}  // namespace quorate::bootstrap
