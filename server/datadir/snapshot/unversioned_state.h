// The part of a store that has no history: leases, users, roles, alarms and the v2 store. A restore
// applies the archive's changes here, so the backend gets only their result. A server holds the
// same state in memory.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "server/replica/base/ports.h"

namespace quorate::datadir {

class BackendFiller;

class UnversionedState {
 public:
  using Pairs = std::map<std::pair<replica::Bucket, std::string>, std::string>;
  using Nodes = std::map<std::string, v2store::NodeState>;

  void add(replica::BucketChange change);
  void add(v2store::NodeChange node);
  void set_v2_index(v2store::EventIndex index) { v2_index_ = index; }

  void write_to(BackendFiller& backend) const;
  [[nodiscard]] const Pairs& pairs() const { return pairs_; }
  [[nodiscard]] const Nodes& nodes() const { return nodes_; }

 private:
  Pairs pairs_;
  Nodes nodes_;
  std::optional<v2store::EventIndex> v2_index_;
};

}  // namespace quorate::datadir
