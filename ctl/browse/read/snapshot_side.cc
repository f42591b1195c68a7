#include "ctl/browse/read/snapshot_side.h"

#include <utility>

#include "ctl/offline/snapshot_keys.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::size_t kPassBytesMax = std::size_t{64} << 20;
constexpr std::size_t kMapNodeBytes = 96;

}  // namespace

Result<const Entry*> SnapshotSide::peek() {
  while (!first_ && records_.empty() && start_) {
    if (const Status read = read_pass(); !read) return read.error();
  }
  if (!first_ && !records_.empty()) {
    const std::string_view record = records_.begin()->second;
    mvccpb::KeyValue kv;
    if (!kv.ParseFromArray(record.data(), static_cast<int>(record.size()))) {
      return Error{Code::data_loss, "a key in the snapshot cannot be read"};
    }
    first_ = entry_of(std::move(kv));
    records_.erase(records_.begin());
  }
  return first_ ? &std::as_const(*first_) : nullptr;
}

Status SnapshotSide::read_pass() {
  const std::string start = *std::exchange(start_, std::nullopt);
  std::size_t bytes = 0;
  const auto drop = [&](auto record) {
    bytes -= record->first.size() + kMapNodeBytes;
    records_.erase(record);
  };
  auto changes = offline::KeyChanges::open(file_);
  if (!changes) return changes.error();
  for (;;) {
    const auto change = changes->next();
    if (!change) return change.error();
    if (!*change) return {};
    const std::string_view key = (*change)->key;
    const bool is_in_scope =
        scope_.is_exact ? key == scope_.prefix : key.starts_with(scope_.prefix);
    if (!is_in_scope || key < start || (start_ && key >= *start_)) continue;
    if (const auto known = records_.find(key); known != records_.end()) drop(known);
    if ((*change)->is_deletion) continue;
    records_.emplace(key, (*change)->record);
    bytes += key.size() + kMapNodeBytes;
    while (bytes > kPassBytesMax && records_.size() > 1) {
      start_ = records_.rbegin()->first;
      drop(std::prev(records_.end()));
    }
  }
}

}  // namespace quorate::ctl::browse
