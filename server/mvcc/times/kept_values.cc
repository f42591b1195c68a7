#include "server/mvcc/times/kept_values.h"

#include <string_view>

#include "server/mvcc/key_changes.h"

namespace quorate::mvcc {

bool KeptValues::visit_slice(const KeyIndex& index, FunctionRef<void(Revision)> visit) {
  constexpr std::size_t kKeysPerSlice = 4000;
  const std::string from = from_;
  std::size_t visited = 0;
  index.visit_changes(KeyRange::from(from), [&](std::string_view key, const KeyChanges& changes) {
    if (++visited > kKeysPerSlice) {
      from_ = key;
      return KeyIndex::Visit::stop;
    }
    if (const auto put = changes.put_at(compacted_)) visit(put->main());
    return KeyIndex::Visit::go_on;
  });
  return visited <= kKeysPerSlice;
}

}  // namespace quorate::mvcc
