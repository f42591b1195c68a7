#include "server/inspect/usage_walk.h"

#include "server/mvcc/key_changes.h"

namespace quorate::inspect {
namespace {

// A value's place in the chunk, and later its row and its size in the tally.
constexpr std::size_t kBytesPerValue = sizeof(UsageChunk::Value) + 12;

}  // namespace

bool UsageWalk::advance(const mvcc::KeyIndex& index) {
  // Moving a long vector would stall the event loop. Pages that stay unused take no memory.
  if (chunk_.values.size() > kWorkPerSlice / 2) {
    chunk_.values.reserve(query_.chunk_bytes / kBytesPerValue + 2 * kWorkPerSlice);
  }
  for (work_left_ = kWorkPerSlice; work_left_ > 0 && !is_done(); --work_left_) {
    walk_first_span(index);
  }
  return is_done() || chunk_bytes_ >= query_.chunk_bytes;
}

UsageChunk UsageWalk::take_chunk() {
  chunk_bytes_ = 0;
  return std::exchange(chunk_, {});
}

void UsageWalk::walk_first_span(const mvcc::KeyIndex& index) {
  using Visit = mvcc::KeyIndex::Visit;
  std::optional<std::string> next;
  index.visit_changes(spans_.first(), [&](std::string_view key, const mvcc::KeyChanges& changes) {
    work_left_ -= work_of(key);
    add_key(key, changes);
    if (work_left_ > 0) return Visit::go_on;
    next = rest_of_key_ ? std::string{key} : std::string{key} + '\0';
    return Visit::stop;
  });
  next ? spans_.drop_before(*next) : spans_.drop_first();
}

void UsageWalk::add_key(std::string_view key, const mvcc::KeyChanges& changes) {
  const auto current = changes.put_at(query_.at);
  const Revision from = std::exchange(rest_of_key_, std::nullopt).value_or(query_.at);
  Space* space = nullptr;
  Revision last;
  changes.for_newest(from, query_.compacted, [&](const mvcc::KeyChanges::Change& change) {
    if (space == nullptr) {
      space = &space_of(key);
    } else if (work_left_ <= 0 && change.main() != last) {
      rest_of_key_ = change.main();
      return false;
    }
    --work_left_;
    last = change.main();
    const bool is_history = current != change;
    ++(is_history ? space->history_revisions : space->keys);
    (is_history ? space->history_bytes : space->bytes) += std::ssize(key);
    if (change.is_tombstone()) return true;
    const auto position = static_cast<std::uint32_t>(chunk_.spaces.size() - 1);
    chunk_.values.push_back({change.row(), position, is_history});
    chunk_bytes_ += kBytesPerValue;
    return true;
  });
}

Space& UsageWalk::space_of(std::string_view key) {
  if (!chunk_.spaces.empty()) {
    Space& last = chunk_.spaces.back();
    if (last.is_folder ? key.starts_with(last.key) : key == last.key) return last;
  }
  const auto folder = folder_of(key, spans_.prefix().size(), query_.separator, query_.depth);
  const std::string_view name = folder.empty() ? key : folder;
  chunk_bytes_ += sizeof(Space) + name.size();
  return chunk_.spaces.emplace_back(Space{std::string{name}, !folder.empty()});
}

}  // namespace quorate::inspect
