// The keys of a snapshot file as one side of a comparison.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/boltfile/file.h"
#include "ctl/browse/read/cursor.h"

namespace quorate::ctl::browse {

// The file has the changes in the order of their revisions. One pass over it sorts as many keys as
// fit in a fixed budget of memory, and the next pass goes on after them. Values stay in the file.
class SnapshotSide final : public Entries {
 public:
  // `file` must outlive this object.
  SnapshotSide(const boltfile::File& file, Scope scope)
      : file_{file}, scope_{std::move(scope)}, start_{scope_.prefix} {}

  Result<const Entry*> peek() override;
  void pop() override { first_.reset(); }

 private:
  Status read_pass();

  const boltfile::File& file_;
  const Scope scope_;
  std::optional<std::string> start_;  // of the next pass; nothing after the last pass
  std::map<std::string, std::string_view, std::less<>> records_;  // point into the file
  std::optional<Entry> first_;
};

}  // namespace quorate::ctl::browse
